// SPDX-License-Identifier: Apache-2.0
// Keeps the shrinker from exchanging one failure for another. A signature names only the broken
// rule: all panics have the same one, and so have all reasons for which a cluster stands still.
#pragma once

#include "orchestrator/scenario/scenario.h"
#include "orchestrator/search/campaign/campaign.h"

namespace search {

// Whether `other` has the signature of `failure`, and also its crash, its expectation and the place
// at which a node is stuck.
bool is_same_bug(const Trial& failure, const Trial& other);

// The shrinker goes no lower. A program may count its majority only when a reply arrives, as many
// solutions of the lab do, and nothing asks it to work with fewer than three nodes.
unsigned fewest_nodes_for(const scenario::Scenario& failing);

}  // namespace search
