// SPDX-License-Identifier: Apache-2.0
// Reads the files of `squall run`, and chooses the scenarios that its options ask for.
#pragma once

#include <string>
#include <vector>

#include "orchestrator/engine/suite/suite.h"
#include "proxy/wire/result.h"

namespace engine {

struct ScenarioFile {
  std::string path;
  scenario::Scenario scenario;
};

// Whether --kind or --set replaces the scenarios' own kind.
bool has_other_kind(const RunOptions& options);

// Reads all files and returns the scenarios that were chosen. The error has a line for each
// mistake in any of the files.
squall::Result<std::vector<ScenarioFile>> read_scenarios(const RunOptions& options,
                                                         std::vector<SkippedScenario>& skipped);

}  // namespace engine
