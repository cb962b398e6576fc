// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/grammar/downtimes.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <iterator>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "orchestrator/scenario/kinds/kinds.h"

namespace search {
namespace {

// The names of the sleeps, in the order of Downtime.
constexpr std::array<std::string_view, 3> kDowntimeNames{"downtime", "long downtime",
                                                         "downtime past a snapshot"};
constexpr std::string_view kSnapshotBlock = "a restart that needs a snapshot";

Duration in_whole_ms(Duration time) {
  return std::chrono::ceil<std::chrono::milliseconds>(time);
}

// The time in which the workload fills the log until the others have compacted it, with a margin
// for the failover and for chance. Nothing if that is not known, or never happens.
std::optional<Duration> time_to_snapshot(const scenario::Scenario& scenario) {
  constexpr double kMargin = 1.1;
  constexpr double kMaxSeconds = 3600;
  const std::uint64_t threshold = scenario::snapshot_threshold_of(scenario);
  if (threshold == 0 || !scenario.workload || !scenario.workload->is_of_registers())
    return std::nullopt;
  const scenario::Mix& mix = scenario.workload->mix;
  const auto writes = static_cast<double>(mix.put + mix.append + mix.cas);
  const double per_second = scenario.workload->rate * writes / (writes + mix.read);
  const std::uint64_t trailing = scenario::has_known_trailing_entries(scenario)
                                     ? scenario.cluster.settings.raft.trailing_entries
                                     : 0;
  const double entries = kMargin * static_cast<double>(threshold + trailing);
  if (entries > kMaxSeconds * per_second) return std::nullopt;
  return in_whole_ms(Duration(static_cast<Duration::rep>(1e6 * entries / per_second)) +
                     4 * scenario.cluster.settings.raft.election_timeout_max);
}

void set_sleeps(std::vector<scenario::Step>& steps, Downtime downtime, DowntimeRange range) {
  for (scenario::Step& step : steps) {
    if (auto* inner = scenario::inner_steps(step)) set_sleeps(*inner, downtime, range);
    if (step.name != kDowntimeNames.at(static_cast<std::size_t>(downtime))) continue;
    step.action = scenario::SleepStep{
        range.min, range.min < range.max ? std::optional(range.max) : std::nullopt};
  }
}

// A fault without an id of its own is named by its position, which changes when another one goes.
void number_faults(std::vector<scenario::Step>& steps, unsigned& count) {
  for (scenario::Step& step : steps) {
    if (auto* inner = scenario::inner_steps(step)) number_faults(*inner, count);
    auto* fault = std::get_if<scenario::FaultStep>(&step.action);
    if (fault == nullptr) continue;
    ++count;
    if (fault->id.starts_with("fault-")) fault->id = "fault-" + std::to_string(count);
  }
}

}  // namespace

bool has_downtime(std::string_view fault) {
  return std::ranges::contains(kFaultsWithDowntime, fault);
}

void ask_for_downtime(Tree& steps, Downtime downtime) {
  drop(steps.children.back(), "restart_after");
  Tree sleep{.kind = Tree::Kind::map};
  put(sleep, "name", free_text(std::string(kDowntimeNames.at(static_cast<std::size_t>(downtime)))));
  put(sleep, "sleep", scalar("1s"));
  Tree restart{.kind = Tree::Kind::map};
  put(restart, "restart", scalar("all"));
  steps.children.push_back(std::move(sleep));
  steps.children.push_back(std::move(restart));
  if (downtime != Downtime::past_snapshot) return;
  // The node needs a moment for its snapshot before the next fault.
  Tree pause{.kind = Tree::Kind::map};
  put(pause, "sleep", scalar("2s"));
  steps.children.insert(steps.children.begin(), pause);
  steps.children.push_back(std::move(pause));
  Tree block{.kind = Tree::Kind::map};
  put(block, "name", free_text(std::string(kSnapshotBlock)));
  put(block, "serial", std::exchange(steps, {.kind = Tree::Kind::sequence}));
  steps.children.push_back(std::move(block));
}

void set_downtimes(scenario::Scenario& scenario, Duration length, std::optional<Duration> interval,
                   std::optional<DowntimeRange> range) {
  constexpr Duration kUsualMax = std::chrono::minutes(1);
  constexpr int kDowntimesPerRun = 5;
  constexpr int kIntervalsPerDowntime = 3;
  // The run multiplies each duration by the scenario's own time_scale.
  const auto written = [&scenario](Duration time) {
    return std::max<Duration>(in_whole_ms(time / scenario.time_scale),
                              std::chrono::milliseconds(1));
  };
  const Duration longest = std::min(
      {kUsualMax, length / kDowntimesPerRun, kIntervalsPerDowntime * interval.value_or(length)});
  const DowntimeRange medium = range.value_or(DowntimeRange{longest / 20, longest / 4});
  const DowntimeRange lengthy = range.value_or(DowntimeRange{longest / 2, longest});
  set_sleeps(scenario.steps, Downtime::medium, {written(medium.min), written(medium.max)});
  set_sleeps(scenario.steps, Downtime::lengthy, {written(lengthy.min), written(lengthy.max)});
  constexpr Duration kMaxTimeLimit = std::chrono::hours(25);  // that a scenario may state
  scenario.time_limit = std::min(scenario.time_limit + written(lengthy.max), kMaxTimeLimit);

  const auto block = std::ranges::find(scenario.steps, kSnapshotBlock, &scenario::Step::name);
  if (block == scenario.steps.end()) return;
  const std::optional<Duration> needed = time_to_snapshot(scenario);
  const auto loop = std::find_if(std::make_reverse_iterator(block), scenario.steps.rend(),
                                 [](const scenario::Step& step) {
                                   return std::holds_alternative<scenario::RepeatStep>(step.action);
                                 });
  if (!needed || loop == scenario.steps.rend() || 2 * *needed > written(length)) {
    scenario.steps.erase(block);
    unsigned count = 0;
    number_faults(scenario.steps, count);
    return;
  }
  set_sleeps(scenario.steps, Downtime::past_snapshot, {*needed, *needed});
  std::get<scenario::RepeatStep>(loop->action).duration = written(length) - *needed;
  // A signal may end the steps in the loop, and a stored run must have taken each step of the top
  // level. So both become one step.
  scenario::BlockStep both{.steps = {std::move(*loop), std::move(*block)}};
  *loop = {};
  loop->action = std::move(both);
  scenario.steps.erase(block);
}

}  // namespace search
