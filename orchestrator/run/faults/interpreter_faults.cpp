// SPDX-License-Identifier: Apache-2.0
// The steps that change nodes and the network: fault, restart, heal, release, sleep.
#include <algorithm>
#include <concepts>
#include <map>

#include <fmt/format.h>

#include "node/protocol/node_faults.h"
#include "orchestrator/run/faults/fault_targets.h"
#include "orchestrator/run/faults/partition_phases.h"
#include "orchestrator/run/faults/process_termination.h"
#include "orchestrator/run/faults/standby.h"
#include "orchestrator/run/steps/describe.h"
#include "orchestrator/run/steps/running_step.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/kinds/server_kinds.h"

namespace run {
namespace {

bool is_about_leaders(const scenario::FaultStep& step) {
  const auto* partition = std::get_if<scenario::PartitionFault>(&step.fault);
  return partition != nullptr && partition->shape == scenario::PartitionFault::Shape::primaries;
}

// Without sessions, a server would execute each copy of a client's request.
void spare_clients(proxy::Match& match, const RunContext& context) {
  const scenario::Scenario& scenario = context.scenario();
  if (!scenario.workload || !scenario.workload->through_proxy ||
      scenario::offers(scenario, scenario::can::kSessions))
    return;
  for (std::vector<proxy::Address>* end : {&match.src, &match.dst}) {
    if (!end->empty()) continue;
    for (const raft::NodeId node : context.view().all())
      end->push_back(static_cast<proxy::Address>(node.value));
  }
}

class RunningFault final : public RunningStep {
 public:
  RunningFault(const scenario::FaultStep& step, int number, RunContext& context)
      : step_(step),
        number_(number),
        id_(step.id),
        leader_deadline_(context.now() + context.leader_patience()) {}

  bool advance(RunContext& context) override {
    if (!confirming_) {
      if (waits_for_leader(context)) return false;
      fire(context);
      confirming_.emplace(id_, context);
    }
    if (ending_ && !ending_->advance(context, outcome)) return false;
    if (!outcome && !ending_ && !confirming_->is_over(context, outcome)) return false;
    if (!outcome) context.remember(step_.id, targets_);
    return true;
  }

  std::optional<raft::Time> wake_at() const override {
    if (ending_) return ending_->wake_at();
    return confirming_ ? confirming_->deadline() : leader_deadline_;
  }

  bool is_decided() const override { return ending_ && ending_->has_begun(); }
  void give_up(RunContext& context) override {
    if (ending_) ending_->give_up(context);
  }

 private:
  bool waits_for_leader(const RunContext& context) const {
    const std::vector<const scenario::Target*> targets = fault_targets(step_);
    const bool needs_one =
        is_about_leaders(step_) || std::ranges::any_of(targets, [](const scenario::Target* target) {
          return needs_leader(*target);
        });
    const bool may_wait = !step_.may_not_match && context.now() < leader_deadline_;
    const bool lacks_one_of_group = std::ranges::any_of(
        targets, [&](const auto* target) { return lacks_group_leader(*target, context.view()); });
    return ((needs_one && !context.view().presumed_leader()) || lacks_one_of_group) && may_wait;
  }

  void fire(RunContext& context) {
    std::vector<Nodes> resolved;
    for (const scenario::Target* target : fault_targets(step_)) {
      resolved.push_back(context.resolve(*target, number_));
      targets_.insert(targets_.end(), resolved.back().begin(), resolved.back().end());
      if (!resolved.back().empty()) continue;
      targets_.clear();
      const char* why = needs_leader(*target) ? "no connected node leads" : "it matches none";
      if (lacks_group_leader(*target, context.view()))
        why =
            "neither a driver's `leads` nor the wire shows one connected leader of that queue or "
            "group";
      return met_nobody(fmt::format("'{}' matches a node", describe(*target)), why);
    }
    std::sort(targets_.begin(), targets_.end());
    targets_.erase(std::unique(targets_.begin(), targets_.end()), targets_.end());
    std::erase(targets_, raft::NodeId{});  // the clients
    if (!choose_id(context)) return;
    if (!step_.process.empty()) return start_for_process(context);
    std::visit([&](const auto& fault) { start(fault, resolved, context); }, step_.fault);
  }

  // The fault of an earlier round of this step lasts as long as the file says, and the processes
  // that it has ended stay down. Without a duration it gives way to this one.
  bool choose_id(RunContext& context) {
    constexpr unsigned kMaxRounds = 200;  // each message passes the rules of all of them
    const Faults& faults = context.faults();
    const bool ends_processes = std::holds_alternative<scenario::KillFault>(step_.fault);
    unsigned round = 1;
    while (faults.is_timed(id_) || (ends_processes && faults.is_active(id_)))
      id_ = fmt::format("{}.{}", step_.id, ++round);
    if (round > kMaxRounds) {
      met_nobody(fmt::format("at most {} rounds of the fault '{}' overlap", kMaxRounds, step_.id),
                 "so many are active; shorten its duration");
      return false;
    }
    if (faults.is_active(id_) && !step_.duration)
      context.record(evidence::Decided{number_, "replaces the fault of its previous round"});
    return true;
  }

