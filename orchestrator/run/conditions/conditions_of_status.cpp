// SPDX-License-Identifier: Apache-2.0
// Conditions that each of some nodes must meet: its role, its vote, its numbers, its store.
#include "orchestrator/run/conditions/condition_rules.h"

namespace run {
namespace {

// `judge_one` takes a node's status, and says what it observed in words that follow the node's
// name. Without a target, all nodes that can answer are judged.
template <class Test>
ConditionResult judge_each(const scenario::Target* target, const Facts& facts, Test&& judge_one) {
  Nodes nodes = target ? facts.nodes_of(*target) : facts.view.all();
  std::erase_if(nodes, [&](raft::NodeId node) {
    return !target && (!facts.view.at(node).ready || facts.bound.run->faults().is_paused(node));
  });
  if (nodes.empty()) return {false, "the target matches no node", Expectation::About::scenario};
  ConditionResult all{true, ""};
  for (const raft::NodeId node : nodes) {
    const std::string name = node::node_name(node);
    if (!facts.view.at(node).up) return {false, name + " is down", Expectation::About::scenario};
    if (!facts.status(node)) return no_answer(node);
    // Its role and term are then those of an earlier time, unless the wire shows them.
    if (facts.status(node)->last_known_role && facts.bound.run->wire() == nullptr)
      return undecided(fmt::format("the driver of {} cannot ask its server", name));
    const ConditionResult one = judge_one(*facts.status(node));
    all.met = all.met && one.met;
    if (!one.met) all.about = one.about;
    all.observed += fmt::format("{}{} {}", all.observed.empty() ? "" : ", ", name, one.observed);
  }
  return all;
}

ConditionResult not_reported() {
  return {false, "does not report it", Expectation::About::scenario};
}

std::string in_term(raft::Term term) {
  return term == raft::Term{} ? "" : fmt::format(" in term {}", term.value);
}

std::optional<std::uint64_t> gauge(scenario::GaugeCondition::Word word,
                                   const node::Status& status) {
  using Word = scenario::GaugeCondition::Word;
  const auto size = [&](std::uint64_t node::Sizes::*which) {
    return status.sizes ? std::optional((*status.sizes).*which) : std::nullopt;
  };
  switch (word) {
    case Word::current_term:
      return status.term.value;
    case Word::commit_index:
      return status.commit_index.value;
    case Word::applied_index:
      return status.applied_index.value;
    case Word::last_index:
      return status.log_index.value;
    case Word::last_term:
      return status.log_term ? std::optional(status.log_term->value) : std::nullopt;
    case Word::log_entries:
      return size(&node::Sizes::log_entries);
    case Word::log_bytes:
      return size(&node::Sizes::log_bytes);
    case Word::state_bytes:
      return size(&node::Sizes::state_bytes);
    case Word::snapshot_bytes:
      return size(&node::Sizes::snapshot_bytes);
  }
  return std::nullopt;
}

}  // namespace

std::string clause(const scenario::RoleCondition& c, const BoundCondition& bound) {
  return fmt::format("{} is {}{}", subject(c.of, bound), raft::name_of(c.role), in_term(c.term));
}

ConditionResult judge(const scenario::RoleCondition& c, const Facts& facts) {
  return judge_each(&c.of, facts, [&](const node::Status& status) -> ConditionResult {
    return {status.role == c.role && (c.term == raft::Term{} || status.term == c.term),
            fmt::format("is {}{}", raft::name_of(status.role), in_term(status.term))};
  });
}

std::string clause(const scenario::VoteCondition& c, const BoundCondition& bound) {
  return fmt::format("{} {} for {}{}", subject(c.by, bound), c.granted ? "voted" : "did not vote",
                     subject(c.candidate, bound), in_term(c.term));
}

ConditionResult judge(const scenario::VoteCondition& c, const Facts& facts) {
  return judge_each(&c.by, facts, [&](const node::Status& status) -> ConditionResult {
    if (!status.voted_for) return not_reported();
    const raft::Term term = c.term == raft::Term{} ? status.term : c.term;
    const auto& votes = facts.view.at(status.node).votes;
    const auto vote = votes.find(term);
    if (vote == votes.end()) return {!c.granted, "did not vote" + in_term(term)};
    return {contains(facts.nodes_of(c.candidate), vote->second) == c.granted,
            fmt::format("voted for {}{}", node::node_name(vote->second), in_term(term))};
  });
}

std::string clause(const scenario::GaugeCondition& c, const BoundCondition& bound) {
  const std::string limits = !c.at_most                ? fmt::format("at least {}", c.at_least)
                             : c.at_most == c.at_least ? fmt::format("{}", c.at_least)
                             : c.at_least == 0         ? fmt::format("at most {}", *c.at_most)
                                               : fmt::format("{} to {}", c.at_least, *c.at_most);
  return fmt::format("{} of {} is {}",
                     scenario::GaugeCondition::kWords[static_cast<std::size_t>(c.word)],
                     c.of ? subject(*c.of, bound) : "each node", limits);
}

ConditionResult judge(const scenario::GaugeCondition& c, const Facts& facts) {
  return judge_each(c.of ? &*c.of : nullptr, facts, [&](const node::Status& status) {
    const std::optional<std::uint64_t> number = gauge(c.word, status);
    if (!number) return not_reported();
    return ConditionResult{is_within(*number, c), fmt::format("has {}", *number)};
  });
}

std::string clause(const scenario::CaughtUpCondition& c, const BoundCondition& bound) {
  return subject(c.nodes, bound) + " has caught up";
}

// The goal stays where it was when the step began, so that a node can reach it under load. That of
// a server may include entries that are never committed, or that a new leader replaces. So a server
// must hold what is left of them, and know each commit among them that a leader has announced.
ConditionResult judge(const scenario::CaughtUpCondition& c, const Facts& facts) {
  if (!facts.bound.goal) return {false, "the nodes have not answered yet"};
  const WireView* const wire = facts.bound.run->wire();
  if (wire != nullptr && !wire->is_complete())
    return undecided("the servers' messages were not decoded in full");
  const raft::Index goal =
      wire ? std::min(*facts.bound.goal, wire->last_index_of_leader()) : *facts.bound.goal;
  return judge_each(&c.nodes, facts, [&](const node::Status& status) -> ConditionResult {
    const bool is_member = facts.view.configuration().contains(status.node);
    const bool can_be_reached = is_member && facts.view.is_connected(status.node) &&
                                !facts.bound.run->faults().is_paused(status.node);
    const Expectation::About about =
        can_be_reached ? Expectation::About::time : Expectation::About::scenario;
    const char* const obstacle = can_be_reached ? ""
                                 : is_member    ? ", and is cut off or paused"
                                                : ", and is no member";
    const bool has_applied =
        status.applied_index >= (wire ? std::min(goal, facts.view.commit_index()) : goal);
    if (!has_applied || wire == nullptr) {
      return {has_applied,
              fmt::format("is at entry {} of {}{}", status.applied_index.value, goal.value,
                          has_applied ? "" : obstacle),
              has_applied ? Expectation::About::time : about};
    }
    if (status.leader == raft::NodeId{})
      return {false, fmt::format("follows no leader{}", obstacle), about};
    const bool holds_all = status.log_index >= goal;
    return {holds_all,
            fmt::format("is at entry {} of {}{}", status.log_index.value, goal.value,
                        holds_all ? "" : obstacle),
            holds_all ? Expectation::About::time : about};
  });
}

std::string clause(const scenario::ValueCondition& c, const BoundCondition& bound) {
  return fmt::format("{} is {} on {}", c.key, value_text(c.is),
                     c.of ? subject(*c.of, bound) : "each node");
}

ConditionResult judge(const scenario::ValueCondition& c, const Facts& facts) {
  return judge_each(c.of ? &*c.of : nullptr, facts, [&](const node::Status& status) {
    const auto& values = facts.view.at(status.node).values;
    const auto value = values.find(c.key);
    if (value == values.end()) return not_reported();
    return ConditionResult{value->second == c.is, "has " + value_text(value->second)};
  });
}

}  // namespace run
