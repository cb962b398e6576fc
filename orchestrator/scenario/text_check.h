// SPDX-License-Identifier: Apache-2.0
// Checks the text of a scenario file before yaml-cpp parses it, and converts byte offsets to
// positions. yaml-cpp would read invalid UTF-8 as an empty document, and a file full of brackets
// would cost it hundreds of megabytes of memory.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "orchestrator/scenario/yaml_tree.h"

namespace scenario {

class SourceText {
 public:
  // `text` must outlive this object. Skips a byte order mark.
  explicit SourceText(std::string_view text);

  struct Problem {
    Position at;
    std::string message;
  };
  // The first reason not to parse the text: invalid UTF-8, a control character, a tab in the
  // indentation, or too many brackets.
  std::optional<Problem> problem(std::size_t max_brackets) const;

  // Offsets beyond the end give the position of the end.
  Position position(std::size_t offset) const;
  std::string_view rest(std::size_t offset) const;
  // The line with this number, from 1; empty if there is none.
  std::string_view line(int number) const;

 private:
  std::string_view text_;
  std::vector<std::size_t> lines_;          // the offset at which each line begins
  std::vector<std::size_t> characters_{0};  // the number before each block of bytes
};

// `rest` starts with a quote. Returns true if the matching quote is on the same line.
bool closes_on_its_line(std::string_view rest);

// The user's text for an error message: on one line, truncated after 40 characters. Invisible
// characters become "\u00a0".
std::string shown(std::string_view text);

// "sleep:" for "sleep:5s", which YAML reads as a text and not as a key with a value; else empty.
std::string_view key_without_space(std::string_view text);

}  // namespace scenario
