// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/commands/test.h"

#include <filesystem>
#include <system_error>
#include <utility>

#include <sys/wait.h>

#include "node/hosts/program/keeper.h"
#include "node/hosts/server/lifecycle/server_machine.h"
#include "node/process/spawn.h"
#include "orchestrator/engine/exit_codes.h"
#include "orchestrator/report/terminal.h"

namespace commands {
namespace {

int run_to_its_end(std::vector<std::string> words) try {
  // However squall ends, the keeper then kills all that the tests have started.
  const auto tests = node::start_with_keeper(
      {.command = std::move(words), .environment = node::exported_variables(), .folder = "."});
  const int status = tests->collect().status;
  if (WIFEXITED(status) && WEXITSTATUS(status) == node::kNotExecuted) return engine::kHarnessError;
  return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
} catch (const std::system_error& error) {
  report::print_error("squall: cannot run the tests: {}\n", error.code().message());
  return engine::kHarnessError;
}

}  // namespace

int test(const TestOptions& options) {
  std::error_code error;
  const auto program = std::filesystem::read_symlink("/proc/self/exe", error);
  const std::filesystem::path build = program.parent_path().parent_path();
  const std::filesystem::path script = build / "tests/tiers/run_tests.py";
  if (error || !std::filesystem::exists(script, error)) {
    report::print_error("squall: no tests in {}\n", build.string());
    return engine::kHarnessError;
  }
  std::vector<std::string> words = {"/usr/bin/python3", "-B", script, build};
  if (options.all) words.emplace_back("--all");
  if (options.part) words.push_back("--part=" + *options.part);
  for (const std::string& word : options.ctest)
    words.push_back("--ctest=" + word);
  return run_to_its_end(std::move(words));
}

}  // namespace commands
