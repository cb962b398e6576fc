// SPDX-License-Identifier: Apache-2.0
// Finds the results of tests in the text that pytest, unittest, Go, Cargo, CTest, Jest, Surefire
// and Node.js print for people. That text never fails a command that exits with 0 (suite_output.h).
#pragma once

#include "node/hosts/server/user_tests/node_spec.h"
#include "node/hosts/server/user_tests/test_cases.h"

namespace node {

class PlainResults {
 public:
  // `line` has no colour codes.
  void on_line(std::string_view line, std::uint64_t now_us);
  TestCases results() const;

 private:
  void follow_cargo_output(std::string_view line);

  TestCases results_;
  NodeSpec node_;
  std::string cargo_test_;  // whose output is being printed
  bool is_in_failed_jest_file_ = false;
};

}  // namespace node
