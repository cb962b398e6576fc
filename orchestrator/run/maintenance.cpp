// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/maintenance.h"

#include <algorithm>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/run/run_context.h"
#include "orchestrator/scenario/kinds/kinds.h"

namespace run {
namespace {

// The host's own timeout comes first, since its answer quotes the command's output.
constexpr raft::Duration kWaitForHostTimeout = std::chrono::milliseconds(500);
constexpr raft::Duration kMaxTimeOfRequest = std::chrono::seconds(30);

// Empty if the server keeps running. A kind may lose writes when a process exits.
std::string process_stopped_by(const node::Maintain& order, const scenario::Scenario& scenario) {
  const node::ServerSpec& server = scenario::kind_of(scenario.cluster.settings).server().spec;
  const auto action = server.actions.find(order.action);
  if (action == server.actions.end() || !action->second.stops) return {};
  const std::string& name = server.processes.front().name;
  return name.empty() ? "server" : name;
}

}  // namespace

std::uint64_t Maintenance::begin(raft::NodeId node, node::Maintain order, const std::string& name) {
  const std::uint64_t id = order.id = run_.new_id();
  if (!run_.view().is_running(node) || !run_.view().at(node).ready) {
    ended_[id] = {id, node::Maintained::Outcome::aborted, "the node is down"};
    return id;
  }
  Work work{node, run_.now() + order.timeout + kWaitForHostTimeout, {}};
  const std::string stopped = process_stopped_by(order, run_.scenario());
  const scenario::NodeKind& kind = scenario::kind_of(run_.scenario().cluster.settings);
  const node::ServerAction action = kind.server().spec.actions.contains(order.action)
                                        ? kind.server().spec.actions.at(order.action)
                                        : node::ServerAction{order.command};
  work.began = run_.now();
  work.stops = action.stops;
  if (const auto use = kind.server().actions.find(order.action);
      use != kind.server().actions.end() && use->second.target != scenario::ActionUse::On::one)
    work.needs_leader = use->second.target == scenario::ActionUse::On::leader;
  work.is_misaimed = is_misaimed(work);
  if (action.stops)
    work.restart_due =
        work.deadline + kind.process().stop_timeout + kind.server().spec.ready_timeout;
  // Nothing cancels a request, so the server may still be busy with it when its step is over.
  if (!action.request.empty()) work.restart_due = work.deadline + kMaxTimeOfRequest;
  if (uses_shared_folder(action.command))
    work.backup = fmt::format("{}", fmt::join(action.command, " "));
  if (!name.empty()) {
    work.fault_id = fmt::format("run.{}", ++logged_);  // a scenario cannot give an id with a dot
    run_.record(FaultStarted{.id = work.fault_id,
                             .fault = std::string(FaultStarted::kMaintenance),
                             .targets = {node},
                             .process = stopped,
                             .action = name});
  }
  running_.emplace(id, std::move(work));
  run_.send(node, std::move(order));
  return id;
}

bool Maintenance::is_misaimed(const Work& work) const {
  const std::optional<raft::NodeId> leader = run_.view().leader();
  return work.needs_leader && (!leader || (*leader == work.node) != *work.needs_leader);
}

std::optional<node::Maintained> Maintenance::take_end(std::uint64_t id) {
  auto end = ended_.extract(id);
  return end ? std::optional(std::move(end.mapped())) : std::nullopt;
}

bool Maintenance::awaits_restart() const {
  return std::ranges::any_of(running_,
                             [](const auto& one) { return one.second.restart_due.has_value(); });
}

void Maintenance::on_maintained(const node::Maintained& end) {
  const auto work = running_.extract(end.id);
  if (!work) return;
  const Work& over = work.mapped();
  const bool is_done = end.outcome == node::Maintained::Outcome::done;
  const std::string error = is_done ? "" : end.text.empty() ? "it failed" : end.text;
  if (!over.fault_id.empty())
    run_.record(
        FaultEnded{over.fault_id, error, !is_done && (over.is_misaimed || is_misaimed(over))});
  if (is_done && !over.backup.empty()) backups_[over.backup] = over.began;
  ended_[end.id] = end;
}

template <class Predicate>
void Maintenance::abort_if(const Predicate& is_it, const char* why) {
  std::vector<std::uint64_t> ids;
  for (const auto& [id, work] : running_)
    if (is_it(work)) ids.push_back(id);
  for (const std::uint64_t id : ids)
    on_maintained({id, node::Maintained::Outcome::aborted, why});
}

void Maintenance::on_exited(raft::NodeId node) {
  abort_if([node](const Work& work) { return work.node == node; }, "the node went down");
}

void Maintenance::run_due() {
  constexpr const char* kLate = "it did not end in time";
  for (auto& [id, work] : running_) {
    if (work.deadline > run_.now() || !work.restart_due) continue;
    if (work.stops && work.deadline == *work.restart_due && !run_.view().at(work.node).ending) {
      run_.record_overdue(
          checks::kHung, work.node, run_.now() - work.began,
          "did not stop and start again within its kind's `stop_timeout` and `ready` timeout");
      run_.kill(work.node, raft::Duration{}, node::ProcessEnd::killed);
    }
    ended_[id] = {id, node::Maintained::Outcome::aborted, kLate};
    work.deadline = *work.restart_due;
  }
  abort_if([this](const Work& work) { return work.deadline <= run_.now(); }, kLate);
}

std::optional<raft::Time> Maintenance::wake_at() const {
  std::optional<raft::Time> next;
  for (const auto& [id, work] : running_)
    next = earlier(next, work.deadline);
  return next;
}

raft::Time Maintenance::oldest_backup() const {
  std::optional<raft::Time> oldest;
  for (const auto& [command, began] : backups_)
    oldest = earlier(oldest, began);
  return oldest.value_or(raft::Time{});
}

bool uses_shared_folder(const std::vector<std::string>& command) {
  return std::ranges::any_of(command,
                             [](const std::string& word) { return word.contains("{shared}"); });
}

}  // namespace run
