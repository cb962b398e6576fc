// SPDX-License-Identifier: Apache-2.0
// Turns the faults of a run into the periods in which its cluster owes service. It is the
// counterpart of obliged_quorum.h for kinds whose elections squall cannot see, and so asks less:
// either all nodes are healthy and connected, or a majority of the voters is, the kind does not
// say `available: all`, and each other node is down, paused or cut off in both directions.
// Small delays and instant actions are no faults.
//
// With the voters n1, n2 and n3:
//
//   n3 is killed, or isolated          n1 and n2 owe service
//   only the link n1-n3 is cut         nobody does: n3 may keep deposing a leader through n2
//   n2 and n3 are killed               nobody does
//   a client's link drops packets      nobody does
#pragma once

#include "orchestrator/replay/replay.h"

namespace checks {

struct Obligation : replay::Interval {
  std::vector<raft::NodeId> nodes;  // the healthy ones
  bool is_of_all = false;
  bool is_promised = true;  // false: the kind has not said whether a majority serves
};

// In their order. A new one begins whenever the healthy nodes change.
std::vector<Obligation> obligations_in(const replay::Replay& run);

// A node ran normally, and no quorum of its voters could reach it.
struct Isolation : replay::Interval {
  raft::NodeId node;
};
std::vector<Isolation> isolations_in(const replay::Replay& run);

}  // namespace checks
