// SPDX-License-Identifier: Apache-2.0
// The steps, except for faults, conditions, blocks and the steps of clients.
#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/scenario/kinds/word_needs.h"
#include "orchestrator/scenario/language.h"
#include "orchestrator/scenario/values.h"

namespace scenario {
namespace {

using std::chrono::hours;
using std::chrono::milliseconds;
using Change = MembersStep::Change;

constexpr std::size_t kLongestStepName = 200;

Value wait(const std::string& name, WaitForStep& step) {
  return map(name, [&step](Form& inside) {
    condition_fields(inside, step.condition);
    inside.needs("accepted", can::kApplied);
    inside.optional("as", saved_id(step.as));
    inside.optional("timeout", as_criterion(duration(step.timeout, milliseconds(1), hours(1))));
    inside.optional("may_fail", as_criterion(flag(step.may_fail)));
    const auto* leader = std::get_if<LeaderCondition>(&step.condition);
    const bool finds = leader != nullptr && leader->kind != LeaderCondition::Kind::none &&
                       leader->kind != LeaderCondition::Kind::two;
    inside.check(step.as.empty() || finds || std::holds_alternative<EventCondition>(step.condition),
                 {"as"},
                 "'as' names a leader: wait for 'leader: one' or 'leader: stable'. Or it names the "
                 "node that logs an 'event'");
    inside.check(!std::holds_alternative<AcknowledgedCondition>(step.condition), {"acknowledged"},
                 "'acknowledged' counts past replies: use it in expect");
    register_saved_id(inside, "as", step.as, {.nodes = true, .leader = true});
  });
}

// Both have the same keys, so the reference page lists them once.
Value when_value(WaitForStep& when) {
  Value value = wait("when", when);
  value.list = wait("wait_for", when).list;
  return value;
}

void wait_for_fields(Form& f, WaitForStep& step) {
  f.required("wait_for", as_criterion(wait("wait_for", step)));
}

void expect_fields(Form& f, ExpectStep& step) {
  f.required("expect", as_criterion(condition_value("expect", step.condition)));
}

void restart_fields(Form& f, RestartStep& step) {
  f.required("restart", target(step.target));
}

void heal_fields(Form& f, HealStep& step) {
  f.required("heal", what_to_heal(step));
}

void release_fields(Form& f, ReleaseStep& step) {
  f.required("release", fault_id(step.id, &Reading::Id::holds, "the id of an earlier hold"));
  f.optional("order", list<std::uint64_t>(step.order, "numbers", [](std::uint64_t& place) {
               return number(place, 1, kMostNumber);
             }));
}

void sleep_fields(Form& f, SleepStep& step) {
  const Value fixed = duration(step.duration, milliseconds(1), hours(24));
  const auto end = [](Duration& time) { return duration(time, {}, hours(24)); };
  f.required("sleep", as_pressure(fixed_or_range<Duration>("sleep", fixed, step.duration,
                                                           step.longest, end)));
}

void submission_needs(Form& f, std::string_view key) {
  entry_needs(f, key);
  f.needs(key, can::kPlainClients);
}

void agree_fields(Form& f, AgreeStep& step) {
  submission_needs(f, "agree");
  f.required(
      "agree", as_criterion(map("agree", [&step](Form& inside) {
        inside.required("nodes", number(step.nodes, 1, kMaxNodes));
        inside.optional("retry", flag(step.retry));
        inside.optional("log_index", maybe<raft::Index>(step.log_index, [](raft::Index& index) {
                          return number(index, 1, kMostNumber);
                        }));
        inside.optional("times", number(step.times, 1, 1'000'000));
        inside.optional("timeout", as_criterion(duration(step.timeout, milliseconds(1), hours(1))));
        inside.optional("value_size", number(step.value_bytes, 0, node::kMaxValueOfServer));
        inside.optional("parallel", number(step.parallel, 1, 1'000));
        inside.check(step.parallel == 1 || !step.log_index, {"log_index"},
                     "parallel commands have no fixed log_index");
        check_within_cluster(inside, "nodes", step.nodes);
        index_needs(inside, /*is_expected=*/true);
        value_size_needs(inside, step.value_bytes);
      })));
}

// One index, or a list of acceptable indexes.
Value indexes(std::vector<raft::Index>& field) {
  const auto many = list<raft::Index>(
      field, "numbers", [](raft::Index& index) { return number(index, 1, kMostNumber); });
  const auto shape = [](raft::Index& index) { return number(index, 1, kMostNumber); };
  raft::Index any;
  Value value{.expected = shape(any).expected + ", or a list of them"};
  value.read = [&field, many, shape](const YamlNode& node, Reading& reading) {
    if (node.kind == YamlNode::Kind::sequence) return many.read(node, reading);
    shape(field.emplace_back()).read(node, reading);
  };
  value.write = [&field, many, shape] {
    return field.size() == 1 ? shape(field.front()).write() : many.write();
  };
  value.sample = [many, one = shape(any).sample](Sampler& sampler) {
    return sampler.one_of({one, many.sample});
  };
  return value;
}

void start_fields(Form& f, StartStep& step) {
  submission_needs(f, "start");
  f.required(
      "start", map("start", [&step](Form& inside) {
        inside.required("target", target(step.target));
        inside.optional("count", as_pressure(number(step.count, 1, 1'000'000)));
        inside.optional("accepted", maybe<bool>(step.accepted, flag));
        inside.optional("log_index", indexes(step.log_index));
        index_needs(inside, /*is_expected=*/true);
        inside.optional("as", saved_id(step.as));
        inside.optional("wait", flag(step.wait));
        register_saved_id(inside, "as", step.as, {.nodes = true, .leader = true, .commands = true});
        inside.check(step.wait || (!step.accepted && step.log_index.empty() && step.as.empty()),
                     {"wait"},
                     "'accepted', 'log_index' and 'as' need the answers: remove 'wait: false'");
        inside.check(step.log_index.empty() || step.accepted.value_or(true), {"log_index"},
                     "a refused command has no log_index");
      }));
}

// Common to the steps that send a request to the leader.
template <class LeaderStep>
void request_fields(Form& f, LeaderStep& step) {
  f.optional("timeout", as_criterion(duration(step.timeout, milliseconds(1), hours(1))));
  f.optional("may_fail", as_criterion(flag(step.may_fail)));
}

bool is_one_node(const Target& target, unsigned) {
  switch (target.kind) {
    case Target::Kind::nodes:
      return target.nodes.size() <= 1;
    case Target::Kind::leader:
    case Target::Kind::leader_plus:
    case Target::Kind::leader_of:
    case Target::Kind::follower:
    case Target::Kind::old_leader:
    case Target::Kind::longest_log:
    case Target::Kind::shortest_log:
    case Target::Kind::oldest_log:
    case Target::Kind::one:
    case Target::Kind::remembered:
      return true;
    default:
      return false;
  }
}

// False if removing the target would leave none of the cluster's `nodes` nodes.
bool leaves_a_voter(const Target& target, unsigned nodes) {
  return target.kind != Target::Kind::all && target.nodes.size() < nodes;
}

using Holds = bool (*)(const Target&, unsigned nodes);

// A target for which `holds` is true; otherwise the error is `otherwise`.
Value target_that(Target& field, Holds holds, const std::string& otherwise) {
  Value value = target(field);
  value.read = [&field, holds, otherwise, read = value.read](const YamlNode& node,
                                                             Reading& reading) {
    const std::size_t errors = reading.errors.size();
    read(node, reading);
    if (reading.errors.size() == errors && !holds(field, reading.nodes)) {
      reading.fail(node.at, otherwise);
    }
  };
  return value;
}

// A target, or a map with the target and more keys: `add: n4` is `add: {nodes: n4}`.
Value target_or(const Value& single, const std::string& name, std::string_view key,
                const std::function<void(Form&)>& fields) {
  const Value whole = map(name, [single, key, fields](Form& f) {
    f.required(key, single);
    fields(f);
  });
  Value value{.expected = "a target, or a map", .write = whole.write, .list = whole.list};
  value.read = [whole, single](const YamlNode& node, Reading& reading) {
    const bool is_long_form =
        node.kind == YamlNode::Kind::map && !node.find("random") && !node.find("except");
    (is_long_form ? whole : single).read(node, reading);
  };
  value.sample = [whole, single](Sampler& sampler) {
    return sampler.one_of({single.sample, whole.sample});
  };
  return value;
}

const std::vector<Name<MembersStep::Change>> kAddedAs = {
    {"voter", MembersStep::Change::add}, {"learner", MembersStep::Change::add_learner}};

void members_fields(Form& f, std::string_view verb, MembersStep& step) {
  const bool takes_voters =
      step.change == MembersStep::Change::remove || step.change == MembersStep::Change::demote;
  const Value who = takes_voters
                        ? target_that(step.nodes, leaves_a_voter,
                                      "these are all nodes: at least one voter must remain")
                        : target(step.nodes);
  const auto fields = [&step, verb](Form& inside) {
    if (verb == "add") {
      inside.optional("as", word(step.change, kAddedAs));
      if (step.change == Change::add_learner) inside.value_needs("as", can::kLearnerRequests);
      inside.optional("replacing", maybe<Target>(step.replacing, target));
    }
    inside.optional("wait", flag(step.wait));
    request_fields(inside, step);
  };
  Value change = target_or(who, std::string(verb), "nodes", fields);
  // The other verbs have the same keys, so the reference page lists them once.
  if (verb != "add") change.list = target_or(who, "promote, demote, remove", "nodes", fields).list;
  f.required(verb, change);
  f.needs(verb, can::kMembers);
  if (step.change == Change::promote || step.change == Change::demote)
    f.needs(verb, can::kLearnerRequests);
}

// A step that changes the members, under its verb. The first of `changes` is the verb's default.
Alternative members(std::string_view verb, std::initializer_list<MembersStep::Change> changes,
                    Step& step) {
  const auto* now = std::get_if<MembersStep>(&step.action);
  const bool chosen =
      now != nullptr && std::find(changes.begin(), changes.end(), now->change) != changes.end();
  return {verb, chosen, [&step, verb, change = *changes.begin()](Form& f, bool fresh) {
            if (fresh) step.action = MembersStep{.change = change};
            members_fields(f, verb, std::get<MembersStep>(step.action));
          }};
}

void transfer_fields(Form& f, TransferStep& step) {
  f.needs("transfer", can::kShowsRoles);
  f.needs("transfer", can::kTransfer);
  const Value to =
      target_that(step.to, is_one_node, "leadership can only be transferred to one node");
  f.required("transfer", target_or(to, "transfer", "to",
                                   [&step](Form& inside) { request_fields(inside, step); }));
}

void elect_fields(Form& f, ElectStep& step) {
  f.needs("elect", can::kElects);
  const Value who = target_that(step.node, is_one_node, "only one node can be elected");
  f.required("elect", target_or(who, "elect", "node", [&step](Form& inside) {
               inside.optional("timeout",
                               as_criterion(duration(step.timeout, milliseconds(1), hours(1))));
               inside.optional("keep", flag(step.keep));
               inside.optional("may_fail", as_criterion(flag(step.may_fail)));
             }));
}

void disconnect_fields(Form& f, DisconnectStep& step) {
  f.required("disconnect", as_aim(target(step.nodes)));
}

void mark_fields(Form& f, MarkStep& step) {
  f.required("mark", saved_id(step.id));
  f.optional("nodes", as_aim(maybe<Target>(step.nodes, target)));
  const bool names = step.nodes.has_value();
  register_saved_id(f, "mark", step.id, {.nodes = names, .leader = names, .mark = !names});
}

// `submit: 5` is short for a `start`, and is written as one.
Alternative submit_action(Step& step) {
  return {"submit", false, [&step](Form& f, bool /*fresh*/) {
            step.action = StartStep{.target = {.kind = Target::Kind::leader}, .wait = false};
            submission_needs(f, "submit");
            f.required("submit", number(std::get<StartStep>(step.action).count, 1, 1'000));
          }};
}

// The targets of this action say whom a fault hits.
Alternative aiming(Alternative action) {
  action.fields = [fields = std::move(action.fields)](Form& f, bool fresh) {
    Reading* reading = f.reading();
    const std::size_t earlier = reading != nullptr ? reading->needs.size() : 0;
    fields(f, fresh);
    for (std::size_t i = earlier; reading != nullptr && i < reading->needs.size(); ++i)
      reading->needs[i].aims_fault = true;
  };
  return action;
}

std::vector<Alternative> step_actions(Step& step) {
  std::vector<Alternative> all = {
      alternative<WaitForStep>("wait_for", step.action, wait_for_fields),
      alternative<ExpectStep>("expect", step.action, expect_fields),
      aiming(alternative<FaultStep>("fault", step.action, fault_fields)),
      aiming(alternative<DisconnectStep>("disconnect", step.action, disconnect_fields)),
      alternative<HealStep>("heal", step.action, heal_fields),
      alternative<ReleaseStep>("release", step.action, release_fields),
      alternative<RestartStep>("restart", step.action, restart_fields),
      alternative<SleepStep>("sleep", step.action, sleep_fields),
      aiming(alternative<MarkStep>("mark", step.action, mark_fields)),
      alternative<SetStep>("set", step.action, set_fields),
      alternative<ElectStep>("elect", step.action, elect_fields),
      alternative<AgreeStep>("agree", step.action, agree_fields),
      alternative<StartStep>("start", step.action, start_fields),
      submit_action(step),
      members("add", {Change::add, Change::add_learner}, step),
      members("promote", {Change::promote}, step),
      members("demote", {Change::demote}, step),
      members("remove", {Change::remove}, step),
      alternative<TransferStep>("transfer", step.action, transfer_fields),
  };
  for (const auto more : {client_actions, operator_actions, block_actions})
    std::ranges::move(more(step), std::back_inserter(all));
  return all;
}

}  // namespace

Value condition_value(const std::string& name, Condition& field) {
  Value value = map(name, [&field, skips = name == "only_if" || name == "unless"](Form& inside) {
    condition_fields(inside, field);
    skips ? entry_needs(inside, "accepted") : inside.needs("accepted", can::kApplied);
    inside.check(!std::holds_alternative<MessageCondition>(field), {"message"},
                 "'message' waits for the next message: use it in wait_for or when");
    inside.check(!std::holds_alternative<EventCondition>(field), {"event"},
                 "'event' waits for the next event: use it in wait_for or when");
    inside.check(!std::holds_alternative<CaughtUpCondition>(field), {"caught_up"},
                 "a follower is always a moment behind its leader: use 'caught_up' in wait_for "
                 "or when");
  });
  value.sample = [sample = value.sample](Sampler& s) { return s.named("condition", sample); };
  return value;
}

Value step_value(Step& step) {
  Value value = map("a step", [&step](Form& f) {
    const auto count = [](std::optional<unsigned>& field, unsigned least) {
      return maybe<unsigned>(field, [least](unsigned& n) { return number(n, least, 1'000'000); });
    };
    const auto guard = [](const char* key, std::optional<Condition>& field) {
      return as_criterion(
          maybe<Condition>(field, [key](Condition& c) { return condition_value(key, c); }));
    };
    if (f.reading() != nullptr) {
      step = {.line = f.at().source == 0 ? f.at().line : f.at().included_at};
    }
    const std::size_t earlier_needs = f.reading() != nullptr ? f.reading()->needs.size() : 0;
    f.seldom("name", [&] { return as_criterion(text(step.name, kLongestStepName)); });
    f.seldom("weight", [&] { return count(step.weight, 1); });
    f.seldom("chance", [&] { return maybe<double>(step.chance, percent); });
    f.seldom("random_offset", [&] { return count(step.random_offset, 0); });
    f.seldom("only_if", [&] { return guard("only_if", step.only_if); });
    f.seldom("unless", [&] { return guard("unless", step.unless); });
    if (step.is_premise || !f.writing()) f.optional("premise", as_criterion(flag(step.is_premise)));
    if (step.skips_if_unmet || !f.writing())
      f.optional("skip_if_unmet", as_criterion(flag(step.skips_if_unmet)));
    f.check(step.is_premise || !step.skips_if_unmet, {"skip_if_unmet"},
            "'skip_if_unmet' needs 'premise: true'");
    if (step.if_supported || !f.writing())
      f.optional("if_supported", as_criterion(flag(step.if_supported)));
    f.seldom("when", [&] { return maybe<WaitForStep>(step.when, when_value); });
    f.one_key_of("step actions", step_actions(step));
    if (step.if_supported && f.reading() != nullptr) f.reading()->needs.resize(earlier_needs);
  });
  value.sample = [sample = value.sample](Sampler& s) { return s.named("step", sample); };
  return value;
}

Value steps_value(std::vector<Step>& field) {
  return list<Step>(field, "steps", [](Step& step) {
    Value value = step_value(step);
    value.read = [&step, read = value.read](const YamlNode& node, Reading& reading) {
      const auto earlier_errors = std::ssize(reading.errors);
      read(node, reading);
      if (step.if_supported) {  // supports() will find these again
        Errors& all = reading.errors;
        all.erase(std::remove_if(all.begin() + earlier_errors, all.end(),
                                 std::mem_fn(&Error::is_about_kind)),
                  all.end());
      }
      if (step.weight)
        reading.fail(node.find("weight")->key_at, "only the steps of 'choose' have a weight");
    };
    return value;
  });
}

}  // namespace scenario
