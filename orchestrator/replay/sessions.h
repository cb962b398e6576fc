// SPDX-License-Identifier: Apache-2.0
// The clients' sessions. This code follows the rules in docs/reference/evidence.md and shares
// nothing with node/, so that it can find mistakes there. The request numbers of a client take
// effect once each, in ascending order. If there are too many sessions, the one that the log used
// least recently is evicted.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "orchestrator/evidence/events.h"

namespace replay {

class Sessions {
 public:
  struct Session {
    std::uint64_t last_request = 0;
    raft::Index last_index;
    std::string value;  // returned by the last request
    bool swapped = false;
  };

  // Sets the maximum number of sessions; 0 means no limit.
  void limit(std::uint64_t most) { most_ = most; }
  // Returns the effect of the command at `index`, a request of a client that knew the log up to
  // `since`. If the command is effective, at(client) is its session, where the caller may store the
  // returned value.
  evidence::Effect admit(const std::string& client, std::uint64_t request, raft::Index index,
                         raft::Index since);
  Session& at(const std::string& client) { return sessions_.at(client); }

  const std::map<std::string, Session>& all() const { return sessions_; }
  // The index of the last command in the session that was evicted last.
  raft::Index forgotten_up_to() const { return forgotten_up_to_; }
  void load(std::map<std::string, Session> sessions, raft::Index forgotten_up_to);

 private:
  void forget_oldest();

  std::uint64_t most_ = 0;
  std::map<std::string, Session> sessions_;
  std::vector<std::pair<raft::Index, std::string>> by_age_;  // last index and client; oldest last
  raft::Index forgotten_up_to_;
};

}  // namespace replay
