// SPDX-License-Identifier: Apache-2.0
// Reduces a crash to the words that all crashes by the same bug share.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace node {

// The text on one line, with "N" for each run of words that have digits (nodes, numbers, addresses,
// times), and without the folders of paths. A line of source keeps its number:
// "n2 lacks 0x1f, at /a/raft.go:12:5" becomes "N lacks N, at raft.go:12". It is idempotent.
std::string without_values(std::string_view text);

// "panic: index out of range [N] with length N, at raft.go:12", "signal 11" or "exit code 3".
// `words` are the program's own.
std::string identity_of_crash(std::string_view words, int exit_code, int signal);

// All matches of a regular expression. <regex> takes seconds to compile, so one unit has it.
std::vector<std::string> matches_in(const std::string& text, const char* pattern);

}  // namespace node
