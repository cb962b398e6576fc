// SPDX-License-Identifier: Apache-2.0
// A rule that a server breaks at most of its chances is more likely misread than broken. So the
// survey lets an experiment decide it: a scenario of the suite that cuts the power at the promise.
//
//   a run without faults       the experiment       the runs of the command
//   keeps the rule             is not needed        judge the rule
//   breaks it routinely        passes               do not, and say why
//   breaks it routinely        fails                judge the rule
//   breaks it routinely        cannot tell          fail a promise without any fsync, and else ask
#pragma once

#include <functional>

#include "orchestrator/engine/run_scenario.h"

namespace engine {

// Runs a scenario on the surveyed kind, with these rules left to the experiment.
using RunWithout =
    std::function<FinishedRun(const scenario::Scenario&, const std::vector<std::string>& rules)>;

scenario::ExperimentResults decide_routine_violations(const scenario::NodeKind& kind,
                                                      unsigned nodes, const RunWithout& run);

}  // namespace engine
