// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/commands/run.h"

#include <algorithm>
#include <cctype>
#include <functional>
#include <limits>
#include <map>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "orchestrator/engine/output_file.h"
#include "orchestrator/engine/run_again.h"
#include "orchestrator/engine/suite.h"
#include "orchestrator/report/console_log.h"
#include "orchestrator/report/terminal.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/run/expected_time.h"
#include "orchestrator/scenario/files.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/reader.h"
#include "orchestrator/scenario/time_scale.h"
#include "orchestrator/scenario/values.h"
#include "orchestrator/search/campaign/calibration.h"
#include "orchestrator/text/printable.h"
#include "proxy/edge/descriptor.h"
#include "proxy/wire/json.h"
#include "proxy/wire/result.h"

namespace commands {
namespace {

namespace fs = std::filesystem;
using Colour = report::ConsoleLog::Colour;

struct ScenarioFile {
  std::string path;
  scenario::Scenario scenario;
};

// Whether a word of the text begins with `start`: "lab" begins a word of "scenarios/lab/basic", but
// not of "availability".
bool has_word(std::string_view text, std::string_view start) {
  const auto in_word = [](char c) {
    const auto byte = static_cast<unsigned char>(c);
    return byte >= 0x80 || std::isalnum(byte) != 0;  // a letter such as 'é' has bytes above 0x80
  };
  for (std::size_t at = text.find(start); at != text.npos; at = text.find(start, at + 1)) {
    if (at == 0 || !in_word(text[at - 1])) return true;
  }
  return false;
}

bool is_wanted(const scenario::Scenario& scenario, const std::string& path,
               const RunOptions& options) {
  const auto chosen = [&](const std::string& tag) {
    return std::find(options.tags.begin(), options.tags.end(), tag) != options.tags.end();
  };
  if (!options.tags.empty() && std::none_of(scenario.tags.begin(), scenario.tags.end(), chosen)) {
    return false;
  }
  return has_word(path, options.filter) || has_word(scenario.name, options.filter);
}

bool has_other_kind(const RunOptions& options) {
  return std::ranges::any_of(
      options.overrides, [](const std::string& one) { return one.starts_with("cluster.kind="); });
}

// For one of many scenarios. Empty if it runs.
std::string why_skipped(const scenario::Scenario& scenario, const fs::path& path,
                        const RunOptions& options) {
  const auto names_it = [&path](const fs::path& given) {
    std::error_code ignored;
    return fs::equivalent(given, path, ignored) ||
           fs::equivalent(given, path.parent_path(), ignored);
  };
  if (std::ranges::count(scenario.tags, "known_bug") > 0 &&
      std::ranges::count(options.tags, "known_bug") == 0 &&
      std::ranges::none_of(options.paths, names_it)) {
    return "it is meant to fail on a known bug; name the file or its folder to run it";
  }
  // A kind that the user asks for must be there.
  const bool has_own_server =
      scenario::kind_of(scenario.cluster.settings).speaks.is_installed && !has_other_kind(options);
  if (has_own_server) return why_not_here(scenario, options.simulate);
  if (!scenario::disk_needs_of(scenario).changes) return {};
  return why_no_disk_faults(scenario::kind_of(scenario.cluster.settings), options.simulate);
}

void skip(const SkippedScenario& one, std::vector<SkippedScenario>& skipped) {
  const auto& [path, name, reason] = one;
  report::standard_error().print(report::printable("skipped " + path) + '\n' +
                                 report::indented(reason, 2));
  skipped.push_back(one);
}

// Reads all files and returns the scenarios that were chosen. The error has a line for each
// mistake in any of the files.
squall::Result<std::vector<ScenarioFile>> read_scenarios(const RunOptions& options,
                                                         std::vector<SkippedScenario>& skipped) {
  std::vector<ScenarioFile> files;
  std::string errors;
  const std::vector<fs::path> paths = scenario::scenario_files(options.paths);
  for (const fs::path& path : paths) {
    scenario::ReadResult read = scenario::read_scenario(path, options.overrides);
    if (const auto* found = std::get_if<scenario::Errors>(&read)) {
      // --kind on many files runs those that apply.
      if (paths.size() > 1 && scenario::is_about_kinds(*found)) {
        const scenario::ReadResult plain = scenario::read_scenario(path);
        if (const auto* valid = std::get_if<scenario::Scenario>(&plain)) {
          if (is_wanted(*valid, path.string(), options))
            skip({path.string(), valid->name, found->front().message}, skipped);
          continue;
        }
      }
      for (const scenario::Error& error : *found)
        errors += report::printable(error.text()) + "\n";
      continue;
    }
    auto& scenario = std::get<scenario::Scenario>(read);
    const std::string name = path.string();
    if (!is_wanted(scenario, name, options)) continue;
    if (const std::string why = paths.size() > 1 ? why_skipped(scenario, path, options) : "";
        !why.empty()) {
      skip({name, scenario.name, why}, skipped);
      continue;
    }
    if (options.log_network) scenario.log_network = *options.log_network;
    if (options.time_limit) scenario.time_limit = *options.time_limit;
    if (const auto sleep = scenario::total_sleep(scenario.steps); sleep >= scenario.time_limit) {
      errors += report::printable(fmt::format(
                    "{}: the steps sleep for {} in all, longer than --time-limit {}", name,
                    scenario::duration_text(sleep), scenario::duration_text(scenario.time_limit))) +
                "\n";
    }
    files.push_back({name, std::move(scenario)});
  }
  if (!errors.empty()) return squall::Error{std::move(errors)};
  return files;
}

// A scenario that waits for leaders was written for its own kind, and may not suit that of --kind.
bool needs_time_scale(const scenario::Scenario& scenario, const RunOptions& options) {
  return std::ranges::count(scenario.needs, "time_scale") > 0 ||
         (has_other_kind(options) && scenario::knows_leader(scenario));
}

// Measures each kind once. Returns the exit code if that fails, or 0.
int fit_to_time_scales(std::vector<ScenarioFile>& files, const RunOptions& options,
                       report::ConsoleLog& console) {
  unsigned nodes = 0;
  for (const ScenarioFile& file : files)
    nodes = std::max(nodes, file.scenario.cluster.nodes);
  std::map<std::string, unsigned> scales;  // by the kind's source
  for (ScenarioFile& file : files) {
    if (!needs_time_scale(file.scenario, options)) continue;
    unsigned largest = 0;
    for (const scenario::NodeKind* kind : scenario::kinds_of_unknown_time_scale(file.scenario)) {
      if (!scales.contains(kind->source)) {
        const Calibration measured = calibrate({kind}, nodes, options.simulate, console);
        if (measured.exit_code != 0) return measured.exit_code;
        scales[kind->source] = measured.time_scale;
      }
      largest = std::max(largest, scales[kind->source]);
    }
    if (largest > 0) file.scenario = scenario::fitted_to_time_scale(file.scenario, largest);
  }
  return 0;
}

std::string command_for(const RunOptions& options, const std::string& path, std::uint64_t seed) {
  std::string command =
      fmt::format("{} run {}{} --seed {}", program(),
                  cluster_flags(options.simulate, options.encoded), shell_quoted_path(path), seed);
  if (options.time_limit) {
    command += fmt::format(" --time-limit {}", scenario::duration_text(*options.time_limit));
  }
  for (const std::string& assignment : options.overrides)
    command += " --set " + shell_quoted(assignment);
  return command;
}

Colour colour_for(int exit_code) {
  return exit_code == kPass ? Colour::good : Colour::bad;
}

// The folder as a user would type it: relative to the current one, if it is inside it.
std::string folder_text(const fs::path& folder) {
  std::error_code ignored;
  const fs::path relative = fs::relative(folder, ignored);
  return relative.empty() || *relative.begin() == ".." ? folder.string() : relative.string();
}

// The last line of a failure names the check and its rule.
void print_end(const FinishedRun& run, const scenario::Scenario& scenario,
               const std::string& run_again, const RunOptions& options,
               report::ConsoleLog& console) {
  console.prose(fmt::format(
      "\n{}  {}{}\n", console.coloured(colour_for(run.exit_code), word_for(run.exit_code)),
      report::printable(scenario.name),
      run.folder.empty() ? "" : "  " + report::printable(folder_text(run.folder))));
  if (run.exit_code != kPass) {
    if (!run.folder.empty() && run.error.empty()) {
      const std::string folder = shell_quoted_path(folder_text(run.folder));
      console.prose(fmt::format("all checks: {} check {}\n", program(), folder));
      if (!run.page.empty()) console.prose(fmt::format("picture: {}/report.html\n", folder));
      if (!run.reason.where.empty()) {
        console.prose(
            fmt::format("timeline: {} logs {} --around {}\n", program(), folder, run.reason.where));
      }
    }
    console.prose(
        run_again_text(reproduces(scenario, options.simulate), run_again, options.commit));
    if (!run.reason.line.empty()) console.prose(run.reason.line + "\n");
  }
  if (!run.error.empty()) console.warn(run.error);
  std::string line;
  proxy::JsonLine json(line);
  json.field("event", "result")
      .field("scenario", scenario.name)
      .field("seed", scenario.seed)
      .field("cluster", options.simulate ? "simulated" : "processes")
      .field("exit_code", run.exit_code)
      .field("folder", run.folder.string());
  if (run.error.empty()) {
    json.field("verdict", checks::name_of(run.result.verdict));
  } else {
    json.field("error", run.error);
  }
  json.end_line();
  console.json(line);
}

// The files in rounds, each round with the next seed.
class Rounds {
 public:
  Rounds(std::vector<ScenarioFile> files, const RunOptions& options, report::ConsoleStyle style)
      : files_(std::move(files)), options_(options), style_(style) {
    if (options.jobs == 1) return;
    // The longest first, so that no long run is left to work alone at the end.
    std::ranges::stable_sort(files_, std::greater(), [](const ScenarioFile& file) {
      return run::expected_time(file.scenario);
    });
  }

