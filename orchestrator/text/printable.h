// SPDX-License-Identifier: Apache-2.0
// Names and file contents may hold control characters, which could move a terminal's cursor or
// forge a line of squall's output. Everything from outside passes through here before it is shown.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace report {

// The text on one line: control characters, newlines among them, become "\n", "\x1b" or "\u202e";
// bytes that are not UTF-8 become "\xff".
std::string printable(std::string_view text);

// The same, but newlines stay. For texts of several lines that squall composed.
std::string printable_lines(std::string_view text);

// The number of columns that a printable text takes on a terminal: one for a character, two for an
// East Asian one, none for an accent that is a character of its own.
std::size_t columns_of(std::string_view text);
// The bytes of a printable text that fit into `width` columns.
std::size_t bytes_within(std::string_view text, std::size_t width);

// A text from outside as a part of a message: printable, and in at most `most` columns, at least 4.
std::string brief(std::string_view text, std::size_t most = 40);

}  // namespace report
