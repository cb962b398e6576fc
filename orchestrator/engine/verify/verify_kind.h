// SPDX-License-Identifier: Apache-2.0
// `squall kinds --verify`: simulates a kind twice with one seed, and compares the evidence. A
// server gets the steps of verify_server.h instead.
#pragma once

#include "orchestrator/engine/output/page.h"
#include "orchestrator/scenario/kinds/kind.h"

namespace engine {

// Returns the exit code: kFail if the runs differ.
int verify_kind(const scenario::NodeKind& kind, Page& page);

}  // namespace engine
