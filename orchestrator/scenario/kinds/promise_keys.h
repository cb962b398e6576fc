// SPDX-License-Identifier: Apache-2.0
// The keys of a server's kind that say what its clients can do, and what it promises them.
#pragma once

#include <vector>

#include "orchestrator/scenario/form.h"
#include "proxy/wire/result.h"

namespace scenario {

void promise_fields(Form& f, NodeKind& kind);

// Each of `options` is the kind `plain` with one option. Gives `kind` the promises of all of them
// together: whatever one of them changes is changed, and of two levels the weaker one holds.
squall::Result<void> combine_promises(NodeKind& kind, const NodeKind& plain,
                                      const std::vector<NodeKind>& options);

// The promises that are weaker than the strongest, in a few words each.
NodeKind::Words weaker_promises(const node::Promises& promises);

}  // namespace scenario
