// SPDX-License-Identifier: Apache-2.0
// The upper bound of the outages in outages.h. A client that is stuck in one request sends no
// other, so an outage of a class may show only in part, or not at all (coordinated omission).
//
//   writes    |ok|                                |ok|     |fail|    |ok|       |ok|
//   reads         |ok| |-------timeout-------| |ok|
//   seen      |--|                                |--|     |----|    |--|       |--|
//   possible     |-----------------------------------|------------------|       |--|
//
// The time between two proofs of service is in doubt if a request of any class failed in it, or
// waited for most of it. Otherwise only the waits themselves are.
#pragma once

#include "orchestrator/replay/outages.h"

namespace replay {

struct Wait : Interval {
  bool has_failed = false;
};

struct OutageBounds {
  std::vector<Outage> seen{};
  std::vector<Outage> possible{};  // each one that was seen lies within one of these
  bool is_unended = false;         // no success follows the last one that was seen
  bool is_unbounded = false;       // it is unended, or the clients are stuck to the end
};

// `clear` has the times that are in no outage: successes, which may take no time, and rests. Both
// lists may have any order. The result is sorted, and no two of its outages overlap.
std::vector<Outage> unobserved_outages(std::vector<Interval> clear, std::vector<Wait> waits,
                                       Interval within);

}  // namespace replay
