// SPDX-License-Identifier: Apache-2.0
// The steps by which `kinds --verify` tries a server, each as a scenario.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "orchestrator/catalog/check_traits.h"
#include "orchestrator/scenario/scenario.h"

namespace engine {

// No step changes the members.
inline constexpr unsigned kSubjectsOfWire = checks::about::kLeaders | checks::about::kLogs;

// What a step shows, and others depend on.
enum Ability : std::uint8_t { kForms = 1, kServes = 2, kNamesLeader = 4, kRestarts = 8 };

struct VerifyStep {
  std::string title;
  std::string_view word;  // among the kind's operations, evidence, services or workloads
  std::string steps;
  std::string_view advice;
  unsigned needs = kForms | kServes;
  unsigned shows = 0;
  bool needs_supervisor = false;
  bool wipes_all = false;
  bool runs_action = false;

  bool needs_disk() const { return needs_supervisor || ((needs | shows) & kRestarts) != 0; }
};

// Verification looks for a busy thread between these two.
inline constexpr const char* kIdleSteps = "- sleep: 600ms\n- sleep: 200ms";

bool can_read(const scenario::NodeKind& kind);
// The first one only starts the nodes.
std::vector<VerifyStep> verify_steps(const scenario::NodeKind& kind);
bool applies(const VerifyStep& verify_step, const scenario::NodeKind& kind);
// For a server none of whose replies says that a key is missing. A value there is still wrong.
void expect_no_missing_keys(scenario::Scenario& scenario);
scenario::Scenario scenario_for(const VerifyStep& verify_step, const scenario::NodeKind& kind);

}  // namespace engine
