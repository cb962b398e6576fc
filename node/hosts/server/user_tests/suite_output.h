// SPDX-License-Identifier: Apache-2.0
// Collects the results of one command's tests from its output and its reports.
//
// A failure in TAP, Go's events or JUnit XML stands, unless the runner's own retry passes. The text
// for people counts only if those have nothing to say. It then names the failures of a command that
// has failed or hangs, and casts doubt on one that exits with 0, as `cargo test | tee log` does.
#pragma once

#include <set>

#include "node/hosts/server/user_tests/go_events.h"
#include "node/hosts/server/user_tests/plain_results.h"
#include "node/hosts/server/user_tests/tap_stream.h"

namespace node {

class SuiteOutput {
 public:
  enum class End : std::uint8_t { passed, failed, cut_off };

  // Returns the line as people should read it; empty if it is only for programs.
  std::string on_line(const std::string& line, std::uint64_t now_us);
  // For the output of a runner that prints neither TAP nor Go's events, though its tests may.
  std::string on_text(const std::string& line, std::uint64_t now_us);
  void on_report(TestCases cases);
  // Call it after the last line and report.
  void on_end(End end);
  // The results since the last call.
  TestCases take_results() { return std::exchange(results_, {}); }

  bool has_failure() const { return !failing_.empty(); }
  bool is_incomplete() const { return tap_.is_incomplete(); }
  // A test that only the text of a passing command calls failed; empty if there is none.
  const std::string& doubtful_test() const { return doubtful_test_; }

 private:
  void add(TestCases cases);

  GoEvents go_;
  TapStream tap_;
  PlainResults plain_;
  TestCases results_;
  std::set<std::string> failing_;
  std::string doubtful_test_;
  bool has_results_ = false;
  bool has_retries_ = false;
};

}  // namespace node
