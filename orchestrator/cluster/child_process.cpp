// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/cluster/child_process.h"

#include <algorithm>
#include <cerrno>
#include <fstream>
#include <stdexcept>
#include <system_error>
#include <utility>

#include <fcntl.h>
#include <fmt/ranges.h>
#include <linux/close_range.h>
#include <sys/wait.h>
#include <unistd.h>
extern "C" {  // missing in the header of glibc 2.36
#include <sys/pidfd.h>
}

#include <fmt/format.h>

#include "node/output/crash.h"
#include "node/process/debugging.h"
#include "node/process/spawn.h"
#include "orchestrator/evidence/harness_error.h"
#include "proxy/edge/diagnostics.h"

namespace cluster {
namespace {

constexpr auto kOutputTail = static_cast<std::streamoff>(node::kCrashTailBytes);

using proxy::Descriptor;

// A name without a slash is a file in the current folder if there is one, or else one in PATH.
std::vector<std::string> with_program_path(std::vector<std::string> argv) {
  std::string& name = argv.front();
  if (name.find('/') == std::string::npos && ::access(name.c_str(), F_OK) == 0)
    name.insert(0, "./");
  return argv;
}

}  // namespace

ChildProcess::ChildProcess(const std::vector<std::string>& argv,
                           const std::filesystem::path& output, const std::function<bool()>& enter)
    : ChildProcess(output) {
  // The child gets the death signal when the thread that forked ends, so the main thread must fork.
  if (::gettid() != ::getpid()) throw std::logic_error("only the main thread may start a process");
  try {
    run(argv, enter);
  } catch (const std::system_error& error) {
    throw evidence::HarnessError(error.what());
  }
}

void ChildProcess::run(const std::vector<std::string>& argv, const std::function<bool()>& enter) {
  const Descriptor input(::open("/dev/null", O_RDONLY | O_CLOEXEC), "open /dev/null");
  const Descriptor output(::open(output_.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644),
                          "open " + output_.string());
  output_start_ = ::lseek(output.get(), 0, SEEK_END);
  const auto before_exec = [&enter] {
    ::setpgid(0, 0);
    node::reset_signals(node::SignalMask::empty);
    node::allow_debuggers();
    return ::close_range(STDERR_FILENO + 1, ~0U, CLOSE_RANGE_CLOEXEC) == 0 && (!enter || enter());
  };
  pid_ =
      node::spawn(node::Executable(with_program_path(argv)),
                  {.stdio = {input.get(), output.get(), output.get()}, .before_exec = before_exec});
  proxy::diagnostics::info(fmt::format("starts {:?} as process {}; its output goes to {:?}",
                                       argv[0], pid_, output_.string()));
  proxy::diagnostics::debug(fmt::format("process {} runs {:?}", pid_, fmt::join(argv, " ")));
  pidfd_ = Descriptor(::pidfd_open(pid_, 0), "pidfd_open");
}

ChildProcess::ChildProcess(ChildProcess&& other) noexcept
    : pid_(std::exchange(other.pid_, 0)),
      pidfd_(std::move(other.pidfd_)),
      output_(std::move(other.output_)),
      output_start_(other.output_start_),
      exit_(other.exit_) {}

ChildProcess::~ChildProcess() {
  if (pid_ == 0) return;
  kill();
  reap(0);
}

void ChildProcess::signal(int number) {
  if (exit_) return;
  ::kill(pid_, number);
  // The group has the program of a foreign kind. Its host passes other signals on.
  if (number == SIGKILL || number == SIGSTOP || number == SIGCONT) ::kill(-pid_, number);
}

bool ChildProcess::is_paused() const {
  siginfo_t info{};
  const int result = ::waitid(P_PID, static_cast<id_t>(pid_), &info, WSTOPPED | WNOHANG | WNOWAIT);
  return result == 0 && info.si_pid != 0;
}

std::optional<ProcessExit> ChildProcess::try_wait() {
  return reap(WNOHANG);
}

ProcessExit ChildProcess::wait() {
  return reap(0).value();
}

std::optional<ProcessExit> ChildProcess::reap(int options) {
  if (exit_) return exit_;
  siginfo_t info{};
  int result = 0;
  do {
    result = ::waitid(P_PID, static_cast<id_t>(pid_), &info, WEXITED | options);
  } while (result != 0 && errno == EINTR);
  if (result != 0 || info.si_pid == 0) return std::nullopt;
  if (info.si_code == CLD_EXITED) {
    exit_ = ProcessExit{.exit_code = info.si_status, .signal = 0};
  } else {
    exit_ = ProcessExit{.exit_code = -1, .signal = info.si_status};
  }
  return exit_;
}

std::string ChildProcess::last_output_line() const {
  std::ifstream file(output_, std::ios::binary | std::ios::ate);
  const std::streamoff end = file.tellg();
  const std::streamoff start = std::max(output_start_, end - kOutputTail);
  if (!file || end <= start) return {};
  std::string tail(static_cast<std::size_t>(end - start), '\0');
  file.seekg(start);
  file.read(tail.data(), end - start);
  std::string cause = node::read_crash(tail).cause;
  // squall-node only passes on how its server or program has ended.
  constexpr std::string_view kOwnName = "squall-node error: ";
  if (cause.starts_with(std::string(kOwnName) + "the ")) cause.erase(0, kOwnName.size());
  return cause;
}

}  // namespace cluster
