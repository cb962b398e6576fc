// SPDX-License-Identifier: Apache-2.0
// Conditions on messages, answers to clients, and events that nodes log.
#include <algorithm>

#include "orchestrator/run/conditions/condition_rules.h"
#include "orchestrator/run/conditions/frozen_timers.h"
#include "proxy/wire/seconds.h"

namespace run {

std::string clause(const scenario::AcknowledgedCondition& c, const BoundCondition& bound) {
  return fmt::format(
      "{} acknowledged {} since {}", subject(c.by, bound),
      c.at_most == 0U ? "nothing" : quantity(c, "operation"),
      bound.since_fault.empty() ? c.since : fmt::format("the {}", bound.since_fault));
}

ConditionResult judge(const scenario::AcknowledgedCondition& c, const Facts& facts) {
  const Nodes& nodes = facts.nodes_of(c.by);
  std::size_t number = 0;
  for (const raft::NodeId node : nodes)
    number += facts.view.acknowledged_since(node, facts.bound.since + c.after);
  const std::string observed = fmt::format("{} acknowledged {} {}", describe(nodes), number,
                                           evidence::plural(number, "operation"));
  const raft::Time since = facts.bound.since + c.after;
  const raft::Duration held = facts.view.held_since(since);
  const raft::Duration time = facts.bound.run->now() - since;
  const bool needs_frozen_timers =
      number > 0 && number < c.at_least &&
      static_cast<double>(number) * squall::in_seconds(time) >=
          static_cast<double>(c.at_least) * squall::in_seconds(time - held);
  if (needs_frozen_timers) return undecided(with_frozen_timers(observed, held));
  return {is_within(number, c), observed};
}

std::string clause(const scenario::MessagesCondition& c, const BoundCondition&) {
  using Messages = scenario::MessagesCondition;
  std::string noun = c.type ? fmt::format("{} ", proxy::message_type_name(*c.type)) : "";
  if (c.kind == Messages::Kind::reply) noun += "reply ";
  if (c.kind == Messages::Kind::request && !c.type) noun += "request ";
  noun += c.word == Messages::Word::bytes ? "byte" : "message";
  return fmt::format(
      "{} {}{}", c.counted == Messages::Counted::sent ? "the nodes sent" : "the network delivered",
      quantity(c, noun), since_text(c.since));
}

ConditionResult judge(const scenario::MessagesCondition& c, const Facts& facts) {
  using Messages = scenario::MessagesCondition;
  if (!facts.view.network_totals()) return {false, "the proxy did not answer"};
  const bool sent = c.counted == Messages::Counted::sent;
  const auto total = [&](const proxy::Sums& sums) {
    proxy::Count count;
    for (const proxy::TypeSum& sum : sums.types) {
      const bool is_reply = sum.kind == proxy::MessageKind::reply;
      if (c.type ? sum.type != c.type : sum.type == proxy::MessageType::client) continue;
      if (c.kind != Messages::Kind::any && is_reply != (c.kind == Messages::Kind::reply)) continue;
      count += sent ? sum.outcomes.sent : sum.outcomes.delivered;
    }
    return c.word == Messages::Word::bytes ? count.bytes : count.messages;
  };
  const std::uint64_t number =
      total(*facts.view.network_totals()) - total(facts.bound.run->moment(c.since)->totals);
  return {is_within(number, c), fmt::format("{} were {}", number, sent ? "sent" : "delivered")};
}

std::string clause(const scenario::AffectedCondition& c, const BoundCondition&) {
  return fmt::format("the fault '{}' affected {}", c.by, quantity(c, "message"));
}

ConditionResult judge(const scenario::AffectedCondition& c, const Facts& facts) {
  if (!facts.view.network_totals()) return {false, "the proxy did not answer"};
  std::map<std::string_view, std::uint64_t> by_round;  // the latest rule of each id counts
  for (const proxy::RuleSum& sum : facts.view.network_totals()->rules)
    if (is_round_of(sum.rule, c.by)) by_round[sum.rule] = sum.affected;
  std::uint64_t number = 0;
  for (const auto& [id, affected] : by_round)
    number += affected;
  return {is_within(number, c), fmt::format("it affected {}", number)};
}

std::string clause(const scenario::ErrorsCondition& c, const BoundCondition&) {
  std::string amount;
  if (c.at_least > 0 || c.at_most)
    amount = quantity(c, c.type ? fmt::format("{} error", node::name_of(*c.type)) : "error");
  if (c.at_most_percent) {
    amount += fmt::format("{}errors in at most {}% of their operations",
                          amount.empty() ? "" : ", and ", *c.at_most_percent);
  }
  return fmt::format("clients received {}{}", amount, since_text(c.since));
}

ConditionResult judge(const scenario::ErrorsCondition& c, const Facts& facts) {
  const RunContext& run = *facts.bound.run;
  const raft::Time since = c.since.empty() ? raft::Time::min() : run.moment(c.since)->at;
  if (c.type) {
    const std::uint64_t number = run.failed_operations().replies_since(*c.type, since);
    return {is_within(number, c), fmt::format("clients received {}", number)};
  }
  const std::optional<raft::Time> served = run.measurements().first_service();
  const bool has_limit = c.at_most || c.at_most_percent;
  if (has_limit && !served) return undecided("no request has succeeded yet");
  const FailedOperations::Count count = run.failed_operations().since(
      std::max(since, served.value_or(since)), run.now(), run.started_at());
  if (has_limit && count.operations == 0) return undecided("the clients began no operation");

  const auto meets = [&](std::uint64_t errors) {
    const double percent =
        100 * static_cast<double>(errors) / static_cast<double>(count.operations);
    return is_within(errors, c) && (!c.at_most_percent || percent <= *c.at_most_percent);
  };
  std::string observed = fmt::format("clients received {} in {}", count.failed,
                                     evidence::count(count.operations, "operation"));
  const bool is_met = meets(count.failed);
  if (is_met && meets(count.failed + count.undecided)) return {true, observed};
  if (count.undecided > 0) observed += fmt::format(", and {} may still fail", count.undecided);
  if (!count.examples.empty()) observed += ": " + count.examples;
  const bool may_yet_be_met =
      count.failed < c.at_least && count.failed + count.undecided >= c.at_least;
  return is_met || may_yet_be_met ? undecided(observed) : ConditionResult{false, observed};
}

std::string clause(const scenario::EventCondition& c, const BoundCondition& bound) {
  std::string action = "logs " + c.type;
  if (c.type == node::kPrinted) action = c.is_new ? "prints a new line" : "prints a line";
  if (c.type == scenario::EventCondition::kDiskCall)
    action = c.is_new ? "makes a new disk call" : "makes a disk call";
  if (!c.text.empty()) action += fmt::format(" with {:?}", c.text);
  if (c.nth > 1U) action += fmt::format(" {} times", *c.nth);
  return fmt::format("{} {}", c.by ? subject(*c.by, bound) : "a node", action);
}

ConditionResult judge(const scenario::EventCondition& c, const Facts& facts) {
  for (const auto& [node, before] : facts.bound.events_before) {
    if (facts.view.events().of(c, node) >= before + c.nth.value_or(1))
      return {.met = true, .observed = "it was logged", .leader = node};
  }
  return {false, "it was not logged"};
}

std::string clause(const scenario::MessageCondition& c, const BoundCondition& bound) {
  std::string names;
  for (const proxy::MessageName name : c.link.selection.messages)
    names += fmt::format("{}{}", names.empty() ? "" : " or ", proxy::name_of(name));
  const std::string conditions = describe(c.link.selection);
  return fmt::format("{} sends {}{}{}", c.link.src ? subject(*c.link.src, bound) : "a node",
                     names.empty() ? "a message" : names,
                     c.link.dst ? " to " + subject(*c.link.dst, bound) : "",
                     conditions.empty() ? "" : fmt::format(" ({})", conditions));
}

ConditionResult judge(const scenario::MessageCondition&, const Facts& facts) {
  if (facts.bound.watches.empty())
    return {false, "a target matches no node", Expectation::About::scenario};
  const bool seen = std::ranges::any_of(
      facts.bound.watches, [&](std::uint64_t watch) { return facts.view.has_seen(watch); });
  if (seen) return {true, "it was sent"};
  return {false, facts.bound.watches.size() > 1 ? "none was sent since the step before began"
                                                : "none was sent during this step"};
}

}  // namespace run
