// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/calibration.h"

#include <algorithm>
#include <cmath>
#include <cstdlib>

#include <fmt/format.h>
#include <unistd.h>

#include "orchestrator/engine/trials.h"
#include "orchestrator/evidence/reader.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/scenario/reader.h"
#include "orchestrator/scenario/time_scale.h"

namespace commands {
namespace {

using Seconds = std::chrono::duration<double>;

// With timeouts of 150 to 300 ms, the first follower notices after about this time.
constexpr Seconds kUsualFailover{0.2};
// Drawn scenarios give a request 50 ms or more, and most of them 100 ms.
constexpr Seconds kLongestUsualAnswer{0.1};

// The clients wait long enough for a slow node. There are many, because a node that is cut off, or
// passes requests on to one, keeps its clients waiting. They ask seldom and give up soon, or their
// retries would swamp a slow node while nobody leads.
constexpr std::string_view kCalmRun = R"(
version: 1
name: calibration
workload: {clients: 400, rate: 20, mix: {put: 1}, request_timeout: 800ms, give_up_after: 900ms}
checks: [no_crash]
finish: {converge: false}
steps:
  - mark: begun
  - repeat:
      duration: 20s
      until: {acknowledged: {by: all, since: begun, at_least: 10}}
      steps: [sleep: 50ms]
  - for_each: all
    steps:
      - {fault: partition, id: cut, isolate: node, may_not_match: true}
      - repeat:
          duration: 15s
          until: {acknowledged: {by: all, since: cut, at_least: 3}}
          steps: [sleep: 50ms]
      - heal: cut
)";

struct Timing {
  std::optional<Seconds> answer;    // the median before the first cut
  std::optional<Seconds> failover;  // the longest one
  std::optional<Seconds> start;     // from the first request to the first success
  bool stood_still = false;         // during a whole cut
};

struct Cut {
  raft::Time from{};
  raft::Time until = raft::Time::max();
  std::optional<Seconds> served_after{};
};

std::vector<Cut> cuts_of(const std::filesystem::path& folder) {
  std::vector<Cut> cuts;
  evidence::EventReader<evidence::FaultEvent> faults(folder, evidence::Where::kFaults);
  while (const evidence::FaultEvent* event = faults.next()) {
    if (std::holds_alternative<evidence::FaultStarted>(event->detail)) cuts.push_back({event->at});
    if (std::holds_alternative<evidence::FaultEnded>(event->detail) && !cuts.empty())
      cuts.back().until = event->at;
  }
  return cuts;
}

Timing timing_of(const std::filesystem::path& folder) {
  std::vector<Cut> cuts = cuts_of(folder);
  std::map<std::string, raft::Time> invoked;
  std::vector<raft::Duration> answers;
  std::optional<raft::Time> first_request;
  Timing timing;
  evidence::EventReader<evidence::Operation> history(folder, evidence::Where::kHistory);
  while (const evidence::Operation* operation = history.next()) {
    using Phase = evidence::Operation::Phase;
    const raft::Time now = operation->at;
    if (operation->phase == Phase::invoke) invoked[operation->client] = now;
    if (!first_request) first_request = now;
    if (operation->phase != Phase::ok) continue;
    if (!timing.start) timing.start = now - *first_request;
    const raft::Time began = invoked[operation->client];
    const bool is_calm = cuts.empty() || now < cuts.front().from;
    if (is_calm && operation->attempts == 1) answers.push_back(now - began);
    for (Cut& cut : cuts) {
      if (began > cut.from && now < cut.until && !cut.served_after)
        cut.served_after = now - cut.from;
    }
  }
  std::ranges::sort(answers);
  if (!answers.empty()) timing.answer = answers[answers.size() / 2];
  for (const Cut& cut : cuts) {
    timing.failover = std::max(timing.failover, cut.served_after);
    timing.stood_still = timing.stood_still || !cut.served_after;
  }
  if (timing.stood_still) timing.failover.reset();  // the other cuts have hit no leader
  return timing;
}

unsigned scale_of(const Timing& timing) {
  // The first election takes about as long as a later one.
  const Seconds election = timing.failover.value_or(timing.start.value_or(Seconds{}));
  const double scale = std::max(std::round(election / kUsualFailover),
                                std::ceil(timing.answer.value_or(Seconds{}) / kLongestUsualAnswer));
  return static_cast<unsigned>(std::clamp<double>(scale, 1, scenario::kMostTimeScale));
}

std::string text_of_timing(const Timing& timing, unsigned scale) {
  const std::string answer =
      timing.answer ? fmt::format("An answer took {:.0f} ms", 1000 * timing.answer->count())
                    : "No request was served at once";
  if (!timing.failover) {
    const std::string start =
        timing.start ? fmt::format(" The first success took {:.2f} s.", timing.start->count()) : "";
    return fmt::format(
        "{}, and no failover was seen{}.{} squall assumes the time scale {}. If the kind has "
        "slower elections, state `time_scale` in its file.",
        answer, timing.stood_still ? " within 15 s" : "", start, scale);
  }
  return fmt::format(
      "{0}, and a failover {1:.2f} s. So the time scale is {2}; `time_scale: {2}` in the kind's "
      "file saves this measurement.",
      answer, timing.failover->count(), scale);
}

Calibration calibrate_one(const scenario::NodeKind& kind, unsigned nodes, bool simulate,
                          report::ConsoleLog& console) {
  auto calm = std::get<scenario::Scenario>(scenario::read_scenario(kCalmRun, "calibration"));
  calm.cluster.settings.kind = kind;
  calm.cluster.nodes = std::min(nodes, 3U);
  if (nodes < 3) calm.steps.resize(2);  // no majority would remain
  std::string out = std::filesystem::temp_directory_path() / "squall-calibration-XXXXXX";
  if (::mkdtemp(out.data()) == nullptr)
    throw std::system_error(errno, std::generic_category(), out);
  console.prose(report::indented(
      fmt::format("The kind {} states no time_scale; measuring it.", kind.name), 0));

  // A trial has a process of its own, which a simulated library may end.
  Timing timing;
  TrialSeries series;
  series.request = [&](std::uint64_t place) -> std::optional<TrialRequest> {
    if (place > 0) return std::nullopt;
    return TrialRequest{calm, {.simulate = simulate, .out = out, .run_again = ""}};
  };
  series.report = [&](std::uint64_t, const search::Trial& trial) {
    if (!trial.folder.empty()) timing = timing_of(trial.folder);
    return true;
  };
  const int signal = run_trials(series);
  std::error_code ignored;
  std::filesystem::remove_all(out, ignored);
  const unsigned scale = scale_of(timing);
  if (signal == 0) console.prose(report::indented(text_of_timing(timing, scale), 0));
  return {scale, signal};
}

}  // namespace

Calibration calibrate(const std::vector<const scenario::NodeKind*>& kinds, unsigned nodes,
                      bool simulate, report::ConsoleLog& console) {
  Calibration slowest;
  for (const scenario::NodeKind* kind : kinds) {
    const Calibration one = calibrate_one(*kind, nodes, simulate, console);
    if (one.signal != 0) return one;
    slowest.time_scale = std::max(slowest.time_scale, one.time_scale);
  }
  return slowest;
}

}  // namespace commands
