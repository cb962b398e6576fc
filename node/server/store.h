// SPDX-License-Identifier: Apache-2.0
// The replicated state machine: a map from keys to strings, and one session per client. A session
// makes a retried command take effect once: "the state machine tracks the latest serial number
// processed for each client, along with the associated response" (section 8). Sessions are part of
// the replicated state, so every node recognizes the same retries. A client's first command opens
// its session.
//
// The store keeps at most `max_sessions` sessions and expires the least recently used one
// (dissertation, 6.3). "Recently used" is measured by log index, so every node expires the same
// session. A client whose session expired must not repeat a request that the old session may have
// executed. Therefore each command carries `since`, a log index that its client had seen before it
// first sent the command. Example: c1's session is expired; its last command was at index 40.
//   - c1 retries a command with since=30. The expired session may have executed it between 30 and
//     40, so the store refuses it as `expired`.
//   - c1 sends a new command with since=45. No expired session has a command after 40, so this one
//     was never executed: the store opens a new session and executes it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "node/protocol/frequent_events.h"
#include "node/protocol/protocol.h"
#include "proxy/wire/result.h"

namespace node {

// Whether a command was executed.
using evidence::Effect;
const char* name_of(Effect effect);

struct Applied {
  OpResult result;  // empty for a stale or expired command
  Effect effect = Effect::effective;
};

class Store {
 public:
  // 0 keeps all sessions. All nodes must use the same limit.
  explicit Store(std::uint64_t max_sessions = 0) : max_sessions_(max_sessions) {}

  // Applies the committed command at log index `index`. Indexes must ascend. A client has one
  // request in flight at a time. Its request numbers may have gaps, left by requests that it gave
  // up.
  Applied apply(raft::Index index, const ClientRequest& request);
  // The result of a get.
  OpResult get(const std::string& key) const;

  // XXH64 (seed 0) of save(), and its size. Both are kept until the next change.
  std::uint64_t state_digest() const { return summary().digest; }
  std::uint64_t state_bytes() const { return summary().bytes; }

  // The whole state as bytes:
  //
  //   number of keys
  //     for each key, in byte order: key, string
  //   number of sessions
  //     for each session, in byte order of the client's name: client, last request number, log
  //     index of that request, its result (string, then 1 byte `swapped`)
  //   the highest log index of a command of an expired session
  //
  // Numbers are 8 bytes little-endian; a string is its length and its bytes.
  std::string save() const;
  // Replaces the state by one that save() returned. An error leaves the state unchanged. Safe for
  // untrusted bytes: allocates memory in proportion to them.
  squall::Result<void> load(std::string_view bytes);

 private:
  struct Session {
    std::uint64_t last_request = 0;
    raft::Index last_index;
    OpResult last_result;
  };

  struct Summary {
    std::uint64_t digest = 0;
    std::uint64_t bytes = 0;
  };

  template <class Put>
  void write_to(const Put& put) const;
  const Summary& summary() const;
  OpResult execute(const Operation& operation);
  void expire_oldest_session();

  std::uint64_t max_sessions_;
  // Ordered maps, so that save() returns the same bytes on every node.
  std::map<std::string, std::string> values_;
  std::map<std::string, Session> sessions_;
  std::map<raft::Index, std::string> by_last_use_;  // client by the log index of its last command
  raft::Index expired_up_to_;  // no expired session has a command after this index
  mutable std::optional<Summary> summary_;
};

}  // namespace node
