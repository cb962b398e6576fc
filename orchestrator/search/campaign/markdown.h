// SPDX-License-Identifier: Apache-2.0
// Puts any text into GitHub's Markdown, so that it stays text.
#pragma once

#include <string>
#include <string_view>

namespace search {

// It begins with a blank line. A longer text is cut.
std::string fenced_block(std::string_view raw, std::size_t max_bytes = 3000);
// On one line. A longer text is cut.
std::string without_markup(std::string_view raw, std::size_t max_columns = 300);

}  // namespace search
