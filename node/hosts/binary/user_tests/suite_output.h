// SPDX-License-Identifier: Apache-2.0
// Reads the result of each test from the output of a suite: `go test -json`, TAP and JUnit XML.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/protocol/test_case.h"

namespace node {

using TestCases = std::vector<TestCase>;

// The lines that one command prints.
class SuiteOutput {
 public:
  // Returns the line as people should read it; empty if it is only for programs.
  std::string on_line(const std::string& line);
  // Call it after the last line.
  void on_end(bool has_failed);
  // The results since the last call.
  TestCases take_results() { return std::exchange(results_, {}); }

  // The plain summaries of pytest, unittest, Go and Cargo name these. They only label a failure
  // that the exit code has shown.
  const TestCases& named_failures() const { return named_failures_; }
  // Its tests often share a name, so a second result for one is no retry.
  bool is_tap() const { return is_tap_; }
  // TAP has bailed out, or has another number of tests than its plan.
  bool is_incomplete() const { return is_tap_ && (has_bailed_out_ || planned_ != tap_tests_); }

 private:
  std::optional<std::string> on_go_event(const std::string& line);
  void end_go_test(const std::string& name, TestCase::Outcome outcome);
  void on_tap_line(std::string_view line);
  void release_tap(std::size_t kept);

  TestCases results_;
  TestCases named_failures_;
  std::map<std::string, std::string> go_output_;  // of the tests that run
  std::set<std::string> go_failures_;
  TestCases tap_;  // held until the output proves to be TAP, and the last one for its diagnostics
  std::optional<std::uint64_t> planned_;
  std::uint64_t tap_tests_ = 0;
  bool is_tap_ = false;
  bool has_bailed_out_ = false;
};

// Nothing unless the text is a whole JUnit report.
std::optional<TestCases> read_junit_report(std::string_view xml);

// Appends to the output of a test. A long one keeps its start and its end.
void add_test_output(std::string& output, std::string_view more);

}  // namespace node
