// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/commands/test.h"

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <system_error>

#include <fmt/format.h>
#include <sched.h>
#include <sys/wait.h>
#include <unistd.h>

#include "node/hosts/program/keeper.h"
#include "node/hosts/server/lifecycle/server_machine.h"
#include "node/process/spawn.h"
#include "orchestrator/commands/test_progress.h"
#include "orchestrator/engine/exit_codes.h"
#include "orchestrator/report/terminal.h"

namespace commands {
namespace {

// A test in real time takes one of ctest's slots, and any other those of a whole core.
constexpr int kSlotsPerCore = 3;

constexpr const char* kResults = "Testing/results.xml";

void print_shortened(const proxy::Descriptor& ctest, TestProgress& progress) {
  std::string line;
  for (char c = 0; node::read_message(ctest.get(), &c, 1);) {
    if (c != '\n') {
      line += c;
      continue;
    }
    std::fputs(progress.on_line(line).c_str(), stdout);
    std::fflush(stdout);
    line.clear();
  }
}

void print_skips(const std::filesystem::path& build) {
  const std::vector<std::string> command{"/usr/bin/python3", "-B", build / "tests/tiers/skips.py",
                                         build / kResults};
  node::Pipe output;
  const auto script =
      node::start_with_keeper({.command = command, .folder = ".", .output = output.writer.get()});
  output.writer = {};
  for (char c = 0; node::read_message(output.reader.get(), &c, 1);)
    std::fputc(c, stdout);
}

// A container may be limited to fewer cores than the machine has.
int usable_cores() {
  cpu_set_t allowed;
  const int cores = ::sched_getaffinity(0, sizeof allowed, &allowed) == 0 ? CPU_COUNT(&allowed) : 1;
  int quota = 0;
  int period = 0;
  const bool has_quota = std::ifstream("/sys/fs/cgroup/cpu.max") >> quota >> period && period > 0;
  return has_quota ? std::clamp(quota / period, 1, cores) : cores;
}

bool sets_parallelism(std::string_view word) {
  return word.starts_with("-j") || word.starts_with("--parallel");
}

// Returns ctest's exit code.
int run_ctest(std::vector<std::string> words, const std::filesystem::path& build) try {
  node::Pipe output;
  // However squall ends, the keeper then kills all that the tests have started.
  const auto ctest = node::start_with_keeper({.command = std::move(words),
                                              .environment = node::exported_variables(),
                                              .folder = ".",
                                              .output = output.writer.get()});
  output.writer = {};
  TestProgress progress(::isatty(STDOUT_FILENO) != 0);
  print_shortened(output.reader, progress);
  const int status = ctest->collect().status;
  if (progress.has_skips()) print_skips(build);
  std::fputs(progress.closing().c_str(), stdout);
  if (WIFEXITED(status) && WEXITSTATUS(status) == node::kNotExecuted) return engine::kHarnessError;
  return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
} catch (const std::system_error& error) {
  report::print_error("squall: cannot run ctest: {}\n", error.code().message());
  return engine::kHarnessError;
}

}  // namespace

int test(const TestOptions& options) {
  std::error_code error;
  const auto program = std::filesystem::read_symlink("/proc/self/exe", error);
  const std::filesystem::path build = program.parent_path().parent_path();
  if (error || !std::filesystem::exists(build / "CTestTestfile.cmake", error)) {
    report::print_error("squall: no tests in {}\n", build.string());
    return engine::kHarnessError;
  }
  std::vector<std::string> words = {"ctest",
                                    "--test-dir",
                                    build.string(),
                                    "--output-on-failure",
                                    "--no-tests=error",
                                    "--no-label-summary",
                                    "--output-junit",
                                    (build / kResults).string()};
  if (std::ranges::none_of(options.ctest, sets_parallelism)) {
    // The extra slot lets a test in real time run beside those that use all cores.
    words.push_back(fmt::format("-j{}", usable_cores() * kSlotsPerCore + 1));
    ::setenv("SQUALL_SLOTS_PER_CORE", std::to_string(kSlotsPerCore).c_str(), 1);
  }
  if (options.all) words.insert(words.end(), {"-C", "all"});
  words.insert(words.end(), options.ctest.begin(), options.ctest.end());
  return run_ctest(std::move(words), build);
}

}  // namespace commands
