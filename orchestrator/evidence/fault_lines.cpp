// SPDX-License-Identifier: Apache-2.0
// The lines of faults.jsonl: for each event one function that writes its fields and one that reads
// them. Fields that no check depends on may be missing when read.
#include <algorithm>
#include <array>
#include <string_view>
#include <type_traits>
#include <unordered_map>

#include <fmt/format.h>

#include "node/protocol/node_faults.h"
#include "orchestrator/evidence/decode.h"
#include "orchestrator/evidence/fields.h"
#include "orchestrator/evidence/format.h"
#include "orchestrator/evidence/run_lines.h"
#include "proxy/wire/json.h"

namespace evidence {
namespace {

using proxy::JsonLine;

// ---- Values ----

template <class Values, class Name>
void write_array(JsonLine& line, std::string_view field, const Values& values, Name&& name) {
  line.begin_array(field);
  for (const auto& value : values)
    line.element(name(value));
  line.end_array();
}

void write_nodes(JsonLine& line, std::string_view field, const std::vector<NodeId>& nodes) {
  write_array(line, field, nodes, [](NodeId node) { return node::node_name(node); });
}

proxy::Address address_from(Fields& f, std::string_view name, std::string_view field) {
  const auto address = proxy::node_from(name);
  if (!address) f.fail(fmt::format("{} is neither a node nor the clients", field));
  return address.value_or(proxy::Address{});
}

std::vector<proxy::Address> read_addresses(Fields& f, std::string_view field) {
  std::vector<proxy::Address> addresses;
  if (!f.has(field)) return addresses;
  for (const std::string& name : f.texts(field))
    addresses.push_back(address_from(f, name, field));
  return addresses;
}

// ---- Faults ----

// The fields of a line as squall::read_parameters() wants them. No check depends on the parameters,
// so a missing one gets its default.
class ParameterFields {
 public:
  explicit ParameterFields(Fields& fields) : fields_(fields) {}

  bool has(std::string_view key) const { return fields_.has(key); }
  double decimal(std::string_view key) { return has(key) ? fields_.real(key) : 0; }
  std::int64_t integer(std::string_view key) { return has(key) ? fields_.integer(key) : 0; }
  std::uint64_t number(std::string_view key) { return has(key) ? fields_.number(key) : 0; }
  std::string text(std::string_view key) { return fields_.text(key); }
  void fail(std::string problem) { fields_.fail(std::move(problem)); }

