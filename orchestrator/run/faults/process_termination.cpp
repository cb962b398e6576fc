// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/faults/process_termination.h"

#include <algorithm>

#include "orchestrator/run/steps/describe.h"
#include "orchestrator/scenario/kinds/kinds.h"

namespace run {

bool reaches_dead_nodes(const node::ProcessFault& how) {
  return node::changes_disk(how.end) ||
         (how.restarts && how.nodes == node::ProcessFault::Nodes::all);
}

// A node that ends before it is ready does not block the step, nor does one whose disk hangs.
bool has_started(const RunContext& context, raft::NodeId node) {
  const NodeView& view = context.view().at(node);
  return view.ready || !view.up || context.faults().slow_disk_of(node).hangs();
}

ProcessTermination::ProcessTermination(const scenario::FaultStep& step, Nodes nodes, Nodes watched,
                                       RunContext& context)
    : step_(step),
      fault_(std::get<scenario::KillFault>(step.fault)),
      waiting_(std::move(nodes)),
      watched_(fault_.point ? std::move(watched) : Nodes{}),
      point_deadline_(context.now() + fault_.timeout) {
  for (const raft::NodeId node : watched_)
    context.order_disk(node, node::HaltAt{fault_.point});
}

bool ProcessTermination::advance(RunContext& context, std::optional<StepResult>& outcome) {
  const auto has_halted = [&](raft::NodeId node) { return context.view().at(node).disk_halted; };
  if (!watched_.empty() && std::ranges::none_of(watched_, has_halted)) {
    if (context.now() < point_deadline_) return false;
    if (!step_.may_not_match) {
      outcome = impossible(
          fmt::format("the disk of {} reaches the point of '{}' within {}", describe(watched_),
                      step_.id, scenario::duration_text(fault_.timeout)),
          "it made no such call; `may_not_match: true` allows this");
    }
    give_up(context);
    return true;
  }
  for (;; end_next(context)) {
    // The timeout for the exits starts when the processes' grace period ends.
    if (exits_ && context.now() >= exits_->deadline() &&
        exits_->deadline() < stopped_by_ + kConfirmPatience) {
      exits_.emplace(step_.id, context);
    }
    if (exits_ && !exits_->is_over(context, outcome)) return false;
    exits_.reset();
    if (outcome) return true;
    if (fault_.how.restarts && !are_back(context)) return false;
    if (waiting_.empty()) return true;
  }
}

std::optional<raft::Time> ProcessTermination::wake_at() const {
  if (!watched_.empty()) return point_deadline_;
  return exits_ ? std::optional(exits_->deadline()) : std::nullopt;
}

void ProcessTermination::give_up(RunContext& context) {
  for (const raft::NodeId node : std::exchange(watched_, {}))
    context.order_disk(node, node::HaltAt{});
}

void ProcessTermination::end_next(RunContext& context) {
  const node::ProcessFault& how = fault_.how;
  const bool alone = how.nodes == node::ProcessFault::Nodes::one_by_one;
  const auto last = alone ? waiting_.begin() + 1 : waiting_.end();
  Nodes nodes(waiting_.begin(), last);
  waiting_.erase(waiting_.begin(), last);
  const auto is_dead = [&](raft::NodeId node) { return !context.view().is_running(node); };
  Nodes dead;
  if (how.restarts && !alone) std::ranges::copy_if(nodes, std::back_inserter(dead), is_dead);
  if (!node::changes_disk(how.end)) std::erase_if(nodes, is_dead);
  for (const raft::NodeId node : dead) {
    ended_[node] = context.view().at(node).incarnation;
    context.start(node);
  }
  if (nodes.empty()) return;
  std::optional<raft::Duration> restart_after = fault_.restart_after;
  if (how.restarts && !restart_after) restart_after.emplace();
  order_disks(nodes, context);
  context.change_addresses([&](Addresses& addresses) {
    using Address = scenario::KillFault::Address;
    if (fault_.address == Address::swapped) addresses.plan_swap(nodes);
    if (fault_.address != Address::fresh) return;
    for (const raft::NodeId node : nodes)
      addresses.plan_move(node);
  });
  for (const raft::NodeId node : nodes) {
    ended_[node] = context.view().at(node).incarnation;
    context.kill(node, restart_after, how.end, fault_.keeps_machine_up.value_or(true));
  }
  give_up(context);  // the points of the other disks
  context.faults().begin({step_.id, std::string(how.name), nodes}, {}, {});
  exits_.emplace(step_.id, context);
  if (how.end != node::ProcessEnd::terminated) return;
  for (const scenario::NodeKind* kind : scenario::kinds_of(context.scenario())) {
    if (kind->has_own_processes())
      stopped_by_ = std::max(stopped_by_, context.now() + kind->process().stop_timeout);
  }
}

// All disks lose power before the first process ends, so no node outlives another one.
void ProcessTermination::order_disks(const Nodes& nodes, RunContext& context) {
  for (const raft::NodeId node : nodes) {
    if (fault_.how.end == node::ProcessEnd::power_lost)
      context.order_disk(node, fault_.power, step_.may_not_match);
    if (fault_.how.end != node::ProcessEnd::damaged) continue;
    node::CorruptFile corruption = fault_.corruption;
    if (corruption.file == node::CorruptFile{}.file) {
      corruption.among = scenario::kind_of(scenario::settings_of(context.scenario().cluster, node))
                             .server()
                             .data_files;
    }
    context.order_disk(node, corruption, step_.may_not_match);
  }
}

// Another step may have killed the new process already.
bool ProcessTermination::are_back(const RunContext& context) const {
  return std::ranges::all_of(ended_, [&context](const auto& ended) {
    return context.view().at(ended.first).incarnation > ended.second &&
           has_started(context, ended.first);
  });
}

}  // namespace run
