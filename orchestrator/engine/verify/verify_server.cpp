// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <cstdlib>
#include <map>
#include <memory>
#include <sstream>
#include <system_error>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "node/client/reply_shapes.h"
#include "node/rpc/survey.h"
#include "orchestrator/cluster/interrupts.h"
#include "orchestrator/engine/kinds/baseline_run.h"
#include "orchestrator/engine/kinds/surveyed_kind.h"
#include "orchestrator/engine/output/run_again.h"
#include "orchestrator/engine/output/scratch_folder.h"
#include "orchestrator/engine/run_scenario.h"
#include "orchestrator/engine/verify/busy_threads.h"
#include "orchestrator/engine/verify/recorder.h"
#include "orchestrator/engine/verify/verify.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/scenario/kinds/server_kinds.h"
#include "orchestrator/scenario/reader.h"
#include "orchestrator/scenario/time_scale.h"
#include "orchestrator/scenario/writer.h"
#include "orchestrator/workloads/workload.h"

namespace engine {
namespace {

constexpr std::size_t kIndent = 9;  // of the text below a step

constexpr std::array kChecksOfWire{"election_safety",           "log_matching",
                                   "leader_completeness",       "commit_safety",
                                   "acknowledged_when_durable", "conformance"};

// What a step shows, and others depend on.
enum Ability : std::uint8_t { kForms = 1, kServes = 2, kNamesLeader = 4, kRestarts = 8 };

struct VerifyStep {
  std::string title;
  std::string_view word;  // among the kind's operations, evidence, services or workloads
  std::string steps;
  std::string_view advice;
  unsigned needs = kForms | kServes;
  unsigned shows = 0;
  bool needs_supervisor = false;
  bool wipes_all = false;
  bool runs_action = false;

  bool needs_disk() const { return needs_supervisor || ((needs | shows) & kRestarts) != 0; }
};

// Verification looks for a busy thread between these two.
constexpr const char* kIdleSteps = "- sleep: 600ms\n- sleep: 200ms";

// The second election shows a candidate that has entries.
constexpr const char* kWireSteps =
    "- sleep: 500ms\n- {fault: kill, target: all}\n- restart: all\n- sleep: 2s";
constexpr const char* kWireStepsWithoutDisk =
    "- sleep: 500ms\n- {fault: partition, isolate: leader, duration: 1s}\n- sleep: 2s";

// A protocol of words or lines may drop a space, or cut a value.
std::string steps_with_values_of_soak() {
  constexpr std::size_t kMaxValueSize = 16'000;  // in scenarios/soak/servers.yaml
  std::string steps;
  for (const std::string& value :
       {std::string("c1.1 c2.1 "), fmt::format("{:_<{}}", "c1.2 ", kMaxValueSize)}) {
    for (const char* operation : {"put", "get"})
      steps += fmt::format("\n- {}: {{key: k1, value: '{}', timeout: 1m}}", operation, value);
  }
  return steps;
}

// Where nothing shows the leader, each node has its turn.
std::string steps_of_failover(const scenario::NodeKind& kind) {
  const bool shows_leader = kind.has_wire() || has(kind, scenario::can::kLeader);
  return fmt::format(R"(
- put: {{key: k1, value: one, timeout: 1m}}
- for_each: {}
  as: cut
  steps:
    - heal: all
    - {{fault: partition, isolate: cut}}
    - sleep: 2s
    - put: {{key: k1, value: two, timeout: 1m}}
- get: {{key: k1, value: two, timeout: 1m}})",
                     shows_leader ? "leader" : "all");
}

// The times suit any time scale.
std::vector<VerifyStep> steps_with_driver(const scenario::NodeKind& kind) {
  return {
      {"the nodes get ready, their drivers answer init, and they form a cluster", "", kIdleSteps,
       "", 0, kForms},
      {"a write is acknowledged, and a read returns it", "read", R"(
- get: {key: absent, value: "", timeout: 1m}
- put: {key: k1, value: one, timeout: 1m}
- get: {key: k1, value: one, timeout: 1m})",
       "Is an absent key null? Does a read return the value as it was written?", kForms, kServes},
      {"cas replaces the expected value, and no other", "cas", R"(
- put: {key: k1, value: one, timeout: 1m}
- cas: {key: k1, from: other, to: wrong}
- cas: {key: k1, from: one, to: two, swapped: true}
- cas: {key: k2, from: "", to: new, swapped: true}
- get: {key: k1, value: two})",
       "A mismatch is the error 22. `from` is null for a key that must be absent."},
      {"a deleted key is missing", "delete", R"(
- put: {key: k1, value: one, timeout: 1m}
- delete: {key: k1, timeout: 1m}
- get: {key: k1, value: "", timeout: 1m})",
       "Check the request `delete`."},
      {"all drivers name the same leader", "leader", "- wait_for: {leader: stable, timeout: 1m}",
       "status_ok must name the leader as n1, n2, ...", kForms | kServes, kNamesLeader},
      {"the other nodes serve while the leader is cut off", "", steps_of_failover(kind),
       "A system with a fixed primary cannot pass this step. If yours fails over, do the logs show "
       "a new leader? If they do, a driver may block forever, or talk to the server of another "
       "node."},
      {"all nodes restart from their state folders", "", R"(
- put: {key: k1, value: one, timeout: 1m}
- {fault: kill, target: all}
- restart: n1
- restart: all
- get: {key: k1, value: one, timeout: 1m})",
       "If a read finds no value, the data may lie outside {state}. If a node does not get ready, "
       "`ready` may depend on the others. Otherwise the servers may have a bug in their recovery.",
       kForms | kServes, kRestarts},
      {"the servers write their data into their state folders", "", R"(
- put: {key: k1, value: one, timeout: 1m}
- put: {key: k1, value: two, timeout: 1m}
- sleep: 200ms
- {fault: power_loss, target: all})",
       "Disk faults reach only {state}. Give the server that folder for all its data.",
       kForms | kServes, 0, true},
      {"the data is gone with the state folders", "", R"(
- put: {key: k1, value: one, timeout: 1m}
- {fault: wipe, target: all}
- restart: all
- get: {key: k1, value: "", timeout: 1m})",
       "Disk faults reach only {state}. Give the server that folder for all its data.",
       kForms | kServes | kRestarts, 0, false, true},
  };
}

