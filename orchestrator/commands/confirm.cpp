// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/commands/confirm.h"

#include <fmt/format.h>

#include "orchestrator/engine/run_again.h"
#include "orchestrator/search/campaign/failure.h"
#include "orchestrator/search/campaign/soak_text.h"
#include "orchestrator/search/campaign/trials.h"

namespace commands {
namespace {

squall::Result<search::Rate> rate_before_the_fix(const ConfirmOptions& options) {
  const auto rate = search::find_rate(text_of_file(options.file).value_or(""));
  if (options.failed.empty()) {
    // A simulated scenario fails at least with its own seed.
    if (rate && !rate->simulated && rate->failed == 0)
      return squall::Error{"the scenario did not fail on processes, so a pass would prove nothing"};
    if (rate && (rate->simulated || !options.simulate)) return *rate;
    return squall::Error{"the file does not say how often it failed: give --failed K/N"};
  }
  const std::size_t slash = options.failed.find('/');
  const auto failed = search::number_from(options.failed.substr(0, slash));
  const auto runs = search::number_from(options.failed.substr(slash + 1));
  if (slash == std::string::npos || !failed || !runs || *failed < 1 || *failed > *runs ||
      *runs > 1'000'000) {
    return squall::Error{"--failed takes K/N with 1 <= K <= N <= 1000000, such as 3/20"};
  }
  return search::Rate{*failed, *runs, options.simulate || (rate && rate->simulated)};
}

}  // namespace

int confirm(ConfirmOptions options) {
  report::ConsoleLog console(report::console_style(options.no_color, options.json));
  const auto scenario = read_or_explain(options.file, console);
  if (!scenario) return kUsage;
  const auto rate = rate_before_the_fix(options);
  if (!rate) {
    console.warn("squall confirm: " + rate.error());
    return kUsage;
  }
  options.simulate = rate->simulated;
  const std::uint64_t needed = search::clean_runs_needed(*rate);
  console.prose(
      fmt::format("Without the fix the scenario {}.\nFor 99% confidence its own seed and {} more "
                  "runs must pass.\n",
                  search::rate_text(*rate), needed));
  // Simulated, the seeds are those after the measured ones. On processes one seed gives many runs.
  const auto seed_at = [&](std::uint64_t place) {
    return scenario->seed + (place == 0 || !options.simulate ? 0 : rate->runs + place);
  };
  StatusLines status(options.json);
  std::uint64_t passed = 0;
  int exit_code = kUnknown;
  std::string last_kept;
  TrialSeries series{.jobs = jobs_for_search(options.jobs, options.simulate)};
  series.request = [&](std::uint64_t place) -> std::optional<TrialRequest> {
    if (place > 2 * needed) return std::nullopt;  // unknown verdicts do not count
    TrialRequest request{*scenario,
                         run_options(options, run_command(options, options.file, seed_at(place)))};
    request.scenario.seed = seed_at(place);
    return request;
  };
  series.report = [&](std::uint64_t place, const search::Trial& trial) {
    if (!trial.folder.empty()) last_kept = trial.folder;
    console.json(soaked_json(seed_at(place), trial));
    if (trial.verdict == search::TrialVerdict::pass && ++passed > needed) exit_code = kPass;
    if (trial.verdict == search::TrialVerdict::pass ||
        trial.verdict == search::TrialVerdict::unknown)
      return exit_code != kPass;
    exit_code = trial.verdict == search::TrialVerdict::fail ? kFail : kHarnessError;
    status.erase();
    console.prose('\n' + failure_text(trial, options));
    console.prose(run_again_text(reproduces(*scenario, options.simulate),
                                 run_command(options, options.file, seed_at(place)),
                                 options.commit));
    if (exit_code == kHarnessError) console.warn(trial.reason);
    return false;
  };
  series.progress = [&](const TrialProgress&) {
    if (status.is_due()) status.show({fmt::format("{} of {} passed", passed, needed + 1)});
  };
  if (const int signal = run_trials(series)) exit_code = kSignalled + signal;
  if (!last_kept.empty()) update_latest(options.out, last_kept, console);
  status.erase();
  console.prose(fmt::format("{}: {} of {} runs passed.\n",
                            exit_code == kPass ? "Confirmed" : "Not confirmed", passed,
                            needed + 1));
  return exit_code;
}

}  // namespace commands
