// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/verify_kind.h"

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/engine/run_scenario.h"
#include "orchestrator/engine/verify_server.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/reader.h"

namespace commands {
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

// "nodes/n2.jsonl:17"; empty if the runs have the same evidence.
std::string first_difference(const std::filesystem::path& a, const std::filesystem::path& b) {
  for (const char* name :
       {"nodes/n1.jsonl", "nodes/n2.jsonl", "nodes/n3.jsonl", "history.jsonl", "network.jsonl"}) {
    std::ifstream first(a / name);
    std::ifstream second(b / name);
    for (std::uint64_t line = 1; first || second; ++line) {
      std::string one;
      std::string other;
      std::getline(first, one);
      std::getline(second, other);
      if (one != other) return fmt::format("{}:{}", name, line);
    }
  }
  return {};
}

// The names of imported functions stand in a shared object as C strings.
std::string suspects_in(const std::string& library) {
  std::ifstream file(library, std::ios::binary);
  std::set<std::string> found;
  for (std::string name; std::getline(file, name, '\0');) {
    if (std::count(std::begin(kImpureFunctions), std::end(kImpureFunctions), name) > 0)
      found.insert(name);
  }
  return found.empty()
             ? "Look for a clock, a thread, a socket, a file, random numbers or a global variable."
             : fmt::format("Its library names {}.", fmt::join(found, ", "));
}

}  // namespace

int verify_kind(const scenario::NodeKind& kind, Page& page) {
  if (kind.speaks.has_driver) return verify_server(kind, page);
  auto twice = std::get<scenario::Scenario>(scenario::read_scenario(kTwinScenario, "twice"));
  twice.cluster.settings.kind = kind;
  std::string out = std::filesystem::temp_directory_path() / "squall-twice-XXXXXX";
  if (::mkdtemp(out.data()) == nullptr)
    throw std::system_error(errno, std::generic_category(), out);
  ScenarioRunOptions options;
  options.simulate = true;
  options.out = out;
  report::ConsoleLog silent({.prose = false});
  std::vector<std::filesystem::path> folders;
  while (folders.size() < 2) {
    const FinishedRun finished = run_scenario(twice, options, silent);
    if (finished.exit_code != kPass && finished.exit_code != kUnknown) {
      page.print(report::indented(
          fmt::format("{} was not verified: {}{}", kind.name, finished.error, finished.reason.line),
          0));
      std::filesystem::remove_all(out);
      return finished.exit_code;
    }
    folders.push_back(finished.folder);
  }
  const std::string differs = first_difference(folders[0], folders[1]);
  if (differs.empty()) {
    std::filesystem::remove_all(out);
    page.print(report::indented(kind.name + ": two runs with one seed are equal", 0));
    return kPass;
  }
  page.print(report::indented(
      fmt::format(
          "{} is not deterministic: two runs with one seed differ at {}. {} The runs are in {}",
          kind.name, differs, suspects_in(kind.library), out),
      0));
  return kFail;
}

}  // namespace commands
