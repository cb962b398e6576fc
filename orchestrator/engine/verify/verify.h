// SPDX-License-Identifier: Apache-2.0
// `squall kinds --verify`: simulates a kind twice with one seed, and compares the evidence. A
// server gets the steps of verify_server.h instead.
#pragma once

#include <memory>

#include "orchestrator/engine/output/page.h"
#include "orchestrator/engine/run_scenario.h"
#include "orchestrator/scenario/kinds/kind.h"

namespace engine {

// Returns the exit code: kFail if the runs differ.
int verify_kind(const scenario::NodeKind& kind, unsigned nodes, bool simulate, Page& page);

// `squall kinds --verify` for a server: tries the parts of its kind file one after the other.
struct VerifiedServer {
  int exit_code = kPass;  // of the first step that did not pass, or kFail if that had no verdict
                          // and one has failed
  bool serves = false;    // it has written and read a key, or has no driver and got ready
};

// Keeps the run of each step that does not pass, and skips the steps that depend on it.
VerifiedServer verify_server(const scenario::NodeKind& kind, unsigned nodes, bool simulate,
                             const std::shared_ptr<KindSurveys>& surveys, Page& page);

}  // namespace engine
