// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/faults/partitions.h"

#include <algorithm>
#include <set>
#include <utility>

#include "orchestrator/run/view.h"

namespace run {
namespace {

using Direction = scenario::PartitionFault::Direction;
using Shape = scenario::PartitionFault::Shape;

proxy::Link link(raft::NodeId src, raft::NodeId dst) {
  return {static_cast<proxy::Address>(src.value), static_cast<proxy::Address>(dst.value)};
}

Sides first_and_rest(const Nodes& order, std::size_t first) {
  const auto end = order.begin() + static_cast<std::ptrdiff_t>(first);
  const Nodes named(order.begin(), end);
  return {.groups = {named, Nodes(end, order.end())}, .named = named};
}

// Two halves, and one node that belongs to both.
Sides bridge(const Nodes& order) {
  Sides sides = first_and_rest(order, order.size() / 2);
  const raft::NodeId middle = sides.groups.back().front();
  sides.groups.front().push_back(middle);
  sides.named = {middle};
  return sides;
}

// Each voter can exchange messages with a bare majority, itself included, and no two with the same
// one: its nearest neighbours in the ring and, if their number is odd, the voter opposite to it.
// With an odd number of voters one of them has two opposite ones.
Sides majorities_ring(const Nodes& ring) {
  const std::size_t size = ring.size();
  const std::size_t neighbours = size / 2;
  Sides sides{.groups = {{ring.front()}}};
  const auto connect = [&](std::size_t a, std::size_t b) {
    sides.groups.push_back({ring[a], ring[b % size]});
  };
  for (std::size_t i = 0; i < size; ++i) {
    for (std::size_t step = 1; step <= neighbours / 2; ++step)
      connect(i, i + step);
    if (neighbours % 2 != 0 && i < (size + 1) / 2) connect(i, i + size / 2);
  }
  return sides;
}

Sides primaries(const Population& cluster) {
  Sides sides{.named = cluster.leaders};
  for (const raft::NodeId leader : cluster.leaders)
    sides.groups.push_back({leader});
  Nodes others = cluster.voters;
  std::erase_if(others, [&](raft::NodeId node) { return contains(cluster.leaders, node); });
  sides.groups.push_back(std::move(others));
  return sides;
}

Sides among_voters(Shape shape, const Population& cluster, raft::Random& random) {
  const std::size_t voters = cluster.voters.size();
  const Nodes order = drawn(cluster.voters, voters, random);
  switch (shape) {
    case Shape::halves:
      return first_and_rest(order, voters / 2);
    case Shape::majority:
      return first_and_rest(order, voters / 2 + 1);
    case Shape::minority:
      return first_and_rest(order, (voters - 1) / 2);
    case Shape::minority_third:
      return first_and_rest(order, (voters - 1) / 3);
    case Shape::bridge:
      return bridge(order);
    case Shape::majorities_ring:
      return majorities_ring(order);
    case Shape::primaries:
      return primaries(cluster);
    case Shape::random:
      break;
  }
  return {.groups = {order}};
}

// One of the shapes that cut a link in this cluster.
Sides any_shape(const Population& cluster, raft::Random& random) {
  std::vector<Sides> all;
  for (std::size_t shape = 0; shape < static_cast<std::size_t>(Shape::random); ++shape) {
    Sides sides = draw_shape(static_cast<Shape>(shape), cluster, random);
    if (!cut_between(sides, cluster.size, Direction::both).empty()) all.push_back(std::move(sides));
  }
  if (all.empty()) return {.groups = {cluster.voters}};
  return std::move(all[random.below(all.size())]);
}

// Nodes in no group form one more.
std::vector<proxy::Link> cut_between_groups(const std::vector<Nodes>& groups, unsigned cluster_size,
                                            Direction direction) {
  Sides sides{.groups = groups, .named = groups.front()};
  Nodes rest;
  for (raft::NodeId node{1}; node.value <= cluster_size; ++node) {
    const bool grouped =
        std::ranges::any_of(groups, [&](const Nodes& group) { return contains(group, node); });
    if (!grouped) rest.push_back(node);
  }
  sides.groups.push_back(std::move(rest));
  return cut_between(sides, cluster_size, direction);
}

// `ends` are the source and the destination of each link in turn.
std::vector<proxy::Link> links_between(const std::vector<Nodes>& ends) {
  std::set<proxy::Link> links;
  for (std::size_t i = 0; i + 1 < ends.size(); i += 2) {
    for (const raft::NodeId src : ends[i]) {
      for (const raft::NodeId dst : ends[i + 1]) {
        if (src != dst) links.insert(link(src, dst));
      }
    }
  }
  return {links.begin(), links.end()};
}

}  // namespace

Nodes drawn(Nodes nodes, std::size_t number, raft::Random& random) {
  number = std::min(number, nodes.size());
  for (std::size_t i = 0; i < number; ++i)
    std::swap(nodes[i], nodes[i + random.below(nodes.size() - i)]);
  nodes.resize(number);
  return nodes;
}

Sides draw_shape(Shape shape, const Population& cluster, raft::Random& random) {
  if (shape == Shape::random) return any_shape(cluster, random);
  Sides sides = among_voters(shape, cluster, random);
  for (raft::NodeId node{1}; node.value <= cluster.size; ++node) {
    if (contains(cluster.voters, node) || contains(sides.named, node)) continue;
    for (Nodes& group : sides.groups)
      group.push_back(node);
  }
  std::sort(sides.named.begin(), sides.named.end());
  return sides;
}

std::vector<proxy::Link> cut_between(const Sides& sides, unsigned cluster_size,
                                     Direction direction) {
  std::set<proxy::Link> together;
  for (const Nodes& group : sides.groups) {
    for (const raft::NodeId a : group) {
      for (const raft::NodeId b : group)
        together.insert(link(a, b));
    }
  }
  std::vector<proxy::Link> cut;
  for (raft::NodeId src{1}; src.value <= cluster_size; ++src) {
    for (raft::NodeId dst{1}; dst.value <= cluster_size; ++dst) {
      const bool is_meant = direction == Direction::both ||
                            contains(sides.named, direction == Direction::to ? dst : src);
      if (src != dst && is_meant && !together.contains(link(src, dst)))
        cut.push_back(link(src, dst));
    }
  }
  return cut;
}

std::vector<const scenario::Target*> targets_of(const scenario::PartitionFault& fault) {
  std::vector<const scenario::Target*> targets;
  if (fault.isolate) targets.push_back(&*fault.isolate);
  for (const scenario::Target& group : fault.groups)
    targets.push_back(&group);
  for (const scenario::TargetLink& link : fault.links)
    targets.insert(targets.end(), {&link.src, &link.dst});
  return targets;
}

Cut cut_of(const scenario::PartitionFault& fault, const std::vector<Nodes>& targets,
           const Population& cluster, raft::Random& random) {
  if (fault.shape) {
    Sides sides = draw_shape(*fault.shape, cluster, random);
    return {cut_between(sides, cluster.size, fault.direction), std::move(sides.named)};
  }
  Nodes named;
  for (const Nodes& target : targets)
    named.insert(named.end(), target.begin(), target.end());
  std::sort(named.begin(), named.end());
  named.erase(std::unique(named.begin(), named.end()), named.end());
  if (fault.isolate) return {cut_around(named, cluster.size, fault.direction), named};
  if (!fault.links.empty()) return {links_between(targets), named};
  return {cut_between_groups(targets, cluster.size, fault.direction), named};
}

std::vector<proxy::Link> cut_around(const Nodes& nodes, unsigned cluster_size,
                                    Direction direction) {
  Sides sides{.groups = {{}}, .named = nodes};
  for (raft::NodeId node{1}; node.value <= cluster_size; ++node) {
    if (contains(nodes, node)) {
      sides.groups.push_back({node});
    } else {
      sides.groups.front().push_back(node);
    }
  }
  return cut_between(sides, cluster_size, direction);
}

std::vector<Nodes> swizzle(const Nodes& nodes, raft::Random& random) {
  std::vector<Nodes> phases;
  Nodes off;
  for (const raft::NodeId node : drawn(nodes, nodes.size(), random)) {
    off.push_back(node);
    phases.push_back(off);
  }
  for (const raft::NodeId node : drawn(nodes, nodes.size(), random)) {
    std::erase(off, node);
    phases.push_back(off);
  }
  for (Nodes& phase : phases)
    std::sort(phase.begin(), phase.end());
  return phases;
}

Nodes outside_majority(const std::vector<proxy::Link>& cut, const Nodes& voters,
                       unsigned cluster_size) {
  const std::set<proxy::Link> silent(cut.begin(), cut.end());
  Nodes outside;
  for (raft::NodeId node{1}; node.value <= cluster_size; ++node) {
    const auto heard = std::ranges::count_if(voters, [&](raft::NodeId voter) {
      return !silent.contains(link(node, voter)) && !silent.contains(link(voter, node));
    });
    if (static_cast<std::size_t>(heard) <= voters.size() / 2) outside.push_back(node);
  }
  return outside.size() == cluster_size ? Nodes{} : outside;
}

}  // namespace run
