// SPDX-License-Identifier: Apache-2.0
// The result of checking a history that is not a register's. Such a history is decided as a whole
// or per key, without a search.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace linearizability {

struct Anomaly {
  std::string name;  // as in the literature, or in a few words
  std::string account;
  std::vector<std::uint32_t> lines;  // of the operations involved, in the order of the account
};

struct ModelResult {
  std::uint64_t operations = 0;  // those that may have had an effect, and answered reads
  std::uint64_t clients = 0;
  std::uint64_t keys = 0;
  std::uint64_t unknown_outcomes = 0;
  std::uint64_t left_out = 0;  // operations that failed, and unanswered reads
  std::vector<Anomaly> anomalies{};
  std::string doubt{};  // why it may have missed one
};

}  // namespace linearizability
