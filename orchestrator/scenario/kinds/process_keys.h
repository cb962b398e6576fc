// SPDX-License-Identifier: Apache-2.0
// The keys of a server's kind that say which processes a node has, and when they are ready.
#pragma once

#include "orchestrator/scenario/form.h"

namespace scenario {

// All but the `command` at the top of the file, which every program has.
void process_fields(Form& f, NodeKind& kind);

}  // namespace scenario
