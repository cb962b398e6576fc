// SPDX-License-Identifier: Apache-2.0
// The keys of a server's kind that say what its clients can do, and what it promises them.
#pragma once

#include "orchestrator/scenario/form.h"

namespace scenario {

void promise_fields(Form& f, NodeKind& kind);

// The promises that are weaker than the strongest, in a few words each.
NodeKind::Words weaker_promises(const node::Promises& promises);

}  // namespace scenario
