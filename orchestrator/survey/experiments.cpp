// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/survey/experiments.h"

#include <algorithm>
#include <set>

#include "orchestrator/catalog/rule_status.h"
#include "orchestrator/catalog/shared_rules.h"
#include "orchestrator/policy/ledger.h"
#include "orchestrator/scenario/files.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/kinds/raft_words.h"
#include "orchestrator/scenario/reader.h"
#include "orchestrator/scenario/time_scale.h"
#include "orchestrator/scenario/writer.h"

namespace engine {
namespace {

using RuleIds = std::vector<std::string>;

struct Experiment {
  const char* scenario;
  bool reads;  // so stale reads would hide the harm
};

constexpr Experiment kLossAtReply{"blackbox/power_loss_at_the_reply.yaml", true};
constexpr Experiment kLossAfterVote{"disk/power_loss_after_a_vote.yaml", false};
constexpr Experiment kVoteAmongThree{"disk/parts/vote_among_three.yml", false};
constexpr Experiment kLossAtVote{"blackbox/power_loss_at_the_vote.yaml", true};
constexpr Experiment kWriteWithoutQuorum{"blackbox/write_without_a_quorum.yaml", true};

scenario::Scenario without_faults(const scenario::NodeKind& kind, unsigned nodes,
                                  std::string_view last_steps = {}) {
  constexpr int kWrites = 4;
  std::string text =
      "version: 1\nname: survey\nchecks: [acknowledged_when_durable, election_safety, "
      "log_matching, leader_completeness, commit_safety, conformance]\n"
      "finish: {converge: false}\nsteps:\n";
  for (int i = 0; i < kWrites && kind.takes_requests(); ++i)
    text += "- put: {key: k1, value: one, may_fail: true, timeout: 2s}\n";
  text += kind.takes_requests() ? "- sleep: 50ms\n" : "- sleep: 1s\n";
  text += last_steps;
  auto scenario = std::get<scenario::Scenario>(scenario::read_scenario(text, "survey"));
  scenario = scenario::fitted_to_time_scale(scenario, kind.time_scale.value_or(5));
  scenario.cluster.settings.kind = kind;
  scenario.cluster.nodes = nodes;
  return scenario;
}

// Nothing if the kind cannot run it.
std::optional<scenario::Scenario> scenario_of(const Experiment& experiment,
                                              const scenario::NodeKind& kind) {
  if (experiment.reads && !checks::can_rely_on(checks::on::kFreshReads, {kind.server().promises}))
    return std::nullopt;
  const scenario::YamlNode source{
      .kind = scenario::YamlNode::Kind::scalar, .text = kind.source, .quoted = true};
  const std::filesystem::path file = scenario::shipped_scenarios() / experiment.scenario;
  scenario::ReadResult read =
      scenario::read_scenario(file, {"cluster.kind=" + scenario::write_inline(source)});
  auto* scenario = std::get_if<scenario::Scenario>(&read);
  if (scenario == nullptr) return std::nullopt;
  scenario->cluster.settings.kind = kind;
  return std::move(*scenario);
}

// Those that the run breaks at most of their chances.
RuleIds routine_on_syncs(const checks::Result& control) {
  RuleIds rules;
  for (const checks::LedgerEntry& entry : checks::ledger_of(control.checks)) {
    if (entry.is_broken_routinely()) rules.push_back(entry.rule);
  }
  return rules;
}

// A founder that the others join has needed none.
bool has_judged_a_vote(const checks::Result& control) {
  return std::ranges::any_of(checks::ledger_of(control.checks), [](const auto& entry) {
    return entry.rule == checks::kVoteNotDurable.id && (entry.chances > 0 || entry.is_suspended());
  });
}

// Sorted. It has none on fsyncs, and none that the harness or the clients have seen.
RuleIds broken_on_wire(const checks::Result& control) {
  std::set<std::string> rules;
  for (const checks::CheckResult& check : control.checks) {
    for (const auto& [id, detail] : check.broken) {
      const checks::Rule* rule = checks::find_rule(id);
      if (rule != nullptr && rule->permits(checks::by::kDeparture) &&
          !checks::is_about_syncs(id, detail))
        rules.insert(id);
    }
  }
  return {rules.begin(), rules.end()};
}

}  // namespace

scenario::ExperimentResults decide_routine_violations(const scenario::NodeKind& kind,
                                                      unsigned nodes, const RunWithout& run) {
  scenario::Scenario control = without_faults(kind, nodes);
  const checks::Result first = run(control, {}).result;
  // A rare violation may have come by chance, and then needs no experiment.
  RuleIds others;
  if (const RuleIds once = broken_on_wire(first); !once.empty()) {
    ++control.seed;
    std::ranges::set_intersection(once, broken_on_wire(run(control, {}).result),
                                  std::back_inserter(others));
  }
  constexpr std::string_view kFailover = "- {fault: kill, target: leader}\n- sleep: 1s\n";
  const RuleIds on_syncs = routine_on_syncs(
      has_judged_a_vote(first) ? first : run(without_faults(kind, nodes, kFailover), {}).result);
  RuleIds routine = others;
  std::ranges::copy(on_syncs, std::back_inserter(routine));
  // A commit index that is misread also misleads the rule that builds on it, and that is no harm.
  if (std::ranges::contains(others, "commit_safety.no_quorum"))
    routine.emplace_back("leader_completeness.missing_entry");
  const auto outcome_of = [&](const Experiment& experiment, unsigned later_seed = 0) -> int {
    std::optional<scenario::Scenario> scenario = scenario_of(experiment, kind);
    if (!scenario) return kUnknown;
    scenario->seed += later_seed;
    const int outcome = run(*scenario, routine).exit_code;
    // A timer that squall could not hold back may have prevented the harm.
    const bool may_be_luck =
        !scenario::is_steered_by_clock(*scenario) &&
        std::ranges::any_of(scenario::all_steps(scenario->steps),
                            [](const auto* step) { return scenario::controls_timers(*step); });
    return outcome == kPass && may_be_luck ? kUnknown : outcome;
  };
  // Three nodes need two experiments: one can only show harm, and the other only its absence.
  const auto outcome_on_votes = [&]() -> int {
    if (const int outcome = outcome_of(kLossAfterVote); outcome == kPass || outcome == kFail)
      return outcome;
    // It depends on the order of two timeouts, which a seed may miss.
    constexpr unsigned kMaxSeeds = 3;
    int harm = kUnknown;
    for (unsigned seed = 0; seed < kMaxSeeds && harm == kUnknown; ++seed)
      harm = outcome_of(kLossAtVote, seed);
    if (harm == kFail) return kFail;
    return outcome_of(kVoteAmongThree) == kPass ? kPass : kUnknown;
  };

  scenario::ExperimentResults results;
  for (const std::string& rule : on_syncs) {
    const int outcome =
        rule == checks::kVoteNotDurable.id ? outcome_on_votes() : outcome_of(kLossAtReply);
    if (outcome == kFail) {
      results.has_harmful_syncs = true;
    } else {
      (outcome == kPass ? results.harmless : results.undecided).push_back(rule);
    }
  }
  if (!others.empty() && outcome_of(kWriteWithoutQuorum) != kFail &&
      outcome_of(kLossAtReply) != kFail)
    std::ranges::copy(others, std::back_inserter(results.undecided));
  return results;
}

bool shows_harm_of_syncs(const scenario::Scenario& scenario) {
  const auto cuts_power = [](const scenario::Step* step) {
    const auto* kill = scenario::fault_in<scenario::KillFault>(*step);
    return kill != nullptr && kill->how.end == node::ProcessEnd::power_lost;
  };
  return scenario.checks.empty() && scenario::kinds_of(scenario).size() == 1 &&
         std::ranges::any_of(scenario::all_steps(scenario.steps), cuts_power);
}

}  // namespace engine
