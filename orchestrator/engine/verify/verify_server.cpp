// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <cstdlib>
#include <map>
#include <system_error>

#include <fmt/format.h>

#include "orchestrator/engine/output/run_again.h"
#include "orchestrator/engine/run_scenario.h"
#include "orchestrator/engine/verify/verify.h"
#include "orchestrator/report/sentence.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/scenario/kinds/server_kinds.h"
#include "orchestrator/scenario/reader.h"
#include "orchestrator/scenario/time_scale.h"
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
  std::string_view title;
  std::string_view
      word;  // the kind must list it among its operations, evidence, services or workloads
  std::string_view steps;
  std::string_view advice;
  unsigned needs = kForms | kServes;
  unsigned shows = 0;
  bool needs_supervisor = false;
  bool wipes_all = false;
};

// The times suit any time scale.
constexpr VerifyStep kVerifySteps[] = {
    {"three nodes get ready, their drivers answer init, and they form a cluster", "",
     "- sleep: 1ms",
     "Check `command`, `setup`, `ready` and `driver`. Do the nodes find each other at their "
     "addresses? Does each driver answer write and read?",
     0, kForms},
    {"a write is acknowledged, and a read returns it", "", R"(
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
    {"all drivers name the same leader", "leader", "- wait_for: {leader: stable, timeout: 1m}",
     "status_ok must name the leader as n1, n2, ...", kForms | kServes, kNamesLeader},
    {"two nodes serve while the third is cut off", "", R"(
- put: {key: k1, value: one, timeout: 1m}
- {fault: partition, isolate: n1}
- sleep: 2s
- put: {key: k1, value: two, timeout: 1m}
- get: {key: k1, value: two, timeout: 1m})",
     "A system with a fixed primary cannot pass this step. If yours fails over, do the logs show a "
     "new leader? If they do, a driver may block forever, or talk to the server of another node."},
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
- get: {key: k1, value: one, at: leaving, timeout: 1m})",
     "Check `left`, `join`, and the driver's answers to `change_members` and `status`.",
     kForms | kServes | kNamesLeader},
    {"replicas at the same position report the same digest", "replicas", "- sleep: 1s",
     "Check the driver's answer to `replica`. It must read the local copy, and its position and "
     "digest must belong to one moment."},
    {"the Raft messages are decoded, and obey Figure 2", "wire", R"(
- sleep: 500ms
- {fault: kill, target: all}
- restart: all
- sleep: 2s)",
     "Check `wire`: its `port`, its `log_files`, and the fields that a `decoder` reports. `logs "
     "--messages` shows them.",
     kForms | kServes | kRestarts},
};

std::vector<VerifyStep> verify_steps() {
  std::vector steps(std::begin(kVerifySteps), std::end(kVerifySteps));
  for (const workloads::Descriptor* workload : workloads::all()) {
    const auto& own = workload->verification;
    steps.push_back({own.title, workload->name, own.steps, own.advice});
  }
  return steps;
}

// Keeps the end of what the clients and the drivers were told in one run.
class Witness final : public evidence::Observer {
 public:
  void on_operation(const evidence::Operation& event) override {
    using Phase = evidence::Operation::Phase;
    if (event.phase == Phase::invoke) return;
    keep(answers_, report::sentence(event));
  }

  void on_node(const evidence::NodeEvent& event) override {
    const std::string name = node::node_name(event.node);
    const auto* printed = std::get_if<evidence::Printed>(&event.detail);
    if (printed != nullptr && printed->text.starts_with("driver: "))
      keep(of_drivers_, name + ": " + printed->text);
    if (std::holds_alternative<evidence::RoleChanged>(event.detail))
      keep(of_drivers_, name + " " + report::sentence(event));
  }

  void on_fault(const evidence::FaultEvent& event) override {
    const auto* disk = std::get_if<evidence::DiskEvent>(&event.detail);
    if (disk == nullptr) return;
    const node::DiskEffect effect = disk->report.effect;
    if (effect == node::DiskEffect::unseen || effect == node::DiskEffect::unsynced)
      hides_writes_ = true;
  }

  // The server writes into its state folder in a way that the supervisor cannot follow, or
  // without a sync.
  bool hides_writes() const { return hides_writes_; }

  std::string quotes() const {
    std::string text = report::indented(
        answers_.empty() ? "No operation of the step has ended." : "The last answers:", kIndent);
    for (const std::string& answer : answers_)
      text += report::indented(answer, kIndent + 2);
    if (!of_drivers_.empty()) text += report::indented("The drivers' last reports:", kIndent);
    for (const std::string& line : of_drivers_)
      text += report::indented(line, kIndent + 2);
    return text;
  }

 private:
  static void keep(std::vector<std::string>& lines, const std::string& line) {
    constexpr std::size_t kMaxLines = 6;
    std::erase(lines, line);
    if (lines.size() == kMaxLines) lines.erase(lines.begin());
    lines.push_back(line);
  }

  std::vector<std::string> answers_;
  std::vector<std::string> of_drivers_;
  bool hides_writes_ = false;
};

