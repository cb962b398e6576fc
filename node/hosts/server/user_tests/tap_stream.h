// SPDX-License-Identifier: Apache-2.0
// Reads the results of tests from TAP. A command may print several streams, one after the other.
//
//   # Subtest: store
//       not ok 1 - keeps writes      fails as "store > keeps writes"
//   not ok 1 - store                 only sums up its subtests, and has no result of its own
#pragma once

#include <map>
#include <optional>
#include <utility>

#include "node/hosts/server/user_tests/test_cases.h"

namespace node {

class TapStream {
 public:
  void on_line(std::string_view line, std::uint64_t now_us);
  // Call it after the last line.
  void on_end();
  // The results since the last call.
  TestCases take_results() { return is_tap_ ? std::exchange(results_, {}) : TestCases{}; }
  // It has bailed out, or has another number of tests than its plan.
  bool is_incomplete() const { return is_tap_ && (has_bailed_out_ || planned_ != tests_); }

 private:
  struct Namesakes {
    unsigned count = 0;
    bool has_failure = false;
  };

  bool is_summary_of_prove(std::string_view line) const;
  void on_diagnostic(std::string_view text);
  void close_test();
  void collect_subtests(std::size_t depth, TestCase parent);

  TestCases results_;
  std::map<std::string, Namesakes> namesakes_;  // by title
  std::optional<TestCase> open_;                // its diagnostics may follow
  std::size_t open_depth_ = 0;
  bool open_has_body_ = false;       // it is a test of Node.js, and no mere group of subtests
  std::vector<TestCases> subtests_;  // by the depth of their parent, which comes after them
  std::optional<std::size_t> yaml_indent_;
  std::optional<std::uint64_t> planned_;
  std::uint64_t tests_ = 0;
  bool is_tap_ = false;
  bool has_subtests_ = false;
  bool has_bailed_out_ = false;
  bool is_of_prove_ = false;
  bool file_has_plan_ = false;
  bool has_empty_plan_ = false;  // since the last test of this stream
  bool open_follows_empty_plan_ = false;
};

}  // namespace node
