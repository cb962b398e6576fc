// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <memory>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/engine/output/run_again.h"
#include "orchestrator/engine/output/scratch_folder.h"
#include "orchestrator/engine/run_scenario.h"
#include "orchestrator/engine/stored/run_comparison.h"
#include "orchestrator/engine/verify/tried_lines.h"
#include "orchestrator/engine/verify/verify.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/reader.h"
#include "orchestrator/scenario/time_scale.h"
#include "orchestrator/text/printable.h"

namespace engine {
namespace {

// It has only words that apply to every kind.
constexpr std::string_view kTwinScenario = R"(
version: 1
name: twice
workload: {mix: {read: 50, put: 50}}
checks: [no_crash]
finish: {converge: false}
steps:
  - repeat:
      times: 4
      steps:
        - sleep: 2s
        - {fault: kill, target: majority, restart_after: 300ms}
        - {fault: partition, isolate: one, duration: 1s}
)";

constexpr const char* kImpureFunctions[] = {
    "clock_gettime", "gettimeofday", "time",       "rand",           "random",
    "getrandom",     "getentropy",   "arc4random", "pthread_create", "thrd_create",
    "socket",        "open",         "open64",     "fopen",          "fopen64"};

// The names of imported functions are stored in a shared object as C strings.
std::string suspects_in(const std::string& library) {
  std::ifstream file(library, std::ios::binary);
  std::set<std::string> found;
  for (std::string name; std::getline(file, name, '\0');) {
    if (std::ranges::contains(kImpureFunctions, name)) found.insert(name);
  }
  return found.empty()
             ? "Look for a clock, a thread, a socket, a file, random numbers or a global variable."
             : fmt::format("Its library names {}.", fmt::join(found, ", "));
}

std::string suspects_of(const scenario::NodeKind& kind) {
  if (!scenario::is_scheduled(kind)) return suspects_in(kind.library().path);
  return "Look for a file outside its data directory, or random numbers from the CPU (rdrand).";
}

int verify_repetition(const scenario::NodeKind& kind, unsigned nodes,
                      const std::shared_ptr<KindSurveys>& surveys, Page& page) {
  auto twice = std::get<scenario::Scenario>(scenario::read_scenario(kTwinScenario, "twice"));
  twice.cluster.settings.kind = kind;
  twice.cluster.nodes = nodes;
  if (!scenario::offers(twice, scenario::can::kRead)) twice.workload.reset();
  if (scenario::is_scheduled(kind)) {
    std::get<scenario::RepeatStep>(twice.steps.front().action).times = 1;
    twice = scenario::fitted_to_time_scale(twice, kind.time_scale.value_or(1));
    twice.log_syscalls = true;
  }
  const std::string out = make_temporary_folder("twice");
  const ScenarioRunOptions options{
      .simulate = true, .out = out, .run_again = "", .is_brief = true, .surveys = surveys};
  report::ConsoleLog silent({.prose = false});
  std::vector<std::filesystem::path> folders;
  while (folders.size() < 2) {
    const FinishedRun finished = run_scenario(twice, options, silent);
    if (finished.was_too_slow || (finished.exit_code != kPass && finished.exit_code != kUnknown)) {
      page.print(report::indented(
          fmt::format("{} was not verified{}: {}", kind.name,
                      kind.speaks.has_driver ? " in the simulator" : "", full_cause(finished)),
          0));
      if (finished.folder.empty() || finished.exit_code > kSignalled) {
        std::filesystem::remove_all(out);
      } else {
        page.print(fmt::format("the logs of this run: {} logs {}\n", program(),
                               shell_quoted_path(finished.folder)));
      }
      return finished.exit_code;
    }
    folders.push_back(finished.folder);
  }
  const RunComparison twins = compare_runs(folders[0], folders[1], twice.cluster.nodes);
  if (twins.first_difference.empty()) {
    std::filesystem::remove_all(out);
    page.print(report::indented(kind.name + ": two runs with one seed are equal", 0));
    return kPass;
  }
  page.print(report::indented(
      fmt::format(
          "{} is not deterministic: two runs with one seed differ at {}{}. {} The runs are in {}",
          kind.name, twins.first_difference,
          twins.have_same_history ? ", though their clients saw the same" : "",
          twins.first_differing_call + (twins.first_differing_call.empty() ? "" : " ") +
              suspects_of(kind),
          out),
      0));
  return kFail;
}

}  // namespace

int verify_kind(const scenario::NodeKind& kind, unsigned nodes, bool simulate, Page& page) {
  nodes = scenario::size_for(kind, nodes);
  const auto surveys = std::make_shared<KindSurveys>(KindSurveys::Earlier::replace);
  if (!kind.speaks.has_driver) return verify_repetition(kind, nodes, surveys, page);
  const auto [exit_code, serves] = verify_server(kind, nodes, simulate, surveys, page);
  if (exit_code > kSignalled || !serves) return exit_code;
  if (const WireSurvey* survey = surveys->find(kind); survey != nullptr && survey->was_cut) {
    page.print(report::indented(
        kind.name + " was not tested for determinism, because a node keeps itself busy.", 0));
    return exit_code;
  }
  // Real time is the default for a server, so the simulator does not affect the exit code.
  const int simulated = verify_repetition(kind, nodes, surveys, page);
  if (simulated > kSignalled) return simulated;
  if (exit_code != kPass) return exit_code;
  page.flush();
  const TriedLines tried = simulated == kPass ? try_missing_lines(kind, nodes, surveys)
                                              : TriedLines{scenario::missing_lines(kind)};
  if (tried.interrupted_with != 0) return tried.interrupted_with;
  page.print(report::printable_lines(scenario::text_of(tried.lines)));
  return kPass;
}

}  // namespace engine
