// SPDX-License-Identifier: Apache-2.0
// Compares the evidence of a run with the scenario.yaml beside it.
#pragma once

#include <filesystem>
#include <string>

namespace engine {

// How the run differs from its scenario: in name, seed, nodes, checks, the first settings of a
// node, or steps. Empty if it doesn't.
std::string contradiction_in_scenario(const std::filesystem::path& folder);

}  // namespace engine
