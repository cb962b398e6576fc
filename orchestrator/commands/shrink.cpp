// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/commands/shrink.h"

#include <algorithm>
#include <optional>
#include <string>

#include <fmt/format.h>

#include "orchestrator/engine/kinds/resolve.h"
#include "orchestrator/engine/output/output_file.h"
#include "orchestrator/evidence/format.h"
#include "orchestrator/evidence/run_folder.h"
#include "orchestrator/json/json_record.h"
#include "orchestrator/report/result.h"
#include "orchestrator/search/campaign/failure.h"
#include "orchestrator/search/campaign/soak_text.h"
#include "orchestrator/search/campaign/trials.h"
#include "orchestrator/search/shrink/investigation.h"
#include "orchestrator/text/printable.h"

namespace commands {
namespace {

// The first cause of a kept run's failure. Old releases did not name its rule or its detail.
struct RecordedFailure {
  std::string check;
  checks::BrokenRule broken;

  std::string text() const { return broken.rule.empty() ? check : engine::signature_of(broken); }
  friend bool operator==(const RecordedFailure&, const RecordedFailure&) = default;
};

std::optional<RecordedFailure> failure_recorded_in(const std::filesystem::path& folder) {
  const auto summary = report::read_result(folder);
  if (!summary || summary->verdict != checks::Verdict::fail) return std::nullopt;
  RecordedFailure failure{summary->check, {}};
  const std::string text = engine::text_of_file(evidence::RunFolder{folder}.result()).value_or("");
  json::JsonRecord result;
  if (!result.parse(text)) return failure;
  for (json::JsonValue check = result.root().field("checks").first(); check; check = check.next()) {
    if (check.field("name").text() != failure.check) continue;
    failure.broken = {std::string(check.field("rule").text().value_or("")),
                      std::string(check.field("detail").text().value_or(""))};
  }
  return failure;
}

// Returns whether the failed trial has the recorded failure. That then becomes its first one, which
// the shrinker keeps.
bool focus_on(const RecordedFailure& recorded, search::Trial& trial) {
  if (failure_recorded_in(trial.folder) == recorded) return true;  // secrets are masked in both
  const checks::BrokenRule& wanted = recorded.broken;
  const auto same = std::ranges::find_if(trial.broken, [&](const checks::BrokenRule& one) {
    if (wanted.rule.empty()) return one.rule.starts_with(recorded.check + '.');
    return one.rule == wanted.rule && (wanted.detail.empty() || one.detail == wanted.detail);
  });
  if (same == trial.broken.end()) return false;
  const auto signature = trial.signatures.begin() + (same - trial.broken.begin());
  std::rotate(trial.signatures.begin(), signature, signature + 1);
  std::rotate(trial.broken.begin(), same, same + 1);
  trial.check = recorded.check;
  return true;
}

}  // namespace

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
  const bool is_of_run = file.filename() == evidence::RunFolder{}.scenario();
  const auto recorded = is_of_run ? failure_recorded_in(file.parent_path()) : std::nullopt;
  auto scenario = search::read_or_explain(file, console, options.overrides);
  if (!scenario) return engine::kUsage;
  engine::compare_with_kept_run(file, *scenario, options.simulate, options.commit);
  const unsigned times = search::sample_size(*scenario, options.simulate);
  const std::uint64_t first = scenario->seed;
  search::Trial last;
  bool goes_on = true;
  bool has_met_another = false;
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
    goes_on =
        last.verdict == search::TrialVerdict::pass || last.verdict == search::TrialVerdict::unknown;
    if (last.verdict == search::TrialVerdict::fail && recorded && !focus_on(*recorded, last)) {
      console.prose(report::printable(fmt::format("A rerun met another failure, in {}: {}",
                                                  last.folder, last.signatures.at(0))) +
                    '\n');
      goes_on = has_met_another = true;
    }
    return goes_on;
  };
  if (const int signal = search::run_trials(series)) return engine::kSignalled + signal;
  if (goes_on) {
    console.prose(fmt::format(
        "Nothing to shrink: the scenario {}{}.\n", search::rate_text({0, times, options.simulate}),
        has_met_another ? " with " + report::printable(recorded.value().text()) : ""));
    return engine::kUnknown;
  }
  if (last.verdict != search::TrialVerdict::fail || last.folder.empty()) {
    console.warn(last.reason);
    return last.verdict == search::TrialVerdict::fail ? engine::kFail : engine::kHarnessError;
  }
  if (scenario->seed != first) {
    console.prose(fmt::format("Seed {} does not fail{}; shrinking seed {} instead.\n", first,
                              has_met_another ? " in the same way" : "", scenario->seed));
  }
  console.prose(search::failure_text(last, options));
  const int signal = search::investigate(*scenario, last, options, console);
  return signal == 0 ? engine::kFail : engine::kSignalled + signal;
}

}  // namespace commands