  // Leaves out the nodes on which the fault would cancel another one.
  Nodes without_conflicts(const node::MachineFault& fault, RunContext& context) {
    Nodes free;
    for (const raft::NodeId node : targets_) {
      const std::string other = context.faults().conflict_with(fault, node, id_);
      if (other.empty()) {
        free.push_back(node);
        continue;
      }
      const std::string name = node::node_name(node);
      if (!step_.may_not_match) {
        outcome = impossible(fmt::format("the fault '{}' combines with those of {}", id_, name),
                             fmt::format("it contradicts '{}'; heal that first", other));
        return {};
      }
      context.record(evidence::Decided{
          number_, fmt::format("leaves out {}, where it would contradict '{}'", name, other)});
    }
    return free;
  }

  void met_nobody(std::string text, const std::string& observed) {
    if (step_.may_not_match) return;
    outcome = impossible(std::move(text), observed + "; `may_not_match: true` allows this");
  }

  // The targets whose processes run.
  Nodes running_targets(const RunContext& context) {
    Nodes running = targets_;
    std::erase_if(running, [&](raft::NodeId node) { return !context.view().is_running(node); });
    if (running.empty()) {
      met_nobody(fmt::format("the fault '{}' meets a node that is up", step_.id),
                 describe(targets_) + (targets_.size() == 1 ? " is down" : " are down"));
    }
    return running;
  }

  void start_for_process(RunContext& context) {
    Nodes nodes = running_targets(context);
    if (nodes.empty()) return;
    std::erase_if(nodes, [&](raft::NodeId node) { return !context.view().at(node).ready; });
    if (nodes.empty()) {
      return met_nobody(fmt::format("the fault '{}' meets a node that is ready", step_.id),
                        describe(targets_) + " had not started all processes");
    }
    const auto* kill = std::get_if<scenario::KillFault>(&step_.fault);
    const auto* how = node::fault_of_one_process(kill ? kill->how.name : node::Pause::kName);
    context.faults().begin(
        {.id = id_, .fault = std::string(how->name), .targets = nodes, .process = step_.process},
        {}, kill ? kill->restart_after : step_.duration);
    if (kill != nullptr && context.workload()) context.workload()->read_before_next_puts();
  }

  template <class Fault>
  requires std::same_as<Fault, scenario::PartitionFault> ||
      std::same_as<Fault, scenario::SwizzleFault>
  void start(const Fault&, const std::vector<Nodes>& resolved, RunContext& context) {
    std::optional<Nodes> nodes = start_partition(step_, id_, resolved, number_, context);
    if (!nodes) return met_nobody("the partition cuts a link", "it cuts none");
    targets_ = std::move(*nodes);
  }

  void start(const scenario::LinkFault& fault, const std::vector<Nodes>& resolved,
             RunContext& context) {
    const auto as_fault = [](const auto& effect) -> proxy::Fault { return effect; };
    proxy::Rule rule{id_, match_of(fault.link, resolved), std::visit(as_fault, fault.effect)};
    if (std::holds_alternative<proxy::Duplicate>(fault.effect)) spare_clients(rule.match, context);
    context.faults().begin({id_, std::string(squall::name_of(fault.effect)), targets_,
                            std::move(rule), step_.may_not_match},
                           {}, step_.duration);
  }

  bool wipes_foundation(const RunContext& context) const {
    const auto is_target = [this](raft::NodeId node) { return contains(targets_, node); };
    return scenario::is_bootstrapped_once(scenario::kind_of(context.scenario().cluster.settings)) &&
           std::ranges::all_of(context.view().configuration().members(), is_target);
  }

  void start(const scenario::KillFault& fault, const std::vector<Nodes>& resolved,
             RunContext& context) {
    if (!reaches_dead_nodes(fault.how) && running_targets(context).empty()) return;
    if (fault.how.end == node::ProcessEnd::wiped && wipes_foundation(context)) {
      outcome = impossible("the cluster can form again after the wipe",
                           "it wipes all members, and `initiate` and `bootstrap` run only once");
      return;
    }
    if (scenario::stands_by_for_kills(context.scenario())) return stand_by(fault, context);
    ending_.emplace(step_, targets_, resolved.back(), context);
  }

  void stand_by(const scenario::KillFault& fault, RunContext& context) {
    context.record(evidence::Decided{
        number_,
        fmt::format("pauses and cuts off {} in place of a kill, since the kind has no disk",
                    describe(targets_))});
    for (const raft::NodeId node : targets_)
      begin_standby(node, fault.restart_after, context);
    id_.clear();  // the step awaits all these faults
  }

