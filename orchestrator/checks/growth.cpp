// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/growth.h"

#include <algorithm>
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
constexpr std::int64_t kFewestFaults = 8;  // after fewer, a pool of connections may have grown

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
  const auto is_steady = [&](std::int64_t ResourceSample::*count) {
    const auto rate = [count](SampleSpan part) {
      return static_cast<double>(part.back().*count - part.front().*count) /
             static_cast<double>(part.back().at_us - part.front().at_us + 1);
    };
    return rate(later) <= 1.5 * rate(earlier);
  };
  return is_steady(&ResourceSample::operations) && is_steady(&ResourceSample::payload);
}

// The last four fifths of the time. The first one is the warm-up.
std::array<SampleSpan, 4> fifths_of(SampleSpan series) {
  RAFT_ASSERT(!series.empty());
  const std::int64_t begin = series.front().at_us;
  const std::int64_t length = series.back().at_us - begin + 1;
  const auto fifth_of = [&](const ResourceSample& one) { return (one.at_us - begin) * 5 / length; };
  std::array<SampleSpan, 4> parts;
  for (std::int64_t fifth = 1; SampleSpan & part : parts) {
    part = {std::ranges::lower_bound(series, fifth, {}, fifth_of),
            std::ranges::upper_bound(series, fifth, {}, fifth_of)};
    ++fifth;
  }
  return parts;
}

// The lowest sample must rise from each part to the next. Collected garbage leaves the lowest one
// alone, a preallocated file raises it once, and a warm-up raises it less and less.
std::optional<Rise> rise_in(SampleSpan series, const GrowthRule& rule) {
  if (series.size() < kFewestSamples) return std::nullopt;
  const auto value = rule.resource.value;
  const auto parts = fifths_of(series);
  if (std::ranges::any_of(parts, &SampleSpan::empty)) return std::nullopt;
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

// What leaks with each fault stops growing after the last one, but is not given back.
std::optional<Rise> rise_with_faults(SampleSpan series, const GrowthRule& rule) {
  const auto first = std::ranges::find_if(
      series, [&](const ResourceSample& one) { return one.faults != series.front().faults; });
  const auto last =
      std::ranges::find(first, series.end(), series.back().faults, &ResourceSample::faults);
  if (last == series.end()) return std::nullopt;
  const auto rise = rise_in({first - 1, last + 1}, rule);
  if (rise && rule.follows == GrowthRule::Follows::connections &&
      rise->to.faults - rise->from.faults < kFewestFaults && rise->amount < 2 * rule.least)
    return std::nullopt;
  const auto value = rule.resource.value;
  return rise && series.back().*value >= rise->to.*value ? rise : std::nullopt;
}

// A leak of one fault is lost among the others, unless a burst of that fault is judged alone.
std::optional<Rise> rise_in_a_burst(SampleSpan life, const GrowthRule& rule) {
  constexpr std::size_t kCalmSamples = 2;  // without a new fault; they end a burst
  const auto value = rule.resource.value;
  for (std::size_t first = 0, end = 1; end + kCalmSamples <= life.size(); ++end) {
    if (life[end + kCalmSamples - 1].faults != life[end - 1].faults) continue;
    const auto rise = rise_in(life.subspan(first, end - first), rule);
    if (rise && rise->to.faults - rise->from.faults >= kFewestFaults &&
        std::ranges::min(life.subspan(end), {}, value).*value >= rise->to.*value)
      return rise;
    first = end;
  }
  return std::nullopt;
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

// A restart frees what a process has leaked, so the longest incarnation is also judged alone.
std::optional<Rise> rise_of_node(const evidence::ResourceSamples& series, const GrowthRule& rule) {
  if (series.size() < kFewestSamples) return std::nullopt;
  const auto lives = series_in(series, rule.resource, evidence::SeriesOf::incarnation);
  const auto longest = std::ranges::max_element(
      lives, {}, [](SampleSpan life) { return life.back().at_us - life.front().at_us; });
  for (const SampleSpan span : {SampleSpan(series), SampleSpan(*longest)}) {
    if (const auto rise = rise_in(span, rule)) return rise;
    if (const auto rise = rise_with_faults(span, rule)) return rise;
  }
  if (const auto rise = late_rise_in(lives.back(), rule)) return rise;
  if (rule.follows != GrowthRule::Follows::connections) return std::nullopt;
  for (const SampleSpan life : lives) {
    if (const auto rise = rise_in_a_burst(life, rule)) return rise;
  }
  return std::nullopt;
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
    for (const auto& series : series_in(samples, rule.resource, evidence::SeriesOf::node)) {
      const auto rise = rise_of_node(series, rule);
      if (!rise) continue;
      nodes.push_back(rise->to.node_id());
      if (rise->amount > largest.amount) largest = *rise;
    }
    if (!nodes.empty()) found.push_back(growth_from(largest, rule.resource, nodes));
  }
  return found;
}

}  // namespace checks
