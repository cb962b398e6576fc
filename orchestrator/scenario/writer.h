// SPDX-License-Identifier: Apache-2.0
// Writes a scenario as a file with every default and the seed, in the style of the shipped
// scenarios. Reading the file gives an equal scenario.
#pragma once

#include <string>

#include "orchestrator/scenario/scenario.h"
#include "orchestrator/scenario/yaml_tree.h"

namespace scenario {

std::string write_scenario(const Scenario& scenario);

// A map as the lines of a file.
std::string write_yaml(const YamlNode& map);

// The tree in YAML's flow style, on one line.
std::string write_inline(const YamlNode& node);

}  // namespace scenario
