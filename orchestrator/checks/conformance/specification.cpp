// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/conformance/specification.h"

#include "orchestrator/catalog/shared_rules.h"

namespace checks::spec {
namespace {

const Rule kCause{"conformance.no_cause", Rule::safety, "Evidence",
                  "each transition names its cause (docs/reference/evidence.md)."};

// False for events that the Raft algorithm does not define as transitions.
bool is_transition(const evidence::NodeEvent& event) {
  return !std::holds_alternative<evidence::Started>(event.detail) &&
         !std::holds_alternative<evidence::Recovered>(event.detail) &&
         !std::holds_alternative<evidence::Persisted>(event.detail) &&
         !std::holds_alternative<evidence::Applied>(event.detail) &&
         !std::holds_alternative<evidence::ReadServed>(event.detail) &&
         !std::holds_alternative<evidence::Restored>(event.detail) &&
         !std::holds_alternative<evidence::Discarded>(event.detail) &&
         !std::holds_alternative<evidence::Stalled>(event.detail) &&
         !std::holds_alternative<evidence::Stopped>(event.detail);
}

// True if the event's guard counts a quorum.
bool counts_a_quorum(const evidence::NodeEvent& event) {
  if (std::holds_alternative<evidence::RoleChanged>(event.detail)) {
    return event.role == raft::Role::leader || event.role == raft::Role::candidate;
  }
  return std::holds_alternative<evidence::CommitAdvanced>(event.detail) &&
         event.role == raft::Role::leader;
}

}  // namespace

std::optional<Breach> Specification::on_node(const evidence::NodeEvent& event,
                                             const replay::Node& node) {
  if (const auto* started = std::get_if<evidence::Started>(&event.detail)) {
    offered_ = started->protocol.has_value();
  }
  reliance_ = Reliance::none;
  if (!offered_ || broken_) return std::nullopt;
  Rules rules;
  const bool transition = is_transition(event);
  if (transition && counts_a_quorum(event) && state_.members() == nullptr) {
    unknown_members_ = true;
  } else if (transition) {
    ++judged_;
  }
  if (transition) {
    rules.require(event.before && !is<evidence::UnknownCause>(event.cause), kCause,
                  "the line names no cause or no previous hard state");
  }
  guard_step(rules, state_, event);
  if (!rules.breach()) {
    std::visit([&](const auto& e) { guard(rules, state_, event, e); }, event.detail);
  }
  broken_ = rules.breach().has_value();
  if (broken_) return rules.breach();
  reliance_ = rules.reliance();
  const auto& log_problem = node.log.problem();
  const auto& disk_problem = node.hard_state.problem();
  if (log_problem) rules.require(false, kPersistentState, log_problem->c_str());
  if (disk_problem) rules.require(false, kPersistentState, disk_problem->c_str());
  if (!log_problem) state_.advance(event, node);
  guard_outcome(rules, state_, event);
  broken_ = rules.breach().has_value();
  return rules.breach();
}

}  // namespace checks::spec
