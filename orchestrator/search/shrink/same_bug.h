// SPDX-License-Identifier: Apache-2.0
// Keeps the shrinker from exchanging one failure for another. All reasons for which a cluster
// stalls break the same rule, so the places at which its nodes are stuck count too.
#pragma once

#include "orchestrator/scenario/scenario.h"
#include "orchestrator/search/campaign/campaign.h"

namespace search {

// Whether `other` broke the first rule of `failure` with the same detail. If that rule is about
// progress, its nodes must also be stuck at the same place.
bool is_same_bug(const Trial& failure, const Trial& other);

// The shrinker goes no lower. A program may count its majority only when a reply arrives, as many
// solutions of the lab do, and nothing asks it to work with fewer than three nodes.
unsigned min_nodes_for(const scenario::Scenario& failing);

// Whether the edits that led to `candidate` may make a correct system fail in the same way.
bool adds_a_cause(const Trial& failure, const scenario::Scenario& failing,
                  const scenario::Scenario& candidate);

}  // namespace search
