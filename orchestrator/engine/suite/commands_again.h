// SPDX-License-Identifier: Apache-2.0
// The commands that repeat runs of `squall run`.
#pragma once

#include <cstdint>
#include <string>

#include "orchestrator/engine/suite/suite.h"

namespace engine {

std::string command_for(const RunOptions& options, const ScenarioFile& file, std::uint64_t seed);

// One command for the scenarios that have a new failure. Empty if there is none.
std::string command_for_failures(const RunOptions& options, const RunRecords& runs);

}  // namespace engine
