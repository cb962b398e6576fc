// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/html/page.h"

#include <string_view>

#include "proxy/wire/strings.h"

namespace report {
namespace {

constexpr unsigned char kPage[] = {
#embed "../page/dist/page.html"
};

}  // namespace

std::string html_page(const std::vector<std::string>& runs) {
  constexpr std::string_view kPlace = "<!--DATA-->";
  const std::string_view page = squall::embedded_text(kPage);
  const std::size_t place = page.find(kPlace);
  std::string text(page.substr(0, place));
  for (const std::string& run : runs) {
    text += "<script type=\"application/json\">\n";
    // "</script" or "<!--" in a text of the run must not reach the browser's HTML parser.
    for (const char c : run)
      c == '<' ? text += "\\u003c" : text += c;
    text += "</script>";
  }
  text += page.substr(place + kPlace.size());
  return text;
}

}  // namespace report
