// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/kinds/unpromised.h"

#include <algorithm>
#include <map>
#include <string>

#include <fmt/format.h>

#include "orchestrator/catalog/rule_status.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/kinds/raft_words.h"

namespace scenario {
namespace {

// A node that answers from its own copy never holds a read back.
bool needs_fresh_reads(checks::Point point) {
  return point == checks::Point::read_deposed_leader || point == checks::Point::read_new_leader;
}

// Whether such a step may have run before this one: it comes earlier in the file, or within the
// same outermost step, which may be a loop.
bool may_follow(const Scenario& scenario, const Step& step, bool (*is_such)(const Step*)) {
  for (const Step& outermost : scenario.steps) {
    if (&outermost == &step) return false;
    const std::vector<Step>* inner = inner_steps(outermost);
    const std::vector<const Step*> inside = inner ? all_steps(*inner) : std::vector<const Step*>{};
    if (is_such(&outermost) || std::ranges::any_of(inside, is_such)) return true;
    if (std::ranges::contains(inside, &step)) return false;
  }
  return false;
}

bool writes(const Step* step) {
  const auto* operation = std::get_if<OperationStep>(&step->action);
  return (operation != nullptr && operation->kind != node::OpKind::get) ||
         std::holds_alternative<AgreeStep>(step->action) ||
         std::holds_alternative<StartStep>(step->action);
}

// Some node must lead, and clients must be served, whatever the logs hold.
bool depends_on_logs(const Condition* condition) {
  if (const auto* leader = std::get_if<LeaderCondition>(condition))
    return leader->kind == LeaderCondition::Kind::none || leader->is.has_value();
  if (std::holds_alternative<MessagesCondition>(*condition)) return false;
  return asks_about_raft(condition) || std::holds_alternative<ValueCondition>(*condition) ||
         std::holds_alternative<SnapshotCondition>(*condition) ||
         std::holds_alternative<MessageCondition>(*condition);
}

bool expects_a_result(const Condition* condition) {
  const auto* operation = std::get_if<OperationCondition>(condition);
  return operation != nullptr && operation->value.has_value();
}

bool expects_no_answer(const Condition* condition) {
  const auto* operation = std::get_if<OperationCondition>(condition);
  return operation != nullptr && (operation->is == OperationCondition::State::open ||
                                  operation->is == OperationCondition::State::failed);
}

bool limits_answers(const Condition* condition) {
  const auto* acknowledged = std::get_if<AcknowledgedCondition>(condition);
  return expects_no_answer(condition) || (acknowledged != nullptr && acknowledged->at_most);
}

// The others only decide whether the step is taken.
std::vector<const Condition*> demanded_by(const Step& step) {
  std::vector<const Condition*> all = conditions_of(step);
  if (step.only_if) std::erase(all, &*step.only_if);
  if (step.unless) std::erase(all, &*step.unless);
  return all;
}

// Null unless each run gets to such an expectation.
const Step* step_that_withholds_a_read(const Scenario& scenario) {
  std::map<std::string, node::OpKind> latest;  // by client
  for (const Step& step : scenario.steps) {
    if (const auto* operation = std::get_if<OperationStep>(&step.action))
      latest[operation->client] = operation->kind;
    const auto* expect = std::get_if<ExpectStep>(&step.action);
    const bool is_optional = step.chance || step.only_if || step.unless || step.if_supported;
    if (expect == nullptr || is_optional || !expects_no_answer(&expect->condition)) continue;
    const auto asked = latest.find(std::get<OperationCondition>(expect->condition).client);
    if (asked != latest.end() && asked->second == node::OpKind::get) return &step;
  }
  return nullptr;
}

}  // namespace

bool is_promised(checks::Point point, const node::Terms& terms) {
  using enum checks::Point;
  if (needs_fresh_reads(point)) return checks::can_rely_on(checks::on::kFreshReads, terms);
  const bool needs_disk =
      point == sync_before_ack || point == restart_log || point == snapshot_restart;
  return !needs_disk || checks::can_rely_on(checks::on::kSurvivingPowerLoss, terms);
}

void refuse_unpromised(const YamlNode& file, const Scenario& scenario, Reading& reading) {
  constexpr std::string_view kLack = "may serve stale reads";
  const NodeKind& kind = kind_of(scenario.cluster.settings);
  // Without `wire`, no point is demanded and no step is steered.
  if (!kind.has_wire() || checks::can_rely_on(checks::on::kFreshReads, terms_of(scenario))) return;
  if (const Step* step = step_that_withholds_a_read(scenario))
    reading.fail_for_kind({step->line, 1}, "a read that must get no answer", kind, kLack);
  const YamlNode* points = file.find("points");
  if (points == nullptr) return;
  for (const YamlNode& id : points->children) {
    if (checks::find_point(id.text).transform(needs_fresh_reads).value_or(false))
      reading.fail_for_kind(id.at, fmt::format("'{}'", id.text), kind, kLack);
  }
}

bool keeps_some_puts(const Scenario& scenario) {
  if (!scenario.workload || !scenario.workload->is_of_registers() ||
      scenario.workload->mix.put == 0)
    return false;
  const node::Terms terms = terms_of(scenario);
  return !checks::can_rely_on(checks::on::kFreshReads, terms) &&
         checks::can_rely_on(checks::on::kSurvivingFailover, terms) &&
         !offers(scenario, can::kApplied) && !offers(scenario, can::kWire);
}

std::string_view why_unpromised(const Scenario& scenario, const Step& step, UnmetStep unmet) {
  const node::Terms terms = terms_of(scenario);
  const bool survives_failover = checks::can_rely_on(checks::on::kSurvivingFailover, terms);
  const std::vector<const Condition*> conditions = demanded_by(step);
  if (!survives_failover && std::ranges::any_of(conditions, limits_answers))
    return "it may answer a write before that is committed";

  const auto* operation = std::get_if<OperationStep>(&step.action);
  const bool reads_state =
      operation != nullptr && (operation->kind == node::OpKind::cas ||
                               (operation->kind == node::OpKind::get && unmet.is_answered));
  const bool is_about_clients = reads_state || std::holds_alternative<AgreeStep>(step.action) ||
                                std::ranges::any_of(conditions, expects_a_result);
  const bool is_about_nodes = std::ranges::any_of(conditions, depends_on_logs);
  const bool has_written = scenario.workload || may_follow(scenario, step, writes);
  if (!has_written || (!is_about_clients && !is_about_nodes)) return {};
  if (!survives_failover) {
    if (unmet.may_have_failed_over) return "a failover may lose its writes";
    if (is_about_nodes && unmet.is_unsettled)
      return "it may answer a write before the other nodes have it";
  }
  if (!checks::can_rely_on(checks::on::kSurvivingPowerLoss, terms) && unmet.has_lost_power)
    return "a power loss may lose its writes";
  return {};
}

}  // namespace scenario
