// SPDX-License-Identifier: Apache-2.0
// The measure of service: the requests of one class go in, and its outages come out. The summary,
// the thresholds, the page and `liveness` all read these.
//
//   requests  |ok|   |fail|   |--timeout--| |---ok---|  |ok|  |fail|    (rest)    |fail|  |ok|
//   outages   |--|   |-------------------------------|  |--|  |----|              |----|  |--|
//
// 1. An outage begins with a request, and lasts until one succeeds. So in a healthy cluster the
//    outages are no longer than the latencies.
// 2. A pause between two requests belongs to it, unless the clients rested then, or the next one
//    succeeds in less time than the pause took. Nobody saw when in that pause the service returned.
// 3. A request stops counting once a later one has succeeded. It is lost, and the service is not.
#pragma once

#include <span>
#include <vector>

#include "orchestrator/replay/incidents.h"

namespace replay {

struct TimedRequest : Interval {
  bool has_succeeded = false;
  // Of a success: how long quick successes went on after it. They save memory by having no entry.
  raft::Duration served_for{};
  evidence::Where where{};

  raft::Time served_until() const { return to + served_for; }
};

struct Outage : Interval {
  evidence::Where where{};         // of its last request
  raft::Duration longest_pause{};  // in which no request was open

  raft::Duration length() const { return to - from; }
};

// The requests may have any order. The result is sorted, and no two outages overlap.
std::vector<Outage> outages_of(std::vector<TimedRequest> requests, std::span<const Interval> rests);

}  // namespace replay
