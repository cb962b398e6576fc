// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/resource_sampler.h"

#include <algorithm>
#include <utility>

namespace run {
namespace {

constexpr raft::Duration kShortestSamplePause{1'000'000};

// A network with some latency is a healthy one.
bool is_small_delay(const FaultStarted& fault, raft::Duration election_timeout) {
  const auto* delay = fault.rule ? std::get_if<proxy::Delay>(&fault.rule->fault) : nullptr;
  return delay != nullptr && delay->latency + delay->jitter <= election_timeout / 20;
}

}  // namespace

raft::Duration pause_after_sample(raft::Duration since_start, raft::Duration took) {
  constexpr int kRunTimePerPause = 300;
  // The clients wait during a measurement, and that must not add up to a stall.
  constexpr int kPausePerMeasuringTime = 100;
  constexpr raft::Duration kLongestBackoff = std::chrono::seconds(30);
  return std::max({kShortestSamplePause, since_start / kRunTimePerPause,
                   std::min(took * kPausePerMeasuringTime, kLongestBackoff)});
}

void ResourceSampler::on_event(const RunEvent& event, raft::Duration since_start) {
  const auto* fault = get_event<FaultStarted>(event);
  const auto* ended = get_event<FaultEnded>(event);
  if (fault != nullptr) ++load_.faults;
  if (fault != nullptr && fault->traits().lasts() && !is_small_delay(*fault, election_timeout_))
    faults_.insert(fault->id);
  if (ended != nullptr) faults_.erase(ended->id);
  if (fault != nullptr || ended != nullptr || get_event<evidence::NodeReady>(event)) {
    disturbed_at_ = since_start;
    was_disturbed_ = true;
  }
  if (get_event<StepFired>(event) && !std::exchange(has_begun_, true))
    due_ = since_start + kShortestSamplePause;
  if (get_event<Finishing>(event) || get_event<RunEnded>(event)) due_ = raft::Duration::max();
}

void ResourceSampler::on_history(std::span<const evidence::Operation> history) {
  for (const evidence::Operation& one : history) {
    if (one.phase == evidence::Operation::Phase::invoke) ++load_.operations;
    load_.payload += std::ssize(one.key) + std::ssize(one.value) + std::ssize(one.expected);
  }
}

// A server needs some time to reconnect, and to close what the fault has left behind.
bool ResourceSampler::is_settled(const ClusterView& view, raft::Duration since_start) {
  const raft::Duration settling_time =
      std::max<raft::Duration>(std::chrono::seconds(3), 3 * election_timeout_);
  const auto is_ready = [&view](raft::NodeId node) { return view.at(node).ready; };
  const bool is_whole =
      faults_.empty() && std::ranges::all_of(view.configuration().members(), is_ready);
  const bool has_had_time = load_.faults == 0 || since_start - disturbed_at_ >= settling_time;
  if (!is_whole || !has_had_time) return false;
  if (std::exchange(was_disturbed_, false)) ++settled_periods_;
  return true;
}

void ResourceSampler::look(const ClusterView& view, raft::Duration since_start,
                           ResourceMeter& meter) {
  if (since_start >= due_) {
    const std::size_t first = samples_.size();
    load_.settled = is_settled(view, since_start) ? settled_periods_ : evidence::kUnmeasured;
    for (const raft::NodeId node : view.all()) {
      if (!view.at(node).up || !view.at(node).ready) continue;
      evidence::ResourceSample& sample = samples_.emplace_back(load_);
      sample.at_us = since_start.count();
      sample.node = static_cast<std::int64_t>(node.value);
      sample.incarnation = view.at(node).incarnation;
    }
    const raft::Duration took = meter.measure(std::span(samples_).subspan(first));
    constexpr int kSamplesOfShortRun = 20;
    due_ = since_start + std::max(pause_after_sample(since_start, took),
                                  std::min(election_timeout_, since_start / kSamplesOfShortRun));
    is_prepared_ = false;
  }
  if (since_start >= due_ - kShortestSamplePause && !std::exchange(is_prepared_, true))
    meter.prepare();
}

}  // namespace run
