// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/commands/debug.h"

#include <fmt/format.h>

#include "orchestrator/debugging/guardian.h"
#include "orchestrator/debugging/session.h"
#include "orchestrator/engine/kinds/resolve.h"
#include "orchestrator/engine/output/output_file.h"
#include "orchestrator/inspect/gdb.h"
#include "orchestrator/report/terminal.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/time_scale.h"
#include "orchestrator/search/campaign/search_options.h"
#include "orchestrator/survey/surveyed_kind.h"
#include "orchestrator/text/printable.h"

namespace commands {
namespace {

// These are found before the replay, which may be long.
std::optional<engine::OutputProblem> problem_with_tools(const debugging::Request& request) {
  const auto missing = [](const char* option, const char* tool, const char* package) {
    return engine::OutputProblem{
        engine::kHarnessError,
        fmt::format("{} needs {}, which is not on PATH. Debian's package is {}", option, tool,
                    package)};
  };
  if ((request.gdb || !request.core.empty()) && inspect::find_tool("gdb").empty())
    return missing(request.gdb ? "--gdb" : "--core", "gdb", "gdb");
  if (request.dlv && inspect::find_tool("dlv").empty()) return missing("--dlv", "dlv", "delve");
  std::error_code none;
  if (std::filesystem::exists(std::filesystem::symlink_status(request.core, none)))
    return engine::OutputProblem{engine::kUsage,
                                 fmt::format("--core: {} exists", request.core.string())};
  std::optional<engine::OutputProblem> problem = engine::output_problem(request.core);
  if (problem) problem->text.insert(0, "--core: ");
  return problem;
}

std::optional<engine::OutputProblem> problem_with_kind(const debugging::Plan& plan) {
  if (const std::string why = engine::why_not_here(plan.scenario, true); !why.empty())
    return engine::OutputProblem{engine::kHarnessError, why};
  const scenario::NodeKind& kind =
      scenario::kind_of(scenario::settings_of(plan.scenario.cluster, plan.stop.node));
  if (kind.has_own_processes() || !plan.request.dlv) return std::nullopt;
  return engine::OutputProblem{
      engine::kUsage,
      fmt::format("the kind {} runs in squall's own process; use --gdb", kind.name)};
}

}  // namespace

int debug_run(const debugging::Request& request, const std::string& commit) {
  const auto refuse = [](const engine::OutputProblem& problem) {
    report::print_error("squall debug: {}\n", report::printable(problem.text));
    return problem.exit_code;
  };
  // Another run may move the link `latest` meanwhile.
  std::error_code missing;
  const std::filesystem::path folder = std::filesystem::is_symlink(request.run, missing)
                                           ? std::filesystem::proximate(request.run, missing)
                                           : request.run;
  const auto recording = debugging::read_recording(missing ? request.run : folder);
  if (!recording) return refuse({engine::kUsage, recording.error()});
  if (const auto problem = problem_with_tools(request)) return refuse(*problem);
  const auto stop = debugging::choose_stop(request, *recording);
  if (!stop) return refuse({engine::kUsage, stop.error()});
  report::ConsoleLog console(report::console_style(false, /*json=*/true));  // prose is on stderr
  const std::filesystem::path file = evidence::RunFolder{recording->folder}.scenario();
  const auto scenario = search::read_or_explain(file, console, request.overrides);
  if (!scenario) return engine::kUsage;
  debugging::Plan plan{request, *recording, *stop, *scenario};
  if (plan.scenario.cluster.nodes != recording->started.nodes)
    return refuse({engine::kUsage, file.string() + " has another number of nodes than the run"});
  if (const auto problem = problem_with_kind(plan)) return refuse(*problem);
  engine::prepare_kinds(plan.scenario);
  engine::compare_with_kept_run(file, plan.scenario, true, commit);
  engine::KindSurveys surveys;
  auto as_run = surveys.complete(scenario::in_real_time(plan.scenario), /*simulate=*/true);
  if (const int exit_code = surveys.interrupted_with()) return exit_code;
  if (!as_run) return refuse({engine::kUsage, as_run.error()});
  plan.as_run = *std::move(as_run);
  return debugging::guard(
      [&plan](const std::filesystem::path& scratch) { debugging::replay_and_stop(plan, scratch); });
}

}  // namespace commands
