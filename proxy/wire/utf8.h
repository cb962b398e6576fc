// SPDX-License-Identifier: Apache-2.0
// UTF-8 (RFC 3629). Names, keys and values may be in any script: limits count characters, and a
// text is never cut inside one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace squall {

struct Character {
  std::size_t bytes = 0;  // 0: the text is empty or does not begin with valid UTF-8
  std::uint32_t code = 0;
};
Character first_character(std::string_view text);
// Empty for a code above 10FFFF.
std::string utf8_of(std::uint32_t code);
// In columns of a terminal.
std::size_t width_of(std::uint32_t code);

// Each byte that is not part of valid UTF-8 counts as a character.
std::size_t count_characters(std::string_view text);

// The longest end of `text` of at most `most` bytes that does not begin inside a character.
std::string_view last_bytes(std::string_view text, std::size_t most);
// The longest start of `text` of at most `most` bytes that does not end inside a character.
std::string_view first_bytes(std::string_view text, std::size_t most);

// Controls, line separators, and the marks that reverse the direction of text: a terminal that
// receives them shows the text around them differently.
bool is_control(std::uint32_t code);
// Controls, and all characters without a shape except ' ': a no-break space, a soft hyphen, ...
bool is_invisible(std::uint32_t code);

}  // namespace squall
