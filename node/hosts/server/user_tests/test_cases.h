// SPDX-License-Identifier: Apache-2.0
// What the readers of all formats of test results share.
#pragma once

#include <algorithm>
#include <cstdlib>
#include <string>
#include <string_view>
#include <vector>

#include "node/protocol/test_case.h"
#include "proxy/wire/utf8.h"

namespace node {

using TestCases = std::vector<TestCase>;

inline bool is_failure(const TestCase& test) {
  return test.outcome == TestCase::Outcome::failed;
}

inline bool is_pass(const TestCase& test) {
  return test.outcome == TestCase::Outcome::passed;
}

// A script may print "ok" for hours. Failures have room of their own.
inline void hold_test(TestCases& cases, TestCase test) {
  constexpr std::size_t kMaxHeld = 10'000;
  if (cases.size() < kMaxHeld * (is_failure(test) ? 2 : 1)) cases.push_back(std::move(test));
}

// Appends to the output of a test. A long one keeps its start and its end.
inline void add_test_output(std::string& output, std::string_view more) {
  constexpr std::size_t kKeptAtEachEnd = 1500;
  output += more;
  if (output.size() <= 2 * kKeptAtEachEnd) return;
  output = std::string(squall::first_bytes(output, kKeptAtEachEnd)) + "\n[...]\n" +
           std::string(squall::last_bytes(output, kKeptAtEachEnd));
}

// 0 for a duration that no test can have.
inline std::uint64_t test_duration_us(double seconds) {
  return seconds > 0 && seconds < 1e7 ? static_cast<std::uint64_t>(seconds * 1e6) : 0;
}

inline double decimal_at_start(std::string_view text) {
  return std::strtod(std::string(text).c_str(), nullptr);
}

}  // namespace node
