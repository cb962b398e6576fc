// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/time_scale.h"

#include <algorithm>

#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/language.h"
#include "orchestrator/scenario/values.h"

namespace scenario {
namespace {

// A kind that ignores `election_timeout` has its own, whatever the scenario assumes. The scenario
// is stretched until the two agree.
unsigned factor_for(const Scenario& scenario, unsigned time_scale) {
  const auto takes_timeout = [](const NodeKind* kind) { return has(*kind, can::kElectionTimeout); };
  if (time_scale == 1 || std::ranges::all_of(kinds_of(scenario), takes_timeout)) return time_scale;
  const Duration assumed = scenario.cluster.settings.raft.election_timeout_max;
  const Duration real = kUsualElectionTimeout * time_scale;
  return static_cast<unsigned>(
      std::min<Duration::rep>((real + assumed - Duration(1)) / assumed, kMaxTimeScale));
}

// A throttled link must carry as few operations in the stretched time.
void divide_bandwidths(std::vector<Step>& steps, unsigned factor) {
  for (Step& step : steps) {
    if (std::vector<Step>* inner = inner_steps(step)) divide_bandwidths(*inner, factor);
    auto* fault = std::get_if<FaultStep>(&step.action);
    auto* link = fault != nullptr ? std::get_if<LinkFault>(&fault->fault) : nullptr;
    if (auto* line = link != nullptr ? std::get_if<proxy::Bandwidth>(&link->effect) : nullptr)
      line->bytes_per_second = std::max<std::uint64_t>(line->bytes_per_second / factor, 1);
  }
}

// Calls visit(path, one, other) for the values at the same place in two trees, from the top down,
// until it returns false.
template <class Node, class Visit>
void visit_pairs(const std::string& path, const YamlNode& one, Node& other, const Visit& visit) {
  if (!visit(path, one, other)) return;
  for (std::size_t place = 0; place < one.children.size(); ++place) {
    const YamlNode& child = one.children[place];
    const bool has_keys = one.kind == YamlNode::Kind::map;
    const auto twin = has_keys
                          ? std::ranges::find(other.children, child.key, &YamlNode::key)
                          : other.children.begin() +
                                static_cast<std::ptrdiff_t>(std::min(place, other.children.size()));
    if (twin != other.children.end())
      visit_pairs((path.empty() ? "" : path + '.') + (has_keys ? child.key : std::to_string(place)),
                  child, *twin, visit);
  }
}

// A setting that the kinds ignore only tells squall how fast their own timers are.
bool stays_as_written(const std::string& path, const Scenario& scenario) {
  constexpr std::string_view kCluster = "cluster.";
  if (!std::ranges::contains(scenario.stated, path)) return false;
  if (!path.starts_with(kCluster)) return true;
  const std::string key =
      path.substr(kCluster.size(), path.find('.', kCluster.size()) - kCluster.size());
  return std::ranges::all_of(kinds_of(scenario), [&key](const NodeKind* kind) {
    return can::lists(kind->settings, key) || can::lists(kind->settings, "all");
  });
}

Scenario stretched_but_for_stated(Scenario given, unsigned factor) {
  Scenario fitted = stretched(given, factor);
  divide_bandwidths(fitted.steps, factor);
  if (given.stated.empty()) return fitted;
  YamlNode tree = scenario_value(fitted).write().value();
  visit_pairs("", scenario_value(given).write().value(), tree,
              [&given](const std::string& path, const YamlNode& written, YamlNode& place) {
                if (!stays_as_written(path, given)) return true;
                place = written;
                return false;
              });
  return reread(tree, given, 1);
}

}  // namespace

std::vector<const NodeKind*> kinds_of_unknown_time_scale(const Scenario& scenario) {
  std::vector<const NodeKind*> kinds = kinds_of(scenario);
  std::erase_if(kinds, [&](const NodeKind* kind) {
    return scenario.scaled_by || kind->time_scale || has(*kind, can::kElectionTimeout);
  });
  return kinds;
}

std::vector<std::string> paths_of_differences(Scenario one, Scenario other) {
  divide_bandwidths(other.steps, 2);
  std::vector<std::string> paths;
  const YamlNode second = scenario_value(other).write().value();
  visit_pairs("", scenario_value(one).write().value(), second,
              [&paths](const std::string& path, const YamlNode& left, const YamlNode& right) {
                const bool differs = left.kind != right.kind || left.text != right.text;
                if (differs) paths.push_back(path);
                return !differs;
              });
  return paths;
}

Scenario fitted_to_time_scale(const Scenario& scenario, unsigned time_scale) {
  if (scenario.scaled_by) return scenario;
  const unsigned factor = factor_for(scenario, time_scale);
  Scenario fitted = factor == 1 ? scenario : stretched_but_for_stated(scenario, factor);
  fitted.stated.clear();
  fitted.scaled_by = factor;
  return fitted;
}

Scenario fitted_to_stated_time_scale(Scenario scenario) {
  std::optional<unsigned> largest;
  for (const NodeKind* kind : kinds_of(scenario))
    largest = std::max(largest, kind->time_scale);
  if (largest) return fitted_to_time_scale(scenario, *largest);
  return scenario;
}

Duration longest_election_timeout(const ClusterSpec& cluster) {
  Duration longest = cluster.settings.raft.election_timeout_max;
  for (const auto& [node, settings] : cluster.node_settings)
    longest = std::max(longest, settings.raft.election_timeout_max);
  return longest;
}

Duration least_timeout(Duration election_timeout) {
  // At the usual timers, the shortest default is that many election timeouts.
  constexpr int kElectionTimeouts = 16;
  return std::min<Duration>(kElectionTimeouts * election_timeout, std::chrono::hours(1));
}

Duration least_timeout(const ClusterSpec& cluster) {
  const bool takes_timeout = has(kind_of(cluster.settings), can::kElectionTimeout);
  return takes_timeout ? least_timeout(longest_election_timeout(cluster)) : Duration{};
}

Scenario following_timers(Scenario scenario, const std::vector<std::string>& stated) {
  constexpr int kTimeoutsInLimit = 24;  // the same for the defaults of a `wait_for` and a run
  const Duration least = least_timeout(scenario.cluster);
  const YamlNode written = scenario_value(scenario).write().value();
  YamlNode tree = written;
  visit_pairs("", written, tree, [&](const std::string& path, const YamlNode&, YamlNode& place) {
    const bool is_limit = path == "time_limit";
    // That of the user's tests has nothing to do with the cluster's timers.
    const bool is_timeout = place.key == "timeout" && path != "tests.timeout";
    if ((!is_limit && !is_timeout) || std::ranges::contains(stated, path)) return true;
    const Duration usual = parse_duration(place.text, {}, Duration::max()).value();
    place.text = duration_text(std::max(usual, is_limit ? kTimeoutsInLimit * least : least));
    return false;
  });
  return reread(tree, scenario, 1);
}

unsigned factor_of_limits(const Scenario& scenario) {
  return scenario.time_scale * scenario.scaled_by.value_or(1);
}

}  // namespace scenario
