// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/wrap.h"

#include <algorithm>

#include "orchestrator/text/printable.h"
#include "proxy/wire/utf8.h"

namespace report {
namespace {

void wrap_paragraph(std::string_view text, std::size_t width, std::vector<std::string>& lines) {
  for (std::size_t fits; (fits = bytes_within(text, width)) < text.size();) {
    std::size_t end = text.rfind(' ', fits);
    // Even a character that is wider than the line has to go somewhere.
    if (end == text.npos || end == 0) {
      end = std::max({fits, squall::first_character(text).bytes, std::size_t{1}});
    }
    lines.emplace_back(text.substr(0, end));
    text.remove_prefix(std::min(text.find_first_not_of(' ', end), text.size()));
  }
  lines.emplace_back(text);
}

}  // namespace

std::size_t lines_in(std::string_view text) {
  return static_cast<std::size_t>(std::count(text.begin(), text.end(), '\n'));
}

std::string shortened(std::string_view text, std::size_t most) {
  if (bytes_within(text, most) == text.size()) return std::string(text);
  constexpr std::string_view kDots = "...";
  const std::size_t dots = std::min(most, kDots.size());
  return std::string(text.substr(0, bytes_within(text, most - dots))) +
         std::string(kDots.substr(0, dots));
}

std::string padded(std::string_view text, std::size_t width) {
  std::string out(text);
  out.append(width - std::min(width, columns_of(text)), ' ');
  return out;
}

std::vector<std::string> wrapped_lines(std::string_view raw, std::size_t width) {
  const std::string printed = printable_lines(raw);
  std::string_view text = printed;
  std::vector<std::string> lines;
  if (text.ends_with('\n')) text.remove_suffix(1);
  for (std::size_t end; (end = text.find('\n')) != text.npos; text.remove_prefix(end + 1))
    wrap_paragraph(text.substr(0, end), width, lines);
  wrap_paragraph(text, width, lines);
  return lines;
}

std::string hanging(std::string_view text, std::size_t indent) {
  const std::size_t width = kPageWidth - std::min(indent, kPageWidth / 2);
  std::string out;
  for (const std::string& line : wrapped_lines(text, width)) {
    if (!out.empty()) out += '\n' + std::string(line.empty() ? 0 : indent, ' ');
    out += line;
  }
  return out;
}

std::string indented(std::string_view text, std::size_t indent) {
  return std::string(indent, ' ') + hanging(text, indent) + '\n';
}

}  // namespace report
