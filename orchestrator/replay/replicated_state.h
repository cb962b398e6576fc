// SPDX-License-Identifier: Apache-2.0
// The complete state of the state machine, keys and client sessions, and its bytes. `state_digest`
// is the digest of these bytes. This code follows docs/reference/evidence.md and shares only the
// encoding of integers with node/. store_model.h also keeps the values of the past.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "orchestrator/evidence/events.h"
#include "orchestrator/replay/log_bytes.h"
#include "orchestrator/replay/sessions.h"

namespace replay {

class ReplicatedState {
 public:
  // Sets the maximum number of sessions; 0 means no limit.
  void limit_sessions(std::uint64_t most) { sessions_.limit(most); }

  // Executes the command at `index` if its session finds it effective. Its client knew the log up
  // to `since`.
  evidence::Effect apply(raft::Index index, const ClientCommand& command, raft::Index since);

  std::string bytes() const;
  std::uint64_t digest() const { return digest_of(bytes()); }
  // Replaces the state. Returns false, and changes nothing, if the bytes encode no state.
  bool load(std::string_view bytes);

 private:
  using Session = Sessions::Session;

  void execute(const ClientCommand& command, Session& session);

  std::map<std::string, std::string> values_;
  Sessions sessions_;
};

}  // namespace replay
