// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/clients/arrival_queue.h"

#include <algorithm>
#include <cstdint>
#include <utility>

namespace run {
namespace {

evidence::Arrivals without_first(evidence::Arrivals all) {
  return {all.first + all.interval, all.interval, all.count - 1};
}

}  // namespace

void ArrivalQueue::postpone_to(raft::Time at) {
  next_ = std::max(next_, at);
}

void ArrivalQueue::end_start_up(raft::Time now) {
  started_up_ = std::min(started_up_, now);
}

evidence::Arrivals ArrivalQueue::overdue(raft::Time now) const {
  const raft::Time first = std::max(next_, started_up_);
  if (interval_ == raft::Duration{} || first >= now) return {};
  return {first, interval_, static_cast<std::uint64_t>((now - first) / interval_) + 1};
}

std::optional<raft::Time> ArrivalQueue::take(raft::Time now, raft::Duration gap, bool catches_up) {
  if (!backlog_.empty()) {
    const raft::Time due = backlog_.front().first;
    backlog_.front() = without_first(backlog_.front());
    if (backlog_.front().count == 0) backlog_.pop_front();
    return due;
  }
  const raft::Time due = std::min(std::max(next_, started_up_), now);
  next_ = (catches_up ? due : now) + gap;
  return interval_ == raft::Duration{} ? std::nullopt : std::optional(due);
}

void ArrivalQueue::collect(raft::Time now) {
  if (const evidence::Arrivals due = overdue(now); due.count > 0) backlog_.push_back(due);
}

void ArrivalQueue::drop_backlog() {
  dropped_.append_range(backlog_);
  backlog_.clear();
}

void ArrivalQueue::drop_all_but_oldest(raft::Time now) {
  if (const evidence::Arrivals due = overdue(now); due.count > 1)
    dropped_.push_back(without_first(due));
}

std::vector<evidence::Arrivals> ArrivalQueue::take_dropped() {
  return std::exchange(dropped_, {});
}

std::vector<evidence::Arrivals> ArrivalQueue::unsent(raft::Time now, bool is_open) const {
  std::vector<evidence::Arrivals> all = dropped_;
  all.append_range(backlog_);
  if (const evidence::Arrivals due = overdue(now); is_open && due.count > 0) all.push_back(due);
  return all;
}

}  // namespace run
