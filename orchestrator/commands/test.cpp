// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/commands/test.h"

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <filesystem>

#include <fmt/format.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "orchestrator/commands/test_progress.h"
#include "orchestrator/engine/exit_codes.h"

namespace commands {
namespace {

int cannot_run_ctest() {
  fmt::print(stderr, "squall: cannot run ctest: {}\n", std::strerror(errno));
  return kHarnessError;
}

void print_shortened(std::FILE* ctest) {
  TestProgress progress(::isatty(STDOUT_FILENO) != 0);
  std::string line;
  for (int c = std::getc(ctest); c != EOF; c = std::getc(ctest)) {
    if (c != '\n') {
      line += static_cast<char>(c);
      continue;
    }
    std::fputs(progress.on_line(line).c_str(), stdout);
    std::fflush(stdout);
    line.clear();
  }
  std::fputs(progress.closing().c_str(), stdout);
}

// Returns ctest's exit code.
int run_ctest(char* const* arguments) {
  int ends[2];
  if (::pipe(ends) != 0) return cannot_run_ctest();
  const pid_t child = ::fork();
  if (child < 0) return cannot_run_ctest();
  if (child == 0) {
    ::prctl(PR_SET_PDEATHSIG, SIGTERM);  // a signal for squall ends the tests too
    ::dup2(ends[1], STDOUT_FILENO);
    ::close(ends[0]);
    ::close(ends[1]);
    ::execvp("ctest", arguments);
    ::_exit(cannot_run_ctest());
  }
  ::close(ends[1]);
  std::FILE* output = ::fdopen(ends[0], "r");
  if (output == nullptr) return cannot_run_ctest();
  print_shortened(output);
  std::fclose(output);
  int status = 0;
  if (::waitpid(child, &status, 0) < 0) return cannot_run_ctest();
  return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

}  // namespace

int test(const TestOptions& options) {
  std::error_code error;
  const auto program = std::filesystem::read_symlink("/proc/self/exe", error);
  const std::filesystem::path build = program.parent_path().parent_path();
  if (error || !std::filesystem::exists(build / "CTestTestfile.cmake", error)) {
    fmt::print(stderr, "squall: no tests in {}\n", build.string());
    return kHarnessError;
  }
  std::vector<std::string> words = {"ctest",
                                    "--test-dir",
                                    build.string(),
                                    "-j2",
                                    "--output-on-failure",
                                    "--no-tests=error",
                                    "--no-label-summary"};
  if (options.all) words.insert(words.end(), {"-C", "all"});
  words.insert(words.end(), options.ctest.begin(), options.ctest.end());
  std::vector<char*> arguments;
  arguments.reserve(words.size() + 1);
  for (std::string& word : words)
    arguments.push_back(word.data());
  arguments.push_back(nullptr);
  return run_ctest(arguments.data());
}

}  // namespace commands
