// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/text/printable.h"

#include <algorithm>
#include <cstdint>
#include <iterator>

#include <fmt/format.h>

#include "proxy/wire/utf8.h"

namespace report {
namespace {

struct Range {
  std::uint32_t first, last;
};
// The most frequent ranges of Unicode's tables; a rare script may be a column off.
constexpr Range kCombining[] = {{0x300, 0x36F},   {0x483, 0x489},   {0x591, 0x5BD},
                                {0x610, 0x61A},   {0x64B, 0x65F},   {0x200B, 0x200F},
                                {0x20D0, 0x20FF}, {0xFE00, 0xFE0F}, {0xFE20, 0xFE2F}};
constexpr Range kWide[] = {{0x1100, 0x115F},   {0x2E80, 0x303E},   {0x3041, 0xA4CF},
                           {0xAC00, 0xD7A3},   {0xF900, 0xFAFF},   {0xFE30, 0xFE6F},
                           {0xFF00, 0xFF60},   {0xFFE0, 0xFFE6},   {0x1F300, 0x1F64F},
                           {0x1F680, 0x1F6FF}, {0x1F900, 0x1F9FF}, {0x20000, 0x3FFFD}};

std::size_t width_of(std::uint32_t code) {
  if (code < 0x300) return 1;
  const auto has = [code](Range r) { return r.first <= code && code <= r.last; };
  if (std::any_of(std::begin(kCombining), std::end(kCombining), has)) return 0;
  return std::any_of(std::begin(kWide), std::end(kWide), has) ? 2 : 1;
}

std::string escaped(std::uint32_t code) {
  if (code == '\n') return "\\n";
  if (code == '\t') return "\\t";
  return code < 0x80 ? fmt::format("\\x{:02x}", code) : fmt::format("\\u{:04x}", code);
}

std::string escape(std::string_view text, bool keep_newlines) {
  const auto is_plain = [](char c) { return c >= ' ' && c <= '~'; };
  if (std::all_of(text.begin(), text.end(), is_plain)) return std::string(text);
  std::string out;
  out.reserve(text.size());
  while (!text.empty()) {
    const squall::Character c = squall::first_character(text);
    if (c.bytes == 0) {
      out += fmt::format("\\x{:02x}", static_cast<unsigned char>(text[0]));
    } else if (squall::is_control(c.code) && !(keep_newlines && c.code == '\n')) {
      out += escaped(c.code);
    } else {
      out += text.substr(0, c.bytes);
    }
    text.remove_prefix(std::max<std::size_t>(c.bytes, 1));
  }
  return out;
}

}  // namespace

std::string printable(std::string_view text) {
  return escape(text, false);
}

std::string printable_lines(std::string_view text) {
  return escape(text, true);
}

std::size_t columns_of(std::string_view text) {
  std::size_t columns = 0;
  while (!text.empty()) {
    const squall::Character c = squall::first_character(text);
    columns += width_of(c.code);
    text.remove_prefix(std::max<std::size_t>(c.bytes, 1));
  }
  return columns;
}

std::size_t bytes_within(std::string_view text, std::size_t width) {
  std::size_t bytes = 0;
  for (std::size_t columns = 0; bytes < text.size();) {
    const squall::Character c = squall::first_character(text.substr(bytes));
    columns += width_of(c.code);
    if (columns > width) break;
    bytes += std::max<std::size_t>(c.bytes, 1);
  }
  return bytes;
}

// Two dots replace the middle.
std::string brief(std::string_view text, std::size_t most) {
  std::string shown = printable(text);
  const std::size_t columns = columns_of(shown);
  if (columns <= most) return shown;
  const std::size_t tail = (most - 1) / 2;
  std::string_view end(shown);
  for (std::size_t left = columns; left > tail && !end.empty();) {
    const std::size_t bytes = std::max<std::size_t>(squall::first_character(end).bytes, 1);
    left -= columns_of(end.substr(0, bytes));
    end.remove_prefix(bytes);
  }
  return shown.substr(0, bytes_within(shown, most - 2 - tail)) + ".." + std::string(end);
}

}  // namespace report
