// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/debugging/stop.h"

#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/catalog/check_traits.h"
#include "orchestrator/checks/guilty_node.h"
#include "orchestrator/checks/judge.h"
#include "orchestrator/evidence/look_up.h"
#include "orchestrator/report/account.h"
#include "orchestrator/report/logs/request.h"
#include "proxy/wire/seconds.h"

namespace debugging {
namespace {

using evidence::Where;

// A crash is logged when the process has printed its last words and is gone.
constexpr std::chrono::milliseconds kTimeToCrash{50};

squall::Result<Stop> before_line(const Recording& recording, Where line) {
  const std::string name = fmt::format("{}:{}", evidence::file_name(line.file), line.line);
  const auto times = evidence::times_of(recording.folder, {line});
  if (times.empty()) return squall::Error{fmt::format("the run has no line {}", name)};
  return Stop{times.begin()->second, evidence::node_of_line(recording.folder, line),
              "just before " + name};
}

// A process that crashes right after its start must be up.
raft::Duration time_before_crash(const Recording& recording, const Stop& crash) {
  raft::Duration started{};
  evidence::each_event<evidence::FaultEvent>(
      recording.folder, Where::kFaults, [&](const evidence::FaultEvent& event) {
        if (event.at - recording.start >= crash.at) return false;
        const auto* start = std::get_if<evidence::NodeStarted>(&event.detail);
        if (start != nullptr && start->node == crash.node) started = event.at - recording.start;
        return true;
      });
  return std::max<raft::Duration>(crash.at - kTimeToCrash, (started + crash.at) / 2);
}

Stop before_violation(const Recording& recording) {
  Stop stop{recording.length, {}, "the end of the run"};
  const checks::Result result = checks::judge(recording.folder);
  const report::Reason reason = report::reason_for(result, recording.folder);
  const auto check = std::ranges::find(result.checks, reason.check, &checks::CheckResult::name);
  if (check == result.checks.end() || check->verdict != checks::Verdict::fail) return stop;
  if (!check->lines.empty()) {
    if (const auto first = before_line(recording, check->lines.front())) stop = *first;
  }
  stop.node = checks::guilty_node(recording.folder, *check);
  if (checks::is_about(check->name, checks::about::kCrashes))
    stop.at = time_before_crash(recording, stop);
  if (stop.at > recording.length) stop = {recording.length, stop.node, "the end of the run"};
  stop.reason += fmt::format(" ({})", check->broken.empty() ? check->name : check->broken[0].rule);
  return stop;
}

squall::Result<Stop> stop_at(const std::string& text, const Recording& recording) {
  if (text.empty()) return before_violation(recording);
  if (const auto line = report::line_from(text)) return before_line(recording, *line);
  if (const auto time = report::read_time(text)) return Stop{*time};
  return squall::Error{fmt::format(
      "--at: '{}' is no time such as 4.7s, and no line such as history.jsonl:115", text)};
}

}  // namespace

std::string time_text(raft::Duration time) {
  return fmt::format("{:.6f} s", squall::in_seconds(time));
}

squall::Result<Recording> read_recording(const std::filesystem::path& folder) {
  if (const auto readable = evidence::format_of(folder).readable(); !readable)
    return squall::Error{fmt::format("{}: {}", folder.string(), readable.error())};
  Recording recording{folder};
  evidence::each_event<evidence::FaultEvent>(
      folder, Where::kFaults, [&recording](const evidence::FaultEvent& event) {
        if (const auto* started = std::get_if<evidence::RunStarted>(&event.detail)) {
          recording.started = *started;
          recording.start = event.at;
        }
        recording.length = event.at - recording.start;
        return !std::holds_alternative<evidence::RunEnded>(event.detail);
      });
  if (recording.started.nodes == 0 || !evidence::RunFolder{folder}.has_scenario())
    return squall::Error{fmt::format("{} is not the folder of a run", folder.string())};
  if (recording.started.cluster != "simulated") {
    return squall::Error{fmt::format(
        "{} ran in real time, so it cannot be replayed. Run its scenario.yaml with --simulate, and "
        "debug that run",
        folder.string())};
  }
  return recording;
}

squall::Result<Stop> choose_stop(const Request& request, const Recording& recording) {
  const std::optional<raft::NodeId> named = node::node_from_name(request.node);
  if (!request.node.empty() && (!named || named->value > recording.started.nodes)) {
    return squall::Error{fmt::format("--node: the run has no node '{}', only n1 to n{}",
                                     request.node, recording.started.nodes)};
  }
  squall::Result<Stop> chosen = stop_at(request.at, recording);
  if (!chosen) return chosen;
  Stop stop = *chosen;
  if (stop.at > recording.length) {
    return squall::Error{fmt::format("--at {} is after the end of the run, which is at {}",
                                     request.at, time_text(recording.length))};
  }
  if (!request.node.empty()) stop.node = named.value();
  if (stop.node == raft::NodeId{} && !request.at.empty())
    stop.node = before_violation(recording).node;
  if (stop.node == raft::NodeId{} || stop.node.value > recording.started.nodes)
    stop.node = raft::NodeId{1};
  return stop;
}

}  // namespace debugging