bool applies(const VerifyStep& verify_step, const scenario::NodeKind& kind) {
  if (verify_step.wipes_all && scenario::is_bootstrapped_once(kind)) return false;
  if (verify_step.word == "wire") return kind.has_wire();
  const auto lists_it = [&verify_step](const scenario::NodeKind::Words* words) {
    return std::ranges::count(*words, verify_step.word) > 0;
  };
  return verify_step.word.empty() ||
         std::ranges::any_of(
             std::array{&kind.operations, &kind.evidence, &kind.serves, &kind.workloads}, lists_it);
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
  if (verify_step.word == "replicas") scenario.checks.emplace_back("state_machine_safety");
  if (verify_step.word == "wire")
    scenario.checks.insert(scenario.checks.end(), kChecksOfWire.begin(), kChecksOfWire.end());
  if (workloads::named(verify_step.word) != nullptr)
    scenario.workload.value().type = workloads::type_named(verify_step.word);
  return scenario::fitted_to_time_scale(scenario, kind.time_scale.value_or(5));
}

scenario::Scenario scenario_for(const VerifyStep& verify_step, const scenario::NodeKind& kind) {
  if (std::ranges::count(kind.workloads, verify_step.word) > 0 || verify_step.word == "replicas" ||
      verify_step.word == "wire")
    return scenario_of_workload(verify_step, kind);
  const std::string text = fmt::format(
      "version: 1\nname: verify\ntime_limit: 10m\nchecks: [no_crash]\nfinish: {{converge: false}}\n"
      "steps:\n{}\n",
      verify_step.steps);
  auto scenario = std::get<scenario::Scenario>(scenario::read_scenario(text, "verify"));
  scenario.cluster.settings.kind = kind;
  scenario.scaled_by = kind.time_scale.value_or(10);  // the clerks wait so much longer
  return scenario;
}

// The advice is about the kind file and the driver, which do not explain a crash.
void explain_failure(const VerifyStep& verify_step, const FinishedRun& run, const Witness& witness,
                     Page& page) {
  page.print(report::indented(full_cause(run), kIndent));
  if (run.folder.empty()) return;
  page.print(witness.quotes() + run.stuck);
  if (run.reason.check != "no_crash")
    page.print(report::indented(std::string(verify_step.advice), kIndent));
  page.print(fmt::format("the logs of servers and drivers: {} logs {}\n", program(),
                         shell_quoted_path(run.folder)));
}

// Any other run keeps its verdict if its traffic is not decoded.
void demand_decoding(FinishedRun& run) {
  const checks::WireCoverage& wire = run.result.operations.wire;
  if (run.exit_code != kPass || (wire.messages > 0 && wire.undecoded == 0)) return;
  run.exit_code = kUnknown;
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
                             const std::map<unsigned, unsigned>& failed) {
  for (const auto& [number, ability] : failed) {
    if ((verify_step.needs & ability) != 0) return fmt::format("It depends on step {}.", number);
  }
  return verify_step.needs_supervisor ? why_no_disk_faults(kind, false) : "";
}

}  // namespace

std::string full_cause(const FinishedRun& run) {
  const auto check =
      std::ranges::find(run.result.checks, run.reason.check, &checks::CheckResult::name);
  return check == run.result.checks.end() ? run.error : check->message;
}

VerifiedServer verify_server(const scenario::NodeKind& kind, Page& page) {
  std::string out = std::filesystem::temp_directory_path() / "squall-verify-XXXXXX";
  if (::mkdtemp(out.data()) == nullptr)
    throw std::system_error(errno, std::generic_category(), out);
  ScenarioRunOptions options;
  options.out = out;
  options.keep = Keep::failed;
  report::ConsoleLog silent({.prose = false});
  page.print(report::indented(kind.name + ':', 0));
  VerifiedServer verified;
  std::map<unsigned, unsigned> failed;
  unsigned number = 0;
  for (const VerifyStep& verify_step : verify_steps()) {
    if (!applies(verify_step, kind)) continue;
    const auto announce = [&](std::string_view outcome) {
      page.print(fmt::format("  {:6} step {}: {}\n", outcome, ++number, verify_step.title));
    };
    page.flush();
    if (const std::string why = why_step_skipped(verify_step, kind, failed); !why.empty()) {
      announce("skip");
      page.print(report::indented(why, kIndent));
      continue;
    }
    Witness witness;
    options.observer = &witness;
    FinishedRun run = run_scenario(scenario_for(verify_step, kind), options, silent);
    if (run.exit_code > kSignalled) return {run.exit_code};
    if (verify_step.word == "wire") demand_decoding(run);
    const bool is_ok =
        run.exit_code == kPass || (run.exit_code == kUnknown && witness.hides_writes());
    announce(is_ok ? "ok" : "FAILED");
    if (is_ok && verify_step.shows == kServes) verified.serves = true;
    if (is_ok && verify_step.word == "wire") list_unjudged(run, page);
    if (is_ok) continue;
    explain_failure(verify_step, run, witness, page);
    if (failed.empty()) verified.exit_code = run.exit_code;
    failed[number] = verify_step.shows;
  }
  page.flush();
  if (failed.empty() || std::filesystem::is_empty(out)) std::filesystem::remove_all(out);
  return verified;
}

}  // namespace engine
