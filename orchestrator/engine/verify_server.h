// SPDX-License-Identifier: Apache-2.0
// `squall kinds --verify` for a server: tries the parts of its kind file one after the other.
#pragma once

#include "orchestrator/engine/page.h"
#include "orchestrator/scenario/kinds/kind.h"

namespace commands {

// Stops at the first step that does not pass, and returns its exit code.
int verify_server(const scenario::NodeKind& kind, Page& page);

}  // namespace commands
