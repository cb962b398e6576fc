// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/replay/wire/named_voters.h"

#include <gtest/gtest.h>

namespace replay::wire {
namespace {

using namespace std::chrono_literals;

std::vector<raft::NodeId> numbered(const std::vector<std::uint64_t>& numbers) {
  std::vector<raft::NodeId> nodes;
  nodes.reserve(numbers.size());
  for (const std::uint64_t number : numbers)
    nodes.push_back({number});
  return nodes;
}

MemberList named(raft::Duration at, std::uint64_t node, const std::vector<std::uint64_t>& voters) {
  return {raft::Time{at}, {}, {node}, {numbered(voters), {}}};
}

bool may_be_quorum(const std::vector<std::uint64_t>& nodes, std::size_t own,
                   const std::vector<MemberList>& lists) {
  const std::vector<raft::NodeId> ids = numbered(nodes);
  return may_be_quorum_after(lists.at(own), {ids.begin(), ids.end()}, lists);
}

TEST(NamedVoters, a_node_goes_by_its_last_list_of_that_time) {
  const std::vector lists{named(1s, 1, {1, 2, 3}), named(2s, 2, {1, 2}), named(3s, 1, {1, 2}),
                          named(4s, 1, {})};
  const auto list_of_n1 = [&](raft::Duration from, raft::Duration to) {
    return list_named_by({1}, {raft::Time{from}, raft::Time{to}}, lists);
  };
  EXPECT_EQ(list_of_n1(0s, 2s), lists.data());
  EXPECT_EQ(list_of_n1(0s, 3s), &lists[2]);
  EXPECT_EQ(list_of_n1(2s, 2500ms), nullptr);  // it has restarted since
  EXPECT_EQ(list_of_n1(0s, 5s), nullptr);
}

TEST(NamedVoters, a_later_list_allows_each_step_towards_it) {
  EXPECT_FALSE(may_be_quorum({1, 4}, 0, {named(1s, 1, {1, 2, 3})}));
  const std::vector shrinking{named(1s, 1, {1, 2, 3, 4, 5, 6, 7}), named(2s, 2, {1, 2, 3})};
  EXPECT_TRUE(may_be_quorum({3, 4, 5}, 0, shrinking));
  EXPECT_FALSE(may_be_quorum({3, 4}, 0, shrinking));
}

TEST(NamedVoters, a_list_counts_until_its_node_has_named_another) {
  std::vector lists{named(1s, 2, {1, 4, 5}), named(3s, 1, {1, 2, 3})};
  EXPECT_TRUE(may_be_quorum({1, 4}, 1, lists));
  lists.insert(lists.begin() + 1, named(2s, 2, {1, 2, 3}));
  EXPECT_FALSE(may_be_quorum({1, 4}, 2, lists));
}

}  // namespace
}  // namespace replay::wire
