// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/debugging/guardian.h"

#include <csignal>
#include <cstdlib>
#include <optional>
#include <system_error>

#include <fmt/format.h>
#include <sched.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <termios.h>
#include <unistd.h>

#include "node/process/descendants.h"
#include "orchestrator/engine/exit_codes.h"
#include "orchestrator/engine/output/scratch_folder.h"
#include "orchestrator/report/terminal.h"
#include "orchestrator/text/printable.h"

namespace debugging {
namespace {

cpu_set_t cpus_of_user;
bool has_terminal = false;      // on stdin, with squall in its foreground
pid_t* debugger_pid = nullptr;  // in memory that the child shares

// A program that is killed leaves the terminal in its own mode.
class TerminalState {
 public:
  TerminalState() {
    has_terminal =
        ::tcgetpgrp(STDIN_FILENO) == ::getpgrp() && ::tcgetattr(STDIN_FILENO, &modes_) == 0;
  }
  ~TerminalState() {
    if (!has_terminal || ::tcgetpgrp(STDIN_FILENO) == ::getpgrp()) return;
    ::tcsetpgrp(STDIN_FILENO, ::getpgrp());
    ::tcsetattr(STDIN_FILENO, TCSANOW, &modes_);
  }
  TerminalState(const TerminalState&) = delete;

 private:
  termios modes_{};
};

void kill_descendants() {
  node::kill_all(node::descendants_of(::getpid()));
}

// After Ctrl-Z nobody would read the terminal, because the user's shell still waits for squall.
void continue_foreground() {
  const pid_t group = has_terminal ? ::tcgetpgrp(STDIN_FILENO) : ::getpgrp();
  if (group <= 0 || group == ::getpgrp()) return;
  for (const node::TaskStat& one : node::descendants_of(::getpid())) {
    if (one.pid == group && one.state == 'T') ::kill(-group, SIGCONT);
  }
}

int await_replay_and_debugger(pid_t replay, const sigset_t& signals) {
  const timespec interval{0, 500'000'000};
  std::optional<int> of_replay;
  std::optional<int> of_debugger;
  while (true) {
    int status = 0;
    for (pid_t ended = 0; (ended = ::waitpid(-1, &status, WNOHANG)) > 0;) {
      if (ended == replay) of_replay = exit_code_of_status(status);
      if (ended == *debugger_pid) of_debugger = exit_code_of_status(status);
    }
    if (of_replay && (of_debugger || *debugger_pid == 0))
      return *of_replay != 0 ? *of_replay : of_debugger.value_or(0);
    const int signal = ::sigtimedwait(&signals, nullptr, &interval);
    if (signal > 0 && signal != SIGCHLD) return engine::kSignalled + signal;
    if (signal < 0) continue_foreground();
  }
}

sigset_t awaited_signals() {
  sigset_t signals;
  ::sigemptyset(&signals);
  for (const int signal : {SIGINT, SIGTERM, SIGQUIT, SIGCHLD})
    ::sigaddset(&signals, signal);
  struct sigaction hangup{};
  ::sigaction(SIGHUP, nullptr, &hangup);
  if (hangup.sa_handler != SIG_IGN) ::sigaddset(&signals, SIGHUP);  // nohup ignores it
  return signals;
}

}  // namespace

int exit_code_of_status(int status) {
  return WIFEXITED(status) ? WEXITSTATUS(status) : engine::kSignalled + WTERMSIG(status);
}

int guard(const std::function<void(const std::filesystem::path&)>& replay) {
  const sigset_t signals = awaited_signals();
  sigset_t earlier;
  ::sigprocmask(SIG_BLOCK, &signals, &earlier);
  ::signal(SIGCHLD, SIG_DFL);
  ::signal(SIGTTOU, SIG_IGN);  // squall prints while a debugger has the terminal
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);
  ::sched_getaffinity(0, sizeof cpus_of_user, &cpus_of_user);
  void* const shared =
      ::mmap(nullptr, sizeof(pid_t), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  if (shared == MAP_FAILED) throw std::system_error(errno, std::generic_category(), "mmap");
  debugger_pid = static_cast<pid_t*>(shared);
  const engine::ScratchFolder scratch("debug");
  const TerminalState terminal;
  report::standard_output().flush();
  report::standard_error().flush();
  const pid_t child = ::fork();
  if (child < 0) throw std::system_error(errno, std::generic_category(), "fork");
  if (child == 0) {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    ::sigprocmask(SIG_SETMASK, &earlier, nullptr);
    try {
      replay(scratch.path());
    } catch (const std::exception& error) {
      say(fmt::format("squall debug: {}\n", error.what()));
    }
    leave(engine::kHarnessError);
  }
  const int exit_code = await_replay_and_debugger(child, signals);
  do {
    kill_descendants();
  } while (::wait(nullptr) > 0);
  return exit_code;
}

proxy::Descriptor start_debugger(const node::Executable& debugger) {
  // The kernel stores the PID before the child can run, and so before the guardian can reap it.
  const auto pid = static_cast<pid_t>(
      ::syscall(SYS_clone, CLONE_PARENT | CLONE_PARENT_SETTID | SIGCHLD, 0, debugger_pid, 0, 0));
  if (pid < 0) throw std::system_error(errno, std::generic_category(), "fork");
  if (pid == 0) {
    prepare_user_program();
    take_terminal();
    debugger.exec();
    debugger.exit_unexecuted(": ");
  }
  return {static_cast<int>(::syscall(SYS_pidfd_open, pid, 0)), "the debugger has ended at once"};
}

// No destructor runs: it would wait for threads that a debugger holds.
void leave(int exit_code) {
  kill_descendants();
  report::standard_output().flush();
  const int error = report::standard_output().error();
  ::_exit(error == EPIPE ? engine::kSignalled + SIGPIPE
          : error != 0   ? engine::kHarnessError
                         : exit_code);
}

void say(std::string_view lines) {
  report::standard_output().flush();
  report::print_error("{}", report::printable_lines(lines));
}

void prepare_user_program() noexcept {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  node::reset_signals(node::SignalMask::empty);
  ::sched_setaffinity(0, sizeof cpus_of_user, &cpus_of_user);
  ::close_range(STDERR_FILENO + 1, ~0U, CLOSE_RANGE_CLOEXEC);
}

void take_terminal() noexcept {
  if (!has_terminal) return;
  ::signal(SIGTTOU, SIG_IGN);
  ::setpgid(0, 0);
  ::tcsetpgrp(STDIN_FILENO, ::getpid());
  ::signal(SIGTTOU, SIG_DFL);
}

}  // namespace debugging
