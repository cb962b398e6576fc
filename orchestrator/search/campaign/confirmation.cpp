// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/confirmation.h"

#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/engine/kinds/resolve.h"
#include "orchestrator/engine/output/run_again.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/search/campaign/soak_text.h"
#include "orchestrator/search/campaign/trials.h"
#include "orchestrator/text/printable.h"

namespace search {
namespace {

// Another failure confirms nothing, since it may have ended the run before the old one could show.
std::string comparison_with(const std::filesystem::path& file, const Trial& failure) {
  const std::string old = find_signature(engine::text_of_file(file).value_or(""));
  if (old.empty()) return {};
  const auto is_old = [&](const std::string& signature) {
    return report::printable(signature) == old;
  };
  return report::indented(
      std::ranges::any_of(failure.signatures, is_old)
          ? "The failure is still there: " + old
          : fmt::format("This is another failure: {}\nThe file was written for {}",
                        failure.signatures.at(0), old),
      0);
}

// Empty if the run passed, and had what may have triggered the failure.
std::string why_no_evidence(const Trial& trial) {
  if (trial.verdict == TrialVerdict::unknown) return "it is unknown: " + trial.reason;
  for (const auto& [name, count] : trial.recoveries.actions)
    if (count.tried > 0 && count.worked == 0) return count.text(name);
  return {};
}

}  // namespace

int run_until_confirmed(const SearchOptions& options, const std::filesystem::path& file,
                        const scenario::Scenario& scenario, const Rate& rate,
                        report::ConsoleLog& console) {
  const std::uint64_t needed = clean_runs_needed(rate);
  console.prose(
      fmt::format("Without the fix the scenario {}.\nFor 99% confidence its own seed and {} more "
                  "runs must pass.\n",
                  rate_text(rate), needed));
  // Simulated, the seeds are those after the measured ones. On processes one seed gives many runs.
  const auto seed_at = [&](std::uint64_t place) {
    return scenario.seed + (place == 0 || !options.simulate ? 0 : rate.runs + place);
  };
  StatusLines status(options.json);
  std::uint64_t passed = 0;
  std::uint64_t skipped = 0;
  int exit_code = engine::kUnknown;
  std::string last_kept;
  TrialSeries series{.jobs = jobs_for_search(options.jobs, options.simulate)};
  series.request = [&](std::uint64_t place) -> std::optional<TrialRequest> {
    if (place > 2 * needed) return std::nullopt;  // unknown verdicts do not count
    TrialRequest request{scenario,
                         run_options(options, run_command(options, file, seed_at(place)))};
    request.scenario.seed = seed_at(place);
    return request;
  };
  series.report = [&](std::uint64_t place, const Trial& trial) {
    if (!trial.folder.empty()) last_kept = trial.folder;
    console.json(soaked_json(seed_at(place), trial));
    if (trial.verdict == TrialVerdict::pass || trial.verdict == TrialVerdict::unknown) {
      const std::string why = why_no_evidence(trial);
      if (why.empty() && ++passed > needed) exit_code = engine::kPass;
      if (why.empty()) return exit_code != engine::kPass;
      ++skipped;
      status.erase();
      console.prose(
          report::indented(fmt::format("Seed {} confirms nothing: {}", seed_at(place), why), 0));
      // In the simulator, no other run can stand in for the seed that failed.
      return place > 0 || !options.simulate;
    }
    exit_code = trial.verdict == TrialVerdict::fail ? engine::kFail : engine::kHarnessError;
    status.erase();
    console.prose('\n' + failure_text(trial, options));
    console.prose(engine::run_again_text(engine::reproduces(scenario, options.simulate),
                                         run_command(options, file, seed_at(place)),
                                         options.commit));
    if (exit_code == engine::kHarnessError) console.warn(trial.reason);
    if (exit_code == engine::kFail) console.prose(comparison_with(file, trial));
    return false;
  };
  series.progress = [&](const TrialProgress&) {
    if (status.is_due()) status.show({fmt::format("{} of {} passed", passed, needed + 1)});
  };
  if (const int signal = run_trials(series)) exit_code = engine::kSignalled + signal;
  if (!last_kept.empty()) engine::update_latest(options.out, last_kept, console);
  status.erase();
  const std::string system = report::printable(engine::system_of(scenario));
  console.prose(fmt::format("{}: {} of {} runs passed{}{}.\n",
                            exit_code == engine::kPass ? "Confirmed" : "Not confirmed", passed,
                            needed + 1, system.empty() ? "" : " with " + system,
                            skipped == 0 ? "" : fmt::format(", and {} did not count", skipped)));
  return exit_code;
}

}  // namespace search
