// SPDX-License-Identifier: Apache-2.0
// Reads scenario files strictly: unknown keys, values of the wrong type or out of range, and
// settings that contradict each other are errors.
#pragma once

#include <filesystem>
#include <string_view>
#include <variant>

#include "orchestrator/scenario/expand.h"
#include "orchestrator/scenario/scenario.h"
#include "orchestrator/scenario/yaml_tree.h"

namespace scenario {

// The reader reports all errors of a file, by position. If there are more than this, it only counts
// the rest.
inline constexpr std::size_t kMaxErrors = 20;

using ReadResult = std::variant<Scenario, Errors>;

// The empty path is a scenario that has nothing but its overrides.
ReadResult read_scenario(const std::filesystem::path& path, const Overrides& overrides = {});
// The same, but a combination may have a part that its own kind lacks.
ReadResult read_for_listing(const std::filesystem::path& path);
// `name` takes the place of the file name in error messages.
ReadResult read_scenario(std::string_view text, std::string_view name);
// The same for a scenario that gets its kind later, and may need what squall-node lacks.
ReadResult read_without_kind(std::string_view text, std::string_view name);
// The same for a tree that was parsed or generated before. See Scenario::stated.
ReadResult read_scenario_tree(const YamlNode& root, std::string_view name,
                              const std::vector<std::string>& stated = {});

}  // namespace scenario
