// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/monitor/resource_recorder.h"

#include <cmath>
#include <fstream>
#include <utility>

#include "orchestrator/inspect/usage.h"

namespace engine {
namespace {

double bytes_to_peers(const std::vector<proxy::LinkSum>& links, std::int64_t node) {
  std::uint64_t bytes = 0;
  for (const proxy::LinkSum& link : links) {
    if (static_cast<std::int64_t>(link.src) == node && link.dst != proxy::kClients)
      bytes += link.outcomes.sent.bytes;
  }
  return static_cast<double>(bytes);
}

}  // namespace

raft::Duration ResourceRecorder::measure(std::span<evidence::ResourceSample> samples) {
  const raft::Time began = cluster_.now();
  for (evidence::ResourceSample& sample : samples)
    inspect::measure_usage(inspector_, sample);
  measure_traffic(samples);
  if (!inspector_.folder().root.empty()) write(samples);
  return cluster_.now() - began;
}

void ResourceRecorder::measure_traffic(std::span<evidence::ResourceSample> samples) {
  // Over a shorter time, a single message would look like a flood.
  constexpr std::chrono::milliseconds kShortest{500};
  auto latest = cluster_.link_counts();
  if (!latest) return;
  if (counts_) {
    const std::chrono::duration<double> span = latest->at - counts_->at;
    if (span < kShortest) return;
    for (evidence::ResourceSample& sample : samples) {
      const double bytes =
          bytes_to_peers(latest->links, sample.node) - bytes_to_peers(counts_->links, sample.node);
      sample.traffic = std::llround(bytes / span.count());
    }
  }
  counts_ = std::move(latest);
}

// No verdict depends on the file, so a failed write does not end the run.
void ResourceRecorder::write(std::span<const evidence::ResourceSample> samples) {
  std::ofstream file(inspector_.folder().resources(), std::ios::app);
  if (!std::exchange(has_heading_, true)) file << evidence::resources_heading();
  for (const evidence::ResourceSample& sample : samples)
    file << evidence::resources_row(sample);
}

}  // namespace engine
