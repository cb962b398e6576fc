// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/replay/wire/membership.h"

#include <ranges>

#include "raft/assert.h"

namespace replay::wire {

using node::WireChange;

Share share_of(const NodeSet& nodes, const Configurations& possible) {
  RAFT_ASSERT(!possible.empty());
  Share most = Share::minority;
  for (const NodeSet& voters : possible) {
    if (voters.empty()) return Share::unknown;
    const auto twice =
        2 * std::ranges::count_if(nodes, [&](raft::NodeId one) { return voters.contains(one); });
    if (twice >= std::ssize(voters))
      most = std::max(most, twice > std::ssize(voters) ? Share::majority : Share::half);
  }
  return most;
}

// The founders are the voters that no entry has added. In etcd, even the first one has an entry.
// After other changes they may have been any nodes, and only the log tells the rest.
void Membership::on_formed(const NodeSet& voters) {
  changes_when_formed_ = changes_.size();
  NodeSet founders = voters;
  for (const auto& one : changes_ | std::views::reverse) {
    const Change& change = one.second;
    if (change.change == WireChange::keep) continue;
    if (change.change != WireChange::add ||
        (change.nodes.empty() && !nodes_.contains(change.member)))
      return;
    if (founders.size() > 1)
      founders.erase(change.nodes.empty() ? nodes_.at(change.member) : change.nodes.front());
  }
  first_voters_ = std::move(founders);
}

void Membership::on_message(raft::NodeId sender, const node::WireMessage& message) {
  if (!message.sender_id.empty()) {
    nodes_[message.sender_id] = sender;
    heard_.insert(message.sender_id);
  }
  for_each_entry(message, [this](Position at, const node::WireEntry& entry) {
    if (entry.change == WireChange::none) return;
    changes_[{at.index, at.term}] = {entry};
    if (!entry.member.empty() && !entry.nodes.empty()) nodes_[entry.member] = entry.nodes.front();
    if (entry.change == WireChange::set) note_named(entry.nodes);
    if (entry.change == WireChange::remove) removed_.insert(node_of(entry));
  });
  if (const auto last = position_in(message); last && !message.voters.empty())
    on_voters(*last, message.voters);
}

void Membership::on_voters(Position last, const std::vector<raft::NodeId>& voters) {
  note_named(voters);
  if (last.index == 0) {
    first_voters_ = {voters.begin(), voters.end()};
  } else {
    changes_.try_emplace(
        {last.index, last.term},
        Change{{.change = WireChange::set, .nodes = voters}, /*is_of_snapshot=*/true});
  }
}

raft::NodeId Membership::node_of(const node::WireEntry& change) const {
  if (!change.nodes.empty()) return change.nodes.front();
  return nodes_.contains(change.member) ? nodes_.at(change.member) : raft::NodeId{};
}

void Membership::note_named(const std::vector<raft::NodeId>& voters) {
  named_.insert(voters.begin(), voters.end());
  for (const raft::NodeId node : named_)
    if (!std::ranges::contains(voters, node)) removed_.insert(node);
}

void Membership::on_unseen_changes(Position last) {
  changes_.try_emplace({last.index, last.term},
                       Change{{.change = WireChange::unknown}, /*is_of_snapshot=*/true});
}

bool Membership::waits_for_commits() const {
  bool has_shown = false;
  for (const auto& [position, change] : changes_) {
    if (change.is_of_snapshot) continue;
    if (change.change == WireChange::set) return false;
    has_shown =
        has_shown || change.change == WireChange::add || change.change == WireChange::remove;
  }
  return has_shown;
}

Configurations Membership::after(const Change& change, const NodeSet& voters) const {
  if (change.change == WireChange::set) return {NodeSet(change.nodes.begin(), change.nodes.end())};
  if (change.change == WireChange::keep) return {voters};
  if (change.change == WireChange::unknown || voters.empty()) return {NodeSet{}};
  if (change.nodes.empty() && !nodes_.contains(change.member))
    return after_change_of_stranger(change, voters);
  const raft::NodeId member = node_of(change);
  NodeSet changed = voters;
  if (change.change == WireChange::add) changed.insert(member);
  if (change.change == WireChange::remove) changed.erase(member);
  // etcd validates a change only when it applies it. An id that it has refused never speaks.
  const bool may_be_refused =
      !heard_.empty() && !change.member.empty() && !heard_.contains(change.member);
  return may_be_refused ? Configurations{voters, changed} : Configurations{changed};
}

// The member is none of the nodes whose ids are known. If it is no node at all, it never votes, so
// a quorum with it is also one without it.
Configurations Membership::after_change_of_stranger(const Change& change,
                                                    const NodeSet& voters) const {
  if (heard_.empty() || change.member.empty()) return {NodeSet{}};
  Configurations possible{voters};
  for (const raft::NodeId voter : voters) {
    const bool has_id =
        std::ranges::any_of(nodes_, [&](const auto& one) { return one.second == voter; });
    NodeSet others = voters;
    others.erase(voter);
    if (!has_id && change.change == WireChange::remove) possible.insert(others);
  }
  return possible;
}

Configurations Membership::possible(std::uint64_t term, std::uint64_t settled) const {
  // All indexes between two changes have the same answer.
  const auto next = changes_.upper_bound({settled, UINT64_MAX});
  const std::array<std::uint64_t, 6> question{term,
                                              next == changes_.end() ? 0 : next->first.first,
                                              changes_.size(),
                                              nodes_.size(),
                                              first_voters_.size(),
                                              heard_.size()};
  const bool is_cached = last_question_ == question && !last_answer_.empty();
  last_question_ = question;
  if (!is_cached) last_answer_ = compute_possible(term, settled);
  return last_answer_;
}

Configurations Membership::compute_possible(std::uint64_t term, std::uint64_t settled) const {
  Configurations latest{first_voters_};
  Configurations unapplied;  // a server may be slow to apply its last committed change
  std::set<std::string> removed;
  for (const auto& [key, change] : changes_) {
    const Position at{key.second, key.first};
    const bool is_settled = at.index <= settled;
    // A request that was sent twice may remove an id again, after its node has joined with another.
    if (at.term > term || (is_settled && committed_.conflict_with(at)) ||
        (removed.contains(change.member) && change.change != WireChange::add))
      continue;
    // Some servers take a removed id back, and others refuse it.
    const bool returns = removed.erase(change.member) > 0;
    Configurations changed;
    for (const NodeSet& voters : latest)
      changed.merge(after(change, voters));
    if (!is_settled || !committed_.has(at) || returns) {
      latest.merge(changed);
      continue;
    }
    if (change.change == WireChange::remove && !change.member.empty())
      removed.insert(change.member);
    if (!change.is_of_snapshot)
      unapplied = change.change == WireChange::set ? Configurations{} : latest;
    latest = std::move(changed);
  }
  latest.merge(unapplied);
  return latest;
}

std::optional<Position> Membership::change_before(std::uint64_t index, const KnownLog& log) const {
  for (auto one = std::reverse_iterator(changes_.lower_bound({index, 0})); one != changes_.rend();
       ++one) {
    const Position at{one->first.second, one->first.first};
    if (!one->second.is_of_snapshot && log.has(at)) return at;
  }
  return std::nullopt;
}

}  // namespace replay::wire