 private:
  Fields& fields_;
};

proxy::Match read_match(Fields& f) {
  ParameterFields parameters(f);
  proxy::Match match{read_addresses(f, "src"),
                     read_addresses(f, "dst"),
                     {},
                     squall::read_parameters<proxy::Selection>(parameters)};
  if (f.has("messages")) {
    for (const std::string& word : f.texts("messages")) {
      const auto name = proxy::message_name_from(word);
      if (!name) f.fail(fmt::format("messages has no type '{}'", word));
      match.selection.messages.push_back(name.value_or(proxy::MessageName{}));
    }
  }
  if (!f.has("links")) return match;
  for (json::JsonValue v = f.array("links").first(); v; v = v.next()) {
    const json::JsonValue src = v.first();
    const auto address = [&](json::JsonValue value, std::string_view end) {
      return address_from(f, value.text().value_or(""), end);
    };
    match.links.push_back(
        {address(src, "the source of a link"), address(src.next(), "the destination of a link")});
  }
  return match;
}

// ---- Events ----

void write_promises(JsonLine& line, const node::Promises& promises) {
  line.begin_object("promises")
      .field("fresh_reads", promises.fresh_reads)
      .field("fresh_set_reads", promises.fresh_set_reads)
      .field("survives_power_loss", promises.survives_power_loss)
      .field("survives_failover", promises.survives_failover)
      .field("writes_once", promises.writes_once)
      .field("isolation",
             words_of(promises.isolation).at(static_cast<std::size_t>(promises.isolation)))
      .field("events", words_of(promises.events).at(static_cast<std::size_t>(promises.events)));
  if (!promises.departs_from.empty())
    write_array(line, "departs_from", promises.departs_from, std::identity{});
  if (!promises.judged_by_experiment.empty())
    write_array(line, "judged_by_experiment", promises.judged_by_experiment, std::identity{});
  if (!promises.undecided_by_experiment.empty())
    write_array(line, "undecided_by_experiment", promises.undecided_by_experiment, std::identity{});
  if (promises.leaves_syncs_to_other_runs) line.field("leaves_syncs_to_other_runs", true);
  for (const auto& [key, flag] : node::kPromisedFlags)
    if (promises.*flag) line.field(key, true);
  if (!promises.fresh_fetches) line.field("fresh_fetches", false);
  if (promises.addresses_are_reused) line.field("addresses_are_reused", true);
  if (promises.clients_are_pinned) line.field("clients_are_pinned", true);
  if (promises.draws_own_timeouts) line.field("draws_own_timeouts", true);
  if (promises.own_election_timeout.count() > 0)
    line.field("own_election_timeout_us", promises.own_election_timeout.count());
  if (promises.majority_serves) line.field("majority_serves", true);
  if (promises.majority_may_serve) line.field("majority_may_serve", true);
  if (promises.members_may_change) line.field("members_may_change", true);
  if (!promises.survives_recovery) line.field("survives_recovery", false);
  for (const auto& [key, time] : node::kPromisedTimes) {
    if (promises.*time != node::Promises{}.*time)
      line.field(std::string(key) + "_us", (promises.*time).count());
  }
  line.end_object();
}
template <class Level>
Level read_level(Fields& f, std::string_view name) {
  const auto words = words_of(Level{});
  const auto* found = std::find(words.begin(), words.end(), f.view(name));
  if (found != words.end()) return static_cast<Level>(found - words.begin());
  f.fail(fmt::format("the promise of {} is unknown", name));
  return {};
}
node::Promises read_promises(Fields&& f) {
  node::Promises promises{
      .fresh_reads = f.flag("fresh_reads"),
      .fresh_set_reads = f.flag("fresh_set_reads"),
      .survives_power_loss = f.flag("survives_power_loss"),
      .survives_failover = f.flag("survives_failover"),
      .writes_once = f.flag("writes_once"),
      .isolation = read_level<node::Isolation>(f, "isolation"),
      .events = read_level<node::Delivery>(f, "events"),
      .survives_recovery = !f.has("survives_recovery") || f.flag("survives_recovery")};
  for (const auto& [key, time] : node::kPromisedTimes) {
    if (const std::string name = std::string(key) + "_us"; f.has(name))
      promises.*time = f.time(name);
  }
  if (f.has("departs_from")) promises.departs_from = f.texts("departs_from");
  if (f.has("judged_by_experiment"))
    promises.judged_by_experiment = f.texts("judged_by_experiment");
  if (f.has("undecided_by_experiment"))
    promises.undecided_by_experiment = f.texts("undecided_by_experiment");
  promises.leaves_syncs_to_other_runs =
      f.has("leaves_syncs_to_other_runs") && f.flag("leaves_syncs_to_other_runs");
  for (const auto& [key, flag] : node::kPromisedFlags)
    promises.*flag = f.has(key) && f.flag(key);
  promises.fresh_fetches = !f.has("fresh_fetches") || f.flag("fresh_fetches");
  promises.addresses_are_reused = f.has("addresses_are_reused") && f.flag("addresses_are_reused");
  promises.clients_are_pinned = f.has("clients_are_pinned") && f.flag("clients_are_pinned");
  promises.draws_own_timeouts = f.has("draws_own_timeouts") && f.flag("draws_own_timeouts");
  if (f.has("own_election_timeout_us"))
    promises.own_election_timeout = f.time("own_election_timeout_us");
  promises.majority_serves = f.has("majority_serves") && f.flag("majority_serves");
  promises.majority_may_serve = f.has("majority_may_serve") && f.flag("majority_may_serve");
  promises.members_may_change = f.has("members_may_change") && f.flag("members_may_change");
  return promises;
}

void write(JsonLine& line, const RunStarted& e) {
  line.field("format", kFormatVersion)
      .field("scenario", e.scenario)
      .field("seed", e.seed)
      .field("cluster", e.cluster)
      .field("nodes", e.nodes)
      .field("kind", e.kind)
      .field("run_again", e.run_again)
      .field("commit", e.commit);
  if (!e.system.empty()) line.field("system", e.system);
  if (e.offered) {
    write_array(line, "offers", *e.offered, [](const std::string& name) { return name; });
  }
  if (e.checks) {
    write_array(line, "checks", *e.checks, [](const std::string& name) { return name; });
  }
  if (!e.workload.empty()) line.field("workload", e.workload);
  if (e.promises != node::Promises{}) write_promises(line, e.promises);
  if (!e.takes_requests) line.field("takes_requests", false);
  if (!e.points.empty())
    write_array(line, "points", e.points, [](const std::string& id) { return id; });
  if (!e.clients_at.empty()) write_array(line, "clients_at", e.clients_at, node::node_name);
}
void read(Fields& f, RunStarted& e) {
  e.scenario = f.text("scenario");
  e.seed = f.number("seed");
  e.cluster = f.text("cluster");
  e.nodes = f.small("nodes");
  if (f.has("kind")) e.kind = f.text("kind");
  if (f.has("run_again")) e.run_again = f.text("run_again");
  if (f.has("commit")) e.commit = f.text("commit");
  if (f.has("system")) e.system = f.text("system");
  if (f.has("offers")) e.offered = f.texts("offers");
  if (f.has("checks")) e.checks = f.texts("checks");
  if (f.has("workload")) e.workload = f.text("workload");
  if (f.has("promises")) e.promises = read_promises(f.nested("promises"));
  if (f.has("takes_requests")) e.takes_requests = f.flag("takes_requests");
  if (f.has("points")) e.points = f.texts("points");
  if (f.has("clients_at")) e.clients_at = f.nodes("clients_at");
}

template <class Event>
void write_incarnation(JsonLine& line, const Event& e) {
  line.field("node", node::node_name(e.node)).field("inc", e.incarnation);
}
template <class Event>
void read_incarnation(Fields& f, Event& e) {
  e.node = f.node("node");
  e.incarnation = f.small("inc");
}

void write(JsonLine& line, const NodeStarted& e) {
  write_incarnation(line, e);
  if (!e.address.empty()) line.field("address", e.address);
}
void read(Fields& f, NodeStarted& e) {
  read_incarnation(f, e);
  if (f.has("address")) e.address = f.text("address");
}

void write(JsonLine& line, const NodeReady& e) {
  write_incarnation(line, e);
  line.field("pid", e.pid);
}
void read(Fields& f, NodeReady& e) {
  read_incarnation(f, e);
  if (f.has("pid")) e.pid = f.integer("pid");
}

void write(JsonLine& line, const NodeKilled& e) {
  write_incarnation(line, e);
  if (e.how != node::ProcessEnd::killed) line.field("how", squall::json_value(e.how));
}
void read(Fields& f, NodeKilled& e) {
  read_incarnation(f, e);
  if (f.has("how")) squall::read_value(f, "how", e.how);
}

void write(JsonLine& line, const NodeExited& e) {
  write_incarnation(line, e);
  line.field("expected", e.expected)
      .field("exit_code", e.exit_code)
      .field("signal", e.signal)
      .field("reason", e.reason)
      .field("identity", e.identity)
      .field("livelock", e.in_livelock);
  if (e.hung) line.field("hung", true);
  if (e.crashed) line.field("crashed", true);
  if (e.disk != node::DiskExcuse::none) line.field("disk", squall::json_value(e.disk));
}
void read(Fields& f, NodeExited& e) {
  read_incarnation(f, e);
  e.expected = f.flag("expected");
  if (f.has("exit_code")) e.exit_code = static_cast<int>(f.integer("exit_code"));
  if (f.has("signal")) e.signal = static_cast<int>(f.integer("signal"));
  if (f.has("reason")) e.reason = f.text("reason");
  if (f.has("crashed")) e.crashed = f.flag("crashed");
  if (f.has("identity")) e.identity = f.text("identity");
  e.in_livelock = f.has("livelock") && f.flag("livelock");
  if (f.has("hung")) e.hung = f.flag("hung");
  if (f.has("disk")) squall::read_value(f, "disk", e.disk);
}

void write(JsonLine& line, const DiskEvent& e) {
  line.field("node", node::node_name(e.node))
      .field("effect", squall::json_value(e.report.effect))
      .field("call", squall::json_value(e.report.call))
      .field("file", e.report.file)
      .field("text", e.report.text);
  if (e.may_not_match) line.field("may_not_match", true);
}
void read(Fields& f, DiskEvent& e) {
  e.node = f.node("node");
  squall::read_value(f, "effect", e.report.effect);
  squall::read_value(f, "call", e.report.call);
  e.report.file = f.text("file");
  e.report.text = f.text("text");
  if (f.has("may_not_match")) e.may_not_match = f.flag("may_not_match");
}

void write(JsonLine& line, const StepFired& e) {
  line.field("number", e.number).field("text", e.text).field("moves_leader", e.moves_leader);
}
void read(Fields& f, StepFired& e) {
  e.number = static_cast<int>(f.integer("number"));
  e.text = f.text("text");
  e.moves_leader = f.has("moves_leader") && f.flag("moves_leader");
}

void write(JsonLine& line, const Decided& e) {
  line.field("number", e.number).field("text", e.text);
}
void read(Fields& f, Decided& e) {
  e.number = static_cast<int>(f.integer("number"));
  e.text = f.text("text");
}

void write(JsonLine& line, const TargetResolved& e) {
  line.field("number", e.number).field("word", e.word);
  write_nodes(line, "nodes", e.nodes);
  if (e.is_guessed) line.field("guessed", true);
}
void read(Fields& f, TargetResolved& e) {
  if (f.has("number")) e.number = static_cast<int>(f.integer("number"));
  e.word = f.text("word");
  e.nodes = f.nodes("nodes");
  e.is_guessed = f.has("guessed") && f.flag("guessed");
}

void write(JsonLine& line, const FaultStarted& e) {
  line.field("id", e.id).field("fault", e.fault);
  write_nodes(line, "targets", e.targets);
  if (!e.process.empty()) line.field("process", e.process);
  if (!e.action.empty()) line.field("action", e.action);
  if (e.backed_up_at != Time{}) line.field("backed_up_us", e.backed_up_at.count());
  if (e.is_freeze) line.field("freeze", true);
  if (e.swizzle_phase > 0) line.field("swizzle_phase", e.swizzle_phase);
  if (e.rule) {
    line.field("may_not_match", e.may_not_match);
    proxy::append_rule(line, *e.rule);
  }
  const squall::FaultTraits traits = e.traits();
  if (traits.acts_on == squall::ActsOn::connections) line.field("may_not_match", e.may_not_match);
  if (!e.machine) return;
  if (traits.touches_disk() || traits.acts_on == squall::ActsOn::names || e.may_not_match)
    line.field("may_not_match", e.may_not_match);
  std::visit([&](const auto& fault) { squall::append_parameters(line, fault); }, *e.machine);
}
void read(Fields& f, FaultStarted& e) {
  e.id = f.text("id");
  e.fault = f.text("fault");
  if (f.has("targets")) e.targets = f.nodes("targets");
  if (f.has("process")) e.process = f.text("process");
  if (f.has("backed_up_us")) e.backed_up_at = f.time("backed_up_us");
  if (f.has("action")) e.action = f.text("action");
  e.is_freeze = f.has("freeze") && f.flag("freeze");
  if (f.has("swizzle_phase")) e.swizzle_phase = f.number("swizzle_phase");
  if (f.has("may_not_match")) e.may_not_match = f.flag("may_not_match");
  ParameterFields parameters(f);
  if (auto fault = squall::read_fault<proxy::Fault>(parameters, e.fault)) {
    e.rule = proxy::Rule{e.id, read_match(f), *fault};
  } else {
    e.machine = squall::read_fault<node::MachineFault>(parameters, e.fault);
  }
}

void write(JsonLine& line, const FaultEnded& e) {
  line.field("id", e.id);
  if (!e.error.empty()) line.field("error", e.error);
  if (e.misaimed) line.field("misaimed", true);
}
void read(Fields& f, FaultEnded& e) {
  e.id = f.text("id");
  if (f.has("error")) e.error = f.text("error");
  e.misaimed = f.has("misaimed") && f.flag("misaimed");
}

constexpr std::array<std::string_view, 3> kAbout{"time", "safety", "scenario"};

void write(JsonLine& line, const Expectation& e) {
  line.field("number", e.number)
      .field("text", e.text)
      .field("met", e.met)
      .field("observed", e.observed)
      .field("about", kAbout.at(static_cast<std::size_t>(e.about)));
  if (!e.identity.empty()) line.field("identity", e.identity);
  if (!e.rule.empty()) line.field("rule", e.rule).field("node", node::node_name(e.node));
  if (e.span_us != 0) line.field("span_us", e.span_us);
  if (e.is_premise) line.field("premise", true);
  if (e.is_undecided) line.field("undecided", true);
}
void read(Fields& f, Expectation& e) {
  e.is_premise = f.has("premise") && f.flag("premise");
  e.is_undecided = f.has("undecided") && f.flag("undecided");
  if (f.has("number")) e.number = static_cast<int>(f.integer("number"));
  e.text = f.text("text");
  e.met = f.flag("met");
  if (f.has("span_us")) e.span_us = f.integer("span_us");
  e.observed = f.text("observed");
  if (f.has("identity")) e.identity = f.text("identity");
  if (f.has("rule")) e.rule = f.text("rule");
  if (f.has("rule")) e.node = f.node("node");
  const auto* about = std::find(kAbout.begin(), kAbout.end(), f.view("about"));
  if (about == kAbout.end()) return f.fail("about is neither time, safety nor scenario");
  e.about = static_cast<Expectation::About>(about - kAbout.begin());
}

void write(JsonLine& line, const Finishing& e) {
  line.field("converge", e.converge);
}
void read(Fields& f, Finishing& e) {
  e.converge = f.flag("converge");
}

void write(JsonLine& line, const ProbeCommitted& e) {
  line.field("log_index", e.log_index.value);
}
void read(Fields& f, ProbeCommitted& e) {
  e.log_index = f.index("log_index");
}

void write(JsonLine& line, const Converged& e) {
  line.field("log_index", e.log_index.value).field("digest", fmt::format("{:016x}", e.digest));
  if (!e.nodes.empty()) write_array(line, "nodes", e.nodes, node::node_name);
}
void read(Fields& f, Converged& e) {
  if (f.has("nodes")) e.nodes = f.nodes("nodes");
  e.log_index = f.index("log_index");
  e.digest = f.digest("digest");
}

void write(JsonLine& line, const NotConverged& e) {
  line.field("observed", e.observed).field("catching_up", e.catching_up);
  if (e.damaged) line.field("damaged", true);
}
void read(Fields& f, NotConverged& e) {
  e.observed = f.text("observed");
  if (f.has("catching_up")) e.catching_up = f.flag("catching_up");
  if (f.has("damaged")) e.damaged = f.flag("damaged");
}

void write(JsonLine& line, const Stalled& e) {
  line.field("late_us", e.late_us);
  if (e.span_us != 0) line.field("span_us", e.span_us);
}
void read(Fields& f, Stalled& e) {
  e.late_us = f.integer("late_us");
  if (f.has("span_us")) e.span_us = f.integer("span_us");
}

void write(JsonLine& line, const AnsweredLate& e) {
  line.field("node", node::node_name(e.node)).field("client", e.client);
  line.field("reads", e.served == AnsweredLate::Served::read);
  if (!e.queue_class.empty()) line.field("class", e.queue_class);
}
void read(Fields& f, AnsweredLate& e) {
  e.node = f.node("node");
  e.client = f.text("client");
  if (f.has("reads") && f.flag("reads")) e.served = AnsweredLate::Served::read;
  if (f.has("class")) e.queue_class = f.text("class");
}

void write(JsonLine& line, const RepliedUnclearly& e) {
  line.field("request", e.reply.request).field("condition", e.reply.condition);
  line.field("advice", e.reply.advice).field("doubt", squall::json_value(e.reply.doubt));
  line.field("count", e.count).field("last_us", e.last_at.count());
}
void read(Fields& f, RepliedUnclearly& e) {
  e = {{f.text("request"), f.text("condition"), f.text("advice")},
       f.number("count"),
       f.time("last_us")};
  squall::read_value(f, "doubt", e.reply.doubt);
}

void write(JsonLine& line, const ServiceProbed& e) {
  line.field("reads", e.reads).field("asked_us", e.asked_at.count()).field("served", e.served);
  if (e.node != raft::NodeId{}) line.field("node", node::node_name(e.node));
}
void read(Fields& f, ServiceProbed& e) {
  e = {f.flag("reads"), f.time("asked_us"), f.flag("served")};
  if (f.has("node")) e.node = f.node("node");
}

void write(JsonLine& line, const LimitExtended& e) {
  line.field("node", node::node_name(e.node)).field("rule", e.rule);
}
void read(Fields& f, LimitExtended& e) {
  e = {f.node("node"), f.text("rule")};
}

void write(JsonLine& line, const TestEvent& e) {
  line.field("command", e.command)
      .field("number", e.report.id)
      .field("what", squall::json_value(e.report.what));
  if (const node::TestCase& test = e.report.test; e.report.what == node::TestNews::case_ended)
    line.field("name", test.name)
        .field("outcome", name_of(test.outcome))
        .field("output", test.output);
  if (e.report.test.took_us > 0) line.field("took_us", e.report.test.took_us);
  if (e.report.test.ended_us > 0) line.field("ended_us", e.report.test.ended_us);
  if (e.report.test.is_retry) line.field("retry", true);
  if (e.report.idle_us > 0) line.field("idle_us", e.report.idle_us);
  if (e.report.reached_no_node) line.field("reached_no_node", true);
  if (!e.report.assertion.empty()) line.field("assertion", e.report.assertion);
  if (!e.report.text.empty()) line.field("text", e.report.text);
}
void read(Fields& f, TestEvent& e) {
  e.command = f.text("command");
  e.report.id = f.number("number");
  squall::read_value(f, "what", e.report.what);
  if (e.report.what == node::TestNews::case_ended) {
    e.report.test = {.name = f.text("name"), .output = f.text("output")};
    squall::read_value(f, "outcome", e.report.test.outcome);
    if (f.has("took_us")) e.report.test.took_us = f.number("took_us");
    if (f.has("ended_us")) e.report.test.ended_us = f.number("ended_us");
    e.report.test.is_retry = f.has("retry") && f.flag("retry");
  }
  if (f.has("idle_us")) e.report.idle_us = f.number("idle_us");
  e.report.reached_no_node = f.has("reached_no_node") && f.flag("reached_no_node");
  if (f.has("assertion")) e.report.assertion = f.text("assertion");
  if (f.has("text")) e.report.text = f.text("text");
}

void write(JsonLine& line, const RunEnded& e) {
  line.field("reason", name_of(e.reason));
}
void read(Fields& f, RunEnded& e) {
  using Reason = RunEnded::Reason;
  constexpr std::array kReasons{Reason::completed, Reason::expectation_failed, Reason::node_exited,
                                Reason::violation, Reason::time_limit,         Reason::interrupted};
  const std::string_view name = f.view("reason");
  const auto* reason = std::find_if(kReasons.begin(), kReasons.end(),
                                    [&](Reason one) { return name == name_of(one); });
  if (reason == kReasons.end()) {
    f.fail(fmt::format("reason '{}' is unknown", name));
  } else {
    e.reason = *reason;
  }
}

void write(JsonLine& line, const LogsClosed& e) {
  line.begin_object("lines");
  for (const auto& [file, lines] : e.lines)
    line.field(file, lines);
  line.end_object();
}
void read(Fields& f, LogsClosed& e) {
  f.each_field("lines", [&e](std::string_view file, Fields& lines) {
    e.lines[std::string(file)] = lines.next_number(file);
  });
}

using Readers = std::unordered_map<std::string_view, void (*)(Fields&, FaultEvent::Detail&)>;

template <class... Events>
Readers readers_of(std::type_identity<std::variant<Events...>>) {
  return {{Events::kName,
           [](Fields& f, FaultEvent::Detail& detail) { read(f, detail.emplace<Events>()); }}...};
}

const Readers& readers() {
  static const Readers all = readers_of(std::type_identity<FaultEvent::Detail::Variant>());
  return all;
}

}  // namespace

const char* name_of(RunEnded::Reason reason) {
  switch (reason) {
    case RunEnded::Reason::completed:
      return "completed";
    case RunEnded::Reason::expectation_failed:
      return "expectation_failed";
    case RunEnded::Reason::node_exited:
      return "node_exited";
    case RunEnded::Reason::violation:
      return "violation";
    case RunEnded::Reason::time_limit:
      return "time_limit";
    case RunEnded::Reason::interrupted:
      return "interrupted";
  }
  return "";
}

std::string FaultStarted::word() const {
  if (swizzle_phase > 0) return "swizzle";
  return is_freeze ? std::string(node::FreezeTimers::kName) : fault;
}

squall::FaultTraits FaultStarted::traits() const {
  constexpr squall::FaultTraits kOfUnknownFault{
      squall::ActsOn::process, squall::Lasts::until_healed, squall::NodeImpact::none,
      squall::FaultNeed::nothing};
  if (rule) return squall::traits_of(rule->fault);
  return node::traits_of_node_fault(fault).value_or(kOfUnknownFault);
}

const std::vector<proxy::Link>& FaultStarted::cut() const {
  static const std::vector<proxy::Link> none;
  return rule && std::holds_alternative<proxy::Partition>(rule->fault) ? rule->match.links : none;
}

void append_line(std::string& out, const FaultEvent::Detail& event, Time at,
                 raft::Duration wall_offset) {
  JsonLine line(out);
  line.utc("time", at + wall_offset).field("mono_us", at.count());
  std::visit(
      [&](const auto& detail) {
        line.field("event", detail.kName);
        write(line, detail);
      },
      event);
  line.end_line();
}

squall::Result<void> decode(const json::JsonRecord& line, FaultEvent& event) {
  Fields f(line.root());
  event.at = f.time("mono_us");
  event.name = f.text("event");
  const auto reader = readers().find(event.name);
  if (reader == readers().end()) return unknown_event(event.name);
  reader->second(f, event.detail);
  return f.result();
}

std::vector<std::string_view> names_of_fault_events() {
  std::vector<std::string_view> names;
  for (const auto& [name, reader] : readers())
    names.push_back(name);
  return names;
}

unsigned RunStarted::offers() const {
  if (!offered) return kind.empty() || is_squall_node() ? offer::kAll : offer::kRequests;
  unsigned bits = takes_requests ? offer::kRequests : 0;
  unsigned bit = 1;
  for (const char* word : {"roles", "applied", "commits", "causes", "store", "sessions", "creates",
                           "replicas", "terms", "wire"}) {
    if (std::find(offered->begin(), offered->end(), word) != offered->end()) bits |= bit;
    bit *= 2;
  }
  if (std::ranges::count(*offered, "packets") > 0) bits |= offer::kPackets;
  return bits;
}

}  // namespace evidence
