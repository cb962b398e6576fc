// SPDX-License-Identifier: Apache-2.0
// The steps, except for the fields of faults and conditions.
#include <algorithm>

#include <fmt/format.h>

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
    inside.optional("as", new_id(step.as));
    inside.optional("timeout", duration(step.timeout, milliseconds(1), hours(1)));
    inside.optional("may_fail", flag(step.may_fail));
    const auto* leader = std::get_if<LeaderCondition>(&step.condition);
    const bool finds = leader != nullptr && leader->kind != LeaderCondition::Kind::none;
    inside.check(step.as.empty() || finds, {"as"},
                 "'as' names a leader: wait for 'leader: one' or 'leader: stable'");
    inside.check(!std::holds_alternative<AcknowledgedCondition>(step.condition), {"acknowledged"},
                 "'acknowledged' counts past replies: use it in expect");
    if (Reading* reading = inside.reading(); reading != nullptr && !step.as.empty()) {
      reading->ids.emplace(step.as, Reading::Id{.nodes = true, .leader = true});
    }
  });
}

// Both have the same keys, so the reference page lists them once.
Value when_value(WaitForStep& when) {
  Value value = wait("when", when);
  value.list = wait("wait_for", when).list;
  return value;
}

void wait_for_fields(Form& f, WaitForStep& step) {
  f.required("wait_for", wait("wait_for", step));
}

void expect_fields(Form& f, ExpectStep& step) {
  f.required("expect", map("expect", [&step](Form& inside) {
               condition_fields(inside, step.condition);
               inside.check(!std::holds_alternative<EventCondition>(step.condition), {"event"},
                            "'event' waits for the next event: use it in wait_for or when");
               inside.check(!std::holds_alternative<MessageCondition>(step.condition), {"message"},
                            "'message' waits for the next message: use it in wait_for or when");
             }));
}

void restart_fields(Form& f, RestartStep& step) {
  f.required("restart", target(step.target));
}

void heal_fields(Form& f, HealStep& step) {
  f.required("heal", fault_to_heal(step.id));
}

void release_fields(Form& f, ReleaseStep& step) {
  f.required("release", fault_id(step.id, &Reading::Id::holds, "the id of an earlier hold"));
  f.optional("order", list<std::uint64_t>(step.order, "numbers", [](std::uint64_t& place) {
               return number(place, 1, kMostNumber);
             }));
}

void sleep_fields(Form& f, SleepStep& step) {
  f.required("sleep", duration(step.duration, milliseconds(1), hours(24)));
}

void agree_fields(Form& f, AgreeStep& step) {
  f.required("agree", map("agree", [&step](Form& inside) {
               inside.required("nodes", number(step.nodes, 1, kMaxNodes));
               inside.optional("retry", flag(step.retry));
               inside.optional("log_index",
                               maybe<raft::Index>(step.log_index, [](raft::Index& index) {
                                 return number(index, 1, kMostNumber);
                               }));
               inside.optional("times", number(step.times, 1, 1'000'000));
               inside.optional("timeout", duration(step.timeout, milliseconds(1), hours(1)));
               check_within_cluster(inside, "nodes", step.nodes);
             }));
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
  f.required("start", map("start", [&step](Form& inside) {
               inside.required("target", target(step.target));
               inside.optional("count", number(step.count, 1, 1'000'000));
               inside.optional("accepted", maybe<bool>(step.accepted, flag));
               inside.optional("log_index", indexes(step.log_index));
               inside.check(step.log_index.empty() || step.accepted.value_or(true), {"log_index"},
                            "a refused command has no log_index");
             }));
}

// Common to the steps that send a request to the leader.
template <class LeaderStep>
void request_fields(Form& f, LeaderStep& step) {
  f.optional("timeout", duration(step.timeout, milliseconds(1), hours(1)));
  f.optional("may_fail", flag(step.may_fail));
}

bool is_one_node(const Target& target, unsigned) {
  switch (target.kind) {
    case Target::Kind::nodes:
      return target.nodes.size() <= 1;
    case Target::Kind::leader:
    case Target::Kind::leader_plus:
    case Target::Kind::follower:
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
    const bool is_long_form = node.kind == YamlNode::Kind::map && node.find("random") == nullptr;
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
      inside.optional("replacing", maybe<Target>(step.replacing, target));
    }
    inside.optional("wait", flag(step.wait));
    request_fields(inside, step);
  };
  Value change = target_or(who, std::string(verb), "nodes", fields);
  // The other verbs have the same keys, so the reference page lists them once.
  if (verb != "add") change.list = target_or(who, "promote, demote, remove", "nodes", fields).list;
  f.required(verb, change);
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
  const Value to =
      target_that(step.to, is_one_node, "leadership can only be transferred to one node");
  f.required("transfer", target_or(to, "transfer", "to",
                                   [&step](Form& inside) { request_fields(inside, step); }));
}

void repeat_fields(Form& f, RepeatStep& step) {
  f.required("repeat", map("repeat", [&step](Form& inside) {
               inside.required("times", number(step.times, 1, 1'000'000));
               inside.required("steps", list<Step>(step.steps, "steps", step_value));
             }));
}

}  // namespace

Value step_value(Step& step) {
  return map("a step", [&step](Form& f) {
    step.line = f.at().line;
    f.optional("name", text(step.name, kLongestStepName));
    f.optional("when", maybe<WaitForStep>(step.when, when_value));
    f.one_key_of("step actions",
                 {
                     alternative<WaitForStep>("wait_for", step.action, wait_for_fields),
                     alternative<ExpectStep>("expect", step.action, expect_fields),
                     alternative<FaultStep>("fault", step.action, fault_fields),
                     alternative<HealStep>("heal", step.action, heal_fields),
                     alternative<ReleaseStep>("release", step.action, release_fields),
                     alternative<RestartStep>("restart", step.action, restart_fields),
                     alternative<SleepStep>("sleep", step.action, sleep_fields),
                     alternative<AgreeStep>("agree", step.action, agree_fields),
                     alternative<StartStep>("start", step.action, start_fields),
                     members("add", {Change::add, Change::add_learner}, step),
                     members("promote", {Change::promote}, step),
                     members("demote", {Change::demote}, step),
                     members("remove", {Change::remove}, step),
                     alternative<TransferStep>("transfer", step.action, transfer_fields),
                     alternative<RepeatStep>("repeat", step.action, repeat_fields),
                 });
  });
}

}  // namespace scenario
