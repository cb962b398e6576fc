// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/replay/sessions.h"

#include <algorithm>
#include <utility>

namespace replay {

evidence::Effect Sessions::admit(const std::string& client, std::uint64_t request,
                                 raft::Index index, raft::Index since) {
  auto found = sessions_.find(client);
  if (found == sessions_.end()) {
    // If the client had a session that was evicted, its last command is at forgotten_up_to_ or
    // before. A client that did not know the log up to there may be repeating that command.
    if (since < forgotten_up_to_) return evidence::Effect::expired;
    if (most_ != 0 && sessions_.size() >= most_) forget_oldest();
    found = sessions_.try_emplace(client).first;
  }
  Session& session = found->second;
  if (request < session.last_request) return evidence::Effect::stale;
  if (request == session.last_request) return evidence::Effect::duplicate;
  session = {request, index, {}, false};
  return evidence::Effect::effective;
}

// Sorts the sessions once for many evictions. A session that is used or begun after that is newer
// than all others in the list, so the list need not know of it.
void Sessions::forget_oldest() {
  for (;;) {
    if (by_age_.empty()) {
      for (const auto& [client, session] : sessions_)
        by_age_.emplace_back(session.last_index, client);
      std::sort(by_age_.rbegin(), by_age_.rend());
    }
    const auto [index, client] = std::move(by_age_.back());
    by_age_.pop_back();
    const auto oldest = sessions_.find(client);
    if (oldest->second.last_index != index) continue;
    forgotten_up_to_ = index;
    sessions_.erase(oldest);
    return;
  }
}

void Sessions::load(std::map<std::string, Session> sessions, raft::Index forgotten_up_to) {
  sessions_ = std::move(sessions);
  by_age_.clear();
  forgotten_up_to_ = forgotten_up_to;
}

}  // namespace replay
