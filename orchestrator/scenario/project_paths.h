// SPDX-License-Identifier: Apache-2.0
// A scenario that squall writes for keeping has `{project}` in place of the project's folder. In
// another checkout it then tests that checkout, and not the one in which it was written.
#pragma once

#include <filesystem>

#include "orchestrator/scenario/yaml_tree.h"

namespace scenario {

// The project is the Git work tree around the working directory, or else that directory.
void name_project_by_placeholder(YamlNode& scenario);

// The project is the Git work tree around `file`. Without one it is the file's folder, if that has
// the first of those paths, or else as above.
void fill_project(YamlNode& scenario, const std::filesystem::path& file);

}  // namespace scenario
