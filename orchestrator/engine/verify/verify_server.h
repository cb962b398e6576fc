// SPDX-License-Identifier: Apache-2.0
// `squall kinds --verify` for a server: tries the parts of its kind file one after the other.
#pragma once

#include "orchestrator/engine/output/page.h"
#include "orchestrator/engine/run_scenario.h"
#include "orchestrator/scenario/kinds/kind.h"

namespace engine {

struct VerifiedServer {
  int exit_code = kPass;  // of the first step that did not pass
  bool serves = false;    // it has written and read a key
};

// Keeps the run of each step that does not pass, and skips the steps that depend on it.
VerifiedServer verify_server(const scenario::NodeKind& kind, Page& page);

// Why the run did not pass, untruncated.
std::string full_cause(const FinishedRun& run);

}  // namespace engine
