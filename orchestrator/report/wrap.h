// SPDX-License-Identifier: Apache-2.0
// Fits texts into the columns of a terminal, as columns_of() counts them.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "orchestrator/text/printable.h"

namespace report {

inline constexpr std::size_t kPageWidth = 80;

// The number of newlines.
std::size_t lines_in(std::string_view text);
// The text in at most `most` columns: a longer one is cut and ends with "...".
std::string shortened(std::string_view text, std::size_t most);
// The text, followed by spaces up to `width` columns.
std::string padded(std::string_view text, std::size_t width);

// Breaks the text into lines of at most `width` columns: at its newlines, and at spaces where a
// line is too long. A word longer than `width` is cut. Control characters are escaped.
std::vector<std::string> wrapped_lines(std::string_view text, std::size_t width);

// The text wrapped to 80 columns, to be printed after a head of `indent` columns: all lines but the
// first are indented by so much. No newline at the end.
std::string hanging(std::string_view text, std::size_t indent);

// The text wrapped to 80 columns, every line indented, with a newline at the end.
std::string indented(std::string_view text, std::size_t indent);

}  // namespace report
