// SPDX-License-Identifier: Apache-2.0
// What the evidence of a failed run says about the top-level steps of its scenario.
#pragma once

#include <cstdint>
#include <filesystem>
#include <vector>

#include "orchestrator/policy/verdict.h"
#include "orchestrator/scenario/scenario.h"

namespace search {

// The reasons to suspect a step, as bits. A larger sum is a stronger suspicion.
namespace suspected {
inline constexpr unsigned kHitsGuiltyNode = 1;
inline constexpr unsigned kRunsAtFirstLine = 2;  // of those that prove the failure
inline constexpr unsigned kRunsAtViolation = 4;
inline constexpr unsigned kIsNamed = 8;  // the failure cites one of its effects
}  // namespace suspected

struct StepClue {
  scenario::Duration took{};
  unsigned suspicion = 0;
};

struct Clues {
  std::vector<StepClue> steps;  // only those that began before the violation
  bool needs_final_restart =
      false;  // the node that crashed was killed by the finish, not by a step
  std::vector<std::uint64_t> random_offsets{};  // see run::RunContext; empty if unknown
};

// `folder` holds a run of the scenario, and `failed` is one of its checks.
Clues read_clues(const std::filesystem::path& folder, const scenario::Scenario& scenario,
                 const checks::CheckResult& failed);

}  // namespace search
