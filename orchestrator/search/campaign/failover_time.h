// SPDX-License-Identifier: Apache-2.0
// What a calibration run shows of a kind's speed, and the time scale that follows from it.
#pragma once

#include <chrono>
#include <optional>
#include <vector>

#include "raft/types.h"

namespace search {

using Seconds = std::chrono::duration<double>;

// An operation that succeeded.
struct Success {
  raft::Time invoked{};
  raft::Time answered{};
  raft::NodeId node{};
  bool at_first_attempt = true;
};

// The time for which one node was cut off from the others.
struct Cut {
  raft::NodeId node{};
  raft::Time from{};
  raft::Time until = raft::Time::max();
};

struct Timing {
  std::optional<Seconds> answer;    // the median before the first cut
  std::optional<Seconds> failover;  // the longest time for which a cut stopped the service
  // A node without which the others did not serve again, unless an earlier cut showed a failover.
  std::optional<raft::NodeId> needed;
};

// Both lists are in time order.
Timing timing_of(const std::vector<Success>& successes, const std::vector<Cut>& cuts);

// What a server's messages show of its timers.
struct Timers {
  std::optional<Seconds> heartbeat;  // the longest pause between two appends before the first cut
  std::vector<Seconds> timeouts;     // from a follower's last append until it asks for votes
};

// The election timeout. One that is far longer than the others was held up by something else.
std::optional<Seconds> election_timeout_of(const Timers& timers);
// Raft asks for an order of magnitude between the two (section 5.6). Servers have up to twenty.
bool is_implausible(Seconds election, Seconds heartbeat);

unsigned time_scale_for(Seconds election, Seconds answer);

}  // namespace search
