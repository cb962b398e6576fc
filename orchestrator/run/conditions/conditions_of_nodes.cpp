// SPDX-License-Identifier: Apache-2.0
// Conditions on the state of nodes: roles, terms, members, logs.
#include <algorithm>

#include "orchestrator/run/conditions/condition_rules.h"
#include "orchestrator/run/run_context.h"
#include "orchestrator/scenario/kinds/kinds.h"

namespace run {
namespace {

using About = Expectation::About;
using LeaderKind = scenario::LeaderCondition::Kind;

void append(std::string& list, const std::string& item) {
  list += (list.empty() ? "" : ", ") + item;
}

std::string nodes_have(unsigned number) {
  return number == 1 ? "1 node has" : fmt::format("{} nodes have", number);
}

// "n3 does not follow"; empty if every connected member follows the leader.
std::string members_not_following(raft::NodeId leader, const Facts& facts) {
  const bool names_leader =
      facts.bound.run == nullptr ||
      scenario::kind_of(facts.bound.run->scenario().cluster.settings).program().names_leader;
  std::string others;
  for (const raft::NodeId node : facts.connected_members()) {
    const node::Status& status = *facts.status(node);
    const bool follows =
        status.term == facts.status(leader)->term && (status.leader == leader || !names_leader);
    if (!follows) append(others, fmt::format("{} does not follow", node::node_name(node)));
  }
  return others;
}

// The terms of a server are squall's own numbers (polled_roles.h).
std::string leadership_text(const node::Status& status, const Facts& facts) {
  const RunContext* run = facts.bound.run;
  const bool is_polled =
      run != nullptr && !run->wire() && scenario::offers(run->scenario(), scenario::can::kLeader);
  if (is_polled || status.term == raft::Term{}) return node::node_name(status.node) + " leads";
  return fmt::format("{} leads term {}", node::node_name(status.node), status.term.value);
}

// An isolated leader counts: it is the usual second one.
ConditionResult two_leaders(const Facts& facts) {
  std::string observed;
  unsigned leaders = 0;
  for (const raft::NodeId node : facts.view.all()) {
    const node::Status* status = facts.status(node);
    if (!status || status->role != raft::Role::leader) continue;
    append(observed, leadership_text(*status, facts));
    ++leaders;
  }
  return {leaders >= 2, leaders == 0 ? "no node leads" : observed};
}

// Of a server's members squall believes only the leader. Without one, that list may be out of date.
std::optional<raft::NodeId> member_with_other_list(const Facts& facts) {
  const RunContext* run = facts.bound.run;
  if (run == nullptr || !scenario::offers(run->scenario(), scenario::can::kLeader) ||
      facts.view.leader())
    return std::nullopt;
  for (const raft::NodeId node : facts.connected_members()) {
    const node::Status* status = facts.status(node);
    if (status != nullptr && status->configuration != facts.view.configuration()) return node;
  }
  return std::nullopt;
}

// The number of nodes that have applied all commands that this `start` got accepted.
unsigned applied_commands(const std::string& start, const Facts& facts) {
  const Moment* moment = facts.bound.run->moment(start);
  if (!moment || moment->commands.empty()) return 0;
  raft::Index last;
  for (const std::string& client : moment->commands) {
    const std::optional<raft::Index>& index = facts.bound.run->submissions().at(client).applied_at;
    if (!index) return 0;
    last = std::max(last, *index);
  }
  return facts.view.applied_by(last);
}

std::optional<node::Accepted> entry_meant_by(const scenario::EntryCondition& c,
                                             const Facts& facts) {
  if (!c.client.empty()) {
    const Clerk* clerk = facts.bound.run->clerks().find(c.client);
    return clerk != nullptr ? clerk->accepted : std::nullopt;
  }
  if (c.commands.empty()) return node::Accepted{{}, 0, c.log_index, {}};
  const Moment* moment = facts.bound.run->moment(c.commands);
  if (moment == nullptr || moment->commands.empty()) return std::nullopt;
  return facts.bound.run->submissions().at(moment->commands.back()).accepted;
}

}  // namespace

std::string clause(const scenario::LeaderCondition& c, const BoundCondition& bound) {
  if (c.kind == LeaderKind::none) return "no connected node leads";
  if (c.kind == LeaderKind::two) return "two nodes lead two terms";
  std::string text = c.is ? subject(*c.is, bound) : "a node";
  if (c.is_not) text += fmt::format(" other than {}", subject(*c.is_not, bound));
  text += " leads";
  if (c.term) text += fmt::format(" term {}", c.term->value);
  if (c.kind == LeaderKind::stable) text += " and all others follow it";
  return text;
}

ConditionResult judge(const scenario::LeaderCondition& c, const Facts& facts) {
  if (c.kind == LeaderKind::two) return two_leaders(facts);
  // The nodes that answered may still have a leader. But `none` and `stable` need every answer.
  const auto missing = facts.first_without_status(facts.view.connected());
  if (missing && c.kind != LeaderKind::one) return no_answer(*missing);
  std::optional<raft::NodeId> leader;
  std::string observed;
  for (const raft::NodeId node : facts.view.connected()) {
    const node::Status* status = facts.status(node);
    if (!status || status->role != raft::Role::leader) continue;
    append(observed, leadership_text(*status, facts));
    if (!leader || facts.status(*leader)->term < status->term) leader = node;
  }
  // A node whose driver cannot ask it may still lead, or follow.
  for (const raft::NodeId node : facts.view.connected()) {
    const node::Status* status = facts.status(node);
    if (status == nullptr || !status->last_known_role) continue;
    const bool may_lead = !leader && status->last_known_role == raft::Role::leader;
    const bool may_follow =
        leader && c.kind == LeaderKind::stable && contains(facts.connected_members(), node);
    if (may_lead || may_follow)
      return undecided(
          fmt::format("the driver of {} cannot ask its server", node::node_name(node)));
  }
  if (!leader) return {c.kind == LeaderKind::none, "no connected node leads"};
  if (c.kind == LeaderKind::none) return {false, observed, About::time, leader};
  const std::string others =
      c.kind == LeaderKind::stable ? members_not_following(*leader, facts) : "";
  if (!others.empty()) append(observed, others);
  const bool is_meant = (!c.is || contains(facts.nodes_of(*c.is), *leader)) &&
                        (!c.is_not || !contains(facts.nodes_of(*c.is_not), *leader)) &&
                        (!c.term || facts.status(*leader)->term == *c.term);
  return {is_meant && others.empty(), observed, About::time, leader};
}

std::string clause(const scenario::TermsEqualCondition&, const BoundCondition&) {
  return "all connected nodes are in one term";
}

ConditionResult judge(const scenario::TermsEqualCondition&, const Facts& facts) {
  const Nodes members = facts.connected_members();
  if (const auto missing = facts.first_without_status(members)) return no_answer(*missing);
  std::string observed;
  bool equal = !members.empty();
  for (const raft::NodeId node : members) {
    const raft::Term term = facts.status(node)->term;
    equal = equal && term == facts.status(members.front())->term;
    append(observed, fmt::format("{} is in term {}", node::node_name(node), term.value));
  }
  return {equal, observed};
}

std::string clause(const scenario::StartedElectionCondition& c, const BoundCondition& bound) {
  return fmt::format("{} started the election of term {}", subject(c.node, bound), c.term.value);
}

ConditionResult judge(const scenario::StartedElectionCondition& c, const Facts& facts) {
  const auto candidate = facts.view.first_candidate(c.term);
  if (!candidate) return {false, fmt::format("no node was a candidate in term {}", c.term.value)};
  return {contains(facts.nodes_of(c.node), *candidate),
          fmt::format("{} was the first candidate of term {}", node::node_name(*candidate),
                      c.term.value)};
}

std::string clause(const scenario::TermAtMostCondition& c, const BoundCondition&) {
  return fmt::format("no node has seen a term above {}", c.term.value);
}

ConditionResult judge(const scenario::TermAtMostCondition& c, const Facts& facts) {
  raft::Term highest;
  for (const raft::NodeId node : facts.view.all()) {
    if (const node::Status* status = facts.status(node)) highest = std::max(highest, status->term);
  }
  return {highest <= c.term, fmt::format("the highest term is {}", highest.value)};
}

std::string clause(const scenario::MembersCondition& c, const BoundCondition&) {
  return fmt::format("the cluster has {}", describe(raft::Configuration{c.voters, {}, c.learners}));
}

ConditionResult judge(const scenario::MembersCondition& c, const Facts& facts) {
  const raft::Configuration& configuration = facts.view.configuration();
  if (const auto other = member_with_other_list(facts)) {
    return undecided(fmt::format("no node leads, and {} names other members than the last leader",
                                 node::node_name(*other)));
  }
  return {configuration == raft::Configuration{c.voters, {}, c.learners}, describe(configuration)};
}

std::string clause(const scenario::AppliedCondition& c, const BoundCondition&) {
  const std::string nodes = !c.exactly        ? "at least " + nodes_have(c.at_least)
                            : *c.exactly == 0 ? "no node has"
                                              : "exactly " + nodes_have(*c.exactly);
  if (!c.commands.empty()) return fmt::format("{} applied the commands of {}", nodes, c.commands);
  return fmt::format("{} applied index {}", nodes, c.log_index.value);
}

ConditionResult judge(const scenario::AppliedCondition& c, const Facts& facts) {
  const unsigned number =
      c.commands.empty() ? facts.view.applied_by(c.log_index) : applied_commands(c.commands, facts);
  // No message says which entry has a server's command.
  const bool is_presumed = number > 0 && !c.commands.empty() && facts.bound.run->wire() != nullptr;
  return {number >= c.at_least && (!c.exactly || number == *c.exactly),
          is_presumed
              ? fmt::format("it was acknowledged, and {} had all entries sent by then committed",
                            evidence::count(number, "node"))
              : fmt::format("{} {} applied it", number, evidence::plural(number, "node"))};
}

std::string clause(const scenario::EntryCondition& c, const BoundCondition& bound) {
  std::string entry = c.names_entry() ? "the entry of " + c.commands + c.client : "the last entry";
  if (c.log_index != raft::Index{}) entry = fmt::format("entry {}", c.log_index.value);
  std::string text = entry + " is";
  if (c.in) text += fmt::format(" in the log of {}", subject(*c.in, bound));
  if (c.in && c.committed) text += " and";
  if (c.committed) text += *c.committed ? " committed" : " not committed";
  return text;
}

ConditionResult judge(const scenario::EntryCondition& c, const Facts& facts) {
  const std::optional<node::Accepted> meant = entry_meant_by(c, facts);
  if (!meant) return {false, "no leader has accepted it", About::scenario};
  const raft::Index commit = facts.view.commit_index();
  const auto as_wanted = [&](raft::Index entry) {
    return !c.committed || (entry <= commit) == *c.committed;
  };
  std::string observed;
  bool met = c.in || as_wanted(meant->log_index);
  for (const raft::NodeId node : c.in ? facts.nodes_of(*c.in) : Nodes{}) {
    const node::Status* status = facts.status(node);
    if (!status) return no_answer(node);
    const raft::Index entry = std::max(meant->log_index, raft::Index{1});
    const bool has =
        status->log_index >= entry && status->log_term.value_or(meant->term) >= meant->term;
    met = met && has && as_wanted(c.names_entry() ? entry : status->log_index);
    append(observed,
           fmt::format("the log of {} ends at {}", node::node_name(node), status->log_index.value));
  }
  append(observed, fmt::format("the commit index is {}", commit.value));
  // Among the writes of a workload, the wire does not show which entry is whose.
  const RunContext* run = facts.bound.run;
  const bool is_guess = run != nullptr && run->wire() != nullptr && run->scenario().workload &&
                        (!c.client.empty() || !c.commands.empty());
  if (!met && is_guess) return {false, observed, About::scenario};
  return {met, observed};
}

std::string clause(const scenario::SnapshotCondition& c, const BoundCondition& bound) {
  return fmt::format("{} took or installed a snapshot of index {} or later", subject(c.of, bound),
                     c.log_index.value);
}

ConditionResult judge(const scenario::SnapshotCondition& c, const Facts& facts) {
  const Nodes& nodes = facts.nodes_of(c.of);
  if (const auto missing = facts.first_without_status(nodes)) return no_answer(*missing);
  bool met = !nodes.empty();
  std::string observed;
  for (const raft::NodeId node : nodes) {
    const raft::Index index = facts.status(node)->snapshot_index;
    met = met && index >= c.log_index;
    append(observed, fmt::format("the newest snapshot of {} is of index {}", node::node_name(node),
                                 index.value));
  }
  return {met, observed};
}

std::string clause(const scenario::ConvergedCondition&, const BoundCondition&) {
  return "all members have the same state";
}

ConditionResult judge(const scenario::ConvergedCondition&, const Facts& facts) {
  Nodes members = facts.view.configuration().members();
  std::erase_if(members, [&](raft::NodeId node) { return facts.view.is_given_up(node); });
  if (members.empty()) return {false, "all members refuse their files"};
  for (const raft::NodeId node : members) {
    if (!facts.view.at(node).up) return {false, fmt::format("{} is down", node::node_name(node))};
  }
  // A report that no one asked for has no digest of the state.
  for (const raft::NodeId node : members) {
    const node::Status* status = facts.status(node);
    if (!status || status->state_digest == 0) return no_answer(node);
  }
  if (facts.view.configuration().joint()) return {false, "a membership change is in progress"};
  const node::Status& first = *facts.status(members.front());
  std::string observed;
  bool met = true;
  bool differ = false;
  for (const raft::NodeId node : members) {
    const node::Status& status = *facts.status(node);
    const bool same_members = status.configuration == facts.view.configuration();
    const bool same_index = status.applied_index == first.applied_index;
    const bool same = status.digest == first.digest && status.state_digest == first.state_digest;
    met = met && same_members && same_index && same;
    differ = differ || (same_index && !same);
    append(observed,
           fmt::format("{} applied {}{}", node::node_name(node), status.applied_index.value,
                       same_members ? "" : " and lacks the latest configuration"));
  }
  if (differ) observed += "; their digests differ at the same index";
  return {met, observed, differ ? About::safety : About::time};
}

}  // namespace run