// They follow those above.
std::vector<VerifyStep> steps_of_optional_keys(const scenario::NodeKind& kind) {
  return {
      {"the leadership moves to a follower", "transfer", R"(
- wait_for: {leader: stable, timeout: 1m}
- transfer: {to: follower, timeout: 1m})",
       "Check the driver's answer to `transfer`.", kForms | kServes | kNamesLeader},
      {"a node leaves the cluster and joins it again", "members", R"(
- wait_for: {leader: stable, timeout: 1m}
- {mark: leaving, nodes: follower}
- remove: {nodes: leaving, timeout: 1m}
- put: {key: k1, value: one, timeout: 1m}
- sleep: 2s
- add: {nodes: leaving, timeout: 1m}
- wait_for: {leader: stable, timeout: 1m}
- get: {key: k1, value: one, at: leaving, timeout: 2s, may_fail: true})",
       "Check `left`, `join`, and the driver's answers to `change_members` and `status`. With "
       "`setup_to_join`, the node starts only after `change_members` is answered, so the driver "
       "must answer before the node has joined.",
       kForms | kServes | kNamesLeader},
      {"replicas at the same position report the same digest", "replicas", "- sleep: 1s",
       "Check the driver's answer to `replica`. It must read the local copy, and its position and "
       "digest must belong to one moment."},
      {"the Raft messages are decoded, and obey Figure 2", "wire",
       kind.persists ? kWireSteps : kWireStepsWithoutDisk,
       "Check `wire`: its `port`, and the fields of its `mapping` or `decoder`. `logs --messages` "
       "shows "
       "them.",
       kForms},
  };
}

// These need no request.
std::vector<VerifyStep> steps_without_driver() {
  return {{"the nodes get ready", "", kIdleSteps, "", 0, kForms | kServes},
          {"all nodes get ready again after a crash", "",
           "- {fault: kill, target: all}\n- restart: n1\n- restart: all\n- sleep: 3s",
           "If a node does not get ready, `ready` may depend on the others.", kForms, kRestarts}};
}

bool can_read(const scenario::NodeKind& kind) {
  return has(kind, scenario::can::kRead);
}

