// SPDX-License-Identifier: Apache-2.0
// The operations that have come due for some clients, and wait for one of them.
//
// The time between two is drawn only when the first is sent. So of those that pile up behind it,
// only the mean interval is known, and they count as evenly spaced.
#pragma once

#include <deque>
#include <optional>
#include <vector>

#include "orchestrator/evidence/run_events.h"
#include "raft/types.h"

namespace run {

class ArrivalQueue {
 public:
  // When the oldest operation came due, or the next one will.
  raft::Time next() const { return backlog_.empty() ? next_ : backlog_.front().first; }
  bool has_backlog() const { return !backlog_.empty(); }

  // An interval of 0 is a closed loop, in which nothing is due before it is sent.
  void set_interval(raft::Duration mean) { interval_ = mean; }
  void set_next(raft::Time at) { next_ = at; }
  void postpone_to(raft::Time at);
  // The wait for the cluster's first service is no latency. Only the first call counts.
  void end_start_up(raft::Time now);

  // Removes the oldest operation, and returns when it came due; nothing in a closed loop. The next
  // one is due `gap` after it if the clients catch up, and else `gap` from now.
  std::optional<raft::Time> take(raft::Time now, raft::Duration gap, bool catches_up);
  // All that have come due by now join the backlog. Call set_next() before further ones may.
  void collect(raft::Time now);
  // They are never sent.
  void drop_backlog();
  void drop_all_but_oldest(raft::Time now);
  // Those that were dropped since the last call.
  std::vector<evidence::Arrivals> take_dropped();
  // The dropped and the waiting ones. With `is_open`, more have come due since collect().
  std::vector<evidence::Arrivals> unsent(raft::Time now, bool is_open) const;

 private:
  evidence::Arrivals overdue(raft::Time now) const;

  raft::Time next_{};
  raft::Duration interval_{};
  raft::Time started_up_ = raft::Time::max();
  std::deque<evidence::Arrivals> backlog_;  // before next_
  std::vector<evidence::Arrivals> dropped_;
};

}  // namespace run
