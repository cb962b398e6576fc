// SPDX-License-Identifier: Apache-2.0
// Membership changes by joint consensus (section 6), with learners, the non-voting members of the
// dissertation (4.2.1). "Once a given server adds the new configuration entry to its log, it uses
// that configuration for all future decisions". If the entry is truncated, the server returns to
// the previous configuration.
#include <algorithm>

#include "raft/assert.h"
#include "raft/raft.h"

namespace raft {
namespace {

bool ascending(const std::vector<NodeId>& nodes) {
  return (nodes.empty() || nodes.front() > NodeId{}) &&
         std::adjacent_find(nodes.begin(), nodes.end(), std::greater_equal<>()) == nodes.end();
}

bool valid(const ChangeMembers& change) {
  return !change.voters.empty() && ascending(change.voters) && ascending(change.learners) &&
         std::find_first_of(change.voters.begin(), change.voters.end(), change.learners.begin(),
                            change.learners.end()) == change.voters.end();
}

}  // namespace

void Raft::on_change_members(const ChangeMembers& change) {
  using Refusal = Proposal::Refusal;
  if (role() != Role::leader) return refuse_proposal(Refusal::not_leader);
  if (leader().transfer) return refuse_proposal(Refusal::transferring);
  if (!valid(change)) return refuse_proposal(Refusal::invalid);
  if (configuration().joint() || configuration_index() > commit_index()) {
    return refuse_proposal(Refusal::change_under_way);
  }
  // Ongaro's correction to single-server changes (raft-dev, 2015-07-10). An earlier leader may have
  // appended a change that this leader does not know. That change can still be committed until this
  // leader has committed an entry of its own term, and the quorums of the two need not overlap.
  if (!committed_in_own_term()) return refuse_proposal(Refusal::term_too_young);
  const Configuration& current = configuration();
  if (change.voters == current.voters && change.learners == current.learners) {
    return refuse_proposal(Refusal::no_change);
  }
  Configuration next{.voters = change.voters, .old_voters = {}, .learners = change.learners};
  // Learners are in no quorum, so a change of learners alone needs no joint configuration.
  if (next.voters != current.voters) next.old_voters = current.voters;
  out_.proposal = Proposal{.refusal = Refusal::none,
                           .first_index = log_.last_index().next(),
                           .term = term(),
                           .leader = settings_.self};
  append_configuration(next);
}

void Raft::append_configuration(const Configuration& configuration) {
  // Suppose n3 is removed, gets a new disk and is added again before drop_removed() has run. Its
  // old matchIndex would count entries that it has lost.
  std::erase_if(leader().followers, [&](const Progress& old) {
    const NodeId peer = old.peer();
    const bool returns = configuration.contains(peer) && !this->configuration().contains(peer);
    if (returns) leader().removed_in[peer] = leader().round;
    return returns;
  });
  append_to_log({{term(), EntryKind::configuration,
                  std::make_shared<const std::string>(encode(configuration))}});
  replicate_to_all();
}

void Raft::on_configuration_appended(Index index, Configuration configuration) {
  note(ConfigurationChanged{index, configuration});
  configurations_.push_back({index, std::move(configuration)});
  if (role() == Role::leader) sync_followers();
}

// "Once C_old,new has been committed, [...] it is now safe for the leader to create a log entry
// describing C_new and replicate it to the cluster."
void Raft::leave_joint_configuration() {
  append_configuration(
      {.voters = configuration().voters, .old_voters = {}, .learners = configuration().learners});
}

// The leader sends the commit index to all members, including removed ones, so that they learn of
// their removal. If the leader itself is no longer a voter, it "steps down (returns to follower
// state) once it has committed the C_new log entry". It then asks the follower with the longest log
// to start an election at once, so that the cluster need not wait for an election timeout.
void Raft::on_configuration_committed() {
  leader().removed_needs_last_append = true;
  if (configuration().is_voter(settings_.self)) return;
  NodeId successor;
  Index longest;
  for (const Progress& progress : leader().followers) {
    if (!configuration().is_voter(progress.peer()) || progress.match_index() < longest) continue;
    longest = progress.match_index();
    successor = progress.peer();
  }
  send_heartbeats();
  if (successor != NodeId{}) send_timeout_now(successor);
  become_follower(NodeId{}, RoleChanged::Reason::removed);
}

// Drops the configurations of truncated entries.
void Raft::roll_back_configurations(Index first) {
  if (configurations_.back().index < first) return;
  while (configurations_.back().index >= first)
    configurations_.pop_back();
  RAFT_ASSERT(!configurations_.empty());
  note(ConfigurationChanged{configuration_index(), configuration()});
}

// Keeps the configuration in force at `index`, even if its entry is older.
void Raft::forget_configurations_before(Index index) {
  while (configurations_.size() > 1 && configurations_[1].index <= index)
    configurations_.pop_front();
}

const Configuration& Raft::configuration_at(Index index) const {
  const auto after =
      std::find_if(configurations_.begin(), configurations_.end(),
                   [index](const PlacedConfiguration& c) { return c.index > index; });
  RAFT_ASSERT(after != configurations_.begin());
  return std::prev(after)->configuration;
}

// Adds the members that the leader does not replicate to yet. Removed members stay in the list
// until drop_removed().
void Raft::sync_followers() {
  for (NodeId member : configuration().members()) {
    if (member == settings_.self || progress_of(member)) continue;
    // No round may belong to two memberships of a server.
    if (is_of_earlier_membership(member, leader().round)) ++leader().round;
    // "nextIndex[]: initialized to leader last log index + 1"
    leader().followers.emplace_back(member, log_.last_index().next(), now_);
  }
}

void Raft::drop_removed() {
  leader().removed_needs_last_append = false;
  auto& followers = leader().followers;
  const auto removed = [this](const Progress& p) { return !configuration().contains(p.peer()); };
  for (const Progress& progress : followers) {
    if (removed(progress)) leader().removed_in[progress.peer()] = leader().round;
  }
  followers.erase(std::remove_if(followers.begin(), followers.end(), removed), followers.end());
}

// The term does not tell whether a reply is current. Suppose n3 acknowledges entry 5, and the reply
// is delayed while n3 is removed, gets a new disk and is added again. If the leader believed it, it
// would count entries that n3 has lost, and take n3's rejections for stale ones.
bool Raft::is_of_earlier_membership(NodeId peer, Round round) const {
  const auto removed = leader().removed_in.find(peer);
  return removed != leader().removed_in.end() && round <= removed->second;
}

// Only voters start elections, with one exception: "a server that is not part of its own latest
// configuration should still start new elections, as it might still be needed until the C_new entry
// is committed" (dissertation, 4.2.2). It does not count its own vote then.
bool Raft::can_campaign() const {
  if (configuration().is_voter(settings_.self)) return true;
  return configurations_.size() > 1 && configuration_index() > commit_index() &&
         std::prev(configurations_.end(), 2)->configuration.is_voter(settings_.self);
}

}  // namespace raft
