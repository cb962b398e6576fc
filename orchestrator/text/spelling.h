// SPDX-License-Identifier: Apache-2.0
// Finds a secret in a text that may have changed it: a server or a shell has escaped its signs, or
// a line was wrapped or cut.
#pragma once

#include <cstddef>
#include <string_view>

namespace report {

// In a secret, it stands for the unknown text that replaces a placeholder.
inline constexpr char kGap = '\0';

// How much of a secret is at the start of a text.
struct Spelling {
  std::size_t found = 0;   // bytes of the secret
  std::size_t length = 0;  // bytes of the text
};

// The longest prefix of the secret that the text begins with. For the secret `a"b-c`, the text
// `a\"b%2Dc` has all five bytes, and the text `a"x` has two.
Spelling spelling_of(std::string_view secret, std::string_view text);

bool is_letter_or_digit(char c);

}  // namespace report
