// SPDX-License-Identifier: Apache-2.0
// The meaning of each condition. clause() says it in words that follow "wait until" and
// "expected:"; judge() decides whether it holds.
#pragma once

#include <string>
#include <string_view>

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"
#include "orchestrator/run/conditions.h"
#include "orchestrator/run/describe.h"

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

}  // namespace run
