// SPDX-License-Identifier: Apache-2.0
// Puts any text into GitHub's Markdown, so that it stays text. Markdown is made to be shared, so
// the secrets of this command are masked first.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace engine {

// It begins with a blank line. A longer text is cut.
std::string fenced_block(std::string_view raw, std::size_t max_bytes = 3000);
// On one line. A longer text is cut.
std::string without_markup(std::string_view raw, std::size_t max_columns = 3000);
// The first row has the headings; without another one there is no table. `alignment` is that of all
// columns but the first.
std::string markdown_table(const std::vector<std::vector<std::string>>& rows,
                           std::string_view alignment = "---");

}  // namespace engine
