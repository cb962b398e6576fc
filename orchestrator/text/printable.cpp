// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/text/printable.h"

#include <algorithm>
#include <cstdint>

#include <fmt/format.h>

#include "proxy/wire/utf8.h"

namespace report {
namespace {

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
    columns += squall::width_of(c.code);
    text.remove_prefix(std::max<std::size_t>(c.bytes, 1));
  }
  return columns;
}

std::size_t bytes_within(std::string_view text, std::size_t width) {
  std::size_t bytes = 0;
  for (std::size_t columns = 0; bytes < text.size();) {
    const squall::Character c = squall::first_character(text.substr(bytes));
    columns += squall::width_of(c.code);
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
