// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/monitor/stack_saver.h"

#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/catalog/check_traits.h"
#include "orchestrator/checks/judge.h"
#include "orchestrator/cluster/interrupts.h"
#include "orchestrator/inspect/stacks.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "proxy/edge/diagnostics.h"
#include "proxy/wire/seconds.h"

namespace engine {

void StackSaver::on_event(const run::RunEvent& event, raft::Duration since_start) {
  if (run::get_event<run::NotConverged>(event) != nullptr) has_not_converged_ = true;
  if (run::get_event<run::RunEnded>(event) != nullptr) ended_at_ = since_start;
  if (const auto* killed = run::get_event<evidence::NodeKilled>(event)) {
    const scenario::NodeKind& kind =
        scenario::kind_of(scenario::settings_of(scenario_.cluster, killed->node));
    if (killed->how == node::ProcessEnd::terminated && kind.has_own_processes())
      inspect_at_.try_emplace(killed->node, since_start + kind.process().stop_timeout * 9 / 10);
  }
  if (const auto* exited = run::get_event<evidence::NodeExited>(event)) {
    inspect_at_.erase(exited->node);
    auto stacks = stopping_.extract(exited->node);
    if (exited->hung) hung_.insert(std::move(stacks));
  }
  const auto* overdue = run::get_event<run::Expectation>(event);
  if (overdue != nullptr && overdue->rule == checks::kHung.id)
    hung_.try_emplace(overdue->node, stacks_of_stopping(overdue->node, since_start));
}

void StackSaver::on_progress(raft::Duration since_start) {
  for (auto& [node, due] : inspect_at_) {
    if (since_start < due) continue;
    due = raft::Duration::max();
    stopping_[node] = stacks_of_stopping(node, since_start);
  }
}

std::string StackSaver::stacks_of_stopping(raft::NodeId node, raft::Duration now) try {
  inspect::Inspector inspector(cluster_, scenario_, folder_);
  return fmt::format("In its shutdown, after {:.3f} s.\n\n{}", squall::in_seconds(now),
                     inspect::stacks_of(inspector, node).text);
} catch (const std::exception& error) {
  return fmt::format("The stacks of its shutdown could not be read: {}\n", error.what());
}

void StackSaver::on_failed(const std::vector<std::string>& checks) {
  has_failed_ = !checks.empty() && checks::has_check_about(checks, checks::about::kProgress);
}

// To foresee a failure of liveness, squall must read the evidence a second time. That takes little
// time compared with a server's run, but would noticeably slow down the fast kinds: squall's own
// Raft, and programs in lockstep.
bool StackSaver::needs_forecast() const {
  const auto is_slow = [this](const scenario::NodeKind* kind) {
    return is_simulated_ ? scenario::is_scheduled(*kind) : kind->has_own_processes();
  };
  return has_not_converged_ || std::ranges::all_of(scenario::kinds_of(scenario_), is_slow);
}

void StackSaver::save_if_stuck() try {
  const auto has_threads = [this](const scenario::NodeKind* kind) {
    return !is_simulated_ || kind->has_own_processes();
  };
  if (cluster::Interrupts::has_come() ||
      std::ranges::none_of(scenario::kinds_of(scenario_), has_threads))
    return;
  cluster_.flush();
  if (has_failed_ || (needs_forecast() && checks::will_fail_to_progress(folder_.root))) save();
  for (const auto& [node, stacks] : hung_)
    evidence::write_file(folder_.node_stacks(node), stacks);
} catch (const std::exception& error) {
  proxy::diagnostics::info(fmt::format("the stacks were not saved: {}", error.what()));
}

void StackSaver::save() {
  inspect::Inspector inspector(cluster_, scenario_, folder_);
  for (raft::NodeId node{1}; node.value <= scenario_.cluster.nodes; ++node) {
    if (inspector.is_in_process(node) || cluster::Interrupts::has_come()) continue;
    evidence::write_file(
        folder_.node_stacks(node),
        fmt::format("At the end of the run, after {:.3f} s.\n\n{}", squall::in_seconds(ended_at_),
                    inspect::stacks_of(inspector, node).text));
  }
}

std::string saved_stacks_text(const evidence::RunFolder& folder) {
  const auto has_stacks = [&folder](raft::NodeId node) {
    std::error_code missing;
    return std::filesystem::exists(folder.node_stacks(node), missing);
  };
  if (std::ranges::none_of(folder.logged_nodes(), has_stacks)) return {};
  return report::indented("The nodes' stacks are in nodes/*.stacks.", 2);
}

}  // namespace engine
