// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/commands/run.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <tuple>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/engine/kinds/ignored_keys.h"
#include "orchestrator/engine/output/output_file.h"
#include "orchestrator/engine/stored/as_written.h"
#include "orchestrator/engine/suite/commands_again.h"
#include "orchestrator/engine/suite/suite.h"
#include "orchestrator/engine/suite/suite_page.h"
#include "orchestrator/engine/suite/summary.h"
#include "orchestrator/evidence/run_folder.h"
#include "orchestrator/report/console_log.h"
#include "orchestrator/report/html/page.h"
#include "orchestrator/report/terminal.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/scenario/files.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/surprises.h"
#include "orchestrator/scenario/time_scale.h"
#include "orchestrator/search/campaign/calibration.h"
#include "orchestrator/search/campaign/user_tests.h"
#include "orchestrator/text/printable.h"

namespace commands {
namespace {

namespace fs = std::filesystem;

// A scenario that waits for leaders was written for its own kind, and may not suit that of --kind.
bool needs_time_scale(const scenario::Scenario& scenario, const engine::RunOptions& options) {
  return std::ranges::count(scenario.needs, "time_scale") > 0 ||
         (engine::has_other_kind(options) && scenario::knows_leader(scenario));
}

// Measures each kind once. Returns the exit code if that fails, or 0.
int fit_to_time_scales(std::vector<engine::ScenarioFile>& files, const engine::RunOptions& options,
                       report::ConsoleLog& console, std::vector<std::string>& doubts) {
  unsigned nodes = 0;
  for (const engine::ScenarioFile& file : files)
    nodes = std::max(nodes, file.scenario.cluster.nodes);
  std::map<std::string, search::Calibration> scales;  // by the kind's source
  for (engine::ScenarioFile& file : files) {
    if (!needs_time_scale(file.scenario, options)) continue;
    unsigned largest = 0;
    for (const scenario::NodeKind* kind : scenario::kinds_of_unknown_time_scale(file.scenario)) {
      if (!scales.contains(kind->source)) {
        const search::Calibration measured = search::calibrate(
            {kind}, nodes,
            {.simulate = options.simulate, .run_again = "", .surveys = options.surveys}, console);
        if (measured.exit_code != 0) return measured.exit_code;
        scales[kind->source] = measured;
        if (!measured.doubt.empty()) doubts.push_back(measured.doubt);
      }
      largest = std::max(largest, scales[kind->source].time_scale);
      if (scenario::kinds_of(file.scenario).size() == 1 && scales[kind->source].fails_over)
        file.scenario.fails_over = true;
    }
    if (largest > 0) file.scenario = scenario::fitted_to_time_scale(file.scenario, largest);
  }
  return 0;
}

// squall's own tests validate these files, and validating a whole suite again would be slow.
bool is_as_shipped(const engine::ScenarioFile& file, const engine::RunOptions& options) {
  const bool sets_only_kind = options.overrides.size() == (engine::has_other_kind(options) ? 1 : 0);
  return sets_only_kind && scenario::is_shipped(file.path);
}

// Nobody wrote the scenario in the folder of a run.
void warn_of_surprises(const std::vector<engine::ScenarioFile>& files,
                       const engine::RunOptions& options, report::ConsoleLog& console) {
  std::set<std::string> said;
  std::set<std::vector<std::string>> kinds;
  const auto warn = [&](const scenario::Errors& warnings) {
    for (const scenario::Error& warning : warnings)
      if (said.insert(warning.text()).second) console.warn(warning.text());
  };
  for (const engine::ScenarioFile& file : files) {
    for (const scenario::NodeKind* kind : scenario::kinds_of(file.scenario))
      if (kinds.insert({kind->file, kind->source}).second) warn(engine::ignored_keys_of(*kind));
    const evidence::RunFolder folder{fs::path(file.path).parent_path()};
    if (std::error_code none; is_as_shipped(file, options) || fs::exists(folder.result(), none))
      continue;
    warn(scenario::surprises_in(file.path, file.variant.overrides, file.scenario));
  }
  report::standard_error().flush();
}

// In place of the results of the scenarios, which do not run.
std::string result_line(const search::Baseline& baseline, bool simulate) {
  const engine::RunRecord& record = baseline.record;
  std::string line;
  proxy::JsonLine json(line);
  json.field("event", "result")
      .field("scenario", record.name)
      .field("seed", record.seed)
      .field("cluster", simulate ? "simulated" : "processes")
      .field("exit_code", baseline.exit_code)
      .field("folder", record.folder);
  if (record.figures.exit_code == engine::kHarnessError) {
    json.field("error", record.message);
  } else {
    json.field("verdict", record.figures.exit_code == engine::kFail ? "fail" : "unknown");
  }
  engine::add_rules(json, record.broken, false);
  json.end_line();
  return line;
}

// Each distinct set of tests runs once. A scenario without a fault is such a run itself.
search::Baseline try_tests(const std::vector<engine::ScenarioFile>& files,
                           const engine::RunOptions& options, report::ConsoleLog& console) {
  const auto is_fault = [](const scenario::Step* step) {
    return std::holds_alternative<scenario::FaultStep>(step->action) ||
           std::holds_alternative<scenario::RunStep>(step->action) ||
           std::holds_alternative<scenario::RecoverStep>(step->action) ||
           std::holds_alternative<scenario::MembersStep>(step->action) ||
           std::holds_alternative<scenario::DisconnectStep>(step->action);
  };
  std::vector<std::pair<scenario::TestsSpec, std::string>> tried;  // with the kind
  for (const auto& [path, scenario, variant, number] : files) {
    if (!scenario.tests || std::ranges::none_of(scenario::all_steps(scenario.steps), is_fault))
      continue;
    const std::pair tests(*scenario.tests, scenario::kind_of(scenario.cluster.settings).source);
    if (std::ranges::count(tried, tests) > 0) continue;
    tried.push_back(tests);
    search::Baseline baseline = search::run_tests_without_faults(scenario,
                                                                 {.simulate = options.simulate,
                                                                  .out = options.out,
                                                                  .run_again = "",
                                                                  .commit = options.commit,
                                                                  .surveys = options.surveys},
                                                                 console);
    baseline.record.path = path;
    if (baseline.exit_code == engine::kPass) continue;
    if (baseline.exit_code < engine::kSignalled)
      console.json(result_line(baseline, options.simulate));
    return baseline;
  }
  return {};
}

// Returns the exit code of the command.
int write_junit(const fs::path& file, const engine::SuiteResult& result,
                const std::vector<engine::SkippedScenario>& skipped, report::ConsoleLog& console,
                const std::string& summary = {}) {
  if (file.empty()) return result.exit_code;
  const squall::Result<void> written =
      engine::write_output(file, engine::junit_xml(result.runs, skipped, summary));
  if (!written) console.warn("--junit: " + written.error());
  return written || result.exit_code != engine::kPass ? result.exit_code : engine::kHarnessError;
}

// Returns the exit code of the command.
int write_markdown(const engine::SuiteSummary& summary, const engine::RunOptions& options,
                   report::ConsoleLog& console) {
  if (options.markdown.empty()) return summary.exit_code;
  engine::make_folder_among_runs(options.markdown, options.out);
  const squall::Result<void> written =
      engine::write_summary(options.markdown, engine::summary_markdown(summary));
  if (!written) console.warn("--markdown: " + written.error());
  return written || summary.exit_code != engine::kPass ? summary.exit_code : engine::kHarnessError;
}

// For a command that ends before its scenarios run. Returns the exit code.
int report_early_end(const engine::SuiteResult& result, std::size_t not_run,
                     const std::vector<engine::SkippedScenario>& skipped,
                     const engine::RunOptions& options, report::ConsoleLog& console) {
  engine::SuiteSummary summary(result.runs, skipped, result.exit_code);
  summary.not_run = not_run;
  write_markdown(summary, options, console);
  return write_junit(options.junit, result, skipped, console);
}

// More would bury the result under their lines.
constexpr std::size_t kMaxListed = 20;

void list_skips(const std::vector<engine::SkippedScenario>& skipped) {
  for (const engine::SkippedScenario& one : skipped)
    report::standard_error().print(report::printable("skipped " + one.path) + '\n' +
                                   report::indented(one.reason, 2));
}

// The verdict comes last, where the reader's eye is.
void print_summary(const engine::SuiteSummary& summary, const engine::RunOptions& options,
                   report::ConsoleLog& console) {
  if (options.quiet && summary.exit_code == engine::kPass) return;
  using Colour = report::ConsoleLog::Colour;
  console.prose(engine::summary_text(summary, options.is_brief) + '\n');
  const char* word = engine::word_for(summary.exit_code);
  console.prose(fmt::format(
      "{}  {}\n",
      console.coloured(summary.exit_code == engine::kPass ? Colour::good : Colour::bad, word),
      report::hanging((summary.system.empty() ? "" : summary.system + ": ") + summary.score(),
                      std::string_view(word).size() + 2)));
}

bool has_variants(const std::vector<engine::ScenarioFile>& files) {
  return !files.front().variant.varied.empty();
}

constexpr const char* kSuitePage = "suite.html";

// A few plain scenarios get none, because the console says all about them.
bool gets_page(const std::vector<engine::ScenarioFile>& files, bool is_suite) {
  return is_suite || has_variants(files) || engine::has_combinations(files);
}

void write_page(const engine::SuiteSummary& summary, const std::vector<engine::ScenarioFile>& files,
                bool is_suite, std::chrono::system_clock::time_point began,
                const engine::RunOptions& options, report::ConsoleLog& console) {
  const fs::path page = options.out / kSuitePage;
  engine::make_folder_among_runs(page, options.out);
  const std::string html =
      report::html_page({engine::suite_page_data(summary, files, options, began)});
  if (!engine::write_output(page, html) || options.quiet) return;
  const char* content = has_variants(files) ? "the table as a plot"
                        : is_suite          ? "all rules and scenarios"
                                            : "the combinations as a grid";
  console.prose(fmt::format("{}: {}\n", content, report::printable(page.string())));
}

// Returns the exit code.
int report_suite(engine::SuiteResult result, const std::vector<engine::ScenarioFile>& files,
                 const std::vector<engine::SkippedScenario>& skipped,
                 const std::vector<std::string>& notes, bool is_suite,
                 std::chrono::system_clock::time_point began, const engine::RunOptions& options,
                 report::ConsoleLog& console) {
  engine::SuiteSummary summary(result.runs, skipped, result.exit_code);
  result.exit_code = summary.exit_code;
  summary.not_run = static_cast<std::size_t>(std::ranges::count_if(files, [&](const auto& file) {
    return std::ranges::count(result.runs, file.path, &engine::RunRecord::path) == 0;
  }));
  summary.notes.insert(summary.notes.end(), notes.begin(), notes.end());
  if (engine::has_other_kind(options) && !has_variants(files)) {
    const scenario::NodeKind& kind = scenario::kind_of(files.front().scenario.cluster.settings);
    summary.missing_lines = scenario::missing_lines(kind);
    if (!summary.system.empty() && !kind.server().chosen.empty())
      summary.system += fmt::format(" ({})", fmt::join(kind.server().chosen, " "));
  }
  if (files.size() + skipped.size() > 1)
    summary.run_failures = engine::command_for_failures(options, result.runs);
  // A few scenarios of the user's own do not try to cover Raft's rules.
  if (engine::scenarios_among(files) <= kMaxListed &&
      std::ranges::none_of(files,
                           [](const auto& file) { return scenario::is_shipped(file.path); })) {
    summary.rules.clear();
    summary.handlers = {};
  }
  if (is_suite) print_summary(summary, options, console);
  if (!is_suite) console.prose(engine::run_failures_line(summary));
  for (const std::string& note : summary.notes)
    console.prose(report::indented(note, 0));
  if (options.keep != engine::Keep::never && gets_page(files, is_suite))
    write_page(summary, files, is_suite, began, options, console);
  result.exit_code = write_markdown(summary, options, console);
  return write_junit(options.junit, result, skipped, console,
                     is_suite ? engine::summary_text(summary, false) : "");
}

}  // namespace

int list_chosen(const engine::RunOptions& options) {
  std::vector<engine::SkippedScenario> skipped;
  const auto files = engine::read_scenarios(options, skipped);
  if (!files) {
    report::standard_error().print(files.error());
    return engine::kUsage;
  }
  std::set<std::string_view> paths;
  for (const engine::ScenarioFile& file : *files)
    paths.insert(file.path);
  // A scenario of the user must not drop out of a list of tests. Run alone, it says what it lacks.
  for (const engine::SkippedScenario& one : skipped)
    if (!scenario::is_shipped(one.path)) paths.insert(one.path);
  for (const std::string_view path : paths)
    report::standard_output().print_whole(fmt::format("{}\n", path));
  return paths.empty() ? engine::kNothingMatched : engine::kPass;
}

int run(engine::RunOptions options) {
  const auto began = std::chrono::system_clock::now();
  const report::ConsoleStyle style = report::console_style(options.no_color, options.json);
  report::ConsoleLog console(style);
  for (const auto& [flag, file] :
       {std::pair("--junit: ", options.junit), {"--markdown: ", options.markdown}}) {
    engine::make_folder_among_runs(file, options.out);
    if (engine::is_step_summary(file)) continue;  // its earlier text is not overwritten
    if (const auto problem = engine::output_problem(file)) {
      console.warn(flag + problem->text);
      return problem->exit_code;
    }
  }
  for (const std::string& path : options.paths) {
    if (const std::string hidden = scenario::name_of_hidden_shipped(path);
        !hidden.empty() && engine::has_other_kind(options)) {
      console.warn(
          fmt::format("warning: this runs your folder {0}, and not the built-in scenarios. Write "
                      "{1} for those, or ./{0} to keep it",
                      path, hidden));
    }
  }
  std::vector<engine::SkippedScenario> skipped;
  squall::Result<std::vector<engine::ScenarioFile>> files =
      engine::read_scenarios(options, skipped);
  if (!files) {
    report::standard_error().print(files.error());
    return engine::kUsage;
  }
  for (const engine::ScenarioFile& file : *files) {
    if (is_as_shipped(file, options)) continue;
    if (const std::string why = engine::why_not_storable(file.scenario); !why.empty()) {
      console.warn(fmt::format("{}: {}", file.path, why));
      return engine::kUsage;
    }
  }
  const std::size_t chosen = engine::scenarios_among(*files);
  const bool is_suite =
      chosen + skipped.size() > (engine::has_other_kind(options) ? 1 : kMaxListed);
  if (!is_suite || options.json || files->empty() || skipped.size() <= kMaxListed / 4)
    list_skips(skipped);
  if (files->empty()) {
    console.warn("no scenario matched");
    if (skipped.empty()) return engine::kNothingMatched;
    return write_junit(options.junit, {{}, engine::kNothingMatched}, skipped, console);
  }
  // If squall is killed, nobody may take an earlier report for that of this suite.
  if (std::error_code none; fs::is_regular_file(options.junit, none))
    std::ignore = engine::write_output(options.junit, "");
  if (gets_page(*files, is_suite)) engine::remove_suite_page(options.out / kSuitePage);
  options.is_brief = engine::has_other_kind(options) && chosen > kMaxListed &&
                     scenario::kind_of(files->front().scenario.cluster.settings).speaks.is_binary();
  std::vector<std::string> notes;
  if (const int exit_code = fit_to_time_scales(*files, options, console, notes))
    return report_early_end({{}, exit_code}, chosen, skipped, options, console);
  warn_of_surprises(*files, options, console);
  if (const search::Baseline baseline = try_tests(*files, options, console);
      baseline.exit_code != engine::kPass) {
    engine::SuiteResult stopped{{}, baseline.exit_code};
    if (baseline.exit_code < engine::kSignalled) stopped.runs.push_back(baseline.record);
    return report_early_end(stopped, chosen, skipped, options, console);
  }
  const engine::SuiteResult result =
      engine::run_rounds(*files, skipped.size(), options, style, console);
  if (options.annotate) {
    report::Stream& out = options.json ? report::standard_error() : report::standard_output();
    for (const engine::RunRecord& record : result.runs)
      out.print_workflow_command(engine::github_annotation(record));
  }
  engine::make_folder_among_runs(options.junit,
                                 options.out);  // a run removes its folder if it is empty
  return report_suite(result, *files, skipped, notes, is_suite, began, options, console);
}

}  // namespace commands
