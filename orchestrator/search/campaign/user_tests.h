// SPDX-License-Identifier: Apache-2.0
// What a command with many runs does about the user's own tests: it tries them without faults
// first, and counts the assertions that must hold in at least one run.
#pragma once

#include <string>
#include <vector>

#include "orchestrator/engine/run_scenario.h"
#include "orchestrator/engine/suite/suite_report.h"

namespace search {

struct Baseline {
  int exit_code = engine::kPass;  // otherwise the command ends with it
  engine::RunRecord record{};     // of the run that did not pass
  std::string soaked{};           // the same, as a line of a soak's JSON
  std::string finding{};          // what that run means, as a sentence without its full stop
};

// Runs the tests of the scenario on its cluster, without its steps. A test that fails there would
// make each later failure meaningless, so that is printed as the result.
Baseline run_tests_without_faults(const scenario::Scenario& scenario,
                                  engine::ScenarioRunOptions options, report::ConsoleLog& console);

// A Sometimes or Reachable of an Antithesis SDK.
struct Sometimes {
  std::string message;
  bool has_held = false;
};
void add_sometimes(std::vector<Sometimes>& all, const Sometimes& more);

}  // namespace search
