// SPDX-License-Identifier: Apache-2.0
// The meaning of each condition. clause() says it in words that follow "wait until" and
// "expected:"; judge() decides whether it holds.
#pragma once

#include <string>
#include <string_view>

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"
#include "orchestrator/run/conditions/conditions.h"
#include "orchestrator/run/run_context.h"
#include "orchestrator/run/steps/describe.h"

namespace run {

// The facts by which a condition is judged.
class Facts {
 public:
  Facts(const BoundCondition& condition, const ClusterView& cluster, std::uint64_t request)
      : bound(condition), view(cluster), request_(request) {}

  // Null if the node has not answered.
  const node::Status* status(raft::NodeId node) const;
  std::optional<raft::NodeId> first_without_status(const Nodes& nodes) const;
  // The nodes that the target meant when the step started.
  const Nodes& nodes_of(const scenario::Target& target) const { return bound.nodes.at(&target); }
  Nodes connected_members() const { return view.connected(view.configuration().members()); }

  const BoundCondition& bound;
  const ClusterView& view;

 private:
  std::uint64_t request_;
};

// ---- Nodes and their logs (conditions_of_nodes.cpp)
std::string clause(const scenario::LeaderCondition& c, const BoundCondition& bound);
ConditionResult judge(const scenario::LeaderCondition& c, const Facts& facts);
std::string clause(const scenario::TermsEqualCondition& c, const BoundCondition& bound);
ConditionResult judge(const scenario::TermsEqualCondition& c, const Facts& facts);
std::string clause(const scenario::StartedElectionCondition& c, const BoundCondition& bound);
ConditionResult judge(const scenario::StartedElectionCondition& c, const Facts& facts);
std::string clause(const scenario::TermAtMostCondition& c, const BoundCondition& bound);
ConditionResult judge(const scenario::TermAtMostCondition& c, const Facts& facts);
std::string clause(const scenario::MembersCondition& c, const BoundCondition& bound);
ConditionResult judge(const scenario::MembersCondition& c, const Facts& facts);
std::string clause(const scenario::AppliedCondition& c, const BoundCondition& bound);
ConditionResult judge(const scenario::AppliedCondition& c, const Facts& facts);
std::string clause(const scenario::EntryCondition& c, const BoundCondition& bound);
ConditionResult judge(const scenario::EntryCondition& c, const Facts& facts);
std::string clause(const scenario::SnapshotCondition& c, const BoundCondition& bound);
ConditionResult judge(const scenario::SnapshotCondition& c, const Facts& facts);
std::string clause(const scenario::ConvergedCondition& c, const BoundCondition& bound);
ConditionResult judge(const scenario::ConvergedCondition& c, const Facts& facts);

// ---- The status of single nodes (conditions_of_status.cpp)
std::string clause(const scenario::RoleCondition& c, const BoundCondition& bound);
ConditionResult judge(const scenario::RoleCondition& c, const Facts& facts);
std::string clause(const scenario::VoteCondition& c, const BoundCondition& bound);
ConditionResult judge(const scenario::VoteCondition& c, const Facts& facts);
std::string clause(const scenario::GaugeCondition& c, const BoundCondition& bound);
ConditionResult judge(const scenario::GaugeCondition& c, const Facts& facts);
std::string clause(const scenario::CaughtUpCondition& c, const BoundCondition& bound);
ConditionResult judge(const scenario::CaughtUpCondition& c, const Facts& facts);
std::string clause(const scenario::ValueCondition& c, const BoundCondition& bound);
ConditionResult judge(const scenario::ValueCondition& c, const Facts& facts);

// ---- Clerks, times and earlier steps (conditions_of_steps.cpp)
std::string clause(const scenario::OperationCondition& c, const BoundCondition& bound);
ConditionResult judge(const scenario::OperationCondition& c, const Facts& facts);
std::string clause(const scenario::ElapsedCondition& c, const BoundCondition& bound);
ConditionResult judge(const scenario::ElapsedCondition& c, const Facts& facts);
std::string clause(const scenario::LatencyCondition& c, const BoundCondition& bound);
ConditionResult judge(const scenario::LatencyCondition& c, const Facts& facts);
std::string clause(const scenario::GapCondition& c, const BoundCondition& bound);
ConditionResult judge(const scenario::GapCondition& c, const Facts& facts);
std::string clause(const scenario::CountCondition& c, const BoundCondition& bound);
ConditionResult judge(const scenario::CountCondition& c, const Facts& facts);
std::string clause(const scenario::DownCondition& c, const BoundCondition& bound);
ConditionResult judge(const scenario::DownCondition& c, const Facts& facts);
std::string clause(const scenario::AcceptedCondition& c, const BoundCondition& bound);
ConditionResult judge(const scenario::AcceptedCondition& c, const Facts& facts);
std::string clause(const scenario::TermChangedCondition& c, const BoundCondition& bound);
ConditionResult judge(const scenario::TermChangedCondition& c, const Facts& facts);

// ---- Messages, answers and events (conditions_of_traffic.cpp)
std::string clause(const scenario::AcknowledgedCondition& c, const BoundCondition& bound);
ConditionResult judge(const scenario::AcknowledgedCondition& c, const Facts& facts);
std::string clause(const scenario::MessagesCondition& c, const BoundCondition& bound);
ConditionResult judge(const scenario::MessagesCondition& c, const Facts& facts);
std::string clause(const scenario::AffectedCondition& c, const BoundCondition& bound);
ConditionResult judge(const scenario::AffectedCondition& c, const Facts& facts);
std::string clause(const scenario::ErrorsCondition& c, const BoundCondition& bound);
ConditionResult judge(const scenario::ErrorsCondition& c, const Facts& facts);
std::string clause(const scenario::EventCondition& c, const BoundCondition& bound);
ConditionResult judge(const scenario::EventCondition& c, const Facts& facts);
std::string clause(const scenario::MessageCondition& c, const BoundCondition& bound);
ConditionResult judge(const scenario::MessageCondition& c, const Facts& facts);

// "n2 (cut)": the nodes, and the scenario's word for them. Before the step has started: "cut".
std::string subject(const scenario::Target& target, const BoundCondition& bound);
ConditionResult no_answer(raft::NodeId node);
// " since cut"; empty without an id.
inline std::string since_text(const std::string& id) {
  return id.empty() ? "" : " since " + id;
}

template <class Counting>
bool is_within(std::uint64_t number, const Counting& c) {
  return number >= c.at_least && (!c.at_most || number <= *c.at_most);
}

// "at least 2 and at most 4 operations"
template <class Counting>
std::string quantity(const Counting& c, std::string_view noun) {
  std::string text = c.at_least > 0 ? fmt::format("at least {}", c.at_least) : std::string();
  if (c.at_most == 0U) text = "no";
  if (c.at_most > 0U) text += fmt::format("{}at most {}", text.empty() ? "" : " and ", *c.at_most);
  return fmt::format("{} {}", text, evidence::plural(c.at_most.value_or(c.at_least), noun));
}

}  // namespace run
