// SPDX-License-Identifier: Apache-2.0
// Raft assumes that servers "recover from state on stable storage" (section 2). Suppose n1 commits
// an entry with n2, and n2 loses its disk: n2 and n3 can then elect n3, which lacks the entry. No
// implementation can prevent that, so it proves no bug.
//
// A wipe is harmless if the cluster no longer counts on the node: its removal is committed, every
// node that may lead knows of it, and the wiped nodes cannot form a cluster of their own. Nor
// may an old configuration of the node elect a leader later.
#pragma once

#include <optional>

#include "orchestrator/replay/course.h"
#include "orchestrator/replay/incidents.h"

namespace replay {

struct Wipe {
  raft::NodeId node;
  raft::Time at{};
  evidence::Where where;
};

// The first wipe that was not harmless.
std::optional<Wipe> first_amnesiac(const Course& course);
// The same for servers, by the members that their statuses name. A status may be late, and may name
// a change before it is committed.
//
//   n1 leads, and names n1 n2. n3 is wiped. n2 names n1 n2 too, and then wins an election  harmless
//   the same, but n2 wins before it has named them                                         harmful
//   n1 still names n3                                                                      harmful
std::optional<Wipe> first_amnesiac(const Incidents& incidents);

}  // namespace replay