  SuiteResult run_all() const {
    const Suite suite{std::bind_front(&Rounds::plan, this),
                      std::bind_front(&Rounds::perform, this)};
    if (plan(1) || options_.quiet) return run_suite(suite, options_, style_);
    // A simulated library could end this process, even with exit code 0.
    const bool loads_library = options_.simulate && scenario::kinds_of(files_[0].scenario) !=
                                                        std::vector{&scenario::default_kind()};
    const RunRecord only = loads_library ? run_in_worker(suite, style_) : perform(0, nullptr);
    return {{only}, only.figures.exit_code};
  }

 private:
  std::optional<RunRecord> plan(std::uint64_t task) const {
    const ScenarioFile& file = files_[task % files_.size()];
    const std::uint64_t round = task / files_.size();
    const std::uint64_t first = options_.seed.value_or(file.scenario.seed);
    if (round > std::numeric_limits<std::uint64_t>::max() - first) return std::nullopt;
    if (round >= options_.repeat && !options_.until_fail) return std::nullopt;
    return RunRecord{file.path, file.scenario.name, first + round,
                     command_for(options_, file.path, first + round)};
  }

  RunRecord perform(std::uint64_t task, RunProgress* progress) const {
    RunRecord record = *plan(task);
    scenario::Scenario scenario = files_[task % files_.size()].scenario;
    scenario.seed = record.seed;
    ScenarioRunOptions how{options_.simulate, options_.encoded, options_.out,
                           options_.keep,     record.run_again, options_.commit};
    how.progress = progress;
    report::ConsoleLog console(style_);
    const auto began = proxy::monotonic_now();
    const FinishedRun run = run_scenario(scenario, how, console);
    const std::chrono::duration<double> wall = proxy::monotonic_now() - began;
    print_end(run, scenario, record.run_again, options_, console);
    record.figures = {run.exit_code, run.unmet_line, wall.count(), run.result.numbers};
    record.check = run.reason.check;
    const auto check =
        std::ranges::find(run.result.checks, record.check, &checks::CheckResult::name);
    record.message = check == run.result.checks.end() ? run.error : check->message;
    if (!run.folder.empty()) record.folder = folder_text(run.folder);
    return record;
  }

