// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/conditions/conditions.h"

#include <algorithm>

#include "orchestrator/run/conditions/condition_rules.h"

namespace run {

const node::Status* Facts::status(raft::NodeId node) const {
  const NodeView& known = view.at(node);
  if (request_ == kLatestReports) return known.status ? &*known.status : nullptr;
  return known.answer && known.answer->id >= request_ ? &*known.answer : nullptr;
}

std::optional<raft::NodeId> Facts::first_without_status(const Nodes& nodes) const {
  const auto missing =
      std::ranges::find_if(nodes, [&](raft::NodeId node) { return status(node) == nullptr; });
  return missing == nodes.end() ? std::nullopt : std::optional(*missing);
}

std::string subject(const scenario::Target& target, const BoundCondition& bound) {
  std::string word = describe(target);
  const auto resolved = bound.nodes.find(&target);
  if (resolved == bound.nodes.end() || resolved->second.empty() ||
      target.kind == scenario::Target::Kind::nodes) {
    return word;
  }
  return fmt::format("{} ({})", describe(resolved->second), word);
}

ConditionResult no_answer(raft::NodeId node) {
  return {false, fmt::format("{} did not answer", node::node_name(node))};
}

ConditionResult evaluate(const BoundCondition& bound, const ClusterView& view,
                         std::uint64_t request) {
  const Facts facts(bound, view, request);
  return std::visit(
      [&](const auto& one) -> ConditionResult {
        if constexpr (requires { one.since; }) {
          const Moment* since = bound.run->moment(one.since);
          if (!since) {
            return {false, fmt::format("the step '{}' has not run", one.since),
                    Expectation::About::scenario};
          }
          ConditionResult result = judge(one, facts);
          result.span = bound.run->now() - since->at;
          return result;
        } else {
          return judge(one, facts);
        }
      },
      *bound.condition);
}

bool is_local(const scenario::Condition& condition) {
  // Nodes report their progress by themselves. A request would make each digest its whole store.
  const auto* applied = std::get_if<scenario::AppliedCondition>(&condition);
  if (applied != nullptr && !applied->commands.empty()) return true;
  return std::visit(
      []<class Condition>(const Condition&) {
        return requires {
          Condition::kLocal;
        };
      },
      condition);
}

bool needs_quorum(const scenario::Condition& condition) {
  if (const auto* leader = std::get_if<scenario::LeaderCondition>(&condition)) {
    return leader->kind != scenario::LeaderCondition::Kind::none;
  }
  if (const auto* applied = std::get_if<scenario::AppliedCondition>(&condition)) {
    return !applied->exactly;
  }
  if (const auto* entry = std::get_if<scenario::EntryCondition>(&condition)) {
    return entry->committed == true;
  }
  if (const auto* role = std::get_if<scenario::RoleCondition>(&condition)) {
    return role->role == raft::Role::leader;
  }
  if (const auto* operation = std::get_if<scenario::OperationCondition>(&condition)) {
    return operation->is == scenario::OperationCondition::State::ok;
  }
  return std::holds_alternative<scenario::ConvergedCondition>(condition) ||
         std::holds_alternative<scenario::CaughtUpCondition>(condition) ||
         std::holds_alternative<scenario::MembersCondition>(condition) ||
         std::holds_alternative<scenario::SnapshotCondition>(condition);
}

std::string describe(const BoundCondition& bound) {
  return std::visit([&](const auto& one) { return clause(one, bound); }, *bound.condition);
}

std::string describe(const scenario::Condition& condition) {
  return describe(BoundCondition{.condition = &condition});
}

}  // namespace run
