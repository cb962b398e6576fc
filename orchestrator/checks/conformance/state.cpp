// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/conformance/state.h"

#include <algorithm>
#include <utility>

namespace checks::spec {
bool has(const std::vector<raft::NodeId>& nodes, raft::NodeId node) {
  return std::find(nodes.begin(), nodes.end(), node) != nodes.end();
}

namespace {

bool votes(const evidence::Configuration& configuration, raft::NodeId node) {
  return has(configuration.voters, node) || has(configuration.old_voters, node);
}

// Applies one event to a State.
struct EventApplier {
  State& s;
  const evidence::NodeEvent& event;
  Due was;  // the event that was due

  void operator()(const evidence::Started& e) {
    s.protocol = e.protocol;
    s.role = raft::Role::follower;
    s.timer_since = event.clock;
    s.contact.reset();
    s.leading.reset();
    s.restoring.reset();
  }
  void operator()(const evidence::Recovered& e) {
    s.term = event.term;
    s.voted_for = e.voted_for;
    s.commit = s.applied = s.snapshot = s.durable_snapshot = e.snapshot.index;
    // If the log has no entries after the snapshot, the snapshot has replaced it.
    s.compacted = e.last.index <= s.snapshot ? s.snapshot : std::min(s.compacted, s.snapshot);
  }
  void operator()(const evidence::Persisted& e) { s.durable_snapshot = e.snapshot_index; }
  void operator()(const evidence::TimedOut&) { s.due = Due::campaign; }
  void operator()(const evidence::TermAdvanced&) {
    const bool of_message = term_of(s.cause) == event.term;
    s.term = event.term;
    s.voted_for = {};
    if (!of_message) {
      s.due = Due::candidacy;
    } else if (s.role != raft::Role::follower) {
      s.due = Due::follow;
    }
  }
  void operator()(const evidence::RoleChanged&) {
    s.role = event.role;
    s.leading.reset();
    if (s.role == raft::Role::candidate || s.role == raft::Role::pre_candidate)
      s.timer_since = event.clock;
    if (s.role == raft::Role::candidate) {
      s.due = Due::own_vote;
    } else if (s.role == raft::Role::pre_candidate && s.is_quorum_alone()) {
      s.due = Due::new_term;
    } else if (s.role == raft::Role::leader) {
      begin_leadership();
    }
  }
  void operator()(const evidence::VoteGranted& e) {
    if (e.pre_vote) return;
    s.voted_for = e.candidate;
    s.timer_since = event.clock;
  }
  void operator()(const evidence::EntriesAppended& e) {
    s.last_appended = e.entries;
    if (was == Due::c_new) s.due = Due::configuration;
    if (s.leading) appended_at(e.entries.back().index);
    s.conflict.reset();
  }
  void operator()(const evidence::LogTruncated& e) {
    s.last_appended.clear();
    const auto* latest = s.configuration.latest();
    s.due = latest && latest->index >= e.first ? Due::configuration : Due::replacement;
  }
  void operator()(const evidence::ConfigChanged& e) {
    if (s.conflict) s.due = Due::replacement;
    if (!s.leading) return;
    s.leading->reconfigured = true;
    const auto* latest = s.configuration.latest();
    const bool known = latest && latest->before;
    const auto before =
        known ? latest->before->configuration.members() : std::vector<raft::NodeId>{};
    for (const raft::NodeId member : e.configuration.members()) {
      const auto [place, is_new] = s.leading->peers.try_emplace(member);
      if (is_new || has(before, member)) continue;
      // A member that was removed and is added again may have lost its log.
      place->second.match = {};
      place->second.readded = true;
    }
  }
  void operator()(const evidence::ProgressChanged& e) {
    if (was == Due::step_down) s.due = was;
    if (!s.leading) return;
    Peer& peer = s.leading->peers[e.peer];
    peer.replication = e.replication;
    peer.match = e.match_index;
    peer.readded = false;
  }
  void operator()(const evidence::Transfer& e) {
    if (!s.leading) return;
    if (e.phase == evidence::Transfer::Phase::started) {
      s.leading->transfer = LeadershipTransfer{e.target, false};
    } else if (e.phase == evidence::Transfer::Phase::deadline_passed) {
      s.leading->transfer.reset();
    } else {
      s.leading->handed_over = true;
      if (s.leading->transfer) s.leading->transfer->sent = true;
    }
  }
  void operator()(const evidence::CommitAdvanced& e) {
    s.commit = e.commit_index;
    if (!s.leading) return;
    s.leading->reconfigured = false;
    for (const evidence::CommitAdvanced::Match& match : e.match)
      s.leading->peers[match.node].match = match.index;
    const auto* latest = s.configuration.latest();
    if (latest == nullptr || latest->index > s.commit) return;
    if (latest->configuration.joint()) {
      s.due = Due::c_new;
    } else if (latest->index > e.from_commit_index && !votes(latest->configuration, s.self)) {
      s.due = Due::step_down;
    }
  }
  void operator()(const evidence::Applied& e) {
    advance_state_machine(e.entries.back().entry.index);
  }
  void operator()(const evidence::SnapshotTaken& e) {
    s.snapshot = e.last.index;
    const std::uint64_t kept = std::min(s.protocol->trailing_entries, s.snapshot.value);
    s.compacted = std::max(s.compacted, s.snapshot - kept);
  }
  void operator()(const evidence::SnapshotInstalled& e) {
    s.snapshot = s.commit = s.compacted = e.last.index;
    s.restoring = e.last;
    s.due = Due::configuration;
  }
  void operator()(const evidence::Restored& e) {
    advance_state_machine(e.log_index);
    s.restoring.reset();
  }
  template <class Other>
  void operator()(const Other&) {}

