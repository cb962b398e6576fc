// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/expected_time.h"

#include <algorithm>
#include <chrono>

#include "proxy/wire/seconds.h"

namespace run {
namespace {

// All times are in seconds. Steps that depend on the cluster's state count as if they were skipped.
class TimeEstimate {
 public:
  explicit TimeEstimate(const scenario::ClusterSpec& cluster)
      : nodes_(cluster.nodes),
        election_(of(cluster.settings.raft.election_timeout_max) * 2 / 3),
        heartbeat_(of(cluster.settings.raft.heartbeat_interval)) {}

  double of(const scenario::Scenario& whole) const {
    double elapsed = 0;
    double faults_end = 0;  // the run waits for them
    for (const scenario::Step& step : whole.steps) {
      faults_end = std::max(faults_end, elapsed + length_of_fault(step));
      elapsed += of(step);
    }
    return std::min(election_ + std::max(elapsed, faults_end) + 2 * heartbeat_,
                    of(whole.time_limit));
  }

 private:
  static double of(scenario::Duration time) { return squall::in_seconds(time); }
  static double length_of_fault(const scenario::Step& step) {
    const auto* fault = std::get_if<scenario::FaultStep>(&step.action);
    if (fault == nullptr) return 0;
    const auto* kill = std::get_if<scenario::KillFault>(&fault->fault);
    return of((kill ? kill->restart_after : fault->duration).value_or(scenario::Duration{}));
  }
  double of(const std::vector<scenario::Step>& steps) const {
    double sum = 0;
    for (const scenario::Step& step : steps)
      sum += of(step);
    return sum;
  }
  double of(const scenario::Step& step) const {
    if (step.only_if || step.unless) return 0;
    const double time = std::visit([this](const auto& one) { return of_action(one); }, step.action);
    return time * step.chance.value_or(100) / 100;
  }

  double of_action(const scenario::SleepStep& sleep) const {
    return of(sleep.duration + sleep.longest.value_or(sleep.duration)) / 2;
  }
  // Followers learn of a commit with the next heartbeat.
  double of_action(const scenario::AgreeStep& agree) const { return agree.times * heartbeat_; }
  double of_action(const scenario::WaitForStep&) const { return election_ / 2; }
  double of_action(const scenario::ElectStep&) const { return election_; }
  double of_action(const scenario::DisconnectStep&) const { return election_ / 2; }
  double of_action(const scenario::AttemptsStep& attempts) const { return of(attempts.steps); }
  double of_action(const scenario::ForEachStep& each) const { return nodes_ * of(each.steps); }
  double of_action(const scenario::RepeatStep& repeat) const {
    const double rounds = (repeat.times + repeat.most_times.value_or(repeat.times)) / 2.0;
    const double time = std::max(rounds, 1.0) * of(repeat.steps);
    if (!repeat.duration) return time;
    return repeat.times == 0 ? of(*repeat.duration) : std::min(time, of(*repeat.duration));
  }
  double of_action(const scenario::BlockStep& block) const {
    if (block.is_in_order()) return of(block.steps);
    double longest = 0;
    double weighted = 0;
    double weights = 0;
    for (const scenario::Step& step : block.steps) {
      const double time = of(step);
      longest = std::max(longest, time);
      weighted += time * step.weight.value_or(1);
      weights += step.weight.value_or(1);
    }
    return block.kind == scenario::BlockStep::Kind::parallel ? longest
                                                             : weighted / std::max(weights, 1.0);
  }
  template <class Other>
  double of_action(const Other&) const {
    return 0.002;
  }

  double nodes_;
  double election_;
  double heartbeat_;
};

}  // namespace

scenario::Duration expected_time(const scenario::Scenario& scenario) {
  const std::chrono::duration<double> time(TimeEstimate(scenario.cluster).of(scenario));
  return std::chrono::duration_cast<scenario::Duration>(time);
}

}  // namespace run
