// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/calibration.h"

#include <algorithm>
#include <cstdlib>

#include <fmt/format.h>
#include <unistd.h>

#include "orchestrator/catalog/check_traits.h"
#include "orchestrator/engine/exit_codes.h"
#include "orchestrator/engine/output/run_again.h"
#include "orchestrator/engine/output/scratch_folder.h"
#include "orchestrator/evidence/reader.h"
#include "orchestrator/replay/wire/server.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/language.h"
#include "orchestrator/scenario/reader.h"
#include "orchestrator/search/campaign/failover_time.h"
#include "orchestrator/search/campaign/trials.h"

namespace search {
namespace {

// The clients wait long enough for a slow node. There are many, because a node that is cut off, or
// passes requests on to one, keeps its clients waiting. They send rarely and time out early, or
// their retries would swamp a slow node while nobody leads. They all write one key, because in a
// sharded system the answers for other keys would pass for a failover.
constexpr std::string_view kCalibrationScenario = R"(
version: 1
name: calibration
time_limit: 3m
workload:
  {clients: 400, keys: 1, rate: 30, mix: {put: 1}, request_timeout: 800ms, give_up_after: 900ms}
checks: [no_crash]
finish: {converge: false}
steps:
  - mark: begun
  - repeat:
      duration: 20s
      until: {acknowledged: {by: all, since: begun, at_least: 15}}
      steps: [sleep: 50ms]
)";

// Without requests, the wire shows the heartbeat interval.
constexpr std::string_view kIdle = R"(
  - clients: pause
  - sleep: 2s
  - clients: resume
  - sleep: 200ms
)";

// In these parts, # is the number of the cut, and @ that of the cut before it. The presumed leader
// comes first, while no other cut has disturbed the cluster.
constexpr std::string_view kBeforeFirstCut = R"(
  - only_if: {acknowledged: {by: all, since: begun, at_least: 1}}
    serial:
      - {mark: node0, nodes: leader}
)";

// Where followers serve, the next cut waits until the node is back.
constexpr std::string_view kBeforeNextCut = R"(
  - only_if: {acknowledged: {by: {of: all, except: node@}, since: serving@, at_least: 1}}
    serial:
      - heal: cut@
      - mark: healed@
      - only_if: {acknowledged: {by: node0+1, since: begun, at_least: 1}}
        unless: {acknowledged: {by: node0+2, since: begun, at_most: 0}}
        repeat:
          duration: 10s
          until: {acknowledged: {by: node@, since: healed@, at_least: 2}}
          steps: [sleep: 50ms]
      - {mark: node#, nodes: node0+#}
)";

