// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/replay/wire/named_voters.h"

#include <algorithm>
#include <ranges>

#include "raft/assert.h"

namespace replay::wire {
namespace {

// The voters of both lists count in any case. Of the others, it keeps those that help the nodes.
bool is_quorum_between(const MemberList& one, const MemberList& other, const NodeSet& nodes) {
  NodeSet best;
  for (const auto& [list, rest] : {std::pair(&one, &other), std::pair(&other, &one)}) {
    for (const raft::NodeId voter : list->detail.voters) {
      if (nodes.contains(voter) || std::ranges::contains(rest->detail.voters, voter))
        best.insert(voter);
    }
  }
  return share_of(nodes, {best}) >= Share::majority;
}

}  // namespace

const MemberList* list_named_by(raft::NodeId node, Interval time,
                                const std::vector<MemberList>& lists) {
  const auto end = std::ranges::upper_bound(lists, time.to, {}, &MemberList::at);
  for (const MemberList& list : std::ranges::subrange(lists.begin(), end) | std::views::reverse) {
    if (list.at < time.from) break;
    if (list.node == node) return list.detail.voters.empty() ? nullptr : &list;
  }
  return nullptr;
}

bool may_be_quorum_after(const MemberList& own, const NodeSet& nodes,
                         const std::vector<MemberList>& lists) {
  RAFT_ASSERT(!own.detail.voters.empty());
  NodeSet has_earlier_list;
  for (const MemberList& list : lists | std::views::reverse) {
    const bool was_outdated = list.at < own.at && !has_earlier_list.insert(list.node).second;
    if (!was_outdated && !list.detail.voters.empty() && is_quorum_between(own, list, nodes))
      return true;
  }
  return false;
}

}  // namespace replay::wire
