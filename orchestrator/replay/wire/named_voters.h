// SPDX-License-Identifier: Apache-2.0
// The voters of servers whose messages do not show changes of members, from what their drivers
// answer to `status`. Pure.
//
// A status is polled, so a server may have gone on to another list, and may even have passed
// through some that no answer shows. Say that n1 has named n1 n2 n3, and a later answer of any node
// names n1 n4 n5. Then n1 may have counted n1 with any of the other four, and n1 and n4 may have
// been a quorum. Had no other list been named, they would have been none.
#pragma once

#include <vector>

#include "orchestrator/replay/incidents.h"
#include "orchestrator/replay/wire/membership.h"

namespace replay::wire {

using MemberList = Incidents::Report<evidence::NamedMembers>;

// The last list that a node has named since `from`, and by `to`. Null if it has named none.
const MemberList* list_named_by(raft::NodeId node, Interval time,
                                const std::vector<MemberList>& lists);

// Whether the nodes are a majority of some voters between those of `own` and those of a list that
// any node has still named then, or later. `lists` must be those of the whole run.
bool may_be_quorum_after(const MemberList& own, const NodeSet& nodes,
                         const std::vector<MemberList>& lists);

}  // namespace replay::wire
