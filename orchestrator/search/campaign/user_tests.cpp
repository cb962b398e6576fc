// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/user_tests.h"

#include <algorithm>

#include <fmt/format.h>

#include "node/protocol/test_command.h"
#include "orchestrator/catalog/check_traits.h"
#include "orchestrator/engine/exit_codes.h"
#include "orchestrator/engine/output/run_again.h"
#include "orchestrator/evidence/look_up.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/run/tests/composer.h"
#include "orchestrator/search/campaign/soak_reports.h"
#include "orchestrator/search/campaign/soak_text.h"
#include "orchestrator/search/campaign/trial.h"
#include "orchestrator/search/campaign/trials.h"

namespace search {
namespace {

// Long enough for a repeated command to meet the state that its first run has left.
constexpr scenario::Duration kBaselineTime = std::chrono::seconds(2);

scenario::Scenario without_steps(scenario::Scenario scenario, std::uint64_t seed) {
  scenario.name = "without faults";
  scenario.description.clear();
  scenario.seed = seed;
  scenario.steps = {{.action = scenario::SleepStep{kBaselineTime}}};
  scenario.thresholds = {};
  scenario.points.clear();
  scenario.time_limit = std::max(scenario.time_limit, scenario::Scenario{}.time_limit);
  return scenario;
}

bool has_news(const std::string& folder, node::TestNews news) {
  bool has = false;
  if (folder.empty()) return has;
  evidence::each_event<evidence::FaultEvent>(
      folder, evidence::Where::kFaults, [&](const evidence::FaultEvent& event) {
        const auto* test = std::get_if<evidence::TestEvent>(&event.detail);
        has = test != nullptr && test->report.what == news;
        return !has;
      });
  return has;
}

std::string finding_of(TrialVerdict verdict) {
  if (verdict == TrialVerdict::fail) return "The tests fail without any fault";
  // The server may be what does not start, so this does not blame the tests.
  if (verdict == TrialVerdict::harness_error) return "The run without faults had a harness error";
  return "The tests do not pass without faults";
}

std::string advice_on_folder(const scenario::TestsSpec& tests) {
  const auto has_project = [](const scenario::TestCommand& command) {
    return std::ranges::any_of(command.words, [](const std::string& word) {
      return word.starts_with(node::kProjectWord);
    });
  };
  if (std::ranges::all_of(tests.commands, has_project)) return {};
  return report::indented(fmt::format("This test runs in an empty folder. If it needs the files of "
                                      "your project, put {}. before its command.",
                                      node::kProjectWord),
                          0);
}

Baseline stop_after(const Trial& trial, std::uint64_t seed, bool simulate,
                    report::ConsoleLog& console) {
  const std::string finding = finding_of(trial.verdict);
  console.prose(report::indented(finding + ", so squall injects none.", 0));
  console.prose(trial.account.empty() ? report::indented(trial.reason, 2) : trial.account);
  std::string command;
  if (!trial.folder.empty()) {
    const evidence::RunFolder folder{trial.folder};
    command = fmt::format("{} run {}{}", engine::program(), engine::cluster_flags(simulate, false),
                          engine::shell_quoted_path(folder.scenario()));
    console.prose(fmt::format("their output: {}\nrun it again: {}\n",
                              engine::shell_quoted_path(folder.node_output(node::kClientHost)),
                              command));
  }
  Baseline baseline{has_news(trial.folder, node::TestNews::not_loaded)
                        ? engine::kUsage
                        : exit_code_of(trial.verdict),
                    record_of(seed, trial, command), soaked_json(seed, trial), finding};
  baseline.record.name = "the tests without faults";
  return baseline;
}

}  // namespace

Baseline run_tests_without_faults(const scenario::Scenario& scenario,
                                  engine::ScenarioRunOptions options, report::ConsoleLog& console) {
  if (!scenario.tests) return {};
  const std::uint64_t turns = run::Composer(scenario.tests->commands, 0).turns();
  options.keep = engine::Keep::failed;
  options.is_latest = false;
  Baseline baseline;
  bool takes_steps = false;
  TrialSeries series;
  series.request = [&](std::uint64_t place) -> std::optional<TrialRequest> {
    if (place >= turns) return std::nullopt;
    return TrialRequest{without_steps(scenario, scenario.seed + place), options};
  };
  series.report = [&](std::uint64_t place, const Trial& trial) {
    // Any other check judges the server, and the runs with faults report that as usual.
    const auto is_of_tests = [](const std::string& signature) {
      return checks::is_about(signature.substr(0, signature.find_first_of(".: ")),
                              checks::about::kTests);
    };
    if (trial.verdict != TrialVerdict::harness_error &&
        std::ranges::none_of(trial.signatures, is_of_tests))
      return true;
    // Such a test brings its own faults, so its failure here says nothing about one without.
    takes_steps = has_news(trial.folder, node::TestNews::step);
    if (takes_steps) return false;
    baseline = stop_after(trial, scenario.seed + place, options.simulate, console);
    if (trial.verdict == TrialVerdict::fail) console.prose(advice_on_folder(*scenario.tests));
    return false;
  };
  console.prose("The tests run without faults first.\n");
  if (const int signal = run_trials(series)) return {engine::kSignalled + signal};
  if (baseline.exit_code != engine::kPass || takes_steps) return baseline;
  console.prose(report::indented(
      turns == 1
          ? "They pass."
          : fmt::format("They pass. A run has one template, one first_ command, and either one "
                        "singleton or the other drivers: it takes {} consecutive seeds "
                        "until each combination has met faults.",
                        turns),
      0));
  return baseline;
}

void add_sometimes(std::vector<Sometimes>& all, const Sometimes& more) {
  const auto known = std::ranges::lower_bound(all, more.message, {}, &Sometimes::message);
  if (known == all.end() || known->message != more.message) {
    all.insert(known, more);
  } else {
    known->has_held = known->has_held || more.has_held;
  }
}

}  // namespace search
