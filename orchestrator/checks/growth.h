// SPDX-License-Identifier: Apache-2.0
// Finds the resources that keep growing by more than the clients' data explains. Samples cannot
// tell a leak from a large cache that fills, so this is a note, and never a verdict.
//
// A node is compared only with itself in the same state: in a cluster of the same size that is
// healed, reconnected and settled (run/resource_sampler.h). Without such samples there is no note.
//
// The lowest sample of descriptors in each of the last four fifths of a run:
//
//   40  60  80 100     a note
//   40 100 100 100     none: one step, as from a pool
//   40  42  44  46     none: too little
#pragma once

#include <string>
#include <vector>

#include "orchestrator/evidence/resources.h"

namespace checks {

struct Growth {
  std::string resource;
  std::vector<raft::NodeId> nodes;
  // The rest describes the node on which it grew most.
  raft::NodeId node;
  std::int64_t from = 0;
  std::int64_t to = 0;
  double seconds = 0;
  std::int64_t faults = 0;  // that began in this time
  std::string text;         // for people: "keeps growing: threads of n1 n2, ..."
};

// At most one for each resource. The samples are in the order of their times.
std::vector<Growth> growth_in(const evidence::ResourceSamples& samples);

}  // namespace checks
