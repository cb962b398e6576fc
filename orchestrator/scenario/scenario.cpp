// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/scenario.h"

#include <algorithm>
#include <utility>

namespace scenario {
namespace {

// More than any time limit, and so little that a million times as much is still a duration.
constexpr Duration kLongestSleep = std::chrono::hours(1000);

Duration least_sleep(const Step& step) {
  if (step.chance || step.only_if || step.unless) return {};
  if (const auto* sleep = std::get_if<SleepStep>(&step.action)) return sleep->duration;
  const std::vector<Step>* inner = inner_steps(step);
  if (inner == nullptr || inner->empty()) return {};
  const auto* block = std::get_if<BlockStep>(&step.action);
  if (block != nullptr && !block->is_in_order()) {
    std::vector<Duration> each;
    for (const Step& one : *inner)
      each.push_back(least_sleep(one));
    const auto [shortest, longest] = std::minmax_element(each.begin(), each.end());
    return block->kind == BlockStep::Kind::parallel ? *longest : *shortest;
  }
  const Duration round = total_sleep(*inner);
  const auto* repeat = std::get_if<RepeatStep>(&step.action);
  if (repeat == nullptr || repeat->until) return round;
  return std::min<Duration>(repeat->times > 0 ? round * repeat->times : kLongestSleep,
                            repeat->duration.value_or(kLongestSleep));
}

}  // namespace

NodeSettings settings_of(Profile profile) {
  if (profile == Profile::default_profile) return {};
  return {.raft = {}, .snapshot_threshold = 0};
}

const NodeSettings& settings_of(const ClusterSpec& cluster, raft::NodeId node) {
  const auto own = cluster.node_settings.find(node);
  return own == cluster.node_settings.end() ? cluster.settings : own->second;
}

raft::Configuration first_configuration(const ClusterSpec& cluster) {
  raft::Configuration first{
      .voters = cluster.voters, .old_voters = {}, .learners = cluster.learners};
  if (!first.voters.empty()) return first;
  for (raft::NodeId node{1}; node.value <= cluster.nodes; ++node) {
    const auto& learners = cluster.learners;
    if (std::find(learners.begin(), learners.end(), node) == learners.end()) {
      first.voters.push_back(node);
    }
  }
  return first;
}

Targets targets_of(const Condition& condition) {
  return std::visit(
      [](const auto& one) {
        if constexpr (requires { one.targets(); }) return one.targets();
        return Targets{};
      },
      condition);
}

DiskNeeds disk_needs_of(const Scenario& scenario) {
  DiskNeeds needs{.changes = scenario.log_disk, .reports = scenario.log_disk};
  for (const Step* step : all_steps(scenario.steps)) {
    for (const Condition* condition : conditions_of(*step)) {
      const auto* event = std::get_if<EventCondition>(condition);
      if (event != nullptr && event->type == EventCondition::kDiskCall)
        needs.changes = needs.reports = true;
    }
    const auto* fault = std::get_if<FaultStep>(&step->action);
    if (fault == nullptr) continue;
    if (const auto* kill = std::get_if<KillFault>(&fault->fault)) {
      needs.changes = needs.changes || kill->how.traits().touches_disk();
    } else if (const auto* machine = std::get_if<MachineFault>(&fault->fault)) {
      const auto* failing = std::get_if<node::FailingDisk>(&machine->effect);
      needs.changes = needs.changes || squall::traits_of(machine->effect).touches_disk();
      needs.reads = needs.reads || (failing && failing->calls == node::DiskCalls::read);
    }
  }
  return needs;
}

bool RepeatStep::operator==(const RepeatStep&) const = default;
bool BlockStep::operator==(const BlockStep&) const = default;
bool AttemptsStep::operator==(const AttemptsStep&) const = default;
bool ForEachStep::operator==(const ForEachStep&) const = default;

bool operator==(const Step& a, const Step& b) {
  return a.action == b.action && a.name == b.name && a.when == b.when && a.chance == b.chance &&
         a.only_if == b.only_if && a.unless == b.unless && a.weight == b.weight &&
         a.random_offset == b.random_offset && a.is_premise == b.is_premise &&
         a.skips_if_unmet == b.skips_if_unmet && a.if_supported == b.if_supported;
}

const std::vector<Step>* inner_steps(const Step& step) {
  return std::visit(
      [](const auto& action) -> const std::vector<Step>* {
        if constexpr (requires { action.steps; }) return &action.steps;
        return nullptr;
      },
      step.action);
}

std::vector<Step>* inner_steps(Step& step) {
  return const_cast<std::vector<Step>*>(inner_steps(std::as_const(step)));
}

std::vector<const Step*> all_steps(const std::vector<Step>& steps) {
  std::vector<const Step*> all;
  for (const Step& step : steps) {
    all.push_back(&step);
    if (const std::vector<Step>* inner = inner_steps(step)) {
      for (const Step* one : all_steps(*inner))
        all.push_back(one);
    }
  }
  return all;
}

std::vector<const Condition*> conditions_of(const Step& step) {
  std::vector<const Condition*> all;
  if (step.only_if) all.push_back(&*step.only_if);
  if (step.unless) all.push_back(&*step.unless);
  if (step.when) all.push_back(&step.when->condition);
  if (const auto* wait = std::get_if<WaitForStep>(&step.action)) all.push_back(&wait->condition);
  if (const auto* once = std::get_if<ExpectStep>(&step.action)) all.push_back(&once->condition);
  const auto* repeat = std::get_if<RepeatStep>(&step.action);
  if (repeat != nullptr && repeat->until) all.push_back(&*repeat->until);
  return all;
}

bool runs_while_starting(const Step& step) {
  const auto* block = std::get_if<BlockStep>(&step.action);
  return block != nullptr && block->kind == BlockStep::Kind::while_starting;
}

Duration total_sleep(const std::vector<Step>& steps) {
  Duration total{};
  for (const Step& step : steps)
    total = std::min(total + least_sleep(step), kLongestSleep);
  return total;
}

}  // namespace scenario
