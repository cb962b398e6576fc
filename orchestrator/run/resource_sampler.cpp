// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/resource_sampler.h"

#include <algorithm>
#include <utility>

namespace run {
namespace {

constexpr raft::Duration kShortestSamplePause{1'000'000};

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
  if (get_event<FaultStarted>(event)) ++load_.faults;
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

void ResourceSampler::look(const ClusterView& view, raft::Duration since_start,
                           ResourceMeter& meter) {
  if (since_start >= due_) {
    const std::size_t first = samples_.size();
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
