// SPDX-License-Identifier: Apache-2.0
// The grants of each lock, as the check collects them and the picture shows them.
#pragma once

#include <map>

#include "orchestrator/workloads/picture.h"
#include "orchestrator/workloads/record.h"

namespace workloads {

// Servers round times, so a lease may end early by this fraction of its TTL.
inline constexpr int kRoundingParts = 10;

struct Grant {
  const Call* acquire = nullptr;
  const Call* last_kept = nullptr;  // its last successful acquire or renew
  const Call* release = nullptr;    // the first one, whatever its outcome
  raft::Duration ttl{};
  std::vector<const Call*> uses{};  // renewals and fenced writes
  Violations violations{};

  std::int64_t token() const { return acquire->reply.token; }
  raft::Time lasts_until() const { return last_kept->began.at + ttl; }
  raft::Time surely_until() const { return lasts_until() - ttl / kRoundingParts; }
  // The lease cannot have been over when `call` had its answer.
  bool outlasts(const Call& call) const {
    return call.ended.at < surely_until() && (release == nullptr || call.precedes(*release));
  }
};

struct OneLock {
  std::vector<Grant> grants;       // in the order of their calls
  std::vector<Grant*> by_answer;   // the same, in the order of their answers
  std::vector<const Call*> calls;  // acquires and renewals, in the order of their outcomes
  raft::Duration longest_ttl{};
};

using WrongCalls = std::map<const Call*, Violations>;
Picture picture_of_locks(const std::map<std::string, OneLock>& locks, const WrongCalls& wrong);

}  // namespace workloads
