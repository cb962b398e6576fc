// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/conditions/resource_limits.h"

#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"

namespace run {
namespace {

// Compares the lowest samples of the first and the last tenth, so that no peak counts as growth.
std::int64_t growth_of(std::span<const evidence::ResourceSample> series,
                       const evidence::ResourceColumn& resource) {
  const std::size_t tenth = (series.size() + 9) / 10;
  const auto lowest = [&](auto part) {
    return std::ranges::min(part, {}, resource.value).*resource.value;
  };
  return lowest(series.last(tenth)) - lowest(series.first(tenth));
}

StepResult judge_resource(const evidence::ResourceColumn& resource,
                          const scenario::ResourceLimit& limit,
                          const evidence::ResourceSamples& samples) {
  const std::string text = fmt::format("{}: {}", resource.name, scenario::threshold_text(limit));
  // Only files outlast a restart.
  const auto each = resource.name == evidence::kDiskUse.name ? evidence::SeriesOf::node
                                                             : evidence::SeriesOf::incarnation;
  std::map<raft::NodeId, std::int64_t> highest;
  for (const evidence::ResourceSamples& series : series_in(samples, resource, each)) {
    if (limit.is_of_growth && series.size() < 2) continue;
    std::int64_t& value = highest[series.front().node_id()];
    value = std::max(value, limit.is_of_growth
                                ? growth_of(series, resource)
                                : std::ranges::max(series, {}, resource.value).*resource.value);
  }
  if (highest.empty()) return impossible(text, "the run has too few samples of it");
  const auto [node, value] =
      *std::ranges::max_element(highest, {}, [](auto& one) { return one.second; });
  if (value > limit.amount || (value == limit.amount && !limit.is_inclusive)) {
    // A node that a stall has delayed catches up in a burst. It excuses no other resource.
    const bool is_rate = resource.name == evidence::kTrafficUse.name;
    return {false,
            text,
            fmt::format("it is {} on {}", resource.text_of(value), node::node_name(node)),
            is_rate ? Expectation::About::time : Expectation::About::safety,
            false,
            raft::Duration(is_rate ? samples.back().at_us : 0)};
  }
  for (const evidence::ResourceSample& sample : samples) {
    if (!highest.contains(sample.node_id()))
      return impossible(text, node::node_name(sample.node_id()) + " has too few samples of it");
  }
  // The value stays out of the log, which must be the same in each simulated run.
  return {true, text, "it holds on " + evidence::count(highest.size(), "node"),
          Expectation::About::safety};
}

}  // namespace

std::vector<StepResult> judge_resources(const scenario::Thresholds& thresholds,
                                        const evidence::ResourceSamples& samples) {
  std::vector<StepResult> outcomes;
  const auto add = [&](const evidence::ResourceColumn& resource, const auto& limits) {
    for (const scenario::ResourceLimit& limit : limits)
      outcomes.push_back(judge_resource(resource, limit, samples));
  };
  add(evidence::kMemoryUse, thresholds.memory);
  add(evidence::kDescriptorUse, thresholds.descriptors);
  add(evidence::kThreadUse, thresholds.threads);
  add(evidence::kDiskUse, thresholds.disk);
  add(evidence::kTrafficUse, thresholds.traffic);
  return outcomes;
}

}  // namespace run
