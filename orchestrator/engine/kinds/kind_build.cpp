// SPDX-License-Identifier: Apache-2.0
// Runs the command that builds a kind (scenario/program_kinds.h).
// A build starts compilers, and the kernel would end only squall's own child when squall is killed.
// So the build runs under a keeper process, which inherits all orphans of the build and ends them.
#include <array>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstring>
#include <ranges>
#include <system_error>

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "node/process/descendants.h"
#include "node/process/spawn.h"
#include "orchestrator/engine/kinds/resolve.h"
#include "proxy/edge/descriptor.h"

namespace engine {
namespace {

constexpr std::size_t kMaxBuildOutput = 1 << 20;
constexpr std::chrono::milliseconds kBuildCleanUp{500};  // between SIGTERM and SIGKILL

// Children come first, so that a shell finds its command ended. Returns whether /proc lists any.
bool signal_build_descendants(int signal) {
  const node::ListedProcesses processes = node::descendants_of(::getpid());
  for (const auto& process : processes | std::views::reverse)
    ::kill(process.pid, signal);
  return !processes.empty();
}

// SIGTERM comes first, so that a script can remove its temporary files.
void end_build_descendants(const sigset_t& blocked) {
  constexpr timespec kPollInterval{.tv_sec = 0, .tv_nsec = 50'000'000};
  const auto deadline = std::chrono::steady_clock::now() + kBuildCleanUp;
  signal_build_descendants(SIGTERM);
  for (pid_t ended = 0; (ended = ::waitpid(-1, nullptr, WNOHANG)) >= 0;) {
    if (ended > 0) continue;
    const bool is_late = std::chrono::steady_clock::now() > deadline;
    if (is_late && !signal_build_descendants(SIGKILL)) return;
    ::sigtimedwait(&blocked, nullptr, &kPollInterval);  // for SIGCHLD
  }
}

// Returns -1, and writes the reason to `errors`, if the program cannot be executed.
pid_t spawn_build(const std::vector<std::string>& command, int output, int errors) try {
  const proxy::Descriptor input(::open("/dev/null", O_RDONLY | O_CLOEXEC), "open /dev/null");
  return node::spawn(node::Executable(command), {.stdio = {input.get(), output}});
} catch (const std::system_error& error) {
  const std::string reason = error.code().message();
  [[maybe_unused]] const ssize_t written = ::write(errors, reason.data(), reason.size());
  return -1;
}

// Exits with 0 if the build did.
[[noreturn]] void keep_build(const std::vector<std::string>& command, pid_t squall, int output,
                             int errors) {
  sigset_t all;
  ::sigfillset(&all);
  ::sigprocmask(SIG_BLOCK, &all, nullptr);
  ::prctl(PR_SET_NAME, "build-keeper");
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);
  ::prctl(PR_SET_PDEATHSIG, SIGTERM);
  const pid_t build = spawn_build(command, output, errors);
  int status = -1;
  while (build > 0 && ::getppid() == squall && ::waitpid(build, &status, WNOHANG) == 0)
    ::sigwaitinfo(&all, nullptr);
  end_build_descendants(all);
  ::_exit(status == 0 ? EXIT_SUCCESS : EXIT_FAILURE);
}

std::string read_build_output(proxy::Descriptor pipe) {
  std::string text;
  std::array<char, 4096> part{};
  while (text.size() < kMaxBuildOutput) {
    const ssize_t size = ::read(pipe.get(), part.data(), part.size());
    if (size == 0 || (size < 0 && errno != EINTR)) break;
    if (size > 0) text.append(part.data(), static_cast<std::size_t>(size));
  }
  return text;
}

}  // namespace

squall::Result<std::string> run_kind_build(const std::vector<std::string>& command) {
  const auto cannot_run = [&](std::string_view reason) {
    return squall::Error{fmt::format("cannot run {}: {}", command[0], reason)};
  };
  node::Pipe output;
  node::Pipe errors;
  const pid_t squall = ::getpid();
  ::signal(SIGCHLD, SIG_DFL);  // if it is ignored, the keeper leaves no exit status
  const pid_t keeper = ::fork();
  if (keeper < 0) return cannot_run(std::strerror(errno));
  if (keeper == 0) {
    output.reader = {};
    keep_build(command, squall, output.writer.get(), errors.writer.get());
  }
  output.writer = {};
  errors.writer = {};
  std::string text = read_build_output(std::move(output.reader));
  const std::string reason = read_build_output(std::move(errors.reader));
  const int status = node::await_exit(keeper);
  if (!reason.empty()) return cannot_run(reason);
  if (status != 0) return squall::Error{"the kind could not be built"};
  return text;
}

}  // namespace engine