// The reply to a write that a read has returned in the survey, as a condition.
std::optional<std::string> confirmed_write_of(const WireSurvey* survey) {
  if (survey == nullptr) return std::nullopt;
  const node::client::ReplyShapes shapes(survey->samples);
  const auto* done = shapes.first("write", node::client::Meaning::done);
  return done == nullptr ? std::nullopt : std::optional(done->condition);
}

std::string_view client_advice_for(const VerifyStep& step, const WireSurvey* survey,
                                   const FinishedRun& run) {
  const bool has_misread = run.exit_code == kFail && confirmed_write_of(survey);
  if (step.shows == kServes && has_misread)
    return "The server is at fault: reads do return its writes, but only after a while. It may "
           "reply before the write is committed and applied, or serve stale reads. If it does that "
           "on purpose, say `promises: {stale: [read]}`.";
  if (step.shows == kServes) return "Check `value` and `missing` under `read`.";
  if (step.word == "cas")
    return "squall also creates a key with `cas`, and `{from}` is then empty. If the server has "
           "another request for that, describe it as `create`. If it has none, leave `cas` out. "
           "Otherwise check `mismatch` under `cas`.";
  if (step.word == "leader") return "Check `leader` under `status`.";
  if (step.word == "members") return "Check `join`, `add_member`, `remove_member` and `voters`.";
  if (step.word == "read")
    return "If the server cannot store spaces or long values as they are, add `value_encoding: "
           "hex`. If a read has returned the previous value, the server replies before the write "
           "is committed.";
  if (step.needs == (kForms | kServes) && step.shows == 0 && step.word.empty() &&
      !step.needs_supervisor)
    return "The server is at fault, unless it has a fixed primary: the same requests succeeded "
           "before the cut. Do the logs show a new leader?";
  return {};
}

std::vector<VerifyStep> verify_steps(const scenario::NodeKind& kind) {
  std::vector steps = kind.takes_requests() ? steps_with_driver(kind) : steps_without_driver();
  const auto can_run = [&kind](const VerifyStep& one) {
    return kind.takes_requests() || one.word == "wire";
  };
  std::ranges::copy_if(steps_of_optional_keys(kind), std::back_inserter(steps), can_run);
  for (const workloads::Descriptor* workload : workloads::all()) {
    const auto& own = workload->verification;
    steps.push_back({std::string(own.title), workload->name, std::string(own.steps), own.advice});
  }
  // A server may have nothing to compact or to back up before its first write.
  const char* write = kind.takes_requests() ? "- put: {key: k1, value: one, timeout: 1m}\n" : "";
  for (const auto& [name, use] : kind.server().actions) {
    steps.push_back({fmt::format("the action {} works", name), "",
                     fmt::format("{}- run: {{action: \"{}\", timeout: 1m}}", write, name),
                     "Check its entry under `actions`. A command must exit with 0.", kForms});
    steps.back().runs_action = true;
  }
  if (kind.takes_requests()) {
    steps.push_back(
        {"long values and spaces come back unchanged", "read", steps_with_values_of_soak(),
         "A soak sends values that contain and end in a space, and values of up to 16,000 bytes."});
  }
  return steps;
}

bool applies(const VerifyStep& verify_step, const scenario::NodeKind& kind) {
  if (verify_step.needs_disk() && kind.takes_requests() && !kind.persists) return false;
  if (verify_step.wipes_all && scenario::is_bootstrapped_once(kind)) return false;
  if (verify_step.wipes_all && !can_read(kind)) return false;
  if (verify_step.word == "wire") return kind.has_wire();
  const auto lists_it = [&verify_step](const scenario::NodeKind::Words* words) {
    return std::ranges::count(*words, verify_step.word) > 0;
  };
  return verify_step.word.empty() ||
         std::ranges::any_of(
             std::array{&kind.operations, &kind.evidence, &kind.serves, &kind.server().workloads},
             lists_it);
}

// The reader needs the kind for the names of its actions. It must not scale these times.
scenario::Scenario read_for(const scenario::NodeKind& kind, const std::string& text) {
  const scenario::YamlNode source{
      .kind = scenario::YamlNode::Kind::scalar, .text = kind.source, .quoted = true};
  return std::get<scenario::Scenario>(scenario::read_scenario(
      fmt::format("{}scaled_by: 1\ncluster: {{kind: {}}}\n", text, scenario::write_inline(source)),
      "verify"));
}

