// SPDX-License-Identifier: Apache-2.0
// Decides when the nodes' resources are measured, and keeps the samples. It asks for no wakeup of
// its own, so a simulated run takes the same course with it and without it.
#pragma once

#include <set>
#include <span>
#include <string>

#include "orchestrator/evidence/resources.h"
#include "orchestrator/run/interpreter_output.h"
#include "orchestrator/run/view.h"

namespace run {

class ResourceMeter {
 public:
  ResourceMeter() = default;
  ResourceMeter(const ResourceMeter&) = delete;
  ResourceMeter& operator=(const ResourceMeter&) = delete;
  virtual ~ResourceMeter() = default;

  // Called up to a second before measure(), for what takes a round trip.
  virtual void prepare() = 0;
  // Fills in the resources. Returns the time that this took by the run's clock.
  virtual raft::Duration measure(std::span<evidence::ResourceSample> samples) = 0;
};

// The pause after a sample. It grows with the run, so a day has about 2,000 samples of a node.
raft::Duration pause_after_sample(raft::Duration since_start, raft::Duration took);

// Samples the nodes that are ready, from a second after the first step until the last step ends.
class ResourceSampler {
 public:
  // A slow server does less in a second, and sampling would take much of squall's CPU time.
  explicit ResourceSampler(raft::Duration election_timeout) : election_timeout_(election_timeout) {}

  void on_event(const RunEvent& event, raft::Duration since_start);
  void on_history(std::span<const evidence::Operation> history);
  void look(const ClusterView& view, raft::Duration since_start, ResourceMeter& meter);
  const evidence::ResourceSamples& samples() const { return samples_; }

 private:
  bool is_settled(const ClusterView& view, raft::Duration since_start);

  raft::Duration election_timeout_;
  std::set<std::string> faults_;  // in force
  raft::Duration disturbed_at_{};
  bool was_disturbed_ = true;  // since the last sample of a settled cluster
  std::int64_t settled_periods_ = 0;
  evidence::ResourceSample load_;
  evidence::ResourceSamples samples_;
  raft::Duration due_ = raft::Duration::max();
  bool has_begun_ = false;
  bool is_prepared_ = false;
};

}  // namespace run
