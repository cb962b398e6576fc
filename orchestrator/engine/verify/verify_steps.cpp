// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/verify/verify_steps.h"

#include <algorithm>
#include <sstream>

#include <fmt/format.h>

#include "orchestrator/catalog/check_traits.h"
#include "orchestrator/catalog/rule_status.h"
#include "orchestrator/engine/kinds/resolve.h"
#include "orchestrator/scenario/kinds/server_kinds.h"
#include "orchestrator/scenario/reader.h"
#include "orchestrator/scenario/time_scale.h"
#include "orchestrator/scenario/writer.h"
#include "orchestrator/workloads/workload.h"

namespace engine {
namespace {

// The second election shows a candidate that has entries.
constexpr const char* kWireSteps =
    "- sleep: 500ms\n- {fault: kill, target: all}\n- restart: all\n- sleep: 2s";
constexpr const char* kWireStepsWithoutDisk =
    "- sleep: 500ms\n- {fault: partition, isolate: leader, duration: 1s}\n- sleep: 2s";

// A protocol of words or lines may drop a space, or cut a value.
std::string steps_with_values_of_soak(const scenario::NodeKind& kind) {
  constexpr std::size_t kMaxValueSize = 16'000;  // in scenarios/soak/servers.yaml
  const std::size_t stated = kind.server().fixed.max_value_size;
  const std::size_t size = stated > 0 ? std::min(stated, kMaxValueSize) : kMaxValueSize;
  std::string steps;
  for (const std::string& value :
       {std::string("c1.1 c2.1 "), fmt::format("{:_<{}}", "c1.2 ", size)}) {
    for (const char* operation : {"put", "get"})
      steps += fmt::format("\n- {}: {{key: k1, value: '{}', timeout: 1m}}", operation, value);
  }
  return steps;
}

// Where nothing shows the leader, each node has its turn.
std::string steps_of_failover(const scenario::NodeKind& kind) {
  const bool shows_leader = kind.has_wire() || has(kind, scenario::can::kLeader);
  // A node that is cut off may accept a write, and lose it.
  const char* at = checks::can_rely_on(checks::on::kSurvivingFailover, {kind.server().promises})
                       ? ""
                       : ", at: {of: all, except: cut}";
  return fmt::format(R"(
- put: {{key: k1, value: one, timeout: 1m}}
- for_each: {}
  as: cut
  steps:
    - heal: all
    - {{fault: partition, isolate: cut}}
    - sleep: 2s
    - put: {{key: k1, value: two, timeout: 1m{}}}
- get: {{key: k1, value: two, timeout: 1m}})",
                     shows_leader ? "leader" : "all", at);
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
      {"the cluster serves while the leader is cut off", "", steps_of_failover(kind),
       "A system with a fixed primary cannot pass this step. If yours fails over, do the logs show "
       "a new leader? If they do, a driver may block forever, or talk to the server of another "
       "node."},
      {"all nodes restart from their state folders", "", R"(
- put: {key: k1, value: one, timeout: 1m}
- {fault: kill, target: all}
- restart: n1
- restart: all
- get: {key: k1, value: one, timeout: 1m})",
       "If the next step is ok, look for a bug in the recovery: do the servers read all of "
       "their state back? Otherwise the data may lie outside {state}. If a node does not get "
       "ready, "
       "`ready` may depend on the others.",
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
  if (verify_step.word == "replicas")
    scenario.checks.append_range(checks::checks_about(checks::about::kReplicas));
  if (verify_step.word == "wire")
    scenario.checks.append_range(checks::checks_about(kSubjectsOfWire));
  if (workloads::named(verify_step.word) != nullptr)
    scenario.workload.value().type = workloads::type_named(verify_step.word);
  return scenario::fitted_to_time_scale(scenario, kind.time_scale.value_or(5));
}

// A read that may be stale owes its value only in the end, and only while all nodes are connected.
// A leader without an entry of its own term commits nothing before its next write. A write that a
// failover may lose gets the time to reach the other nodes and their disks.
std::string within_promises(const std::string& steps, const node::Terms& terms) {
  std::string patient;
  std::istringstream lines(steps);
  for (std::string line; std::getline(lines, line); patient += line + '\n') {
    const std::size_t indent = line.find_first_not_of(' ');
    if (!checks::can_rely_on(checks::on::kSurvivingFailover, terms) && line.contains("- put: "))
      line += fmt::format("\n{:{}}- sleep: 2s", "", indent);
    if (!checks::can_rely_on(checks::on::kFreshReads, terms) && line.starts_with("- get: "))
      line = fmt::format(
          "- {{attempts: 20, steps: [heal: all, put: {{key: k9, value: nine, timeout: 1m}}, "
          "sleep: 500ms, {}]}}",
          line.substr(2));
  }
  return patient;
}

}  // namespace

bool can_read(const scenario::NodeKind& kind) {
  return has(kind, scenario::can::kRead);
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
        {"long values and spaces come back unchanged", "read", steps_with_values_of_soak(kind),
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
    return std::ranges::contains(*words, verify_step.word);
  };
  return verify_step.word.empty() ||
         std::ranges::any_of(
             std::array{&kind.operations, &kind.evidence, &kind.serves, &kind.server().workloads},
             lists_it);
}

void expect_no_missing_keys(scenario::Scenario& scenario) {
  const auto relax = [](this const auto& self, std::vector<scenario::Step>& steps) -> void {
    for (scenario::Step& step : steps) {
      auto* read = std::get_if<scenario::OperationStep>(&step.action);
      if (read != nullptr && read->kind == node::OpKind::get && read->value == "") {
        read->may_fail = true;
        read->retry = false;
      }
      if (std::vector<scenario::Step>* inner = scenario::inner_steps(step)) self(*inner);
    }
  };
  relax(scenario.steps);
}

scenario::Scenario scenario_for(const VerifyStep& verify_step, const scenario::NodeKind& kind) {
  if (std::ranges::contains(kind.server().workloads, verify_step.word) ||
      verify_step.word == "replicas" || verify_step.word == "wire")
    return scenario_of_workload(verify_step, kind);
  const std::string text = fmt::format(
      "version: 1\nname: verify\ntime_limit: 10m\nchecks: [no_crash]\nfinish: {{converge: false}}\n"
      "steps:\n{}\n",
      within_promises(verify_step.steps, {kind.server().promises}));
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

}  // namespace engine
