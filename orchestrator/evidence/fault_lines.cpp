// SPDX-License-Identifier: Apache-2.0
// The lines of faults.jsonl: for each event the list of its fields, from which it is written and
// read. Fields that no check depends on may be missing when read.
#include <algorithm>
#include <array>
#include <string_view>
#include <type_traits>
#include <unordered_map>

#include <fmt/format.h>

#include "node/protocol/node_faults.h"
#include "orchestrator/evidence/decode.h"
#include "orchestrator/evidence/field_list.h"
#include "orchestrator/evidence/fields.h"
#include "orchestrator/evidence/format.h"
#include "orchestrator/evidence/run_lines.h"
#include "proxy/wire/json.h"

namespace evidence {
namespace {

using proxy::JsonLine;

// ---- Values ----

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

void list_fields(auto& line, MaybeConst<node::Terms> auto& terms) {
  auto& [e, circumstances, experiments] = terms;
  line.required("fresh_reads", e.fresh_reads);
  line.required("fresh_set_reads", e.fresh_set_reads);
  line.required("survives_power_loss", e.survives_power_loss);
  line.required("survives_failover", e.survives_failover);
  line.required("writes_once", e.writes_once);
  line.word("isolation", e.isolation, words_of(e.isolation), "the promise of isolation is unknown");
  line.word("events", e.events, words_of(e.events), "the promise of events is unknown");
  line.unless_default("departs_from", e.departs_from);
  line.unless_default("judged_by_experiment", experiments.harmless);
  line.unless_default("undecided_by_experiment", experiments.undecided);
  line.unless_default("leaves_syncs_to_other_runs", experiments.leaves_syncs_to_other_runs);
  for (const auto& [key, flag] : node::kPromisedFlags)
    line.unless_default(key, e.*flag);
  line.unless_default("fresh_fetches", e.fresh_fetches, true);
  line.unless_default("addresses_are_reused", circumstances.addresses_are_reused);
  line.unless_default("clients_are_pinned", circumstances.clients_are_pinned);
  line.unless_default("draws_own_timeouts", circumstances.draws_own_timeouts);
  line.unless_default("own_election_timeout_us", circumstances.own_election_timeout);
  line.unless_default("majority_serves", circumstances.majority_serves);
  line.unless_default("majority_may_serve", circumstances.majority_may_serve);
  line.unless_default("members_may_change", circumstances.members_may_change);
  line.unless_default("survives_recovery", circumstances.survives_recovery, true);
  for (const auto& [key, time] : node::kPromisedTimes)
    line.unless_default(std::string(key) + "_us", e.*time, node::Promises{}.*time);
}

void list_promises(FieldWriter& line, const node::Terms& terms) {
  if (terms == node::Terms{}) return;
  line.json.begin_object("promises");
  list_fields(line, terms);
  line.json.end_object();
}
void list_promises(FieldReader& line, node::Terms& terms) {
  if (!line.f.has("promises")) return;
  Fields nested = line.f.nested("promises");
  FieldReader reader{nested};
  list_fields(reader, terms);
}

void list_fields(auto& line, MaybeConst<RunStarted> auto& e) {
  if constexpr (kIsWriter<decltype(line)>) line.required("format", kFormatVersion);
  line.required("scenario", e.scenario);
  line.required("seed", e.seed);
  line.required("cluster", e.cluster);
  line.required("nodes", e.nodes);
  line.optional("kind", e.kind);
  line.optional("run_again", e.run_again);
  line.optional("commit", e.commit);
  line.unless_default("system", e.system);
  line.unless_default("offers", e.offered);
  line.unless_default("checks", e.checks);
  line.unless_default("workload", e.workload);
  list_promises(line, e.terms);
  line.unless_default("takes_requests", e.takes_requests, true);
  line.unless_default("points", e.points);
  line.unless_default("clients_at", e.clients_at);
  line.unless_default("settings", e.settings);
}

void list_fields(auto& line, MaybeConst<NodeStarted> auto& e) {
  line.required("node", e.node);
  line.required("inc", e.incarnation);
  line.unless_default("address", e.address);
}

void list_fields(auto& line, MaybeConst<NodeReady> auto& e) {
  line.required("node", e.node);
  line.required("inc", e.incarnation);
  line.optional("pid", e.pid);
}

void list_fields(auto& line, MaybeConst<NodeKilled> auto& e) {
  line.required("node", e.node);
  line.required("inc", e.incarnation);
  line.unless_default("how", e.how, node::ProcessEnd::killed);
}

void list_fields(auto& line, MaybeConst<NodeExited> auto& e) {
  line.required("node", e.node);
  line.required("inc", e.incarnation);
  line.required("expected", e.expected);
  line.optional("exit_code", e.exit_code);
  line.optional("signal", e.signal);
  line.optional("reason", e.reason);
  line.optional("identity", e.identity);
  line.optional("livelock", e.in_livelock);
  line.unless_default("hung", e.hung);
  line.unless_default("crashed", e.crashed);
  line.unless_default("disk", e.disk, node::DiskExcuse::none);
}

void list_fields(auto& line, MaybeConst<DiskEvent> auto& e) {
  line.required("node", e.node);
  line.required("effect", e.report.effect);
  line.required("call", e.report.call);
  line.required("file", e.report.file);
  line.required("text", e.report.text);
  line.unless_default("may_not_match", e.may_not_match);
}

void list_fields(auto& line, MaybeConst<StepFired> auto& e) {
  line.required("number", e.number);
  line.required("text", e.text);
  line.optional("moves_leader", e.moves_leader);
}

void list_fields(auto& line, MaybeConst<Decided> auto& e) {
  line.required("number", e.number);
  line.required("text", e.text);
}

void list_fields(auto& line, MaybeConst<TargetResolved> auto& e) {
  line.optional("number", e.number);
  line.required("word", e.word);
  line.required("nodes", e.nodes);
  line.unless_default("guessed", e.is_guessed);
}

void list_parameters(FieldWriter& writer, const FaultStarted& e) {
  JsonLine& line = writer.json;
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
void list_parameters(FieldReader& reader, FaultStarted& e) {
  reader.optional("may_not_match", e.may_not_match);
  Fields& f = reader.f;
  ParameterFields parameters(f);
  if (auto fault = squall::read_fault<proxy::Fault>(parameters, e.fault)) {
    e.rule = proxy::Rule{e.id, read_match(f), *fault};
  } else {
    e.machine = squall::read_fault<node::MachineFault>(parameters, e.fault);
  }
}

void list_fields(auto& line, MaybeConst<FaultStarted> auto& e) {
  line.required("id", e.id);
  line.required("fault", e.fault);
  line.optional("targets", e.targets);
  line.unless_default("process", e.process);
  line.unless_default("action", e.action);
  line.unless_default("backed_up_us", e.backed_up_at);
  line.unless_default("freeze", e.is_freeze);
  line.unless_default("swizzle_phase", e.swizzle_phase);
  list_parameters(line, e);
}

void list_fields(auto& line, MaybeConst<FaultEnded> auto& e) {
  line.required("id", e.id);
  line.unless_default("error", e.error);
  line.unless_default("misaimed", e.misaimed);
}

constexpr std::array<std::string_view, 3> kAbout{"time", "safety", "scenario"};

void list_fields(auto& line, MaybeConst<Expectation> auto& e) {
  line.optional("number", e.number);
  line.required("text", e.text);
  line.required("met", e.met);
  line.required("observed", e.observed);
  line.word("about", e.about, kAbout, "about is neither time, safety nor scenario");
  line.unless_default("identity", e.identity);
  line.unless_default("rule", e.rule);
  if (!e.rule.empty()) line.required("node", e.node);
  line.unless_default("span_us", e.span_us);
  line.unless_default("premise", e.is_premise);
  line.unless_default("undecided", e.is_undecided);
  line.unless_default("history_lines", e.history_lines);
}

void list_fields(auto& line, MaybeConst<Finishing> auto& e) {
  line.required("converge", e.converge);
}

void list_fields(auto& line, MaybeConst<ProbeCommitted> auto& e) {
  line.required("log_index", e.log_index);
}

void list_fields(auto& line, MaybeConst<Converged> auto& e) {
  line.required("log_index", e.log_index);
  if constexpr (kIsWriter<decltype(line)>) {
    line.required("digest", fmt::format("{:016x}", e.digest));
  } else {
    e.digest = line.f.digest("digest");
  }
  line.unless_default("nodes", e.nodes);
}

void list_fields(auto& line, MaybeConst<NotConverged> auto& e) {
  line.required("observed", e.observed);
  line.optional("catching_up", e.catching_up);
  line.unless_default("damaged", e.damaged);
}

void list_fields(auto& line, MaybeConst<Stalled> auto& e) {
  line.required("late_us", e.late_us);
  line.unless_default("span_us", e.span_us);
}

void list_fields(auto& line, MaybeConst<AnsweredLate> auto& e) {
  line.required("node", e.node);
  line.required("client", e.client);
  bool reads = e.served == AnsweredLate::Served::read;
  line.optional("reads", reads);
  if constexpr (!kIsWriter<decltype(line)>) {
    if (reads) e.served = AnsweredLate::Served::read;
  }
  line.unless_default("class", e.queue_class);
}

void list_fields(auto& line, MaybeConst<RepliedUnclearly> auto& e) {
  line.required("request", e.reply.request);
  line.required("condition", e.reply.condition);
  line.required("advice", e.reply.advice);
  line.required("doubt", e.reply.doubt);
  line.required("count", e.count);
  line.required("last_us", e.last_at);
}

void list_fields(auto& line, MaybeConst<ServiceProbed> auto& e) {
  line.required("reads", e.reads);
  line.required("asked_us", e.asked_at);
  line.required("served", e.served);
  line.unless_default("node", e.node);
}

void list_fields(auto& line, MaybeConst<LimitExtended> auto& e) {
  line.required("node", e.node);
  line.required("rule", e.rule);
}

void list_fields(auto& line, MaybeConst<LeftUnchecked> auto& e) {
  line.required("rule", e.rule);
  line.required("reason", e.reason);
}

void list_fields(auto& line, MaybeConst<TestEvent> auto& e) {
  line.required("command", e.command);
  line.required("number", e.report.id);
  line.required("what", e.report.what);
  const bool ends_case = e.report.what == node::TestNews::case_ended;
  if (ends_case) {
    line.required("name", e.report.test.name);
    line.required("outcome", e.report.test.outcome);
    line.required("output", e.report.test.output);
  }
  if (node::is_about_step(e.report.what)) line.unless_default("name", e.report.test.name);
  if (ends_case || kIsWriter<decltype(line)>) {
    line.unless_default("took_us", e.report.test.took_us);
    line.unless_default("ended_us", e.report.test.ended_us);
    line.unless_default("retry", e.report.test.is_retry);
  }
  line.unless_default("idle_us", e.report.idle_us);
  line.unless_default("reached_no_node", e.report.reached_no_node);
  line.unless_default("assertion", e.report.assertion);
  line.unless_default("text", e.report.text);
}

constexpr std::array kEndReasons{"completed", "expectation_failed", "node_exited",
                                 "violation", "time_limit",         "interrupted"};

void list_fields(auto& line, MaybeConst<RunEnded> auto& e) {
  line.word("reason", e.reason, kEndReasons, "reason '{}' is unknown");
}

void list_fields(FieldWriter& line, const LogsClosed& e) {
  line.json.begin_object("lines");
  for (const auto& [file, lines] : e.lines)
    line.required(file, lines);
  line.json.end_object();
}
void list_fields(FieldReader& line, LogsClosed& e) {
  line.f.each_field("lines", [&e](std::string_view file, Fields& lines) {
    e.lines[std::string(file)] = lines.next_number(file);
  });
}

using Readers = std::unordered_map<std::string_view, void (*)(FieldReader&, FaultEvent::Detail&)>;

template <class... Events>
Readers readers_of(std::type_identity<std::variant<Events...>>) {
  return {{Events::kName, [](FieldReader& line, FaultEvent::Detail& detail) {
             list_fields(line, detail.emplace<Events>());
           }}...};
}

const Readers& readers() {
  static const Readers all = readers_of(std::type_identity<FaultEvent::Detail::Variant>());
  return all;
}

}  // namespace

const char* name_of(RunEnded::Reason reason) {
  return kEndReasons.at(static_cast<std::size_t>(reason));
}

std::string FaultStarted::word() const {
  if (swizzle_phase > 0) return "swizzle";
  return is_freeze ? std::string(node::FreezeTimers::kName) : fault;
}

squall::FaultTraits FaultStarted::traits() const {
  constexpr squall::FaultTraits kOfUnknownFault{squall::ActsOn::process,
                                                squall::Lasts::until_healed,
                                                squall::NodeImpact::none,
                                                squall::FaultNeed::nothing,
                                                {}};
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
        FieldWriter writer{line};
        list_fields(writer, detail);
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
  FieldReader fields{f};
  reader->second(fields, event.detail);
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