  std::vector<ScenarioFile> files_;
  const RunOptions& options_;
  report::ConsoleStyle style_;
};

void print_caveats(const std::vector<ScenarioFile>& files, const SuiteResult& result,
                   report::ConsoleLog& console) {
  for (const ScenarioFile& file : files) {
    const auto is_its_failure = [&file](const RunRecord& run) {
      return run.path == file.path && run.figures.exit_code == kFail;
    };
    const std::string text = caveats_text(file.scenario);
    if (!text.empty() && std::ranges::any_of(result.runs, is_its_failure))
      console.prose(report::printable(file.scenario.name) + ":\n" + text);
  }
}

// Returns the exit code of the command.
int write_junit(const fs::path& file, const SuiteResult& result,
                const std::vector<SkippedScenario>& skipped, report::ConsoleLog& console) {
  if (file.empty()) return result.exit_code;
  const squall::Result<void> written = write_output(file, junit_xml(result.runs, skipped));
  if (!written) console.warn("--junit: " + written.error());
  return written || result.exit_code != kPass ? result.exit_code : kHarnessError;
}

}  // namespace

int run(const RunOptions& options) {
  const report::ConsoleStyle style = report::console_style(options.no_color, options.json);
  report::ConsoleLog console(style);
  if (const auto problem = output_problem(options.junit)) {
    console.warn("--junit: " + problem->text);
    return problem->exit_code;
  }
  std::vector<SkippedScenario> skipped;
  squall::Result<std::vector<ScenarioFile>> files = read_scenarios(options, skipped);
  if (!files) {
    report::standard_error().print(files.error());
    return kUsage;
  }
  if (files->empty()) {
    console.warn("no scenario matched");
    if (skipped.empty()) return kNothingMatched;
    return write_junit(options.junit, {{}, kNothingMatched}, skipped, console);
  }
  // If squall is killed, nobody may take an earlier report for that of this suite.
  if (std::error_code none; fs::is_regular_file(options.junit, none))
    std::ignore = write_output(options.junit, "");
  if (const int exit_code = fit_to_time_scales(*files, options, console)) return exit_code;
  const SuiteResult result = Rounds(*files, options, style).run_all();
  if (result.runs.size() > 1) print_caveats(*files, result, console);
  if (options.annotate) {
    report::Stream& out = options.json ? report::standard_error() : report::standard_output();
    for (const RunRecord& record : result.runs)
      out.print_workflow_command(github_annotation(record));
  }
  return write_junit(options.junit, result, skipped, console);
}

}  // namespace commands
