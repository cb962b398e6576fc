// SPDX-License-Identifier: Apache-2.0
// The part of Server that logs Raft's transitions. Transitions that change the log also update the
// chain of digests.
#include "node/encoding/little_endian.h"
#include "node/server/server.h"

namespace node {

using raft::Index;

void Server::log_transitions(const std::vector<raft::Transition>& transitions, const Cause& cause,
                             const raft::HardState& before) {
  for (const raft::Transition& transition : transitions) {
    if (const auto* advanced = std::get_if<raft::TermAdvanced>(&transition)) {
      logged_term_ = advanced->after;
    } else if (const auto* changed = std::get_if<raft::RoleChanged>(&transition)) {
      logged_role_ = changed->after;
    }
    std::visit([&](const auto& t) { log_transition(t, cause, before); }, transition);
  }
}

template <class Transition>
void Server::log_transition(const Transition& transition, const Cause& cause,
                            const raft::HardState& before) {
  write_line(
      {evidence_, raft_, cause, before, logged_term_, logged_role_, chain_.at(chain_.last_index())},
      transition);
}

void Server::log_transition(const raft::CommitAdvanced& transition, const Cause& cause,
                            const raft::HardState& before) {
  write_line(
      {evidence_, raft_, cause, before, logged_term_, logged_role_, chain_.at(transition.after)},
      transition);
}

void Server::log_transition(const raft::EntriesAppended& transition, const Cause& cause,
                            const raft::HardState& before) {
  evidence::EntriesAppended event;
  event.entries.reserve(transition.last - transition.first + 1);
  for (Index i = transition.first; i <= transition.last; ++i) {
    const raft::Entry& entry = raft_.log().at(i);
    chain_.append(entry);
    event.entries.push_back({i, entry.term, chain_.at(i)});
  }
  evidence_.record({logged_term_, logged_role_, &cause, &before}, std::move(event));
}

void Server::log_transition(const raft::LogTruncated& transition, const Cause& cause,
                            const raft::HardState& before) {
  auto line = evidence_.line(
      "log_truncated",
      evidence_.sentence("removes entries ", transition.first.value, " to ", transition.last.value),
      logged_term_, logged_role_);
  line.field("first_log_index", transition.first.value)
      .field("last_log_index", transition.last.value);
  add_cause(line, cause, before);
  line.end_line();
  chain_.truncate_from(transition.first);
  fail_waiting_from(transition.first);
}

void Server::log_transition(const raft::SnapshotTaken& transition, const Cause& cause,
                            const raft::HardState& before) {
  const std::string& data = *raft_.snapshot()->data;
  auto line = evidence_.line(
      "snapshot_taken", evidence_.sentence("takes a snapshot up to index ", transition.index.value),
      logged_term_, logged_role_);
  line.field("log_index", transition.index.value)
      .field("log_term", transition.term.value)
      .field("digest", DigestText(chain_.at(transition.index)))
      .field("state_digest", DigestText(store_.state_digest()))
      .field("bytes", data.size());
  add_cause(line, cause, before);
  line.end_line();
  chain_.compact_to(raft_.log().base_index());
}

// The snapshot replaces the whole log at once. The store loads it once the snapshot is durable
// (restore()).
void Server::log_transition(const raft::SnapshotInstalled& transition, const Cause& cause,
                            const raft::HardState& before) {
  const std::uint64_t digest = ByteReader(*raft_.snapshot()->data).u64();
  auto line = evidence_.line(
      "snapshot_installed",
      evidence_.sentence("installs the snapshot up to index ", transition.index.value, " from ",
                         node_name(transition.leader)),
      logged_term_, logged_role_);
  line.field("leader", node_name(transition.leader))
      .field("log_index", transition.index.value)
      .field("log_term", transition.term.value)
      .field("digest", DigestText(digest));
  add_cause(line, cause, before);
  line.end_line();
  chain_.reset(transition.index, digest);
  fail_waiting_from(Index{1});
}

}  // namespace node
