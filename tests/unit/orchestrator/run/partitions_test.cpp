// SPDX-License-Identifier: Apache-2.0
// The shapes of partitions, checked against their definitions for one to nine voters.
#include "orchestrator/run/faults/partitions.h"

#include <algorithm>
#include <functional>
#include <set>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace run {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;
using Direction = scenario::PartitionFault::Direction;
using Shape = scenario::PartitionFault::Shape;
using NodeSet = std::set<std::uint64_t>;

constexpr unsigned kSeeds = 40;

Nodes first(unsigned number) {
  Nodes nodes;
  for (raft::NodeId node{1}; node.value <= number; ++node)
    nodes.push_back(node);
  return nodes;
}

proxy::Link link(std::uint32_t src, std::uint32_t dst) {
  return {proxy::Address{src}, proxy::Address{dst}};
}

// The voters n1 to nN after a cut.
class Network {
 public:
  Network(unsigned voters, const Cut& cut)
      : voters_(voters), cut_(cut.links.begin(), cut.links.end()) {
    for (const raft::NodeId node : cut.nodes)
      named_.insert(node.value);
  }

  bool hears(std::uint64_t a, std::uint64_t b) const {
    return a == b || !cut_.contains(link(static_cast<std::uint32_t>(b),  //
                                         static_cast<std::uint32_t>(a)));
  }
  // The voters that exchange messages with this one, itself included.
  NodeSet reached_by(std::uint64_t node) const {
    NodeSet reached;
    for (std::uint64_t other = 1; other <= voters_; ++other) {
      if (hears(node, other) && hears(other, node)) reached.insert(other);
    }
    return reached;
  }
  // The sizes of the sides in ascending order. Fails the test if a link between two sides works, or
  // one within a side does not.
  std::vector<std::size_t> sides() const {
    std::set<NodeSet> sides;
    for (std::uint64_t node = 1; node <= voters_; ++node)
      sides.insert(reached_by(node));
    std::vector<std::size_t> sizes;
    std::size_t all = 0;
    for (const NodeSet& side : sides) {
      sizes.push_back(side.size());
      all += side.size();
    }
    EXPECT_EQ(all, voters_) << "the sides overlap";
    std::sort(sizes.begin(), sizes.end());
    return sizes;
  }
  const std::set<proxy::Link>& cut() const { return cut_; }
  const NodeSet& named() const { return named_; }
  std::size_t size() const { return voters_; }

 private:
  unsigned voters_;
  std::set<proxy::Link> cut_;
  NodeSet named_;
};

Network draw(Shape shape, unsigned voters, std::uint64_t seed, Nodes leaders = {},
             Direction direction = Direction::both) {
  raft::Random random(seed);
  scenario::PartitionFault fault;
  fault.shape = shape;
  fault.direction = direction;
  return {voters, cut_of(fault, {}, {voters, first(voters), std::move(leaders)}, random)};
}

void for_all_sizes(Shape shape, const std::function<void(const Network&)>& check) {
  for (unsigned voters = 1; voters <= 9; ++voters) {
    for (std::uint64_t seed = 1; seed <= kSeeds; ++seed) {
      SCOPED_TRACE(testing::Message() << voters << " voters, seed " << seed);
      check(draw(shape, voters, seed));
    }
  }
}

// Two sides, the smaller one first, without empty ones.
std::vector<std::size_t> split(std::size_t smaller, std::size_t all) {
  if (smaller == 0) return {all};
  return {smaller, all - smaller};
}

TEST(Shapes, halves_differ_by_one_voter_at_most) {
  for_all_sizes(Shape::halves, [](const Network& network) {
    EXPECT_EQ(network.sides(), split(network.size() / 2, network.size()));
    EXPECT_EQ(network.named().size(), network.size() / 2);
  });
}

TEST(Shapes, majority_and_minority_name_the_two_sides_of_the_same_split) {
  for_all_sizes(Shape::majority, [](const Network& network) {
    const std::size_t majority = network.named().size();
    EXPECT_GT(2 * majority, network.size());
    EXPECT_LE(2 * (majority - 1), network.size()) << "one less is no majority";
    EXPECT_EQ(network.sides(), split(network.size() - majority, network.size()));
  });
  for_all_sizes(Shape::minority, [](const Network& network) {
    const std::size_t minority = network.named().size();
    EXPECT_LT(2 * minority, network.size());
    EXPECT_GE(2 * (minority + 1), network.size()) << "one more is no minority";
    EXPECT_EQ(network.sides(), split(minority, network.size()));
  });
}

TEST(Shapes, minority_third_is_the_most_below_a_third) {
  for_all_sizes(Shape::minority_third, [](const Network& network) {
    const std::size_t minority = network.named().size();
    EXPECT_LT(3 * minority, network.size());
    EXPECT_GE(3 * (minority + 1), network.size());
    EXPECT_EQ(network.sides(), split(minority, network.size()));
  });
}

