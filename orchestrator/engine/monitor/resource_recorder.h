// SPDX-License-Identifier: Apache-2.0
// Measures the nodes of either cluster for a run, and appends the samples to its resources.csv.
#pragma once

#include "orchestrator/cluster/cluster.h"
#include "orchestrator/inspect/inspector.h"
#include "orchestrator/run/resource_sampler.h"

namespace engine {

class ResourceRecorder final : public run::ResourceMeter {
 public:
  // A run without a folder gets no file.
  ResourceRecorder(cluster::Cluster& cluster, const scenario::Scenario& scenario,
                   const evidence::RunFolder& folder)
      : cluster_(cluster), inspector_(cluster, scenario, folder) {}

  void prepare() override { cluster_.count_links(); }
  raft::Duration measure(std::span<evidence::ResourceSample> samples) override;

 private:
  void measure_traffic(std::span<evidence::ResourceSample> samples);
  void write(std::span<const evidence::ResourceSample> samples);

  cluster::Cluster& cluster_;
  inspect::Inspector inspector_;
  std::optional<cluster::Cluster::LinkCounts> counts_;  // at the previous sample
  bool has_heading_ = false;
};

}  // namespace engine