// The workload's check needs the finish, and times that suit the kind.
scenario::Scenario scenario_of_workload(const VerifyStep& verify_step,
                                        const scenario::NodeKind& kind) {
  const std::string text = fmt::format(
      "version: 1\nname: verify\nchecks: [no_crash]\nworkload: {{type: register, clients: 6, keys: "
      "2}}\nsteps:\n{}\n",
      verify_step.steps);
  auto scenario = std::get<scenario::Scenario>(scenario::read_scenario(text, "verify"));
  scenario.cluster.settings.kind = kind;
  if (!can_read(kind)) scenario.workload.value().type = workloads::type_named("queue");
  if (!kind.takes_requests()) scenario.workload.reset();
  if (verify_step.word == "replicas") scenario.checks.emplace_back("state_machine_safety");
  if (verify_step.word == "wire")
    scenario.checks.insert(scenario.checks.end(), kChecksOfWire.begin(), kChecksOfWire.end());
  if (workloads::named(verify_step.word) != nullptr)
    scenario.workload.value().type = workloads::type_named(verify_step.word);
  return scenario::fitted_to_time_scale(scenario, kind.time_scale.value_or(5));
}

// A read that may be stale owes its value only in the end, and only while all nodes are connected.
// A leader without an entry of its own term commits nothing before its next write.
std::string with_patient_reads(const std::string& steps) {
  std::string patient;
  std::istringstream lines(steps);
  for (std::string line; std::getline(lines, line); patient += line + '\n') {
    if (line.starts_with("- get: "))
      line = fmt::format(
          "- {{attempts: 20, steps: [heal: all, put: {{key: k9, value: nine, timeout: 1m}}, "
          "sleep: 500ms, {}]}}",
          line.substr(2));
  }
  return patient;
}

scenario::Scenario scenario_for(const VerifyStep& verify_step, const scenario::NodeKind& kind) {
  if (std::ranges::count(kind.server().workloads, verify_step.word) > 0 ||
      verify_step.word == "replicas" || verify_step.word == "wire")
    return scenario_of_workload(verify_step, kind);
  const std::string text = fmt::format(
      "version: 1\nname: verify\ntime_limit: 10m\nchecks: [no_crash]\nfinish: {{converge: false}}\n"
      "steps:\n{}\n",
      kind.server().promises.fresh_reads ? verify_step.steps
                                         : with_patient_reads(verify_step.steps));
  auto scenario = verify_step.runs_action
                      ? read_for(kind, text)
                      : std::get<scenario::Scenario>(scenario::read_without_kind(text, "verify"));
  scenario.cluster.settings.kind = kind;
  for (scenario::Step& step : scenario.steps) {
    auto* request = std::get_if<scenario::OperationStep>(&step.action);
    if (request != nullptr && !can_read(kind)) request->kind = node::OpKind::put;
  }
  scenario.scaled_by = kind.time_scale.value_or(10);  // the clerks wait so much longer
  scenario.log_disk =
      (verify_step.shows & (kForms | kServes)) != 0 && why_no_disk_faults(kind, false).empty();
  return scenario;
}

// The kind file and the driver explain neither a crash nor a broken rule of Raft. Only its own
// decoder, or a wrong pattern for its log, can make a correct server seem to break one.
std::string fault_of_server(const scenario::NodeKind& kind, const FinishedRun& run) {
  if (run.exit_code != kFail) return {};
  if (run.reason.check == "no_crash") return "The server is at fault: it has crashed.";
  if (std::ranges::count(kChecksOfWire, run.reason.check) == 0) return {};
  const node::WireSpec& wire = kind.server().spec.wire;
  return fmt::format(
      "The server is at fault: its messages were decoded, and they break a rule of Raft.{}{}",
      wire.decoder.empty() ? "" : " That is, if the `decoder` reports them as they are.",
      wire.log_files.empty() ? "" : " Only the fsyncs of `log_files` count.");
}