TEST(Shapes, a_bridge_connects_two_halves_that_do_not_hear_each_other) {
  for_all_sizes(Shape::bridge, [](const Network& network) {
    ASSERT_EQ(network.named().size(), 1U);
    const std::uint64_t bridge = *network.named().begin();
    EXPECT_EQ(network.reached_by(bridge).size(), network.size());
    std::set<NodeSet> halves;
    for (std::uint64_t node = 1; node <= network.size(); ++node) {
      if (node != bridge) halves.insert(network.reached_by(node));
    }
    EXPECT_EQ(network.cut().empty(), network.size() < 3);
    if (network.size() < 3) return;
    ASSERT_EQ(halves.size(), 2U);
    const std::size_t one = halves.begin()->size();
    const std::size_t other = halves.rbegin()->size();
    EXPECT_EQ(one + other, network.size() + 1) << "only the bridge is in both";
    EXPECT_LE(std::max(one, other) - std::min(one, other), 1U);
  });
}

TEST(Shapes, in_a_majorities_ring_each_voter_reaches_its_own_majority) {
  for_all_sizes(Shape::majorities_ring, [](const Network& network) {
    std::set<NodeSet> majorities;
    std::size_t larger = 0;
    for (std::uint64_t node = 1; node <= network.size(); ++node) {
      const NodeSet reached = network.reached_by(node);
      EXPECT_GT(2 * reached.size(), network.size());
      if (reached.size() > network.size() / 2 + 1) ++larger;
      majorities.insert(reached);
    }
    EXPECT_LE(larger, 1U) << "all others reach a bare majority";
    EXPECT_EQ(network.cut().empty(), network.size() < 3);
    if (network.size() < 3) return;
    EXPECT_EQ(majorities.size(), network.size()) << "no two voters reach the same one";
  });
}

TEST(Shapes, primaries_are_alone) {
  EXPECT_EQ(draw(Shape::primaries, 5, 1, {{2}, {4}}).sides(), (std::vector<std::size_t>{1, 1, 3}));
  EXPECT_EQ(draw(Shape::primaries, 5, 1, {{2}, {4}}).named(), (NodeSet{2, 4}));
  EXPECT_THAT(draw(Shape::primaries, 5, 1).cut(), IsEmpty());
}

TEST(Shapes, a_random_shape_always_cuts_a_link) {
  for_all_sizes(Shape::random, [](const Network& network) {
    EXPECT_EQ(network.cut().empty(), network.size() == 1);
  });
}

TEST(Shapes, depend_on_the_seed_alone) {
  for (int shape = 0; shape <= static_cast<int>(Shape::random); ++shape) {
    if (static_cast<Shape>(shape) == Shape::primaries) continue;
    std::set<std::set<proxy::Link>> drawn;
    for (std::uint64_t seed = 1; seed <= kSeeds; ++seed) {
      const Network network = draw(static_cast<Shape>(shape), 5, seed);
      EXPECT_EQ(network.cut(), draw(static_cast<Shape>(shape), 5, seed).cut());
      drawn.insert(network.cut());
    }
    EXPECT_GE(drawn.size(), 5U) << "shape " << shape;
  }
}

TEST(Shapes, one_direction_cuts_half_of_the_links) {
  for (const Shape shape : {Shape::halves, Shape::majority, Shape::minority_third}) {
    const Network both = draw(shape, 7, 3);
    const Network to = draw(shape, 7, 3, {}, Direction::to);
    const Network from = draw(shape, 7, 3, {}, Direction::from);
    for (const proxy::Link& link : to.cut())
      EXPECT_TRUE(to.named().contains(static_cast<std::uint64_t>(link.dst)));
    for (const proxy::Link& link : from.cut())
      EXPECT_TRUE(from.named().contains(static_cast<std::uint64_t>(link.src)));
    EXPECT_EQ(to.cut().size() + from.cut().size(), both.cut().size());
  }
}

TEST(Shapes, nodes_that_are_no_voters_keep_their_links) {
  raft::Random random(1);
  scenario::PartitionFault fault;
  for (const Shape shape : {Shape::halves, Shape::bridge, Shape::majorities_ring}) {
    fault.shape = shape;
    const Cut cut = cut_of(fault, {}, {7, first(5), {}}, random);
    EXPECT_THAT(cut.links, testing::Not(IsEmpty()));
    for (const proxy::Link& link : cut.links)
      EXPECT_LE(std::max(link.src, link.dst), proxy::Address{5});
  }
}

Cut among_five(const scenario::PartitionFault& fault, const std::vector<Nodes>& targets) {
  raft::Random random(1);
  return cut_of(fault, targets, {5, first(5), {}}, random);
}

