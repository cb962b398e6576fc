// SPDX-License-Identifier: Apache-2.0
// Tries on the server what its kind file leaves out.
#pragma once

#include <memory>
#include <vector>

#include "orchestrator/scenario/kinds/missing_lines.h"
#include "orchestrator/survey/surveyed_kind.h"

namespace engine {

struct TriedLines {
  std::vector<scenario::MissingLine> lines;  // those that a run has borne out come first
  int interrupted_with = 0;                  // the exit code for a signal
};

// A line is a promise, so squall only proposes it: the run shows that the server can do this once,
// and not that its author means it to. Each run is simulated.
TriedLines try_missing_lines(const scenario::NodeKind& kind, unsigned nodes,
                             const std::shared_ptr<KindSurveys>& surveys);

}  // namespace engine
