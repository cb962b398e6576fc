// SPDX-License-Identifier: Apache-2.0
// Resolves `include`, `variables` and `--set` in the tree of a file, before the reader sees it. A
// Scenario has none of them, so the scenario.yaml of a run is complete by itself.
#pragma once

#include <string>
#include <vector>

#include "orchestrator/scenario/yaml_tree.h"

namespace scenario {

// "profile=default" sets a variable, "cluster.nodes=5" a key. The value is YAML.
using Overrides = std::vector<std::string>;

struct Expansion {
  YamlNode root{};
  std::vector<std::string> sources{};  // names of files and overrides, by Position::source
  Errors errors{};
};

// Paths in `include` are relative to the file that has them.
Expansion expand(YamlNode root, const std::string& file, const Overrides& overrides);

}  // namespace scenario