TEST(Partitions, isolated_nodes_do_not_hear_one_another_either) {
  scenario::PartitionFault fault{.isolate = scenario::Target{}};
  EXPECT_THAT(among_five(fault, {{{1}, {2}}}).links, SizeIs(14));
  EXPECT_THAT(among_five(fault, {{{1}, {2}}}).nodes, ElementsAre(raft::NodeId{1}, raft::NodeId{2}));
  fault.direction = Direction::to;
  EXPECT_THAT(among_five(fault, {{{1}}}).links,
              ElementsAre(link(2, 1), link(3, 1), link(4, 1), link(5, 1)));
  fault.direction = Direction::from;
  EXPECT_THAT(among_five(fault, {{{1}}}).links,
              ElementsAre(link(1, 2), link(1, 3), link(1, 4), link(1, 5)));
}

TEST(Partitions, nodes_in_no_group_form_one_more) {
  scenario::PartitionFault fault{.groups = {{}}};
  EXPECT_EQ(Network(5, among_five(fault, {{{1}, {2}}, {{3}}})).sides(),
            (std::vector<std::size_t>{1, 2, 2}));
  fault.direction = Direction::to;
  EXPECT_THAT(among_five(fault, {{{1}}, {{2}}}).links,
              ElementsAre(link(2, 1), link(3, 1), link(4, 1), link(5, 1)));
}

// The partial partition of tests/golden/availability/partial_partition.txt.
TEST(Partitions, groups_may_overlap) {
  const scenario::PartitionFault fault{.groups = {{}}};
  const Network network(
      5, among_five(fault, {{{1}, {2}, {3}}, {{2}, {3}, {5}}, {{4}, {5}}, {{1}, {4}}}));
  EXPECT_EQ(network.reached_by(1), (NodeSet{1, 2, 3, 4}));
  EXPECT_EQ(network.reached_by(4), (NodeSet{1, 4, 5}));
  EXPECT_EQ(network.reached_by(5), (NodeSet{2, 3, 4, 5}));
}

TEST(Partitions, links_are_cut_in_one_direction) {
  const scenario::PartitionFault fault{.links = {{}}};
  EXPECT_THAT(among_five(fault, {{{1}}, {{2}}, {{3}, {4}}, {{4}, {5}}}).links,
              ElementsAre(link(1, 2), link(3, 4), link(3, 5), link(4, 5)));
}

TEST(Partitions, a_swizzle_cuts_off_one_by_one_and_connects_in_another_order) {
  std::set<std::vector<Nodes>> orders;
  for (std::uint64_t seed = 1; seed <= kSeeds; ++seed) {
    raft::Random random(seed);
    const std::vector<Nodes> phases = swizzle({{1}, {3}, {5}}, random);
    ASSERT_THAT(phases,
                ElementsAre(SizeIs(1), SizeIs(2), SizeIs(3), SizeIs(2), SizeIs(1), IsEmpty()));
    for (std::size_t i = 0; i + 1 < phases.size(); ++i) {
      const bool grows = i < 2;
      const Nodes& more = phases[grows ? i + 1 : i];
      const Nodes& fewer = phases[grows ? i : i + 1];
      EXPECT_TRUE(std::includes(more.begin(), more.end(), fewer.begin(), fewer.end()));
    }
    orders.insert(phases);
  }
  EXPECT_GT(orders.size(), 15U) << "of 36 pairs of orders";
}

TEST(Partitions, a_node_is_outside_if_it_reaches_no_majority_and_others_do) {
  const auto outside = [](const std::vector<Nodes>& groups, const Nodes& voters) {
    return outside_majority(among_five(scenario::PartitionFault{.groups = {{}}}, groups).links,
                            voters, 5);
  };
  EXPECT_THAT(outside({{{1}, {2}}}, first(5)), ElementsAre(raft::NodeId{1}, raft::NodeId{2}));
  EXPECT_THAT(outside({{{1}, {2}}, {{3}, {4}}}, first(5)), IsEmpty()) << "no side has a majority";
  EXPECT_THAT(outside({{{1}, {2}}}, first(3)),
              ElementsAre(raft::NodeId{3}, raft::NodeId{4}, raft::NodeId{5}));
  EXPECT_THAT(outside({{{1}, {2}, {3}}, {{3}, {4}, {5}}}, first(5)), IsEmpty()) << "a bridge";
  // n1 and n2 do not hear each other. Both hear the others.
  EXPECT_THAT(outside_majority({link(1, 2), link(2, 1)}, first(5), 5), IsEmpty());
  EXPECT_THAT(outside_majority({link(1, 2), link(1, 3), link(4, 1)}, first(5), 5),
              ElementsAre(raft::NodeId{1}));
}

}  // namespace
}  // namespace run
