// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/suite/page/markup.h"

#include <cstdint>
#include <sstream>

#include <fmt/format.h>

#include "orchestrator/engine/suite/summary.h"

namespace engine::suite_page {

std::string badge(std::string_view style, std::string_view text) {
  return fmt::format(R"(<span class="badge {}">{}</span>)", style, markup_escaped(text));
}

std::string code(std::string_view text) {
  return "<code>" + markup_escaped(text) + "</code>";
}

std::string prose(std::string_view text) {
  std::string html;
  while (true) {
    const std::size_t open = text.find('`');
    const std::size_t close = open == std::string_view::npos ? open : text.find('`', open + 1);
    if (close == std::string_view::npos) return html + markup_escaped(text);
    html += markup_escaped(text.substr(0, open)) + code(text.substr(open + 1, close - open - 1));
    text.remove_prefix(close + 1);
  }
}

std::string preformatted(std::string_view lines) {
  std::string html;
  std::istringstream rest{std::string(lines)};
  for (std::string line; std::getline(rest, line);)
    html += markup_escaped(line) + '\n';
  return html.empty() ? "" : "<pre>" + html + "</pre>";
}

std::string remarks(const std::vector<std::string>& texts) {
  std::string html;
  for (const std::string& text : texts)
    html += fmt::format("<p class=\"soft\">{}</p>\n", prose(text));
  return html;
}

std::string time_taken(double seconds) {
  const auto whole = static_cast<std::int64_t>(seconds);
  return whole < 60 ? fmt::format("<time>{:.1f} s</time>", seconds)
                    : fmt::format("<time>{} min {} s</time>", whole / 60, whole % 60);
}

std::string table(const std::vector<std::string>& headings, std::string_view rows) {
  std::string html = R"(<div class="card scroll" tabindex="0"><table class="list"><thead><tr>)";
  for (const std::string& heading : headings)
    html += "<th>" + markup_escaped(heading);
  return fmt::format("{}<tbody>\n{}</table></div>\n", html, rows);
}

}  // namespace engine::suite_page