// Each step first starts a cluster, and may fail there.
std::string advice_for(const VerifyStep& verify_step, const scenario::Scenario& scenario,
                       const FinishedRun& run, const Recorder& recorder, const WireSurvey* survey) {
  const scenario::NodeKind& kind = *scenario.cluster.settings.kind;
  const bool may_have_come_early = !recorder.has_begun_steps() && run.reason.check == "no_crash" &&
                                   kind.server().spec.starts == node::Starts::together;
  if (may_have_come_early)
    return "A node has exited before the cluster formed. If it needs the first node to be there, "
           "say `starts: joining`. Otherwise the server is at fault.";
  if (std::string fault = fault_of_server(kind, run); !fault.empty()) return fault;
  if (!recorder.were_all_ready(scenario.cluster.nodes))
    return "Check `command`, `setup` and `ready`, and that a `driver` answers `init`. If a node "
           "exits because the first one is not there yet, say `starts: joining`.";
  if (!recorder.has_begun_steps()) {
    return "Do the nodes find each other at their addresses? Do `initiate`, `after_start` and "
           "`formed` succeed? Does the `client` or `driver` get a write through, and does a read "
           "return it at `value`? "
           "--nodes starts more nodes.";
  }
  if (run.exit_code == kHarnessError) return {};
  if (run.was_too_slow)
    return "The server is at fault: without any load, a node keeps itself busy. Does it retry "
           "without a pause, or forward a request to itself?";
  if (run.reason.check == "faults_took_effect")
    return "The nodes sent each other nothing during the fault. Do they form one cluster?";
  const std::string_view on_client =
      kind.server().has_client ? client_advice_for(verify_step, survey, run) : "";
  const bool may_be_stale = kind.server().has_client && kind.server().promises.fresh_reads &&
                            verify_step.shows != kServes && !verify_step.wipes_all &&
                            verify_step.steps.find("- get: ") != std::string::npos;
  return std::string(on_client.empty() ? verify_step.advice : on_client) +
         (may_be_stale ? " If a node answers reads from its own copy, they can be stale: say "
                         "`promises: {stale: [read]}`."
                       : "");
}

void explain_failure(std::string_view advice, const FinishedRun& run, const Recorder& recorder,
                     Page& page) {
  page.print(report::indented(full_cause(run), kIndent));
  if (run.folder.empty()) return;
  const bool is_on_wire = std::ranges::count(kChecksOfWire, run.reason.check) > 0;
  page.print((is_on_wire ? "" : recorder.quotes(kIndent)) + run.stuck);
  if (const auto& replies = run.result.operations.indeterminate; !replies.empty())
    page.print(report::indented(replies.front().text(), kIndent));
  if (!advice.empty()) page.print(report::indented(std::string(advice), kIndent));
  page.print(fmt::format("the logs of servers and drivers: {} logs {}\n", program(),
                         shell_quoted_path(run.folder)));
}

// Any other run keeps its verdict if its traffic is not decoded.
void demand_decoding(FinishedRun& run) {
  const checks::WireCoverage& wire = run.result.operations.wire;
  const bool has_other_cause =
      run.exit_code != kPass && (run.exit_code != kUnknown || wire.undecoded == 0);
  if (has_other_cause || (wire.messages > 0 && wire.undecoded == 0)) return;
  run.exit_code = kUnknown;
  run.reason.check.clear();
  run.error = wire.text();
}

void list_unjudged(const FinishedRun& run, Page& page) {
  page.print(report::indented(run.result.operations.wire.text(), kIndent));
  std::vector<std::string> names;
  for (const checks::CheckResult& check : run.result.checks)
    if (check.verdict == checks::Verdict::not_applicable) names.push_back(check.name);
  if (!names.empty())
    page.print(
        report::indented(fmt::format("Nothing to judge for {}.", fmt::join(names, ", ")), kIndent));
}

// `failed` has the numbers of the failed steps, each with what it should have shown.
std::string why_step_skipped(const VerifyStep& verify_step, const scenario::NodeKind& kind,
                             bool simulate, const std::map<unsigned, unsigned>& failed) {
  for (const auto& [number, ability] : failed) {
    if ((verify_step.needs & ability) != 0) return fmt::format("It depends on step {}.", number);
  }
  return verify_step.needs_supervisor ? why_no_disk_faults(kind, simulate) : "";
}

void print_survey(const WireSurvey& survey, std::string_view heading, Page& page) {
  for (const auto* texts : {&survey.questions, &survey.notes})
    for (const std::string& text : *texts)
      page.print(report::indented(text, kIndent));
  const bool is_read =
      survey.wire.protocol != node::WireSpec::Protocol::none || !survey.wire.rpc.mapping.empty();
  if (!is_read) return;
  page.print(report::indented(std::string(heading), kIndent));
  page.print('\n' + report::printable_lines(node::rpc::yaml_of(survey.wire)) + '\n');
}

