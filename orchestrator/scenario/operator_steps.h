// SPDX-License-Identifier: Apache-2.0
// The steps in which an operator works on servers.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "orchestrator/scenario/target.h"

namespace scenario {

// Runs an action of the kind, or else a command, on each node of the target.
struct RunStep {
  std::string action{};
  std::vector<std::string> command{};
  std::optional<Target> target{};  // without it: the action's own, or any one member
  Duration timeout{10'000'000};
  bool may_fail = false;
  bool asserts = false;  // a non-zero exit fails the run, even with `may_fail`
  friend bool operator==(const RunStep&, const RunStep&) = default;
};

// Stops all servers, and starts a new cluster on some nodes by a recovery of the kind. The others
// stay out until they are added.
struct RecoverStep {
  std::string by{};
  Target nodes{};
  bool may_lose = false;  // writes that began before the step
  friend bool operator==(const RecoverStep&, const RecoverStep&) = default;
};

}  // namespace scenario
