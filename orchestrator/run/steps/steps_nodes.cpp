// SPDX-License-Identifier: Apache-2.0
// The steps mark, elect, disconnect and set.
#include <fmt/format.h>

#include "orchestrator/run/faults/partitions.h"
#include "orchestrator/run/steps/describe.h"
#include "orchestrator/run/steps/elections.h"
#include "orchestrator/run/steps/running_step.h"
#include "orchestrator/scenario/kinds/raft_words.h"

namespace run {
namespace {

Running mark_moment(const scenario::MarkStep& step, RunContext& context) {
  context.request_network_totals();
  return wait_until([&step](RunContext& then) {
    const auto& totals = then.view().network_totals();
    if (totals) then.mark(step.id).totals = *totals;
    return totals.has_value();
  });
}

// The workload pauses: the entries of an old leader would reset the candidate's timer, and leave
// its log behind.
class RunningElect final : public RunningStep {
 public:
  RunningElect(const scenario::ElectStep& step, raft::NodeId node, RunContext& context)
      : step_(step), node_(node), deadline_(context.now() + step.timeout) {
    if (context.workload()) context.workload()->hold(context.now());
    freeze_rivals(node, context);
  }

  bool advance(RunContext& context) override {
    const std::optional<node::Status>& status = context.view().at(node_).status;
    const bool leads = status && status->role == raft::Role::leader &&
                       status->term == context.view().leaders().rbegin()->first;
    if (!leads && context.now() < deadline_) return false;
    const std::string name = node::node_name(node_);
    outcome = StepResult{
        leads, fmt::format("{} is elected within {}", name, scenario::duration_text(step_.timeout)),
        status ? fmt::format("it is {} in term {}", raft::name_of(status->role), status->term.value)
               : "it has started no election",
        Expectation::About::time, true};
    if (!leads && !could_win(node_, context.view())) {
      outcome->observed += "; it cannot win: it is cut off, no voter, or its log is behind";
      outcome->about = Expectation::About::scenario;
    } else if (!leads && !context.faults().is_active(kElectFault)) {
      outcome->observed += "; another step released the timers of its rivals";
      outcome->about = Expectation::About::scenario;
    }
    if (!leads && step_.may_fail) outcome.reset();
    if (context.workload()) context.workload()->release(context.now());
    if (!step_.keep) context.faults().heal(kElectFault);
    return true;
  }

  std::optional<raft::Time> wake_at() const override { return deadline_; }

  void give_up(RunContext& context) override {
    if (context.workload()) context.workload()->release(context.now());
    context.faults().heal(kElectFault);
  }

 private:
  const scenario::ElectStep& step_;
  raft::NodeId node_;
  raft::Time deadline_;
};

}  // namespace

Running begin(const scenario::MarkStep& step, int number, RunContext& context) {
  if (!step.nodes) return mark_moment(step, context);
  return begin_with_nodes(*step.nodes, number, [&step](const Nodes& nodes, RunContext& then) {
    then.remember(step.id, nodes);
    return ended_with();
  });
}

Running begin(const scenario::ElectStep& step, int number, RunContext&) {
  return begin_with_nodes(step.node, number, [&step](const Nodes& nodes, RunContext& then) {
    const bool is_server =
        then.wire() != nullptr || scenario::is_steered_by_status(then.scenario());
    if (nodes.size() == 1 && is_server) return begin_server_election(step, nodes[0], then);
    if (nodes.size() == 1) return Running(std::make_unique<RunningElect>(step, nodes[0], then));
    if (step.may_fail) return ended_with();
    return ended_with(impossible(fmt::format("'{}' matches one node", describe(step.node)),
                                 "it matches " + describe(nodes)));
  });
}

Running begin(const scenario::DisconnectStep& step, int number, RunContext&) {
  return begin_with_nodes(step.nodes, number, [](const Nodes& nodes, RunContext& then) {
    for (const raft::NodeId node : nodes) {
      const std::string id = "disconnect." + node::node_name(node);
      const auto links =
          cut_around({node}, then.view().size(), scenario::PartitionFault::Direction::both);
      if (links.empty() || then.faults().is_active(id)) continue;
      const proxy::Rule rule{id, {.links = links}, proxy::Partition{}};
      then.faults().begin(
          {id, std::string(proxy::Partition::kName), {node}, rule, /*may_not_match=*/true}, {node},
          {});
    }
    return begin_settling(then);
  });
}

Running begin(const scenario::SetStep& step, int number, RunContext& context) {
  if (step.rate) {
    if (context.workload()) context.workload()->set_rate(*step.rate, context.now());
    return ended_with();
  }
  return begin_with_nodes(step.target, number, [&step](const Nodes& nodes, RunContext& then) {
    for (const raft::NodeId node : nodes)
      then.configure(node, step.settings);
    return ended_with();
  });
}

}  // namespace run