 private:
  void advance_state_machine(raft::Index applied) {
    if (!s.apply_burst) s.apply_burst = ApplyBurst{s.applied, event.at};
    s.applied = applied;
  }
  void appended_at(raft::Index last) {
    auto& appended = s.leading->appended;
    appended.push_back({last, event.clock});
    while (appended.front().at + s.protocol->election_timeout_min < event.clock)
      appended.pop_front();
  }
  void begin_leadership() {
    s.leading.emplace();
    s.leading->since = event.clock;
    const evidence::Configuration* members = s.members();
    if (members == nullptr) return;
    s.leading->knows_peers = true;
    for (const raft::NodeId member : members->members())
      s.leading->peers.try_emplace(member);
    if (s.protocol->noop_on_election || members->joint()) s.due = Due::first_entry;
  }
};

}  // namespace

const evidence::Configuration* State::members() const {
  const auto* latest = configuration.latest();
  return latest ? &latest->configuration : nullptr;
}

const Peer* State::peer(raft::NodeId node) const {
  if (!leading) return nullptr;
  const auto found = leading->peers.find(node);
  return found == leading->peers.end() ? nullptr : &found->second;
}

bool State::may_campaign() const {
  return replay::may_campaign(configuration.latest(), self, commit);
}

bool State::is_quorum_alone() const {
  const evidence::Configuration* now = members();
  return now != nullptr && is_quorum(*now, {self});
}

bool State::same_step(const evidence::NodeEvent& event) const {
  return event.before && *event.before == before && same_input(event.cause, cause);
}

void State::advance(const evidence::NodeEvent& event, const replay::Node& node) {
  if (!same_step(event)) {
    cause = event.before ? event.cause : evidence::UnknownCause{};
    before = event.before.value_or(evidence::Before{});
    last_appended.clear();
    conflict.reset();
  }
  const auto* truncated = std::get_if<evidence::LogTruncated>(&event.detail);
  if (truncated && truncated->first > log.base_index() && truncated->first <= log.last_index()) {
    conflict = evidence::LogEntry{truncated->first, log.term_at(truncated->first), 0};
  }
  log = node.log.log();
  durable_up_to = node.log.durable_up_to();
  configuration = node.configuration.in_log();
  durable_hard_state = node.hard_state.durable();
  if (event.before && !std::holds_alternative<evidence::Refused>(event.detail)) on_message(event);
  const bool advances = std::holds_alternative<evidence::Applied>(event.detail) ||
                        std::holds_alternative<evidence::Restored>(event.detail) ||
                        std::holds_alternative<evidence::ReadServed>(event.detail);
  if (!advances || (apply_burst && apply_burst->at != event.at)) apply_burst.reset();
  last_event = event.detail.index();
  std::visit(EventApplier{*this, event, std::exchange(due, Due::nothing)}, event.detail);
}

// Notes the contact with the message's sender.
void State::on_message(const evidence::NodeEvent& event) {
  const auto* received = std::get_if<evidence::MessageCause>(&event.cause);
  if (received == nullptr) return;
  const auto* append = message_of<evidence::AppendEntries>(event.cause);
  const auto* chunk = message_of<evidence::InstallSnapshot>(event.cause);
  if ((append && append->term == event.term) || (chunk && chunk->term == event.term)) {
    contact = Contact{received->src, event.term, event.clock};
    timer_since = event.clock;
  }
  on_reply(event);
}

// A reply proves contact at the time of the request, not of the reply. The lines do not contain the
// request's time, but it is certainly after the election, and after the leader appended the entries
// that the reply acknowledges.
void State::on_reply(const evidence::NodeEvent& event) {
  const auto* appended = message_of<evidence::AppendEntriesReply>(event.cause);
  const auto* installed = message_of<evidence::InstallSnapshotReply>(event.cause);
  const bool answers =
      (appended && appended->asked_in == term) || (installed && installed->asked_in == term);
  if (!leading || !answers) return;
  const auto known = leading->peers.find(std::get<evidence::MessageCause>(event.cause).src);
  if (known == leading->peers.end()) return;
  Peer& peer = known->second;
  peer.contact = std::max(peer.contact, leading->since);
  if (!appended || !appended->success) return;
  peer.match = std::max(peer.match, appended->match_index);
  const auto& times = leading->appended;
  const auto sent = std::partition_point(
      times.begin(), times.end(),
      [&](const AppendedAt& entries) { return entries.last < appended->match_index; });
  const bool in_time = sent != times.begin() && sent != times.end();
  if (in_time) peer.contact = std::max(peer.contact, sent->at);
}

}  // namespace checks::spec
