// SPDX-License-Identifier: Apache-2.0
// Reads the results of tests from JUnit XML of any size.
//
// A pass after a failure of the same name is a retry only within one <testsuite>.
#pragma once

#include <istream>

#include "node/hosts/server/user_tests/test_cases.h"

namespace node {

struct JunitReport {
  TestCases cases;      // up to the problem
  std::string problem;  // why it could not be read to its end; else empty
};

// Another kind of file has neither cases nor a problem.
JunitReport read_junit_report(std::istream& xml);

}  // namespace node
