// SPDX-License-Identifier: Apache-2.0
// Puts any text into GitHub's Markdown, so that it stays text.
#include <fmt/format.h>

#include "orchestrator/search/campaign/soak_reports.h"
#include "orchestrator/text/printable.h"
#include "proxy/wire/utf8.h"

namespace search {

// Nothing in a fenced block is markup, and only as many backticks as began it can end it.
std::string fenced_block(std::string_view raw, std::size_t max_bytes) {
  const std::string whole = report::printable_lines(raw);
  const std::string_view text = squall::first_bytes(whole, max_bytes);
  std::string fence = "```";
  while (text.contains(fence))
    fence += '`';
  return fmt::format("\n{0}text\n{1}{2}\n{0}\n", fence, text, text == whole ? "" : " ...");
}

std::string without_markup(std::string_view raw, std::size_t max_columns) {
  std::string text;
  for (const char c : report::brief(raw, max_columns)) {
    if (std::string_view("\\`*_[]<>&#|~!$@").contains(c)) text += '\\';
    text += c;
  }
  return text;
}

}  // namespace search
