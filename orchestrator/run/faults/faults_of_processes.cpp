// SPDX-License-Identifier: Apache-2.0
// The faults that hit one process of a server's node. The node stays up, and its host carries them
// out. A process that was ended stays down as long as its fault is active.
#include <algorithm>

#include "node/protocol/node_faults.h"
#include "orchestrator/run/faults/faults.h"
#include "orchestrator/run/run_context.h"
#include "orchestrator/scenario/kinds/kinds.h"

namespace run {
namespace {

node::ProcessState state_under(const FaultStarted& fault, raft::NodeId node) {
  if (fault.process.empty() || !contains(fault.targets, node)) return node::ProcessState::running;
  return node::fault_of_one_process(fault.fault)->state;
}

}  // namespace

bool ends_process(const FaultStarted& fault) {
  return !fault.process.empty() &&
         node::fault_of_one_process(fault.fault)->state != node::ProcessState::paused;
}

void Faults::begin_for_process(FaultStarted fault, std::optional<raft::Duration> duration) {
  const scenario::NodeKind& kind = scenario::kind_of(run_.scenario().cluster.settings);
  // Without its main process, a node is no leader or follower to aim the next fault at.
  const bool is_main = kind.server.processes.front().name == fault.process;
  active_[fault.id] = {
      .duration = duration, .fault = fault, .isolated = is_main ? fault.targets : Nodes{}};
  if (is_main) run_.view().isolate(fault.id, fault.targets);
  Change change{fault.id, fault, {}};
  for (const raft::NodeId node : fault.targets)
    update_process(node, fault.process, change.awaited);
  if (node::fault_of_one_process(fault.fault)->state == node::ProcessState::terminated) {
    call_at(run_.now() + kind.stop_timeout, fault.id, [this, id = fault.id](RunContext& run) {
      const FaultStarted& overdue = active_.at(id).fault;
      for (const raft::NodeId node : overdue.targets)
        run.send(node, node::SetProcess{run.new_id(), overdue.process, node::ProcessState::killed});
    });
  }
  add(std::move(change));
}

void Faults::update_process(raft::NodeId node, const std::string& process,
                            std::vector<Confirmation>& awaited) {
  if (!run_.view().is_running(node) || !run_.view().at(node).ready) return;
  node::ProcessState state = node::ProcessState::running;
  for (const auto& [id, active] : active_) {
    if (active.fault.process == process) state = std::max(state, state_under(active.fault, node));
  }
  const std::uint64_t id = run_.new_id();
  run_.send(node, node::SetProcess{id, process, state});
  if (state == node::ProcessState::running) starting_[id] = node;
  // The fault is not over before the process serves again, even if its node is paused meanwhile.
  if (state == node::ProcessState::running || !machines_.is_paused(node))
    awaited.push_back({id, node});
}

// As in move_to(), the evidence has the end of the fault, and its beginning for the other nodes.
void Faults::release_processes(const std::string& id, const Nodes& nodes) {
  Active& active = active_.at(id);
  FaultStarted fault = active.fault;
  const Nodes before = fault.targets;
  const auto is_released = [&nodes](raft::NodeId node) { return contains(nodes, node); };
  std::erase_if(fault.targets, is_released);
  if (fault.targets == before && !before.empty()) return;
  active.fault = fault;
  std::erase_if(active.isolated, is_released);
  run_.view().isolate(id, active.isolated);
  if (fault.targets.empty()) {
    active_.erase(id);
    run_.view().heal(id);
  }
  Change change{id, FaultEnded{id}, {}};
  for (const raft::NodeId node : before) {
    if (is_released(node)) update_process(node, fault.process, change.awaited);
  }
  add(std::move(change));
  if (!fault.targets.empty()) add({id, fault, {}});
}

// As the pause of a node, that of a process stays active without nodes, so that `heal` finds it.
void Faults::forget_processes(raft::NodeId node) {
  std::erase_if(starting_, [node](const auto& start) { return start.second == node; });
  restart_processes(node);
  for (auto& [id, active] : active_) {
    if (active.fault.process.empty()) continue;
    std::erase(active.fault.targets, node);
    if (std::erase(active.isolated, node) > 0) run_.view().isolate(id, active.isolated);
  }
}

void Faults::restart_processes(raft::NodeId node) {
  std::vector<std::string> ids;
  for (const auto& [id, active] : active_) {
    if (state_under(active.fault, node) >= node::ProcessState::terminated) ids.push_back(id);
  }
  for (const std::string& id : ids)
    release_processes(id, {node});
}

bool Faults::lacks_process(raft::NodeId node) const {
  const auto keeps_one_down = [node](const auto& active) {
    return state_under(active.second.fault, node) >= node::ProcessState::terminated;
  };
  return std::ranges::any_of(active_, keeps_one_down) || is_starting_process(node);
}

bool Faults::is_starting_process(raft::NodeId node) const {
  return std::ranges::any_of(starting_, [node](const auto& start) { return start.second == node; });
}

}  // namespace run
