// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/failover_time.h"

#include <algorithm>
#include <cmath>
#include <set>

#include "orchestrator/scenario/time_scale.h"

namespace search {
namespace {

// With timeouts of 150 to 300 ms, the first follower notices after about this time.
constexpr Seconds kUsualFailover{0.2};
// Drawn scenarios give a request 50 ms or more, and most of them 100 ms.
constexpr Seconds kMaxUsualLatency{0.1};
// Between two successes of the calibration's clients, while the cluster serves.
constexpr Seconds kMaxUsualGap{0.8};
// A cut ends soon after the service is back, so this long a silence before its end is no gap.
constexpr Seconds kStandstill{15};

std::set<raft::NodeId> serving_between(const std::vector<Success>& successes, raft::Time from,
                                       raft::Time until) {
  std::set<raft::NodeId> nodes;
  for (const Success& success : successes) {
    if (success.invoked >= from && success.answered < until) nodes.insert(success.node);
  }
  return nodes;
}

std::optional<Seconds> median_answer(const std::vector<Success>& successes, raft::Time until) {
  std::vector<raft::Duration> answers;
  for (const Success& success : successes) {
    if (success.answered < until && success.at_first_attempt)
      answers.push_back(success.answered - success.invoked);
  }
  if (answers.empty()) return std::nullopt;
  std::ranges::sort(answers);
  return answers[answers.size() / 2];
}

// Requests in flight show nothing, nor does a leader that acknowledges writes on its own. The
// service may also go on until the nodes notice the cut, and stop only then.
std::optional<Seconds> served_after(const std::vector<Success>& successes, const Cut& cut) {
  std::optional<Seconds> outage;
  raft::Time last = cut.from;
  for (const Success& success : successes) {
    if (success.invoked <= cut.from || success.answered >= cut.until || success.node == cut.node)
      continue;
    if (!outage || success.answered - last > kMaxUsualGap) outage = success.answered - cut.from;
    last = success.answered;
  }
  return cut.until - last > kStandstill ? std::nullopt : outage;
}

}  // namespace

Timing timing_of(const std::vector<Success>& successes, const std::vector<Cut>& cuts) {
  const raft::Time calm_until = cuts.empty() ? raft::Time::max() : cuts.front().from;
  const bool followers_serve = serving_between(successes, {}, calm_until).size() > 1;
  Timing timing{.answer = median_answer(successes, calm_until), .failover = {}, .needed = {}};
  const Cut* before = nullptr;
  for (const Cut& cut : cuts) {
    // While the node of the cut before is still away, this one leaves no quorum.
    const bool is_second_loss =
        before != nullptr && followers_serve &&
        !serving_between(successes, before->until, cut.from).contains(before->node);
    const std::optional<Seconds> outage = served_after(successes, cut);
    if (is_second_loss || !outage) {
      if (timing.failover > 2 * kUsualFailover) break;
      timing.failover.reset();  // the earlier cuts may have hit no leader
      timing.needed = is_second_loss ? before->node : cut.node;
      break;
    }
    const Seconds failover = *outage - timing.answer.value_or(Seconds{});
    timing.failover = std::max(timing.failover.value_or(Seconds{}), failover);
    before = &cut;
  }
  return timing;
}

std::optional<Seconds> election_timeout_of(const Timers& timers) {
  // A follower that was cut off may time out just as its leader's first append gets through again.
  std::vector<Seconds> timeouts = timers.timeouts;
  std::erase_if(timeouts, [&timers](Seconds timeout) { return timeout <= timers.heartbeat; });
  if (timeouts.empty()) return std::nullopt;
  std::ranges::sort(timeouts);
  constexpr int kMaxSpread = 3;
  const Seconds median = timeouts[(timeouts.size() - 1) / 2];
  return *std::prev(std::ranges::upper_bound(timeouts, kMaxSpread * median));
}

bool is_implausible(Seconds election, Seconds heartbeat) {
  constexpr int kMaxHeartbeats = 60;
  return election > kMaxHeartbeats * heartbeat;
}

unsigned time_scale_for(Seconds election, Seconds answer) {
  const double scale =
      std::max(std::round(election / kUsualFailover), std::ceil(answer / kMaxUsualLatency));
  return static_cast<unsigned>(std::clamp<double>(scale, 1, scenario::kMaxTimeScale));
}

}  // namespace search
