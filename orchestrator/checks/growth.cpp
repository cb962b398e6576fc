// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/growth.h"

#include <algorithm>
#include <map>
#include <optional>
#include <span>

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"
#include "raft/assert.h"

namespace checks {
namespace {

using evidence::ResourceSample;
using SampleSpan = std::span<const ResourceSample>;

constexpr std::size_t kFewestSamples = 10;
constexpr std::size_t kFewestCycles = 5;  // of a fault and its healing

struct GrowthRule {
  enum class Follows : std::uint8_t { connections, data, load };
  evidence::ResourceColumn resource;
  std::int64_t least;  // pools and heaps vary by less
  Follows follows;     // in a correct server
};
constexpr auto kGrowthRules = std::to_array<GrowthRule>({
    {evidence::kMemoryUse, 48'000'000, GrowthRule::Follows::data},
    {evidence::kDescriptorUse, 10, GrowthRule::Follows::connections},
    {evidence::kThreadUse, 10, GrowthRule::Follows::connections},
    {evidence::kDiskUse, 8'000'000, GrowthRule::Follows::data},
    {evidence::kTrafficUse, 50'000, GrowthRule::Follows::load},
});

struct Rise {
  ResourceSample from;
  ResourceSample to;
  std::int64_t amount = 0;
};

// The bytes that the operations between two samples may take, in a log, a store and their copies.
// An entry may hold whole pages of a database, but a log of such entries is compacted soon.
std::int64_t room_for_data(const ResourceSample& from, const ResourceSample& to) {
  constexpr std::int64_t kEntry = 1000, kLargeEntry = 16'000, kLargeEntries = 10'000, kCopies = 8;
  const std::int64_t operations = std::max<std::int64_t>(to.operations - from.operations, 0);
  return operations * kEntry + std::min(operations, kLargeEntries) * kLargeEntry +
         (to.payload - from.payload) * kCopies;
}

// Whether the clients did at most half as much again in the later part.
bool is_load_steady(SampleSpan earlier, SampleSpan later) {
  const auto is_steady = [&](std::int64_t ResourceSample::* count) {
    const auto rate = [count](SampleSpan part) {
      return static_cast<double>(part.back().*count - part.front().*count) /
             static_cast<double>(part.back().at_us - part.front().at_us + 1);
    };
    return rate(later) <= 1.5 * rate(earlier);
  };
  return is_steady(&ResourceSample::operations) && is_steady(&ResourceSample::payload);
}

// The last four fifths of the samples. The first one is the warm-up.
std::array<SampleSpan, 4> fifths_of(SampleSpan series) {
  RAFT_ASSERT(series.size() >= kFewestCycles);
  std::array<SampleSpan, 4> parts;
  for (std::size_t fifth = 1; fifth <= parts.size(); ++fifth) {
    const std::size_t first = series.size() * fifth / 5;
    parts.at(fifth - 1) = series.subspan(first, series.size() * (fifth + 1) / 5 - first);
  }
  return parts;
}

// The lowest sample must rise from each part to the next. Collected garbage leaves the lowest one
// alone, a preallocated file raises it once, and a warm-up raises it less and less.
std::optional<Rise> rise_in(SampleSpan series, const GrowthRule& rule) {
  const auto value = rule.resource.value;
  const auto parts = fifths_of(series);
  const auto lowest = [value](SampleSpan part) { return std::ranges::min(part, {}, value); };
  Rise rise{lowest(parts.front()), lowest(parts.back())};
  rise.amount = rise.to.*value - rise.from.*value;
  for (std::size_t i = 1; i < parts.size(); ++i) {
    const std::int64_t step = lowest(parts.at(i)).*value - lowest(parts.at(i - 1)).*value;
    if (step * 6 < rise.amount) return std::nullopt;  // half of an even share
  }
  if (rise.to.*value <= std::ranges::max(parts.front(), {}, value).*value) return std::nullopt;

  std::int64_t explained = 0;
  if (rule.follows == GrowthRule::Follows::data) explained = room_for_data(rise.from, rise.to);
  // A driver opens more connections while requests hang, and keeps them in its pool.
  if (rule.follows == GrowthRule::Follows::connections)
    explained =
        std::max<std::int64_t>(rise.to.driver_descriptors - rise.from.driver_descriptors, 0);
  if (rule.follows == GrowthRule::Follows::load) {
    // Faults move traffic between the nodes, so that a few samples may rise by chance.
    const bool is_noisy = series.back().faults > 0 && series.size() < 6 * kFewestSamples;
    if (is_noisy || !is_load_steady(parts.front(), parts.back())) return std::nullopt;
    explained = rise.from.*value;
  }
  return rise.amount >= explained + rule.least ? std::optional(rise) : std::nullopt;
}

// What leaks with each fault does not grow while the cluster is left alone. So each settled period
// counts once, with its lowest sample.
std::optional<Rise> rise_over_cycles(SampleSpan series, const GrowthRule& rule) {
  const auto value = rule.resource.value;
  evidence::ResourceSamples cycles;
  for (const ResourceSample& sample : series) {
    if (cycles.empty() || cycles.back().settled != sample.settled) cycles.push_back(sample);
    if (sample.*value < cycles.back().*value) cycles.back() = sample;
  }
  if (cycles.size() < kFewestCycles || rule.follows == GrowthRule::Follows::load)
    return std::nullopt;
  return rise_in(cycles, rule);
}

// A fault may start a leak at any time. The shorter the time, the more easily a few steps look like
// one, so the rise must be larger.
std::optional<Rise> late_rise_in(SampleSpan life, GrowthRule rule) {
  if (rule.follows == GrowthRule::Follows::load) return std::nullopt;
  rule.least *= 2;
  for (std::size_t count = life.size() * 2 / 3; count >= std::max(kFewestSamples, life.size() / 8);
       count = count * 2 / 3) {
    const auto rise = rise_in(life.last(count), rule);
    if (!rise) continue;
    // Garbage rises only up to its earlier peak, and the tail of a warm-up by less than before.
    const auto value = rule.resource.value;
    const std::int64_t peak = std::ranges::max(life.first(life.size() - count), {}, value).*value;
    const std::int64_t earlier_rise = rise->from.*value - life[life.size() / 5].*value;
    if (rise->to.*value > peak && rise->amount > earlier_rise) return rise;
  }
  return std::nullopt;
}

// The settled samples of one process in a cluster of one size, for each such state. Only files
// outlast a process.
using SeriesByState = std::map<std::array<std::int64_t, 3>, evidence::ResourceSamples>;
SeriesByState comparable_series(const evidence::ResourceSamples& samples,
                                const evidence::ResourceColumn& resource) {
  std::map<std::int64_t, std::int64_t> nodes_at;
  for (const ResourceSample& sample : samples)
    ++nodes_at[sample.at_us];
  const bool outlasts = resource.value == evidence::kDiskUse.value;
  SeriesByState by_state;
  for (const ResourceSample& sample : samples) {
    if (sample.settled == evidence::kUnmeasured || sample.*resource.value == evidence::kUnmeasured)
      continue;
    by_state[{sample.node, outlasts ? 0 : sample.incarnation, nodes_at[sample.at_us]}].push_back(
        sample);
  }
  return by_state;
}

std::optional<Rise> rise_in_series(SampleSpan series, const GrowthRule& rule) {
  if (const auto rise = rise_over_cycles(series, rule)) return rise;
  if (series.size() < kFewestSamples) return std::nullopt;
  if (const auto rise = rise_in(series, rule)) return rise;
  return late_rise_in(series, rule);
}

Growth growth_from(const Rise& rise, const evidence::ResourceColumn& resource,
                   const std::vector<raft::NodeId>& nodes) {
  Growth growth{std::string(resource.name),
                nodes,
                rise.to.node_id(),
                rise.from.*resource.value,
                rise.to.*resource.value,
                static_cast<double>(rise.to.at_us - rise.from.at_us) / 1e6,
                rise.to.faults - rise.from.faults,
                {}};
  growth.text =
      fmt::format("keeps growing: {} of {},{} from {} to {} in {:.0f} s", resource.name,
                  evidence::names_of_nodes(nodes),
                  nodes.size() > 1 ? " on " + evidence::name_of_node(growth.node) : "",
                  resource.text_of(growth.from), resource.text_of(growth.to), growth.seconds);
  if (growth.faults > 0)
    growth.text += " and " + evidence::count(static_cast<std::uint64_t>(growth.faults), "fault");
  return growth;
}

}  // namespace

std::vector<Growth> growth_in(const evidence::ResourceSamples& samples) {
  std::vector<Growth> found;
  for (const GrowthRule& rule : kGrowthRules) {
    std::vector<raft::NodeId> nodes;
    Rise largest;
    for (const auto& [state, series] : comparable_series(samples, rule.resource)) {
      const auto rise = rise_in_series(series, rule);
      if (!rise) continue;
      if (nodes.empty() || nodes.back() != rise->to.node_id()) nodes.push_back(rise->to.node_id());
      if (rise->amount > largest.amount) largest = *rise;
    }
    if (!nodes.empty()) found.push_back(growth_from(largest, rule.resource, nodes));
  }
  return found;
}

}  // namespace checks
