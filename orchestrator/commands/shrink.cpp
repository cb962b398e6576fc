// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/commands/shrink.h"

#include <fmt/format.h>

#include "orchestrator/engine/kinds/resolve.h"
#include "orchestrator/evidence/format.h"
#include "orchestrator/evidence/run_folder.h"
#include "orchestrator/report/result.h"
#include "orchestrator/search/campaign/failure.h"
#include "orchestrator/search/campaign/soak_text.h"
#include "orchestrator/search/campaign/trials.h"
#include "orchestrator/search/shrink/investigation.h"

namespace commands {

int shrink(ShrinkOptions options) {
  report::ConsoleLog console(report::console_style(options.no_color, options.json));
  std::filesystem::path file = options.path;
  if (const auto readable = evidence::format_of(file).readable(); !readable) {
    console.warn(fmt::format("{}: {}", file.string(), readable.error()));
    return engine::kUsage;
  }
  if (const auto result = report::read_result(file)) options.simulate |= result->simulated;
  // The new run moves the link `latest`.
  if (std::filesystem::is_directory(file))
    file = evidence::RunFolder{std::filesystem::proximate(file)}.scenario();
  auto scenario = search::read_or_explain(file, console, options.overrides);
  if (!scenario) return engine::kUsage;
  engine::compare_with_kept_run(file, *scenario, options.simulate, options.commit);
  const unsigned times = search::sample_size(*scenario, options.simulate);
  const std::uint64_t first = scenario->seed;
  search::Trial last;
  search::TrialSeries series;
  series.request = [&](std::uint64_t place) -> std::optional<search::TrialRequest> {
    if (place == times) return std::nullopt;
    scenario->seed = first + (options.simulate ? place : 0);
    search::TrialRequest request{
        *scenario,
        search::run_options(options, search::run_command(options, file, scenario->seed))};
    // The results go into its folder.
    if (options.keep == engine::Keep::never) request.options.keep = engine::Keep::failed;
    return request;
  };
  series.report = [&](std::uint64_t, search::Trial trial) {
    last = std::move(trial);
    return last.verdict == search::TrialVerdict::pass ||
           last.verdict == search::TrialVerdict::unknown;
  };
  if (const int signal = search::run_trials(series)) return engine::kSignalled + signal;
  if (last.verdict == search::TrialVerdict::pass || last.verdict == search::TrialVerdict::unknown) {
    console.prose(fmt::format("Nothing to shrink: the scenario {}.\n",
                              search::rate_text({0, times, options.simulate})));
    return engine::kUnknown;
  }
  if (last.verdict != search::TrialVerdict::fail || last.folder.empty()) {
    console.warn(last.reason);
    return last.verdict == search::TrialVerdict::fail ? engine::kFail : engine::kHarnessError;
  }
  if (scenario->seed != first) {
    console.prose(
        fmt::format("Seed {} does not fail; shrinking seed {} instead.\n", first, scenario->seed));
  }
  console.prose(search::failure_text(last, options));
  const int signal = search::investigate(*scenario, last, options, console);
  return signal == 0 ? engine::kFail : engine::kSignalled + signal;
}

}  // namespace commands
