// SPDX-License-Identifier: Apache-2.0
// The pieces of HTML that several sections of suite.html share. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace engine::suite_page {

// The header of the page leads to each section that has some `html`.
struct Section {
  std::string_view id;
  std::string_view title;
  std::string html;
};

// These take plain text, and escape it.
std::string badge(std::string_view style, std::string_view text);
std::string code(std::string_view text);
std::string prose(std::string_view text);  // what stands between backticks is code
std::string preformatted(std::string_view lines);
std::string remarks(const std::vector<std::string>& texts);

std::string time_taken(double seconds);
// `rows` are HTML. The keyboard can scroll a table that is too large for its place.
std::string table(const std::vector<std::string>& headings, std::string_view rows);

}  // namespace engine::suite_page