  void start(const scenario::ResetFault& fault, const std::vector<Nodes>&, RunContext& context) {
    const Nodes running = running_targets(context);
    for (const raft::NodeId node : running) {
      context.send(node, node::ResetConnections{fault.port});
      if (!context.faults().is_paused(node)) continue;
      for (const raft::NodeId peer : context.view().all()) {
        if (peer != node && context.view().is_running(peer))
          context.send(peer, node::ResetConnections{fault.port, node});
      }
    }
    if (!running.empty())
      context.record(FaultStarted{
          step_.id, std::string(node::ConnectionReset::kName), running, {}, step_.may_not_match});
  }

  // With may_not_match, the fault waits for the next process of a node that is down.
  void start(const scenario::MachineFault& fault, const std::vector<Nodes>&, RunContext& context) {
    const bool outlives_process =
        squall::traits_of(fault.effect).acts_on != squall::ActsOn::process;
    if (!outlives_process) running_targets(context);
    if (outcome) return;
    const Nodes nodes = without_conflicts(fault.effect, context);
    if (nodes.empty()) return;
    context.faults().begin({id_,
                            std::string(squall::name_of(fault.effect)),
                            nodes,
                            {},
                            outlives_process && step_.may_not_match,
                            fault.effect},
                           {}, step_.duration);
  }

  const scenario::FaultStep& step_;
  int number_;
  std::string id_;  // of the fault in the evidence
  raft::Time leader_deadline_;
  std::optional<ConfirmationWait> confirming_;  // once the fault was asked for
  std::optional<ProcessTermination> ending_;
  Nodes targets_;
};

class RunningHeal final : public RunningStep {
 public:
  explicit RunningHeal(RunContext& context) : confirming_("", context) {}
  RunningHeal(const scenario::HealStep& step, RunContext& context) : confirming_(step.id, context) {
    if (step.id.empty()) {
      context.faults().heal_all();
      return;
    }
    const std::vector<std::string> rounds = context.faults().rounds_of(step.id);
    for (const std::string& id : rounds)
      context.faults().heal(id);
    if (rounds.empty()) {
      outcome =
          impossible(fmt::format("the fault '{}' is active", step.id), "it has ended already");
    }
  }
  bool advance(RunContext& context) override {
    return outcome || confirming_.is_over(context, outcome);
  }
  std::optional<raft::Time> wake_at() const override { return confirming_.deadline(); }

 private:
  ConfirmationWait confirming_;
};

}  // namespace

Running begin(const scenario::FaultStep& step, int number, RunContext& context) {
  return std::make_unique<RunningFault>(step, number, context);
}

Running begin(const scenario::RestartStep& step, int number, RunContext& context) {
  const Nodes nodes = context.resolve(step.target, number);
  const bool all_run = std::ranges::all_of(nodes, [&](raft::NodeId node) {
    return context.view().is_running(node) && !context.faults().lacks_process(node) &&
           !stands_by(node, context);
  });
  Running restart = begin_restart(nodes, context);
  using Kind = scenario::Target::Kind;
  if (all_run && step.target.kind != Kind::all && step.target.kind != Kind::down) {
    restart->outcome = impossible(fmt::format("a node of '{}' is down", describe(step.target)),
                                  nodes.empty() ? "it matches no node" : "all are up");
  }
  return restart;
}

Running begin(const scenario::HealStep& step, int number, RunContext& context) {
  if (!step.nodes) return std::make_unique<RunningHeal>(step, context);
  return begin_with_nodes(*step.nodes, number, [](const Nodes& nodes, RunContext& then) {
    then.faults().heal_nodes(nodes);
    return begin_settling(then);
  });
}

Running begin_settling(RunContext& context) {
  return std::make_unique<RunningHeal>(context);
}

// Lets held messages go. The step is over when the proxy has confirmed it.
Running begin(const scenario::ReleaseStep& step, int, RunContext& context) {
  std::uint64_t command = 0;
  for (const std::string& id : context.faults().rounds_of(step.id))
    command = context.command(proxy::Change{proxy::Release{id, step.order}});
  return wait_until([command](RunContext& then) { return then.is_in_effect(command); });
}

Running begin(const scenario::SleepStep& step, int number, RunContext& context) {
  raft::Duration time = step.duration;
  if (step.longest) {
    const auto range = static_cast<std::uint64_t>((*step.longest - time).count());
    time += raft::Duration(static_cast<std::int64_t>(context.random().below(range + 1)));
    context.record(evidence::Decided{number, "sleeps for " + scenario::duration_text(time)});
  }
  const raft::Time until = context.now() + time;
  return wait_until([until](RunContext& then) { return then.now() >= until; }, until);
}

Running begin_restart(const std::vector<raft::NodeId>& nodes, RunContext& context) {
  for (const raft::NodeId node : nodes) {
    context.start(node);
    context.faults().restart_processes(node);
    end_standby(node, context);
  }
  return wait_until([nodes](RunContext& then) {
    return std::ranges::all_of(nodes, [&](raft::NodeId node) {
      const Faults& faults = then.faults();
      const bool is_held_up = faults.is_paused(node) || faults.slow_disk_of(node).hangs();
      return has_started(then, node) && !then.view().at(node).ending &&
             (is_held_up || !faults.is_starting_process(node));
    });
  });
}

}  // namespace run
