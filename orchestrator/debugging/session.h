// SPDX-License-Identifier: Apache-2.0
// Replays a recorded run in a folder of its own, stops it, and does there what the user has asked.
#pragma once

#include <filesystem>

#include "orchestrator/debugging/stop.h"
#include "orchestrator/scenario/scenario.h"

namespace debugging {

struct Plan {
  Request request;
  Recording recording;
  Stop stop;
  scenario::Scenario scenario;
  scenario::Scenario as_run{};  // in real time, and with its kinds surveyed
};

// For the child of guard(), which it leaves. Throws HarnessError.
void replay_and_stop(const Plan& plan, const std::filesystem::path& scratch);

}  // namespace debugging
