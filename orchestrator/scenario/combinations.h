// SPDX-License-Identifier: Apache-2.0
// A scenario file with `parts` stands for many scenarios, each with one part of every dimension.
// docs/reference/combinations.md explains the keys.
//
// A combination has the path that it would have if it were written out, so that everything which
// takes a scenario's path takes it too:
//
//   rejoin.yaml  ->  rejoin/cut_off-a_snapshot-idle.yaml
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "orchestrator/scenario/yaml_tree.h"

namespace scenario {

// The names of those that a suite runs. `file` is the path of `root`, which has `parts`.
std::variant<std::vector<std::string>, Errors> combination_names(const YamlNode& root,
                                                                 const std::string& file);

// The tree of a plain scenario. Any choice of parts has a name, not only those of the suite.
std::variant<YamlNode, Errors> combination(YamlNode root, const std::string& file,
                                           const std::string& name);

std::vector<std::string> parts_in_name(const std::string& name);
std::filesystem::path path_of_combination(const std::filesystem::path& file,
                                          const std::string& name);
// The file that would have the parts of this path. Nothing if the path exists, or that file does
// not.
std::optional<std::filesystem::path> file_with_parts_of(const std::filesystem::path& path);

}  // namespace scenario
