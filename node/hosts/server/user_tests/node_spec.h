// SPDX-License-Identifier: Apache-2.0
// Reads `spec`, the default reporter of Node.js. squall can ask for TAP only if it starts
// `node --test` itself, and not behind `npm test` or a script.
//
//   ▶ store
//     ✖ keeps_writes (3.1ms)      the test "store > keeps_writes"
//     ﹣ answers (0.1ms) # SKIP
//   ✖ store (4.2ms)
//   ℹ pass 0
#pragma once

#include <optional>

#include "node/hosts/server/user_tests/test_cases.h"

namespace node {

class NodeSpec {
 public:
  void on_line(std::string_view line, std::uint64_t now_us);
  TestCases results() const;

 private:
  struct Group {
    std::string name;
    bool has_failure = false;
  };

  void on_result(TestCase test, std::size_t depth);
  void on_repeat(TestCase test);
  void on_summary(bool has_passes);

  std::vector<Group> groups_;  // the open ones, outermost first
  TestCases unconfirmed_;      // other programs print these signs too, but not the summary
  TestCases passed_groups_;
  TestCases results_;
  // After its summary, Node.js repeats each failure with its error, below the test's location. That
  // tells them from lines that a test has printed.
  TestCases awaiting_repeat_;
  bool is_below_location_ = false;
  std::optional<std::size_t> repeated_;  // in results_
};

}  // namespace node
