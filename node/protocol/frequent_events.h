// SPDX-License-Identifier: Apache-2.0
// The events that make up most of a node's log. squall-node writes its lines from these structs,
// and the reader fills them from the lines. A simulated run without files passes them on directly.
// orchestrator/evidence/events.h has the other events.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "raft/types.h"

namespace evidence {

using raft::Index;
using raft::NodeId;
using raft::Term;

struct LogEntry {
  Index index;
  Term term;
  std::uint64_t digest = 0;  // chained over all entries up to this one
};
// The digest of the key-value state and sessions after an entry.
struct StateDigest {
  Index log_index;
  std::uint64_t digest = 0;
};

struct Persisted {
  NodeId voted_for;
  Index log_index;
  std::uint64_t digest = 0;  // chained, at log_index when the write was issued
  Index snapshot_index;
  raft::WriteId write{};
};
struct EntriesAppended {
  std::vector<LogEntry> entries;
};
struct CommitAdvanced {
  struct Match {
    NodeId node;
    Index index;
  };
  Index from_commit_index;
  Index commit_index;
  Term log_term;
  std::uint64_t digest = 0;
  std::vector<Match> match;  // leader: the match indexes that justify the commit
  // Follower: the highest index that the leader's message allows it to commit. nullopt if the cause
  // is not a leader's message.
  std::optional<Index> leader_limit;
};
// Whether the state machine executed a command, or why it didn't.
enum class Effect : std::uint8_t {
  effective,
  duplicate,  // the session's last request is this one
  stale,      // the session's last request is a later one
  expired,    // the session may have been forgotten, and with it whether the request was executed
};
struct AppliedEntry {
  LogEntry entry;
  std::string client;  // empty unless the entry is a client's command
  std::uint64_t request = 0;
  Effect effect = Effect::effective;
  std::string kind;  // of other entries: noop, configuration, malformed
  bool is_command() const { return !client.empty(); }
};
struct Applied {
  std::vector<AppliedEntry> entries;
  Index commit_index;
  std::optional<StateDigest> state;
};
struct ReadServed {  // a read that bypassed the log
  std::string client;
  std::uint64_t request = 0;
  std::string key;
  Index read_index;          // at which the leader allowed the read
  Index log_index;           // last entry applied to the state that answered it
  std::uint64_t digest = 0;  // chained, at log_index
};
}  // namespace evidence
