// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/liveness/voters.h"

#include <algorithm>

namespace checks {

Voters::NodeList Voters::named_by(raft::NodeId node) const {
  return opinions_.contains(node) ? opinions_.at(node).members.voters : NodeList{};
}

bool Voters::is_named_by_majority_of(const NodeList& voters, const NodeList& list) const {
  const auto names_it = [&](raft::NodeId voter) { return named_by(voter) == list; };
  return 2 * std::ranges::count_if(voters, names_it) > std::ssize(voters);
}

void Voters::on_named(raft::NodeId node, const evidence::NamedMembers& members) {
  opinions_[node] = {members};
  const NodeList& list = members.voters;
  if (list.empty()) return;
  newest_ = list;
  const bool is_committed = is_named_by_majority_of(list, list) &&
                            (committed_.empty() || is_named_by_majority_of(committed_, list));
  if (!is_committed) return;
  const NodeList learners = committed_learners_;
  committed_learners_ = members.learners;
  if (list == committed_) return;
  promoted_ = learners;
  std::erase_if(promoted_, [&list](raft::NodeId one) { return !std::ranges::contains(list, one); });
  committed_ = list;
  for (auto& [other, opinion] : opinions_)
    opinion.predates_commit = opinion.members.voters != list;
}

// A node that has missed a change votes all the same, if it knows the others. And one of those must
// have the change, or nobody would ask for that vote.
Voters::NodeList Voters::voters_for(raft::NodeId node, const NodeList& healthy) const {
  const Opinion own = opinions_.contains(node) ? opinions_.at(node) : Opinion{};
  const auto is_known_to_it = [&](raft::NodeId other) {
    return std::ranges::contains(own.members.voters, other) ||
           std::ranges::contains(own.members.learners, other) ||
           !std::ranges::contains(committed_, other);
  };
  const auto has_change = [this](raft::NodeId other) {
    return std::ranges::contains(committed_, other) && named_by(other) == committed_;
  };
  // A learner may refuse to name any members. It had to catch up for its promotion, so it knows
  // them.
  const bool has_missed_promotion =
      own.members.voters.empty() && std::ranges::contains(promoted_, node);
  const bool knows_others =
      has_missed_promotion || (own.predates_commit && std::ranges::all_of(healthy, is_known_to_it));
  const bool has_missed_change = knows_others && std::ranges::any_of(healthy, has_change);
  return has_missed_change ? committed_ : own.members.voters;
}

bool Voters::is_majority(const NodeList& nodes, const NodeList& damaged) const {
  std::vector<NodeList> lists;
  if (!newest_.empty()) lists.push_back(newest_);
  NodeList voting;
  for (const raft::NodeId node : nodes) {
    const NodeList voters = voters_for(node, nodes);
    if (!voters.empty()) lists.push_back(voters);
    if ((!may_change_ || std::ranges::contains(voters, node)) &&
        !std::ranges::contains(damaged, node))
      voting.push_back(node);
  }
  if (lists.empty()) lists.push_back(first_);
  return std::ranges::all_of(lists, [&voting](const NodeList& voters) {
    const auto votes = [&voters](raft::NodeId node) { return std::ranges::contains(voters, node); };
    return 2 * std::ranges::count_if(voting, votes) > std::ssize(voters);
  });
}

}  // namespace checks
