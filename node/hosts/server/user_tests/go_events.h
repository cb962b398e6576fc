// SPDX-License-Identifier: Apache-2.0
// Reads the results of tests from the events of `go test -json` (see `go doc test2json`).
//
// A later pass excuses a failure only if it is a retry: a new run of the package that has nothing
// but tests that had failed, as gotestsum makes one. With -count=2, one failure of two stands.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <utility>

#include "node/hosts/server/user_tests/test_cases.h"

namespace node {

class GoEvents {
 public:
  // Nothing if the line is no event; else its text for people, which may be empty.
  std::optional<std::string> on_line(const std::string& line, std::uint64_t now_us);
  // A panic or a timeout leaves the running tests without a result.
  void fail_running_tests();
  TestCases take_results() { return std::exchange(results_, {}); }

 private:
  struct PackageRun {
    std::map<std::string, std::string> running;  // the output of each test
    std::string output;                          // outside of its tests
    std::set<std::string> failed;
    TestCases passed_again;
    bool has_other_tests = false;  // than those that had failed
  };

  void end_test(PackageRun& run, TestCase test);
  void fail_running_tests(PackageRun& run);
  void end_package(const std::string& package, bool has_failed);

  std::map<std::string, PackageRun> packages_;
  std::set<std::string> failed_earlier_;  // in runs that have ended
  TestCases results_;
  std::uint64_t now_us_ = 0;
};

}  // namespace node
