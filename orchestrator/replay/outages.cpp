// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/replay/outages.h"

#include <algorithm>

#include "raft/assert.h"

namespace replay {
namespace {

// From the reply to a request until that to the last quick one after it.
struct Success : Interval {
  raft::Time last_sent{};
};

class OutageList {
 public:
  explicit OutageList(std::span<const Interval> rests) : rests_(rests.begin(), rests.end()) {
    std::ranges::sort(rests_, {}, &Interval::from);
  }

  // The request was open in this time, and none succeeded. Call it in the order of time.
  void add_wait(Interval wait, const TimedRequest& request) {
    RAFT_ASSERT(wait.from <= wait.to);
    RAFT_ASSERT(outages_.empty() || outages_.back().to <= wait.from);
    if (!is_open_ || !goes_on_through({outages_.back().to, wait.from}, request)) {
      outages_.push_back({wait, request.where});
      is_open_ = true;
      return;
    }
    Outage& outage = outages_.back();
    outage.longest_pause = std::max(outage.longest_pause, wait.from - outage.to);
    outage.to = wait.to;
    outage.where = request.where;
  }
  void add_success() { is_open_ = false; }

  std::vector<Outage> finish() && {
    std::erase_if(outages_, [](const Outage& one) { return one.from == one.to; });
    return std::move(outages_);
  }

 private:
  bool goes_on_through(Interval pause, const TimedRequest& next) {
    if (pause.from == pause.to) return true;
    while (next_rest_ < rests_.size() && rests_[next_rest_].to <= pause.from)
      ++next_rest_;
    const bool has_rest = next_rest_ < rests_.size() && rests_[next_rest_].from < pause.to;
    const bool succeeds_at_once = next.has_succeeded && next.to - next.from < pause.to - pause.from;
    return !has_rest && !succeeds_at_once;
  }

  std::vector<Interval> rests_;
  std::size_t next_rest_ = 0;  // the earlier ones are over
  std::vector<Outage> outages_;
  bool is_open_ = false;  // nothing has succeeded since the last outage
};

}  // namespace

std::vector<Outage> outages_of(std::vector<TimedRequest> requests,
                               std::span<const Interval> rests) {
  std::vector<Success> successes;
  for (const TimedRequest& request : requests) {
    RAFT_ASSERT(request.from <= request.to);
    if (request.has_succeeded)
      successes.push_back(
          {{request.to, request.served_until()}, request.from + request.served_for});
  }
  std::ranges::sort(successes, {}, &Interval::from);
  std::ranges::stable_sort(requests, {}, &TimedRequest::from);

  OutageList outages(rests);
  auto success = successes.begin();
  raft::Time now = raft::Time::min();  // all before it is measured
  // When the newest successful request was sent.
  raft::Time last_served = raft::Time::min();
  for (const TimedRequest& request : requests) {
    now = std::max(now, request.from);
    const auto is_overtaken = [&] { return last_served > request.from; };
    for (; success != successes.end() && success->from <= request.to && !is_overtaken();
         ++success) {
      if (now < success->from) outages.add_wait({now, success->from}, request);
      outages.add_success();
      now = std::max(now, success->to);
      last_served = std::max(last_served, success->last_sent);
    }
    if (is_overtaken()) continue;
    // A refusal may take no time at all.
    const bool is_still_open = request.has_succeeded ? now < request.to : now <= request.to;
    if (is_still_open) outages.add_wait({now, request.to}, request);
    now = std::max(now, request.to);
  }
  return std::move(outages).finish();
}

}  // namespace replay
