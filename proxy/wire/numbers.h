// SPDX-License-Identifier: Apache-2.0
// Reads numbers from text. None of these skips white space, or accepts a "+" or "0x".
#pragma once

#include <charconv>
#include <cstdint>
#include <optional>
#include <string_view>
#include <type_traits>

namespace squall {

inline constexpr int kHexadecimal = 16;

// Removes the number from the front of `text`, even one that is out of range.
template <class Number>
std::optional<Number> take_number(std::string_view& text, [[maybe_unused]] int base = 10) {
  Number number{};
  const char* const end = text.data() + text.size();
  std::from_chars_result read{};
  if constexpr (std::is_floating_point_v<Number>) {
    read = std::from_chars(text.data(), end, number);
  } else {
    read = std::from_chars(text.data(), end, number, base);
  }
  text.remove_prefix(static_cast<std::size_t>(read.ptr - text.data()));
  return read.ec == std::errc() ? std::optional(number) : std::nullopt;
}

// Ignores what follows the number: 12 for "12 kB".
template <class Number>
std::optional<Number> leading_number(std::string_view text, int base = 10) {
  return take_number<Number>(text, base);
}

// Nothing unless the whole text is a number.
template <class Number>
std::optional<Number> parse_number(std::string_view text, int base = 10) {
  const std::optional<Number> number = take_number<Number>(text, base);
  return text.empty() ? number : std::nullopt;
}

// The number that up to 8 bytes spell, the most significant one first.
template <class Number = std::uint64_t>
constexpr Number big_endian(std::string_view bytes) {
  std::uint64_t number = 0;
  for (const char byte : bytes)
    number = number << 8U | static_cast<unsigned char>(byte);
  return static_cast<Number>(number);
}

}  // namespace squall
