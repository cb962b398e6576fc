// SPDX-License-Identifier: Apache-2.0
#include "proxy/wire/utf8.h"

#include <algorithm>
#include <iterator>

#include <utf8proc.h>

namespace squall {
namespace {

bool continues(char c) {
  return (static_cast<unsigned char>(c) & 0xC0U) == 0x80U;
}

struct Range {
  std::uint32_t first, last;
};

template <std::size_t N>
bool is_in(std::uint32_t code, const Range (&ranges)[N]) {
  return std::any_of(std::begin(ranges), std::end(ranges),
                     [&](Range r) { return r.first <= code && code <= r.last; });
}

}  // namespace

// Overlong forms, surrogates and codes above 10FFFF are not valid.
Character first_character(std::string_view text) {
  utf8proc_int32_t code = 0;
  const utf8proc_ssize_t bytes = utf8proc_iterate(
      reinterpret_cast<const utf8proc_uint8_t*>(text.data()), std::ssize(text), &code);
  if (bytes <= 0) return {};
  return {static_cast<std::size_t>(bytes), static_cast<std::uint32_t>(code)};
}

std::string utf8_of(std::uint32_t code) {
  utf8proc_uint8_t bytes[4];
  return {bytes, bytes + utf8proc_encode_char(static_cast<utf8proc_int32_t>(code), bytes)};
}

// A control or an invalid byte counts too, so that each cut of a text makes progress.
std::size_t width_of(std::uint32_t code) {
  if (is_control(code)) return 1;
  return static_cast<std::size_t>(utf8proc_charwidth(static_cast<utf8proc_int32_t>(code)));
}

std::size_t count_characters(std::string_view text) {
  std::size_t count = 0;
  while (!text.empty()) {
    text.remove_prefix(std::max<std::size_t>(first_character(text).bytes, 1));
    ++count;
  }
  return count;
}

std::string_view last_bytes(std::string_view text, std::size_t most) {
  if (text.size() <= most) return text;
  text.remove_prefix(text.size() - most);
  while (!text.empty() && continues(text.front()))
    text.remove_prefix(1);
  return text;
}

std::string_view first_bytes(std::string_view text, std::size_t most) {
  if (text.size() <= most) return text;
  while (most > 0 && continues(text[most]))
    --most;
  return text.substr(0, most);
}

bool is_control(std::uint32_t code) {
  constexpr Range kControls[] = {{0, 0x1F},        {0x7F, 0x9F},     {0x61C, 0x61C},
                                 {0x200E, 0x200F}, {0x2028, 0x202E}, {0x2066, 0x2069},
                                 {0xFEFF, 0xFEFF}, {0xFFF9, 0xFFFB}, {0xE0000, 0xE007F}};
  return is_in(code, kControls);
}

bool is_invisible(std::uint32_t code) {
  constexpr Range kShapeless[] = {{0xA0, 0xA0},     {0xAD, 0xAD},     {0x1680, 0x1680},
                                  {0x180E, 0x180E}, {0x2000, 0x200D}, {0x202F, 0x202F},
                                  {0x205F, 0x2064}, {0x3000, 0x3000}, {0x3164, 0x3164}};
  return is_control(code) || is_in(code, kShapeless);
}

}  // namespace squall
