// SPDX-License-Identifier: Apache-2.0
// What the user asks of `squall debug`.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace debugging {

struct Request {
  bool wants_debugger() const { return gdb || dlv; }
  bool wants_shell() const { return !stacks && core.empty() && !wants_debugger() && words.empty(); }

  std::filesystem::path run = "runs/latest";
  std::string at{};       // a time or a line; empty: just before the violation
  std::string node{};     // empty: that of the line or the violation
  std::string process{};  // a name or a PID; empty: the node's first that is no shell
  std::vector<std::string> overrides{};  // of the scenario, as for a kind that has moved
  bool stacks = false;
  std::filesystem::path core{};
  bool gdb = false;
  bool dlv = false;
  std::vector<std::string> words{};  // a command, or the arguments of the debugger
};

}  // namespace debugging