// Runs the steps of one kind, and prints each.
class Verification {
 public:
  Verification(scenario::NodeKind kind, unsigned nodes, bool simulate, std::string out,
               std::shared_ptr<KindSurveys> surveys, Page& page)
      : kind_(std::move(kind)),
        nodes_(nodes),
        simulates_(simulate),
        out_(std::move(out)),
        surveys_(std::move(surveys)),
        page_(page) {}

  VerifiedServer run() {
    if (kind_.server().spec.wire.uses_rpc() || kind_.server().has_client) survey();
    for (const VerifyStep& verify_step : verify_steps(kind_)) {
      if (verified_.exit_code > kSignalled || verified_.exit_code == kUsage) break;
      if (applies(verify_step, kind_)) try_step(verify_step);
    }
    const bool lacks_wire = verified_.serves && !kind_.has_wire() && nodes_ > 1;
    if (lacks_wire && verified_.exit_code < kSignalled) propose();
    if (verified_.exit_code > kSignalled) return {verified_.exit_code};
    if (failed_.empty() && !kind_.takes_requests()) {
      page_.print(report::indented(
          "Without a client or a driver, this does not show that the nodes form a cluster or keep "
          "their data. A soak with --test does.",
          2));
    }
    page_.flush();
    if (failed_.empty() || std::filesystem::is_empty(out_)) std::filesystem::remove_all(out_);
    return verified_;
  }

 private:
  void announce(std::string_view outcome, std::string_view title) {
    page_.print(fmt::format("  {:6} step {}: {}\n", outcome, ++number_, title));
  }

  void fail(int exit_code, unsigned ability) {
    if (failed_.empty() || (verified_.exit_code == kUnknown && exit_code == kFail))
      verified_.exit_code = exit_code;
    failed_[number_] = ability;
  }

  // A signal during a quiet run must leave no empty folder.
  template <class Work>
  std::invoke_result_t<Work> quietly(const Work& work) {
    const cluster::Interrupts interrupts;
    auto result = work();
    std::error_code is_not_empty;
    if (cluster::Interrupts::has_come()) std::filesystem::remove(out_, is_not_empty);
    if (const int exit_code = surveys_->interrupted_with()) verified_.exit_code = exit_code;
    return result;
  }

  // The other steps would stop at the same question.
  void survey() {
    page_.flush();
    scenario::Scenario plain = scenario_for(steps_without_driver().front(), kind_);
    plain.cluster.nodes = nodes_;
    const auto surveyed = quietly([&] { return surveys_->complete(plain, simulates_); });
    if (verified_.exit_code > kSignalled) return;
    const WireSurvey* found = kind_.server().spec.wire.uses_rpc() ? surveys_->find(kind_) : nullptr;
    const bool is_mapped = found != nullptr && !found->wire.rpc.mapping.empty();
    if (surveyed && !is_mapped) return;  // the next step says why the nodes did not talk
    announce(surveyed ? "ok" : "FAILED", found != nullptr
                                             ? "the peers' calls are mapped to Raft's messages"
                                             : "the client's requests can be made");
    if (found == nullptr) page_.print(report::indented(surveyed.error(), kIndent));
    if (found != nullptr)
      print_survey(*found,
                   surveyed ? "A quiet run agrees with this mapping. To pin or change it, paste it "
                              "into the kind file:"
                            : "The guess so far:",
                   page_);
    if (!surveyed) fail(kUsage, 0);
  }

  void propose() {
    page_.flush();
    const WireSurvey proposal = quietly([&] { return propose_wire(kind_, nodes_, simulates_); });
    if (proposal.interrupted_with != 0) verified_.exit_code = proposal.interrupted_with;
    if (!proposal.wire.port.is_set() && proposal.questions.empty()) return;
    page_.print(report::indented(
        fmt::format("The kind has no `wire`, so no rule of Raft is checked on its messages.{}",
                    proposal.wire.port.is_set()
                        ? fmt::format(" The nodes talk on port {}.", proposal.wire.port.text())
                        : ""),
        2));
    print_survey(proposal, "Paste this into the kind file:", page_);
  }

