// SPDX-License-Identifier: Apache-2.0
// A rule that a server breaks routinely is more likely misread than broken. So the survey lets an
// experiment decide it: a scenario of the suite in which that mistake would do visible harm.
//
//   runs without faults    the experiment          the runs of the command
//   keep the rule          is not needed           judge the rule
//   break it routinely     fails                   judge the rule
//   break it routinely     passes, and decides it  do not, and say why
//   break it routinely     cannot tell             ask; a promise without any fsync still fails
//
// A power loss at the promise decides a rule on fsyncs. No single scenario decides another rule.
#pragma once

#include <functional>

#include "orchestrator/engine/run_scenario.h"

namespace engine {

// Runs a scenario on the surveyed kind, with these rules left to the experiment.
using RunWithout =
    std::function<FinishedRun(const scenario::Scenario&, const std::vector<std::string>& rules)>;

scenario::ExperimentResults decide_routine_violations(const scenario::NodeKind& kind,
                                                      unsigned nodes, const RunWithout& run);

// Whether a run of it would report a routine mistake in the fsyncs, and could show the harm.
bool shows_harm_of_syncs(const scenario::Scenario& scenario);

}  // namespace engine