// No request that was in flight at a cut is still open a second later. Then requests that a node
// has kept waiting may be answered all at once, so the cut lasts for some more.
constexpr std::string_view kCut = R"(
      - {fault: partition, id: cut#, isolate: node#, may_not_match: true}
      - repeat:
          duration: 21s
          until: {acknowledged: {by: {of: all, except: node#}, since: cut#, after: 1s, at_least: 1}}
          steps: [sleep: 50ms]
      - mark: serving#
      - repeat:
          duration: 2s
          until: {acknowledged: {by: {of: all, except: node#}, since: serving#, at_least: 3}}
          steps: [sleep: 50ms]
)";

constexpr unsigned kCuts = 3;
// That of a failover within a second, as etcd's with its defaults.
constexpr unsigned kScaleWithoutDriver = 5;
// For a kind whose answers come later than the clients of kCalibrationScenario wait.
constexpr unsigned kStretchForSlowAnswers = 6;

scenario::Scenario calibration_run(const scenario::NodeKind& kind, unsigned nodes) {
  std::string text(kCalibrationScenario);
  if (kind.has_wire()) text += kIdle;
  // With fewer nodes no majority would remain.
  for (unsigned cut = 0; cut < kCuts && nodes >= kCuts; ++cut) {
    std::string steps = fmt::format("{}{}", cut == 0 ? kBeforeFirstCut : kBeforeNextCut, kCut);
    std::ranges::replace(steps, '#', static_cast<char>('0' + cut));
    std::ranges::replace(steps, '@', static_cast<char>('0' + cut - 1));
    text += steps;
  }
  auto run = std::get<scenario::Scenario>(scenario::read_scenario(text, "calibration"));
  run.cluster.settings.kind = kind;
  run.cluster.nodes = scenario::size_for(kind, std::min(nodes, kCuts));
  return run;
}

struct Measurement {
  Trial trial;
  int signal = 0;
  std::vector<Cut> cuts;
  std::vector<Success> successes;
  raft::Time first_request{};
  bool answered_late = false;
  Timers timers;
};

void read_cuts(Measurement& run) {
  evidence::EventReader<evidence::FaultEvent> faults(run.trial.folder, evidence::Where::kFaults);
  while (const evidence::FaultEvent* event = faults.next()) {
    if (const auto* cut = std::get_if<evidence::FaultStarted>(&event->detail))
      run.cuts.push_back({cut->targets.at(0), event->at});
    const bool ends_cut = std::holds_alternative<evidence::FaultEnded>(event->detail) ||
                          std::holds_alternative<evidence::RunEnded>(event->detail);
    if (ends_cut && !run.cuts.empty())
      run.cuts.back().until = std::min(run.cuts.back().until, event->at);
    if (std::holds_alternative<evidence::AnsweredLate>(event->detail) && run.cuts.empty())
      run.answered_late = true;
  }
}

void read_successes(Measurement& run) {
  using Phase = evidence::Operation::Phase;
  std::map<std::string, raft::Time> invoked;
  evidence::EventReader<evidence::Operation> history(run.trial.folder, evidence::Where::kHistory);
  while (const evidence::Operation* operation = history.next()) {
    if (invoked.empty()) run.first_request = operation->at;
    if (operation->phase == Phase::invoke) invoked[operation->client] = operation->at;
    if (operation->phase != Phase::ok) continue;
    run.successes.push_back(
        {invoked[operation->client], operation->at, operation->node, operation->attempts == 1});
  }
}

void read_timers(Measurement& run, raft::NodeId node) {
  if (run.cuts.empty()) return;
  std::map<std::string, std::pair<replay::wire::Server, std::optional<raft::Time>>> groups;
  evidence::EventReader<evidence::NodeEvent> lines(run.trial.folder, evidence::file_of(node));
  while (const evidence::NodeEvent* event = lines.next()) {
    const auto* wire = std::get_if<evidence::OnWire>(&event->detail);
    if (wire == nullptr) continue;
    const node::WireMessage& message = wire->message;
    auto& [server, heard_at] = groups[message.group];
    const replay::wire::Shown before = server.on_message(node, *wire).before;
    const bool follows =
        server.shown.role == raft::Role::follower && server.shown.leader != raft::NodeId{};
    const bool hears_leader =
        !wire->is_sent && message.is_append() && message.term == server.shown.term;
    const bool campaigns = wire->is_sent && before.role == raft::Role::follower &&
                           server.shown.role != raft::Role::follower;
    const bool is_calm = event->at < run.cuts.front().from;
    if (heard_at && hears_leader && is_calm)
      run.timers.heartbeat =
          std::max(run.timers.heartbeat, std::optional<Seconds>(event->at - *heard_at));
    if (heard_at && campaigns && !is_calm) run.timers.timeouts.emplace_back(event->at - *heard_at);
    if (hears_leader) heard_at = event->at;
    if (!follows || message.type == node::WireType::timeout_now) heard_at.reset();
  }
}

// A trial has a process of its own, which a simulated library may end.
Measurement measure(const scenario::Scenario& scenario, const engine::ScenarioRunOptions& options) {
  Measurement run;
  TrialSeries series;
  series.request = [&](std::uint64_t place) -> std::optional<TrialRequest> {
    if (place > 0) return std::nullopt;
    return TrialRequest{scenario, options};
  };
  series.report = [&](std::uint64_t, Trial trial) {
    run.trial = std::move(trial);
    return true;
  };
  run.signal = run_trials(series);
  if (run.trial.folder.empty()) return run;
  read_cuts(run);
  read_successes(run);
  for (raft::NodeId node{1}; node.value <= scenario.cluster.nodes; ++node)
    read_timers(run, node);
  return run;
}

// Empty if the run shows a scale.
std::string why_no_scale(const Measurement& run, const Timing& timing, unsigned nodes) {
  if (run.trial.verdict == TrialVerdict::fail || run.trial.verdict == TrialVerdict::harness_error)
    return run.trial.reason;
  if (run.successes.empty())
    return checks::is_about(run.trial.check, checks::about::kSteps) ? run.trial.reason
                                                                    : "no request succeeded";
  // The timers give the scale, and the scenarios then fail a server that does not fail over.
  if (timing.needed && election_timeout_of(run.timers)) return "";
  if (timing.needed) {
    return fmt::format("the cluster did not serve clients again after {} was cut off",
                       node::node_name(*timing.needed));
  }
  return nodes >= kCuts && !timing.failover ? "no node could be cut off: " + run.trial.reason : "";
}

int stop_without_scale(const scenario::NodeKind& kind, const Trial& trial, const std::string& why,
                       report::ConsoleLog& console) {
  const int exit_code = trial.verdict == TrialVerdict::fail            ? engine::kFail
                        : trial.verdict == TrialVerdict::harness_error ? engine::kHarnessError
                                                                       : engine::kUnknown;
  console.warn(fmt::format("cannot measure the time scale of the kind {}: {}", kind.name, why));
  if (exit_code == engine::kFail) console.prose(trial.account);
  if (exit_code == engine::kUnknown) {
    console.warn(
        "State `time_scale` in the kind's file: the longest election timeout, divided by 300 ms.");
  }
  if (!trial.folder.empty())
    console.warn(fmt::format("{} logs {} shows the run", engine::program(),
                             engine::shell_quoted_path(trial.folder)));
  return exit_code;
}

// A failover is the server's work, and may be slow by a bug. So it sets the scale only if the wire
// shows no election timer.
Calibration announce_scale(const Measurement& run, const Timing& timing,
                           report::ConsoleLog& console) {
  // A cluster of one or two has no failover. Its first election takes about as long as one would.
  const Seconds failover =
      timing.failover.value_or(run.successes.front().answered - run.first_request);
  const std::optional<Seconds> timeout = election_timeout_of(run.timers);
  // A few samples show the short end of its range, so it is rounded up.
  const Seconds election = timeout ? *timeout + Seconds(0.099) : failover;
  Calibration measured{time_scale_for(election, timing.answer.value_or(Seconds{})), 0,
                       timing.failover || timing.needed};
  const std::string answer =
      timing.answer ? fmt::format("An answer took {:.0f} ms", 1000 * timing.answer->count())
                    : "No request was served at once";
  console.prose(report::indented(
      fmt::format(
          "{0}, and {1} {2:.2f} s{4}. So the time scale is {3}; `time_scale: {3}` in the "
          "kind's file saves this measurement.",
          answer, timing.failover ? "a failover" : "the first success", failover.count(),
          measured.time_scale,
          timeout ? fmt::format(", after an election timeout of {:.2f} s", timeout->count()) : ""),
      0));
  if (run.timers.heartbeat && is_implausible(election, *run.timers.heartbeat)) {
    measured.doubt = fmt::format(
        "A failover took {:.1f} s, and no election began much sooner, although heartbeats come "
        "every {:.0f} ms. "
        "So the time scale is {}, under which so slow a failover passes. Unless that is meant, "
        "state `time_scale`: the "
        "longest election timeout, divided by 300 ms.",
        failover.count(), 1000 * run.timers.heartbeat->count(), measured.time_scale);
  }
  return measured;
}

Calibration calibrate_one(const scenario::NodeKind& kind, unsigned nodes,
                          engine::ScenarioRunOptions options, report::ConsoleLog& console) {
  if (!kind.takes_requests()) {
    console.prose(report::indented(
        fmt::format("The kind {} states no time_scale, and only a driver lets squall measure it. "
                    "The faults suit a failover of up to 1 s (`time_scale: {}`).",
                    kind.name, kScaleWithoutDriver),
        0));
    return {kScaleWithoutDriver};
  }
  const std::string out = engine::make_temporary_folder("calibration");
  options.out = out;
  console.prose(report::indented(
      fmt::format("The kind {} states no time_scale; measuring it.", kind.name), 0));

  const scenario::Scenario usual = calibration_run(kind, nodes);
  Measurement run = measure(usual, options);
  Timing timing = timing_of(run.successes, run.cuts);
  if (run.signal == 0 && run.answered_late && !timing.answer &&
      run.trial.verdict != TrialVerdict::fail) {
    run = measure(scenario::stretched(usual, kStretchForSlowAnswers), options);
    timing = timing_of(run.successes, run.cuts);
  }
  const std::string why = run.signal == 0 ? why_no_scale(run, timing, nodes) : "";
  std::error_code ignored;
  if (why.empty() || run.trial.folder.empty()) std::filesystem::remove_all(out, ignored);
  if (run.signal != 0) return {1, engine::kSignalled + run.signal};
  if (!why.empty()) return {1, stop_without_scale(kind, run.trial, why, console)};
  return announce_scale(run, timing, console);
}

}  // namespace

Calibration calibrate(const std::vector<const scenario::NodeKind*>& kinds, unsigned nodes,
                      const engine::ScenarioRunOptions& options, report::ConsoleLog& console) {
  Calibration slowest{.fails_over = true};
  for (const scenario::NodeKind* kind : kinds) {
    Calibration one = calibrate_one(*kind, nodes, options, console);
    if (one.exit_code != 0) return one;
    slowest.time_scale = std::max(slowest.time_scale, one.time_scale);
    slowest.fails_over = slowest.fails_over && one.fails_over;
    if (slowest.doubt.empty()) slowest.doubt = one.doubt;
  }
  return slowest;
}

}  // namespace search
