// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/replay/latency.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <iterator>
#include <set>

#include "raft/assert.h"

namespace replay {
namespace {

// How many of them came due before `time`.
std::uint64_t due_before(const evidence::Arrivals& due, raft::Time time) {
  if (time <= due.first) return 0;
  const auto earlier = (time - due.first - raft::Duration(1)) / due.interval + 1;
  return std::min(due.count, static_cast<std::uint64_t>(earlier));
}

evidence::Arrivals part_within(const evidence::Arrivals& due, Interval within) {
  const std::uint64_t early = due_before(due, within.from);
  const std::uint64_t in_time =
      within.to == raft::Time::max() ? due.count : due_before(due, within.to + raft::Duration(1));
  if (in_time <= early) return {};
  return {due.first + static_cast<std::int64_t>(early) * due.interval, due.interval,
          in_time - early};
}

bool is_due_within(const Timed& operation, Interval due) {
  return due.from <= operation.due && operation.due <= due.to;
}

// The shortest time that at least `rank` operations do not exceed.
raft::Duration time_of_rank(std::uint64_t rank, raft::Duration longest,
                            const std::function<std::uint64_t(raft::Duration)>& at_most) {
  RAFT_ASSERT(rank >= 1 && at_most(longest) >= rank);
  raft::Duration low{};
  raft::Duration high = longest;
  while (low < high) {
    const raft::Duration middle = low + (high - low) / 2;
    if (at_most(middle) >= rank) {
      high = middle;
    } else {
      low = middle + raft::Duration(1);
    }
  }
  return low;
}

}  // namespace

void Distribution::Times::add(raft::Duration time, std::uint64_t count) {
  constexpr std::size_t kMinUnsorted = 1 << 14;
  counts_.emplace_back(time, count);
  size_ += count;
  sum_ += static_cast<double>(time.count()) * static_cast<double>(count);
  if (counts_.size() >= 2 * sorted_ + kMinUnsorted) sort();
}

void Distribution::Times::add(const Times& more) {
  counts_.append_range(more.counts_);
  size_ += more.size_;
  sum_ += more.sum_;
}

void Distribution::Times::sort() {
  std::ranges::sort(counts_, {}, &Entry::first);
  sorted_ = 0;
  for (const auto& [time, count] : counts_) {
    if (sorted_ > 0 && counts_[sorted_ - 1].first == time) {
      counts_[sorted_ - 1].second += count;
    } else {
      counts_[sorted_++] = {time, count};
    }
  }
  counts_.resize(sorted_);
}

void Distribution::Times::sum_up() {
  sort();
  totals_.assign(1, 0);
  for (const auto& [time, count] : counts_)
    totals_.push_back(totals_.back() + count);
}

std::uint64_t Distribution::Times::at_most(raft::Duration time) const {
  RAFT_ASSERT(!totals_.empty() && totals_.back() == size_);
  const auto end = std::ranges::upper_bound(counts_, time, {}, &Entry::first);
  return totals_[static_cast<std::size_t>(end - counts_.begin())];
}

void Distribution::add(const Timed& operation) {
  RAFT_ASSERT(operation.due <= operation.sent && operation.sent <= operation.ended);
  (operation.is_answered ? answered_ : unanswered_).add(operation.latency());
  longest_request_ = std::max(longest_request_, operation.ended - operation.sent);
  longest_ = std::max(longest_, operation.latency());
  is_paced_ = is_paced_ || operation.is_paced;
}

void Distribution::add(const Distribution& more) {
  answered_.add(more.answered_);
  unanswered_.add(more.unanswered_);
  longest_request_ = std::max(longest_request_, more.longest_request_);
  longest_ = std::max(longest_, more.longest_);
  is_paced_ = is_paced_ || more.is_paced_;
}

std::uint64_t Distribution::share_of(std::uint64_t unsent) const {
  const std::uint64_t sent = answered() + unanswered();
  if (sent == all_sent_) return unsent;
  return static_cast<std::uint64_t>(static_cast<double>(unsent) * static_cast<double>(sent) /
                                    static_cast<double>(all_sent_));
}

std::uint64_t Distribution::at_most(raft::Duration time) const {
  std::uint64_t unsent = 0;
  for (const Unsent& one : unsent_)
    unsent += one.due.count - due_before(one.due, one.until - time);
  return answered_.at_most(time) + unanswered_.at_most(time) + share_of(unsent);
}

// Of 1, 2, 3 and one that gave up after 2, the median is 2. The third is 2 or 3, and the fourth is
// at least 3.
LatencyBounds Distribution::percentile(double percent) const {
  RAFT_ASSERT(size() > 0);
  const auto rank = std::clamp<std::uint64_t>(
      static_cast<std::uint64_t>(std::ceil(percent * static_cast<double>(size()) / 100)), 1,
      size());
  LatencyBounds bounds{
      time_of_rank(rank, longest_, [this](raft::Duration time) { return at_most(time); })};
  if (answered() == size()) {
    bounds.upper = bounds.lower;
  } else if (rank <= answered()) {
    bounds.upper = time_of_rank(rank, longest_,
                                [this](raft::Duration time) { return answered_.at_most(time); });
  }
  RAFT_ASSERT(!bounds.upper || bounds.lower <= *bounds.upper);
  return bounds;
}

LatencyBounds Distribution::mean() const {
  RAFT_ASSERT(size() > 0);
  double of_unsent = 0;
  for (const Unsent& one : unsent_) {
    const auto count = static_cast<double>(one.due.count);
    of_unsent += count * (static_cast<double>((one.until - one.due.first).count()) -
                          (count - 1) / 2 * static_cast<double>(one.due.interval.count()));
  }
  if (all_unsent_ > 0)
    of_unsent *= static_cast<double>(unsent()) / static_cast<double>(all_unsent_);
  const raft::Duration lower(std::llround((answered_.sum() + unanswered_.sum() + of_unsent) /
                                          static_cast<double>(size())));
  return {lower, answered() == size() ? std::optional(lower) : std::nullopt};
}

bool ClassSelector::selects(const RequestClass& of) const {
  return (name.empty() || name == kOperations.name || name == of.name) &&
         (queue.empty() || queue == of.queue);
}

Distribution Latencies::of(const ClassSelector& selector, Interval due) const {
  Distribution all;
  for (const auto& [of, counted] : counted_) {
    all.all_sent_ += counted.answered() + counted.unanswered();
    if (selector.selects(of)) all.add(counted);
  }
  for (const Timed& operation : kept_) {
    if (!is_due_within(operation, due)) continue;
    ++all.all_sent_;
    if (selector.selects(operation.of)) all.add(operation);
  }
  for (const Unsent& one : unsent_) {
    const evidence::Arrivals part = part_within(one.due, due);
    if (part.count == 0) continue;
    all.unsent_.push_back({part, one.until});
    all.all_unsent_ += part.count;
    all.longest_ = std::max(all.longest_, one.until - part.first);
    all.is_paced_ = true;
  }
  all.answered_.sum_up();
  all.unanswered_.sum_up();
  return all;
}

std::optional<Latencies::Stall> Latencies::worst_stall(const ClassSelector& selector, Interval due,
                                                       raft::Duration limit) const {
  std::vector<const Timed*> all;
  for (const Timed& operation : kept_)
    if (is_due_within(operation, due) && selector.selects(operation.of)) all.push_back(&operation);
  std::ranges::stable_sort(all, {}, &Timed::due);
  const auto slowest = std::ranges::max_element(all, {}, &Timed::latency);
  if (slowest == all.end() || (*slowest)->latency() <= limit) return std::nullopt;
  auto first = slowest;
  while (first != all.begin() && (*std::prev(first))->latency() > limit)
    --first;
  return Stall{**first, **slowest};
}

std::vector<RequestClass> Latencies::classes() const {
  std::set<RequestClass> all;
  for (const auto& [of, counted] : counted_)
    all.insert(of);
  for (const Timed& operation : kept_)
    all.insert(operation.of);
  return {all.begin(), all.end()};
}

bool is_answer(const evidence::Operation& outcome) {
  using Phase = evidence::Operation::Phase;
  return outcome.phase == Phase::ok ||
         (outcome.phase == Phase::fail && outcome.error == node::ClientError::mismatch);
}

}  // namespace replay
