// SPDX-License-Identifier: Apache-2.0
// Which nodes owe the cluster a leader.
//
// "Raft will be able to elect and maintain a steady leader as long as the system satisfies the
// timing requirement" (section 5.6). The requirement need not hold for all nodes: a quorum is
// enough. So a set of nodes owes progress if, for the whole time that is judged,
//   - all of them ran with a normal processor and clock, and messages between any two arrived in
//     time, both ways;
//   - they were a quorum of each configuration that was the latest committed one, of both halves
//     if it was joint;
//   - no other node could disturb them for ever.
//
// Nothing is asked of the other nodes. Examples with the members n1 to n5:
//   - n5 is cut off, or lossy, or hears nothing but is heard: n1 to n4 owe a leader.
//   - n1 and n2 can't reach n4 and n5, and n3 reaches all: n1 n2 n3 are a quorum, and n3 n4 n5 are
//     one, too. One of the five must lead, and a quorum must follow it.
//   - n1 can reach all others, but no other pair can talk: nobody owes anything. n1 may lack an
//     entry that two of the others have, and they can't elect one of themselves.
//   - n4 has not heard that n5 was removed: only the committed configuration counts.
//   - n1 alone has appended C_old,new, in which n6 to n10 join, and these are down. n1 can't win an
//     election any more, but n2 n3 n4 can. If n2 and n3 have C_old,new, too, n1 to n5 can't elect
//     anybody, since any three of them include one with this entry.
//
// The features of the cluster decide who can disturb for ever:
//   - A server that misses its leader's heartbeats raises its term again and again. With PreVote or
//     leader stickiness the others ignore it. In Figure 2 each of its requests ends a leadership.
//     So nothing is owed while a quorum hears a server that starts elections, unless this server is
//     a member and connected to the whole quorum. A removed server counts, too (section 6).
//   - A leader that hears nobody keeps its followers from electing another one. With CheckQuorum it
//     steps down after an election timeout. Without, nothing is owed while a quorum hears it.
#pragma once

#include <vector>

#include "orchestrator/replay/surroundings.h"

namespace checks {

// A quorum that has owed progress since `since`; empty if there is none. Nodes in `excused` can't
// belong to it.
std::vector<raft::NodeId> obliged_quorum(const replay::Surroundings& now,
                                         const replay::ElectionSettings& settings, raft::Time since,
                                         const std::vector<raft::NodeId>& excused = {});

// Leaves nodes of which any two are connected. Removes the node that lacks most connections until
// none does. This finds the larger side of a partition, though not the largest set in any
// network.
void keep_connected(std::vector<raft::NodeId>& nodes, const replay::Connectivity& network,
                    raft::Time since);

}  // namespace checks
