// SPDX-License-Identifier: Apache-2.0
// The steps `run` and `recover`.
#include <filesystem>
#include <map>

#include <fmt/format.h>

#include "orchestrator/run/steps/describe.h"
#include "orchestrator/run/steps/running_step.h"
#include "orchestrator/scenario/kinds/kinds.h"

namespace run {
namespace {

scenario::Target target_of_run(const scenario::RunStep& step, const scenario::Scenario& scenario) {
  using Kind = scenario::Target::Kind;
  if (step.target) return *step.target;
  if (step.action.empty()) return {.kind = Kind::one};
  const auto on =
      scenario::kind_of(scenario.cluster.settings).server().actions.at(step.action).target;
  const bool shows_roles =
      scenario::knows_leader(scenario) || scenario::has_roles_only_on_wire(scenario);
  if (on == scenario::ActionUse::On::one || !shows_roles) return {.kind = Kind::one};
  return {.kind = on == scenario::ActionUse::On::leader ? Kind::leader : Kind::follower};
}

// Without `assert`, a failure accuses nobody, since the command may be the scenario's mistake.
class RunningMaintenance final : public RunningStep {
 public:
  RunningMaintenance(const scenario::RunStep& step, int number, RunContext& context)
      : step_(step),
        number_(number),
        target_(target_of_run(step, context.scenario())),
        name_(step.action.empty() ? std::filesystem::path(step.command.front()).filename().string()
                                  : step.action),
        leader_deadline_(context.now() +
                         (step.may_fail ? raft::Duration{} : context.leader_patience())) {}

  bool advance(RunContext& context) override {
    if (leader_deadline_) {
      const bool lacks_leader = needs_leader(target_) && !context.view().presumed_leader();
      if (lacks_leader && context.now() < *leader_deadline_) return false;
      leader_deadline_.reset();
      start(context);
    }
    std::erase_if(open_, [&](const auto& work) {
      const auto end = context.maintenance().take_end(work.first);
      if (end) on_end(work.second, *end);
      return end.has_value();
    });
    if (!open_.empty()) return false;
    const std::string text = fmt::format("{} succeeds", name_);
    if (is_refuted_) {
      outcome = StepResult{false, text, failure_, Expectation::About::safety};
    } else if (!failure_.empty() && (!step_.may_fail || cannot_assert_)) {
      outcome = impossible(text, failure_);
    } else if (failure_.empty() && step_.asserts) {
      outcome = StepResult{true, text, "it does", Expectation::About::safety};
    }
    return true;
  }

  std::optional<raft::Time> wake_at() const override { return leader_deadline_; }

 private:
  void on_end(raft::NodeId node, const node::Maintained& end) {
    if (end.outcome == node::Maintained::Outcome::done || is_refuted_) return;
    is_refuted_ = step_.asserts && end.outcome == node::Maintained::Outcome::failed;
    const bool is_missing = step_.asserts && end.outcome == node::Maintained::Outcome::not_loaded;
    cannot_assert_ = cannot_assert_ || is_missing;
    if (is_refuted_ || is_missing || failure_.empty())
      failure_ = fmt::format("on {}, {}", node::node_name(node), end.text);
  }

  void start(RunContext& context) {
    const node::Maintain order{
        .action = step_.action, .command = step_.command, .timeout = step_.timeout};
    for (const raft::NodeId node : context.resolve(target_, number_))
      open_[context.maintenance().begin(node, order, name_)] = node;
    if (open_.empty()) failure_ = fmt::format("'{}' matches no node", describe(target_));
  }

  const scenario::RunStep& step_;
  int number_;
  scenario::Target target_;
  std::string name_;
  std::optional<raft::Time> leader_deadline_;  // until the work has begun
  std::map<std::uint64_t, raft::NodeId> open_;
  std::string failure_;  // the first one, or the one that refutes the assertion
  bool is_refuted_ = false;
  bool cannot_assert_ = false;
};

// All old servers are gone before the first new one starts, so the two clusters never meet.
class RunningRecovery final : public RunningStep {
 public:
  RunningRecovery(const scenario::RecoverStep& step, const std::vector<raft::NodeId>& members,
                  RunContext& context)
      : id_(fmt::format("recover.{}", context.new_id())) {
    const auto& recoveries =
        scenario::kind_of(context.scenario().cluster.settings).server().spec.recoveries;
    const bool restores = std::ranges::any_of(recoveries.at(step.by).setup, uses_shared_folder);
    context.record(FaultStarted{
        .id = id_,
        .fault = std::string(FaultStarted::kRecovery),
        .targets = members,
        .action = step.by,
        .backed_up_at = restores ? context.maintenance().oldest_backup() : raft::Time{}});
    node::StartAs member{.recovery = step.by};
    for (const raft::NodeId node : members)
      member.members.push_back(node.value);
    for (const raft::NodeId node : context.view().all()) {
      context.joins().withdraw(node);
      context.start_next_as(node, contains(members, node) ? member : node::StartAs{true});
      if (context.view().is_running(node)) context.kill(node, {}, node::ProcessEnd::killed);
    }
  }

  bool advance(RunContext& context) override {
    const ClusterView& view = context.view();
    if (!restart_) {
      const auto is_ending = [&view](raft::NodeId node) { return view.at(node).ending; };
      if (std::ranges::any_of(view.all(), is_ending)) return false;
      restart_ = begin_restart(view.all(), context);
    }
    if (!restart_->advance(context)) return false;
    outcome = restart_->outcome;
    give_up(context);
    return true;
  }

  void give_up(RunContext& context) override { context.record(FaultEnded{id_}); }
  bool is_decided() const override { return true; }

 private:
  std::string id_;
  Running restart_;
};

}  // namespace

Running begin(const scenario::RunStep& step, int number, RunContext& context) {
  return std::make_unique<RunningMaintenance>(step, number, context);
}

Running begin(const scenario::RecoverStep& step, int number, RunContext& /*context*/) {
  return begin_with_nodes(
      step.nodes, number, [&step](const std::vector<raft::NodeId>& nodes, RunContext& then) {
        if (!nodes.empty()) return Running(std::make_unique<RunningRecovery>(step, nodes, then));
        return ended_with(impossible(fmt::format("'{}' matches a node", describe(step.nodes)),
                                     "it matches none"));
      });
}

}  // namespace run
