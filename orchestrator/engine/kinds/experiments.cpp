// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/kinds/experiments.h"

#include <algorithm>
#include <array>

#include "orchestrator/policy/ledger.h"
#include "orchestrator/policy/shared_rules.h"
#include "orchestrator/scenario/files.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/reader.h"
#include "orchestrator/scenario/time_scale.h"
#include "orchestrator/scenario/writer.h"

namespace engine {
namespace {

struct Experiment {
  const checks::Rule* rule;
  const char* scenario;
  bool reads;  // so stale reads would hide the harm
};

constexpr std::array kExperiments{
    Experiment{&checks::kEarlyAck, "blackbox/power_loss_at_the_reply", true},
    Experiment{&checks::kVoteNotDurable, "disk/power_loss_after_a_vote", false}};

scenario::Scenario without_faults(const scenario::NodeKind& kind, unsigned nodes) {
  constexpr int kWrites = 4;
  std::string text =
      "version: 1\nname: survey\nchecks: [acknowledged_when_durable, election_safety]\n"
      "finish: {converge: false}\nsteps:\n";
  for (int i = 0; i < kWrites && kind.takes_requests(); ++i)
    text += "- put: {key: k1, value: one, may_fail: true, timeout: 2s}\n";
  text += kind.takes_requests() ? "- sleep: 50ms\n" : "- sleep: 1s\n";
  auto scenario = std::get<scenario::Scenario>(scenario::read_scenario(text, "survey"));
  scenario = scenario::fitted_to_time_scale(scenario, kind.time_scale.value_or(5));
  scenario.cluster.settings.kind = kind;
  scenario.cluster.nodes = nodes;
  return scenario;
}

// Nothing if the kind cannot run it.
std::optional<scenario::Scenario> scenario_of(const Experiment& experiment,
                                              const scenario::NodeKind& kind) {
  if (experiment.reads && !kind.server().promises.fresh_reads) return std::nullopt;
  const scenario::YamlNode source{
      .kind = scenario::YamlNode::Kind::scalar, .text = kind.source, .quoted = true};
  const std::filesystem::path file =
      scenario::shipped_scenarios() / (std::string(experiment.scenario) + ".yaml");
  scenario::ReadResult read =
      scenario::read_scenario(file, {"cluster.kind=" + scenario::write_inline(source)});
  auto* scenario = std::get_if<scenario::Scenario>(&read);
  if (scenario == nullptr) return std::nullopt;
  scenario->cluster.settings.kind = kind;
  return std::move(*scenario);
}

}  // namespace

scenario::ExperimentResults decide_routine_violations(const scenario::NodeKind& kind,
                                                      unsigned nodes, const RunWithout& run) {
  if (!kind.persists || !kind.server().promises.survives_power_loss) return {};
  std::vector<std::string> routine;
  for (const checks::LedgerEntry& entry :
       checks::ledger_of(run(without_faults(kind, nodes), {}).result.checks)) {
    if (entry.is_broken_routinely()) routine.push_back(entry.rule);
  }
  scenario::ExperimentResults results;
  for (const Experiment& experiment : kExperiments) {
    if (std::ranges::count(routine, experiment.rule->id) == 0) continue;
    const std::optional<scenario::Scenario> scenario = scenario_of(experiment, kind);
    const int exit_code = scenario ? run(*scenario, routine).exit_code : kUnknown;
    if (exit_code == kFail) continue;
    (exit_code == kPass ? results.harmless : results.undecided).emplace_back(experiment.rule->id);
  }
  return results;
}

}  // namespace engine
