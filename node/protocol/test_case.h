// SPDX-License-Identifier: Apache-2.0
// The result of one test within a user's suite.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

namespace node {

struct TestCase {
  // If a test runs several times, the highest counts.
  enum class Outcome : std::uint8_t { skipped, passed, failed };

  std::string name{};
  Outcome outcome = Outcome::passed;
  std::string output{};        // shortened; it begins with the failure's message, if there is one
  std::uint64_t took_us = 0;   // 0: unknown
  std::uint64_t ended_us = 0;  // on the run's monotonic clock; 0: its runner told of it only later
  bool is_retry = false;       // its runner has repeated it after a failure
};

constexpr std::array<std::string_view, 3> words_of(TestCase::Outcome) {
  return {"skipped", "passed", "failed"};
}
constexpr const char* name_of(TestCase::Outcome outcome) {
  return words_of(outcome).at(static_cast<std::size_t>(outcome)).data();
}

}  // namespace node
