// SPDX-License-Identifier: Apache-2.0
// The end of a process's output, which explains its failure, and the texts that have been in it.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace node {

class OutputTail {
 public:
  // A watched text counts as it is, and with the placeholders that `fill` replaces.
  using Fill = std::function<std::string(std::string_view text)>;
  explicit OutputTail(const std::vector<std::string>& watched = {}, const Fill& fill = {});

  void add(std::string_view bytes);
  // Whether a watched text has been anywhere in the output. Never for the empty text.
  bool has_shown(const std::string& text) const;
  struct Cause {
    std::string words;    // with their place in the source; empty if the output names none
    std::string context;  // "; before that: " and the lines above them, if there are any
  };
  Cause cause_in_context() const;
  // Whether the output ends with the stack of a panic or fatal error of Go.
  bool has_go_crash() const;
  // For the end of an error message of one line: "; its last lines: a | b".
  std::string last_lines() const;
  // The same, after "; its first line: ..." if they lack it. A wrong flag is often named there,
  // above a long usage.
  std::string first_and_last_lines() const;

 private:
  std::map<std::string, bool> shown_;
  std::map<std::string, std::string> filled_;
  std::string head_;
  std::string tail_;
};

}  // namespace node
