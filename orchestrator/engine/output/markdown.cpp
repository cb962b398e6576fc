// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/output/markdown.h"

#include <fmt/format.h>

#include "orchestrator/engine/output/known_secrets.h"
#include "orchestrator/text/printable.h"
#include "proxy/wire/utf8.h"

namespace engine {

// Nothing in a fenced block is markup, and only as many backticks as began it can end it.
std::string fenced_block(std::string_view raw, std::size_t max_bytes) {
  const std::string whole = report::printable_lines(for_sharing(raw));
  const std::string_view text = squall::first_bytes(whole, max_bytes);
  std::string fence = "```";
  while (text.contains(fence))
    fence += '`';
  return fmt::format("\n{0}text\n{1}{2}\n{0}\n", fence, text, text == whole ? "" : " ...");
}

std::string without_markup(std::string_view raw, std::size_t max_columns) {
  std::string text;
  for (const char c : report::brief(for_sharing(raw), max_columns)) {
    if (std::string_view("\\`*_[]<>&#|~!$@").contains(c)) text += '\\';
    text += c;
  }
  return text;
}

std::string markdown_table(const std::vector<std::vector<std::string>>& rows,
                           std::string_view alignment) {
  if (rows.size() < 2) return {};
  std::string text = "\n";
  for (const std::vector<std::string>& row : rows) {
    for (const std::string& cell : row)
      text += fmt::format("| {} ", without_markup(cell));
    text += "|\n";
    for (std::size_t i = 0; &row == rows.data() && i <= row.size(); ++i)
      text += i == row.size() ? "|\n" : fmt::format("|{}", i == 0 ? "---" : alignment);
  }
  return text;
}

}  // namespace engine
