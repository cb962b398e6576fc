// SPDX-License-Identifier: Apache-2.0
// Sorts the failed runs of a suite by their cause. Each run has one. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "orchestrator/engine/suite/suite_report.h"

namespace engine {

// Failed runs whose first broken rule is the same, or that have stalled with the same clue.
struct FailureCause {
  struct Companion {
    std::string text;
    std::uint64_t runs = 0;
  };

  std::string signature;
  RunRecord example;                 // the simplest of them
  std::uint64_t count = 0;           // of runs
  std::vector<std::string> paths{};  // of their scenarios, sorted
  // The signatures of what else they broke, the most frequent first. So a rule that fails
  // everywhere hides no other.
  std::vector<Companion> consequences{};
  std::vector<Companion> exceptions{};  // that servers printed before, the most frequent first

  bool is_known() const { return example.figures.is_known; }
};

// The new ones first, then safety before liveness, and then the most frequent.
std::vector<FailureCause> causes_among(const RunRecords& runs);

// "set.lost_write in 3 runs"
std::string text_of(const FailureCause::Companion& companion);

}  // namespace engine
