// SPDX-License-Identifier: Apache-2.0
// Partitions: from the words of a scenario to the links that are cut. Pure: the same nodes and
// random numbers give the same links.
#pragma once

#include <cstddef>
#include <vector>

#include "orchestrator/scenario/scenario.h"
#include "proxy/rule.h"
#include "raft/random.h"

namespace run {

using Nodes = std::vector<raft::NodeId>;

// The cluster in which a partition is drawn.
struct Population {
  unsigned size = 0;  // n1 to nN
  Nodes voters{};
  Nodes leaders{};  // the nodes that believe that they lead; a deposed leader may be among them
};

// Two nodes can exchange messages if one group holds both. A node in two groups does not connect
// them, because no node forwards messages.
struct Sides {
  std::vector<Nodes> groups{};
  Nodes named{};  // the nodes after which the partition is named, such as the minority
};

// Draws a shape among the voters. All other nodes are in every group, so they keep their links.
// The sides form a single group if the shape needs more voters than there are.
Sides draw_shape(scenario::PartitionFault::Shape shape, const Population& cluster,
                 raft::Random& random);

// The links between nodes without a common group. With `to` or `from`, only those that lead to or
// from the named nodes.
std::vector<proxy::Link> cut_between(const Sides& sides, unsigned cluster_size,
                                     scenario::PartitionFault::Direction direction);

// A partition that is ready to start.
struct Cut {
  std::vector<proxy::Link> links{};
  Nodes nodes{};  // the nodes that the fault's id refers to
};

// The targets that the partition names: those of `isolate` or `groups`, or the two ends of each
// link.
std::vector<const scenario::Target*> targets_of(const scenario::PartitionFault& fault);
// `targets` are the nodes of targets_of(), in the same order.
Cut cut_of(const scenario::PartitionFault& fault, const std::vector<Nodes>& targets,
           const Population& cluster, raft::Random& random);

// The links around each of these nodes, also those to one another.
std::vector<proxy::Link> cut_around(const Nodes& nodes, unsigned cluster_size,
                                    scenario::PartitionFault::Direction direction);

// FoundationDB's swizzle: the nodes are cut off one by one in a random order, and connected again
// one by one in another. Returns the nodes that are cut off in each phase; none in the last one.
std::vector<Nodes> swizzle(const Nodes& nodes, raft::Random& random);

// The nodes that cannot exchange messages with a majority of the voters, themselves included.
// Empty if no node can.
Nodes outside_majority(const std::vector<proxy::Link>& cut, const Nodes& voters,
                       unsigned cluster_size);

// `number` of the nodes in random order, or all if there are fewer.
Nodes drawn(Nodes nodes, std::size_t number, raft::Random& random);

}  // namespace run
