// SPDX-License-Identifier: Apache-2.0
// Compares the evidence of a run with the scenario.yaml beside it.
#pragma once

#include <filesystem>
#include <string>

#include "orchestrator/scenario/scenario.h"

namespace engine {

// How the run differs from its scenario: in name, seed, nodes, checks, the first settings of a
// node, or steps. Empty if it doesn't.
std::string contradiction_in_scenario(const std::filesystem::path& folder);

// Why the scenario.yaml of a run could not be read again; empty if it could. Includes and
// parameters can take a scenario beyond the limits of any file.
std::string why_not_storable(const scenario::Scenario& scenario);

}  // namespace engine