  void try_step(const VerifyStep& verify_step) {
    page_.flush();
    if (const std::string why = why_step_skipped(verify_step, kind_, simulates_, failed_);
        !why.empty()) {
      announce("skip", verify_step.title);
      page_.print(report::indented(why, kIndent));
      return;
    }
    Recorder recorder(out_);
    scenario::Scenario scenario = scenario_for(verify_step, kind_);
    scenario.cluster.nodes = nodes_;
    report::ConsoleLog silent({.prose = false});
    std::optional<BusyThreads> threads;
    std::string busy_thread;
    const auto watch_threads = [&](int step) {
      if (!simulates_ && verify_step.steps == kIdleSteps && step == 1) threads.emplace();
      if (threads && step == 2) busy_thread = threads->describe();
    };
    FinishedRun run = run_scenario(scenario,
                                   {.simulate = simulates_,
                                    .out = out_,
                                    .keep = Keep::failed,
                                    .run_again = "",
                                    .observer = &recorder,
                                    .on_step = watch_threads,
                                    .is_brief = !scenario.workload,
                                    .surveys = surveys_},
                                   silent);
    if (run.exit_code > kSignalled) {
      verified_.exit_code = run.exit_code;
      return;
    }
    if (verify_step.word == "wire") demand_decoding(run);
    const bool is_ok =
        run.exit_code == kPass || (run.exit_code == kUnknown && recorder.hides_writes());
    announce(is_ok ? "ok" : "FAILED", verify_step.title);
    if (const std::string advice = recorder.advice_on_shared_files();
        !advice.empty() && !std::exchange(has_named_shared_files_, true))
      page_.print(report::indented(advice, kIndent));
    if (!busy_thread.empty()) page_.print(report::indented(busy_thread, kIndent));
    if (is_ok && (verify_step.shows & (can_read(kind_) ? kServes : kForms)) != 0)
      verified_.serves = true;
    if (const auto write = confirmed_write_of(surveys_->find(kind_));
        write && is_ok && verify_step.shows == kServes)
      page_.print(report::indented("The reply to such a write is " + *write + '.', kIndent));
    if (is_ok && verify_step.word == "wire") list_unjudged(run, page_);
    if (is_ok) return;
    fail(run.exit_code, verify_step.shows);
    const bool may_be_setup = fault_of_server(kind_, run).empty() || !recorder.has_begun_steps();
    const ConnectivityDiagnosis found = may_be_setup ? connectivity() : ConnectivityDiagnosis{};
    const std::string usual = found.lines.empty() ? advice_for(verify_step, scenario, run, recorder,
                                                               surveys_->find(kind_))
                                                  : "";
    explain_failure(usual + (usual.empty() || found.text.empty() ? "" : " ") + found.text, run,
                    recorder, page_);
  }

  // A port to which only requests are forwarded may be missed in any step.
  ConnectivityDiagnosis connectivity() {
    if (std::exchange(has_watched_dials_, true)) return {};
    page_.flush();
    int exit_code = kPass;
    ConnectivityDiagnosis found = diagnose_connectivity(kind_, nodes_, exit_code);
    if (exit_code > kSignalled) verified_.exit_code = exit_code;
    return found;
  }

  const scenario::NodeKind kind_;
  const unsigned nodes_;
  const bool simulates_;
  const std::string out_;
  const std::shared_ptr<KindSurveys> surveys_;
  Page& page_;
  VerifiedServer verified_;
  std::map<unsigned, unsigned> failed_;
  unsigned number_ = 0;
  bool has_named_shared_files_ = false;
  bool has_watched_dials_ = false;
};

}  // namespace

std::string full_cause(const FinishedRun& run) {
  const auto check =
      std::ranges::find(run.result.checks, run.reason.check, &checks::CheckResult::name);
  return check == run.result.checks.end() ? run.error : check->message;
}

VerifiedServer verify_server(const scenario::NodeKind& kind, unsigned nodes, bool simulate,
                             const std::shared_ptr<KindSurveys>& surveys, Page& page) {
  const std::string out = make_temporary_folder("verify");
  page.print(report::indented(kind.name + ':', 0));
  constexpr unsigned kSlowTimeScale = 5;
  if (!simulate && kind.time_scale > kSlowTimeScale && kind.server().has_client)
    page.print(report::indented(
        "With these timers each step takes a while. --simulate skips the waits.", 2));
  return Verification(kind, nodes, simulate, out, surveys, page).run();
}

}  // namespace engine
