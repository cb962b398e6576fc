// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/replay/wire/wire_state.h"

#include <utility>

#include "raft/assert.h"

namespace replay::wire {

using node::WireType;

void Cluster::note_commit(std::uint64_t term, std::uint64_t index) {
  if (index > 0) commits[term] = std::max(commits[term], index);
}

bool Cluster::may_be_committed_before(std::uint64_t term, std::uint64_t index) const {
  return std::any_of(commits.begin(), commits.lower_bound(term),
                     [index](const auto& earlier) { return earlier.second >= index; });
}

void WireState::on_fault(const evidence::FaultEvent& event) {
  if (const auto* started = std::get_if<evidence::RunStarted>(&event.detail))
    has_driver_ = started->takes_requests;
  const auto* outcome = std::get_if<evidence::Expectation>(&event.detail);
  if (outcome != nullptr && outcome->ends_forming() && !served_at_) served_at_ = event.at;
}

void WireState::on_node(const evidence::NodeEvent& event) {
  step_.reset();
  has_synced_ = false;
  if (const auto* started = std::get_if<evidence::Started>(&event.detail))
    on_started(event, *started);
  Cluster& cluster = clusters_[cluster_of_[event.node]];
  Server& server = cluster.servers[event.node];
  if (const auto* totals = std::get_if<evidence::WireTotals>(&event.detail))
    on_totals(server, *totals);
  if (const auto* synced = std::get_if<evidence::LogSynced>(&event.detail)) {
    has_synced_ = server.syncs != synced->syncs;
    server.syncs = synced->syncs;
  }
  milestones_.on_node(event, has_synced_);
  const auto* noticed = std::get_if<evidence::Noticed>(&event.detail);
  if (noticed != nullptr && noticed->what == node::Notice::emptied_disk) forget_promises(server);
  const auto* wire = std::get_if<evidence::OnWire>(&event.detail);
  if (wire == nullptr) return;
  totals_.messages += wire->is_sent ? 1U : 0U;
  const node::WireMessage& message = wire->message;
  const raft::NodeId sender = wire->is_sent ? event.node : wire->peer;
  if (!has_formed_) look_for_end_of_forming(sender, event.at);
  Cluster& group = message.group.empty() ? cluster : group_of(cluster_of_[event.node], message);
  group.membership.on_message(sender, message);
  note_voter_ids(group, sender, message);
  Server& member = message.group.empty() ? server : member_of(group, event.node, server);
  step_.emplace(Step{member.on_message(event.node, *wire, event.where), event, *wire, message,
                     group, member});
  note_in_cluster(group, *step_);
  const bool is_of_first_log = message.group.empty() && cluster_of_[event.node] == raft::Time{};
  if (step_->leading != nullptr && is_of_first_log && !incidents_.promises().survives_power_loss)
    leaderships_.on_sent(event.at, message, *step_);
  // A leader may be deposed before it announces what an acknowledgement has let it commit.
  if (wire->is_sent || !message.answers_leader() || message.success == false) return;
  const std::uint64_t may_commit = may_commit_after(*step_);
  member.may_be_committed = std::max(member.may_be_committed, may_commit);
  if (!incidents_.circumstances().members_may_change || hides_changes(*step_))
    group.note_commit(message.term, may_commit);
}

Cluster& WireState::group_of(raft::Time founded, const node::WireMessage& message) {
  const std::pair key(founded, message.group);
  ++group_messages_;
  if (groups_.size() == kMaxGroups && !groups_.contains(key)) {
    auto place = groups_.extract(
        std::ranges::min_element(groups_, {}, [](const auto& one) { return one.second.used_at; }));
    const bool is_newborn = message.type == WireType::request_vote && message.term == 1;
    place.key() = key;
    place.mapped() = {};
    place.mapped().serial = group_messages_;
    place.mapped().lacks_past = !is_newborn;
    if (!is_newborn) note_problem("more Raft groups were active than squall can follow");
    groups_.insert(std::move(place));
  }
  Cluster& group = groups_[key];
  group.used_at = group_messages_;
  return group;
}

// A node that has left a group deletes its state of it, at a time that no message shows.
Server& WireState::member_of(Cluster& group, raft::NodeId node, const Server& machine) {
  Server& member = group.servers[node];
  member.syncs = machine.syncs;
  member.sees_syncs = machine.sees_syncs;
  member.is_blind = machine.is_blind || group.lacks_past;
  const bool has_lost_state = member.memory_of_node != machine.memory;
  member.memory_of_node = machine.memory;
  if (has_lost_state) forget_promises(member);
  if (group.membership.was_removed(node)) member.memory = ++memories_;
  return member;
}

void WireState::note_voter_ids(Cluster& cluster, raft::NodeId sender,
                               const node::WireMessage& message) {
  constexpr std::size_t kMaxIds = 10'000;
  if (!message.sender_id.empty() && nodes_by_id_.size() < kMaxIds)
    nodes_by_id_[message.sender_id] = sender;
  const std::optional<Position> last = position_in(message);
  if (message.voter_ids.empty() || !last) return;
  const bool has_all = message.voter_ids.size() == incidents_.nodes();
  std::vector<raft::NodeId> voters;
  for (const std::string& id : message.voter_ids) {
    if (!has_all && !nodes_by_id_.contains(id)) return cluster.membership.on_unseen_changes(*last);
    voters.push_back(has_all ? raft::NodeId{voters.size() + 1} : nodes_by_id_.at(id));
  }
  cluster.membership.on_voters(*last, voters);
}

// Without a driver no request shows that the cluster has formed. But once all of its voters have
// spoken, any change that brought one of them in has been on the wire.
void WireState::look_for_end_of_forming(raft::NodeId sender, raft::Time at) {
  speakers_.insert(sender);
  has_formed_ = !is_forming(at) && (has_driver_ || std::ranges::includes(speakers_, first_voters_));
  if (has_formed_) clusters_[raft::Time{}].membership.on_formed(first_voters_);
}

void WireState::on_started(const evidence::NodeEvent& event, const evidence::Started& started) {
  const std::vector<raft::NodeId>& voters = started.first_configuration.voters;
  first_voters_ = {voters.begin(), voters.end()};
  if (const Incidents::Fault* recovery = incidents_.recovery_before(event.at))
    cluster_of_[event.node] = recovery->from;
  Server& server = clusters_[cluster_of_[event.node]].servers[event.node];
  server.on_restart();
  for (auto& [key, group] : groups_) {
    if (group.servers.contains(event.node)) group.servers.at(event.node).on_restart();
  }
  if (started.wiped) server.shown = {};
  if (server.memory == 0) server.sees_syncs = true;
  const raft::Time last_start = std::exchange(started_at_[event.node], event.at);
  const auto took_its_data = [&](const Incidents::Outage& outage) {
    return outage.node == event.node && outage.has_lost_data && outage.from >= last_start &&
           outage.from <= event.at;
  };
  const bool may_forget = !incidents_.promises().survives_power_loss &&
                          std::ranges::any_of(incidents_.outages(), took_its_data);
  // What a failed sync left in the cache alone is no damage: no promise may rest on it.
  const bool is_damaged = disks_.is_damaged(event.node) &&
                          disks_.reason_to_stop(event.node, node::DiskExcuse::damage, event.at);
  if (server.memory == 0 || started.wiped || may_forget || is_damaged) forget_promises(server);
}

bool WireState::may_have_forgotten(raft::Time by) const {
  return !incidents_.promises().survives_power_loss &&
         std::ranges::any_of(incidents_.outages(), [by](const Incidents::Outage& outage) {
           return outage.has_lost_data && outage.from <= by;
         });
}

void WireState::on_totals(Server& server, const evidence::WireTotals& totals) {
  totals_.decoded += totals.decoded;
  totals_.undecoded += totals.undecoded;
  is_built_in_ = is_built_in_ && totals.is_built_in;
  server.sees_syncs = server.sees_syncs && totals.sees_syncs;
  if (!totals.sees_syncs)
    note_problem(totals.why_no_syncs.empty()
                     ? "fsyncs were not checked: no file in {state} matches "
                       "`log_files`, or this machine allows no supervisor"
                     : "fsyncs were not checked: " + totals.why_no_syncs);
  if (totals.problem.empty()) return;
  server.is_blind = true;
  note_problem("could not decode a connection: " + totals.problem);
}

void WireState::note_in_cluster(Cluster& cluster, const Step& step) const {
  const node::WireMessage& message = step.message;
  const bool is_of_own_term = step.server.candidacies.contains(message.term);
  if (!step.wire.is_sent) {
    cluster.has_votes = cluster.has_votes || (is_of_own_term && message.grants_vote());
    cluster.has_acknowledgements =
        cluster.has_acknowledgements || (is_of_own_term && message.acknowledges());
    return;
  }
  if (is_of_own_term && message.type == WireType::request_vote) {
    cluster.founding_index =
        std::min(cluster.founding_index, message.log_index.value_or(UINT64_MAX));
  }
  if (step.leading == nullptr) return;
  cluster.note_commit(message.term, step.leading->commit_index);
  cluster.membership.on_committed(step.leading->log, step.leading->commit_index);
  // A sole voter commits changes without a message, and may then compact them.
  if (message.type == WireType::install_snapshot && message.voters.empty() &&
      message.voter_ids.empty() && !hides_changes(step) &&
      share_of({step.event.node}, configurations(step)) == Share::majority)
    cluster.membership.on_unseen_changes(position_in(message).value_or(Position{}));
}

std::uint64_t WireState::may_commit_after(const Step& acknowledgement) const {
  const node::WireMessage& message = acknowledgement.message;
  const auto own = acknowledgement.server.candidacies.find(message.term);
  if (!has_first_voters(acknowledgement) || own == acknowledgement.server.candidacies.end() ||
      own->second.lacks_match_index || acknowledgement.server.is_blind)
    return message.acknowledges() ? message.log_index.value() : 0;
  std::uint64_t highest = 0;
  for (const auto& [candidate, its] : own->second.followers) {
    NodeSet holders{acknowledgement.event.node};
    for (const auto& [node, follower] : own->second.followers)
      if (follower.match_index >= its.match_index) holders.insert(node);
    if (share_of(holders, {first_voters_}) != Share::minority)
      highest = std::max(highest, its.match_index);
  }
  return highest;
}

Configurations WireState::configurations(const Step& step) const {
  RAFT_ASSERT(step.leading != nullptr);
  const Membership& membership = step.cluster.membership;
  if (const MemberList* named = named_voters(step))
    return {NodeSet(named->detail.voters.begin(), named->detail.voters.end())};
  const bool may_mistake_members =
      incidents_.circumstances().addresses_are_reused && membership.has_changed_since_formed();
  if (step.server.is_blind || hides_changes(step) || may_mistake_members) return {NodeSet{}};
  return membership.possible(step.message.term,
                             std::max(step.leading->committed_before, step.commit_before));
}

bool WireState::hides_changes(const Step& step) const {
  return !is_built_in_ && incidents_.circumstances().members_may_change &&
         !step.cluster.membership.has_changes();
}

const MemberList* WireState::named_voters(const Step& step) const {
  const bool may_be_of_other_members = !step.message.group.empty() || is_forming(step.event.at) ||
                                       incidents_.circumstances().addresses_are_reused;
  if (!hides_changes(step) || step.server.is_blind || may_be_of_other_members) return nullptr;
  const raft::NodeId node = step.event.node;
  if (!started_at_.contains(node)) return nullptr;
  return list_named_by(node, {started_at_.at(node), step.event.at}, incidents_.member_lists());
}

bool WireState::has_first_voters(const Step& step) const {
  return step.message.group.empty() && !is_forming(step.event.at) &&
         !incidents_.circumstances().members_may_change &&
         !step.cluster.membership.has_changed_since_formed();
}

bool WireState::is_forming(raft::Time at) const {
  return at <= (has_driver_ ? served_at_ : incidents_.first_step()).value_or(raft::Time::max());
}

void WireState::forget_promises(Server& server) {
  server.memory = ++memories_;
  server.candidacies.clear();
}

void WireState::note_problem(std::string problem) {
  if (totals_.problem.empty()) totals_.problem = std::move(problem);
}

}  // namespace replay::wire
