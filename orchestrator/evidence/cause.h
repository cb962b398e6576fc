// SPDX-License-Identifier: Apache-2.0
// The input that a node handled in a step, as its log names it in `cause`: a received message with
// all its fields, a timer, a request, or a write that became durable.
#pragma once

#include <cstdint>
#include <optional>
#include <variant>

#include "orchestrator/evidence/configuration.h"
#include "raft/types.h"

namespace evidence {

// Messages of Figure 2, of section 7 (snapshots) and of squall's extensions. `asked_in` is the term
// in which the request was sent.
struct RequestVote {
  raft::Term term;  // pre-vote: the term that the candidate would start
  raft::Index last_log_index;
  raft::Term last_log_term;
  bool transfer = false;  // the leader started this election by TimeoutNow
  bool pre_vote = false;
};
struct RequestVoteReply {
  raft::Term term;
  raft::Term asked_in;
  bool vote_granted = false;
  bool pre_vote = false;
};
struct AppendEntries {
  raft::Term term;
  raft::Index prev_log_index;
  raft::Term prev_log_term;
  std::uint64_t entries = 0;  // their number
  raft::Index leader_commit;
  raft::Index last_new() const { return prev_log_index + entries; }
};
struct AppendEntriesReply {
  raft::Term term;
  raft::Term asked_in;
  raft::Index prev_log_index;
  bool success = false;
  raft::Index match_index;
  raft::Index conflict_index{};  // rejection: the first index at which the logs may differ
  raft::Term conflict_term{};    // the follower's term at that index, or 0
};
struct InstallSnapshot {
  raft::Term term;
  raft::Index last_included_index;
  raft::Term last_included_term;
  Configuration configuration;
  std::uint64_t size = 0;
  std::uint64_t offset = 0;
  std::uint64_t bytes = 0;  // of this chunk
};
struct InstallSnapshotReply {
  raft::Term term;
  raft::Term asked_in;
  raft::Index last_included_index;
  bool installed = false;
};
struct TimeoutNow {
  raft::Term term;
};
struct ReadIndex {
  raft::Term term;
};
struct ReadIndexReply {
  raft::Term term;
  raft::Term asked_in;
  bool granted = false;
  raft::Index log_index;
};

// Causes.
struct UnknownCause {};  // the line has no `cause`
struct TimerCause {};
struct RequestCause {};
struct WriteCause {
  std::uint64_t write = 0;  // this write and all earlier ones are durable
};
struct BeginCause {};
struct MessageCause {
  raft::NodeId src;
  std::uint32_t incarnation = 0;
  std::uint64_t number = 0;
  std::variant<RequestVote, RequestVoteReply, AppendEntries, AppendEntriesReply, InstallSnapshot,
               InstallSnapshotReply, TimeoutNow, ReadIndex, ReadIndexReply>
      message;
};
using Cause =
    std::variant<UnknownCause, TimerCause, RequestCause, WriteCause, BeginCause, MessageCause>;

template <class Kind>
bool is(const Cause& cause) {
  return std::holds_alternative<Kind>(cause);
}
// The received message, or null if the cause is anything else.
template <class Message>
const Message* message_of(const Cause& cause) {
  const auto* received = std::get_if<MessageCause>(&cause);
  return received ? std::get_if<Message>(&received->message) : nullptr;
}

// The term of the received message, if there is one.
std::optional<raft::Term> term_of(const Cause& cause);
// The commit index that a leader's message allows: "set commitIndex = min(leaderCommit, index of
// last new entry)" (Figure 2). A snapshot covers committed entries only (section 7).
std::optional<raft::Index> commit_limit(const Cause& cause);
// Whether two lines name the same input, which means that they belong to the same step.
bool same_input(const Cause& a, const Cause& b);

}  // namespace evidence
