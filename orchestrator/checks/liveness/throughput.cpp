// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/liveness/throughput.h"

#include <algorithm>

#include "orchestrator/checks/liveness/waits.h"

namespace checks {
namespace {

constexpr raft::Duration kThroughputPeriod{500'000};
constexpr int kCollapseFactor = 20;
// A client that was refused backs off for a part of this.
constexpr raft::Duration kMinSlowWrite{10'000};
constexpr std::uint64_t kMinEarlierWrites = 3;
constexpr unsigned kMinSlowPeriods = 3;

// Without a joint configuration, voters are added one at a time.
bool may_follow_a_sole_voter(const evidence::Configuration& members) {
  return members.voters.size() <= 2 || members.old_voters.size() == 1;
}

}  // namespace

void Throughput::on_fault(const evidence::FaultEvent& event) {
  if (std::holds_alternative<evidence::Finishing>(event.detail)) finishing_ = event.at;
}

void Throughput::on_node(const evidence::NodeEvent& event) {
  if (const auto* changed = std::get_if<evidence::ConfigChanged>(&event.detail)) {
    if (may_follow_a_sole_voter(changed->configuration))
      sole_voter_until_ = std::max(sole_voter_until_, event.at);
    members_changed_ = std::max(members_changed_, event.at);
  } else if (std::holds_alternative<evidence::RoleChanged>(event.detail) ||
             std::holds_alternative<evidence::Transfer>(event.detail)) {
    leader_changed_ = std::max(leader_changed_, event.at);
  }
}

void Throughput::on_operation(const evidence::Operation& operation) {
  using Phase = evidence::Operation::Phase;
  if (operation.op == node::OpKind::get || is_scripted(operation.client)) return;
  if (operation.phase == Phase::invoke) {
    invoked_[operation.client] = {operation.at, operation.node};
    return;
  }
  const auto invoked = invoked_.extract(operation.client);
  // A client may spend a long time looking for the leader among non-members.
  if (!invoked || invoked.mapped().node != operation.node) return;
  const raft::Time began = invoked.mapped().at;
  Period& period = periods_[began - began % kThroughputPeriod];
  if (operation.phase == Phase::ok || operation.error == node::ClientError::expired) ++period.done;
  period.latencies += operation.at - began;
  period.busy += operation.at - std::max(began, last_end_);
  period.last = operation.where;
  last_end_ = operation.at;
}

void Throughput::forget_old_periods() {
  const raft::Time end = leader_changed_ - std::chrono::minutes(1);
  const std::optional<raft::Duration> best = best_latency_before(end);
  bool has_best = false;
  std::erase_if(periods_, [&](const auto& entry) {
    const auto& [began, period] = entry;
    if (began >= end) return false;
    const bool is_best = began >= sole_voter_until_ && period.done >= kMinEarlierWrites &&
                         period.latencies / static_cast<std::int64_t>(period.done) == best;
    const bool is_first_best = is_best && !has_best;
    has_best = has_best || is_best;
    return !is_first_best;
  });
}

// A sole voter is faster for a good reason: it needs no round trip.
std::optional<raft::Duration> Throughput::best_latency_before(raft::Time end) const {
  std::optional<raft::Duration> best;
  for (const auto& [began, period] : periods_) {
    if (began < sole_voter_until_ || began >= end || period.done < kMinEarlierWrites) continue;
    const raft::Duration mean = period.latencies / static_cast<std::int64_t>(period.done);
    best = std::min(best.value_or(mean), mean);
  }
  return best;
}

std::optional<Throughput::Collapse> Throughput::collapse(raft::Time healed,
                                                         raft::Duration recovery) const {
  if (healed >= finishing_) return std::nullopt;
  const raft::Time from = std::max({healed, leader_changed_, members_changed_}) + recovery;
  const std::optional<raft::Duration> earlier = best_latency_before(from);
  if (!earlier) return std::nullopt;
  const raft::Duration slow = std::max(kMinSlowWrite, kCollapseFactor * *earlier);
  Collapse found{.from = from, .to = finishing_, .earlier_latency = *earlier, .where = {}};
  unsigned slow_periods = 0;
  for (const auto& [began, period] : periods_) {
    if (began < from || began + kThroughputPeriod > finishing_) continue;
    const auto done = static_cast<std::int64_t>(std::max<std::uint64_t>(period.done, 1));
    if (period.busy < slow * done) return std::nullopt;
    ++slow_periods;
    found.done += period.done;
    found.busy += period.busy;
    found.where = period.last;
  }
  return slow_periods >= kMinSlowPeriods ? std::optional(found) : std::nullopt;
}

}  // namespace checks
