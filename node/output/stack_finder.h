// SPDX-License-Identifier: Apache-2.0
// Finds the stacks that a server prints without exiting, as when one of its threads dies.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/output/crash.h"
#include "node/output/line_facts.h"
#include "raft/types.h"

namespace node {

struct PrintedStack {
  struct Origin {
    raft::NodeId node;
    std::uint32_t incarnation = 0;
    raft::Time at{};
  };

  Origin origin;  // of its first line
  bool ends_thread = false;
  Crash crash{};
};

// Reads the lines of one node in order.
class StackFinder {
 public:
  void add(std::string_view line, const LineFacts& facts, const PrintedStack::Origin& origin);
  std::vector<PrintedStack> finish();

 private:
  struct OpenStack {
    PrintedStack::Origin origin;
    bool ends_thread = false;
    std::string prefix{};  // of its lines: the name of the process, on a node with several
    std::string lines{};
    bool ends_with_cause = false;  // as in Python and Rust; Java's cause is its first line
  };

  bool continues(std::string_view line);
  void close();

  std::vector<PrintedStack> found_;
  std::optional<OpenStack> open_;
  std::string previous_;
};

}  // namespace node
