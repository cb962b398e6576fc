// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/program/keeper.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <system_error>

#include <fcntl.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>

#include "node/hosts/program/other_user.h"
#include "node/hosts/server/lifecycle/server_machine.h"
#include "node/process/debugging.h"
#include "node/process/descendants.h"
#include "node/process/spawn.h"

namespace node {
namespace {

constexpr std::size_t kMaxTerminatedOrphans = 4096;
constexpr int kSurvivorsFd = 3;  // in the keeper

std::vector<std::string> environment_in_real_time(const ChildPlan& child) {
  return environment_of(child.environment, inherited_from(exported_variables(), child.inherits),
                        child.home());
}

// Made before the fork. The keeper and the program must not allocate or lock, because another
// thread may hold the lock during the fork.
struct KeeperPlan {
  Executable program;
  const char* folder = nullptr;
  unsigned grace_seconds = 0;
  pid_t host = 0;
  bool has_own_group = false;
  std::string keeper_name{};
  std::optional<UserChange> user{};
  bool is_offline = false;
};

[[noreturn]] void become_program(const KeeperPlan& plan, pid_t group) {
  ::setpgid(0, group);
  if (plan.is_offline && ::unshare(CLONE_NEWNET) != 0) ::unshare(CLONE_NEWUSER | CLONE_NEWNET);
  if (plan.user && !plan.user->enter()) plan.program.exit_unexecuted(" as another user: ");
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);  // a change of the user clears it
  allow_debuggers();
  ::signal(SIGPIPE, SIG_DFL);
  unblock_signals();
  plan.program.exec();
  plan.program.exit_unexecuted(": ");
}

// The keeper's order for the program. It only ever gets more urgent.
enum class Order : std::uint8_t { keep, terminate, quit, kill };

// Waits for the next signal. A SIGTERM from sigqueue() has no limit of time. SIGRTMIN carries the
// number of a signal for `program`, unless that is 0.
Order next_order(const sigset_t& signals, const KeeperPlan& plan, pid_t program = 0) {
  siginfo_t info{};
  const int signal = ::sigwaitinfo(&signals, &info);
  // A call that the supervisor traps fails with ENOSYS once squall is gone.
  if (signal < 0 && errno != EINTR) return Order::kill;
  if (signal == SIGRTMIN && program != 0) ::kill(program, info.si_value.sival_int);
  switch (signal) {
    case SIGTERM:
      if (info.si_code == SI_QUEUE) return Order::terminate;
      ::alarm(plan.grace_seconds);
      return plan.grace_seconds > 0 ? Order::terminate : Order::kill;
    case SIGQUIT:
      ::alarm(1);
      return Order::quit;
    case SIGCONT:  // the signal for the death of the host, but anybody may send it
      return ::getppid() == plan.host ? Order::keep : Order::kill;
    case SIGHUP:
    case SIGALRM:
      return Order::kill;
    default:
      return Order::keep;
  }
}

struct ProgramEnd {
  int status = 0;  // as waitpid() gives it
  Order last_order = Order::keep;
};

ProgramEnd await_program(pid_t program, const sigset_t& signals, const KeeperPlan& plan) {
  for (ProgramEnd end;;) {
    const Order order = next_order(signals, plan, program);
    if (order == Order::terminate) ::kill(program, SIGTERM);
    if (order == Order::quit) ::kill(program, SIGQUIT);
    if (order == Order::kill) ::kill(program, SIGKILL);
    end.last_order = std::max(end.last_order, order);
    const int options = order == Order::kill ? 0 : WNOHANG;
    for (pid_t ended = 0; (ended = ::waitpid(-1, &end.status, options)) > 0;) {
      if (ended == program) return end;
    }
  }
}

// Reaps the children that have ended.
bool has_children() {
  pid_t ended = 0;
  do {
    ended = ::waitpid(-1, nullptr, WNOHANG);
  } while (ended > 0);
  return ended == 0;
}

// Without its supervisor, a keeper may be unable to read /proc. It then asks the kernel about one
// PID after the other, beginning with the likeliest, until it has found a child.
void kill_children() {
  bool has_found_any = false;
  for_each_child([&has_found_any](pid_t child) {
    ::kill(child, SIGKILL);
    has_found_any = true;
  });
  constexpr pid_t kPids = 1 << 22;  // PID_MAX_LIMIT
  const pid_t own = ::getpid();
  for (pid_t step = 1; !has_found_any && step < kPids; ++step) {
    const pid_t pid = (own + step) % kPids;
    siginfo_t info{};
    has_found_any =
        ::waitid(P_PID, static_cast<id_t>(pid), &info, WEXITED | WNOHANG | WNOWAIT) == 0;
    if (has_found_any) ::kill(pid, SIGKILL);
  }
}

// A shell ends on SIGTERM without passing it on to the server that it has started. So each orphan
// gets one SIGTERM of its own, and the rest of the time.
void terminate_orphans(const sigset_t& signals, const KeeperPlan& plan) {
  std::array<pid_t, kMaxTerminatedOrphans> told{};
  while (has_children()) {
    for_each_child([&told](pid_t child) {
      auto* const place =
          std::ranges::find_if(told, [child](pid_t one) { return one == child || one == 0; });
      if (place != told.end() && std::exchange(*place, child) == 0) ::kill(child, SIGTERM);
    });
    if (next_order(signals, plan) == Order::kill) return;
  }
}

// The keeper leaves the process group, so that it survives the kill -9 of the node. It holds the
// program's stdout open and ends as the program did.
[[noreturn]] void become_keeper(const KeeperPlan& plan) {
  const pid_t group = plan.has_own_group || !plan.keeper_name.empty() ? 0 : ::getpgrp();
  // A pause of the node may still stop the keeper as it leaves the group. Only SIGCONT wakes it.
  ::prctl(PR_SET_PDEATHSIG, SIGCONT);
  ::setpgid(0, 0);
  if (!plan.keeper_name.empty()) ::prctl(PR_SET_NAME, plan.keeper_name.c_str());
  sigset_t signals;
  ::sigemptyset(&signals);
  for (const int signal : {SIGHUP, SIGTERM, SIGQUIT, SIGALRM, SIGCHLD, SIGCONT, SIGRTMIN})
    ::sigaddset(&signals, signal);
  ::sigprocmask(SIG_BLOCK, &signals, nullptr);
  ::signal(SIGPIPE, SIG_IGN);  // the host may be gone
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);
  if (::chdir(plan.folder) != 0) ::_exit(kNotExecuted);
  const pid_t program = ::getppid() == plan.host ? ::fork() : -1;
  if (program < 0) ::_exit(kNotExecuted);
  if (program == 0) become_program(plan, group);

  const auto [status, last_order] = await_program(program, signals, plan);
  if (has_children()) {
    [[maybe_unused]] const ssize_t written = ::write(kSurvivorsFd, "s", 1);
  }
  if (last_order == Order::terminate) terminate_orphans(signals, plan);
  while (has_children()) {
    kill_children();
    ::wait(nullptr);
  }
  if (WIFSIGNALED(status)) {
    const rlimit no_core{0, 0};
    ::setrlimit(RLIMIT_CORE, &no_core);
    ::signal(WTERMSIG(status), SIG_DFL);
    unblock_signals();
    ::raise(WTERMSIG(status));
  }
  ::_exit(WEXITSTATUS(status));
}

class KeptChild final : public Child {
 public:
  explicit KeptChild(const ChildPlan& child) {
    Pipe survivors;
    const KeeperPlan plan{Executable(child.command, environment_in_real_time(child)),
                          child.folder.c_str(),
                          child.grace_seconds,
                          ::getpid(),
                          child.has_own_group,
                          child.keeper_name,
                          std::optional<UserChange>(child.user),
                          child.is_offline};
    keeper_ = ::fork();
    if (keeper_ < 0) throw std::system_error(errno, std::generic_category(), "fork");
    if (keeper_ == 0) {
      Stdio{child.input, child.output, child.errors}.install();
      ::dup3(survivors.writer.get(), kSurvivorsFd, O_CLOEXEC);
      ::close_range(kSurvivorsFd + 1, ~0U, 0);
      become_keeper(plan);
    }
    survivors_ = std::move(survivors.reader);
  }

  ~KeptChild() override {
    if (is_collected_) return;
    ::kill(keeper_, SIGTERM);
    await_exit(keeper_);
  }
  KeptChild(const KeptChild&) = delete;

  void terminate() override { ::sigqueue(keeper_, SIGTERM, {}); }
  void quit() override { ::kill(keeper_, SIGQUIT); }

  void signal(int number) override { ::sigqueue(keeper_, SIGRTMIN, {.sival_int = number}); }

  void kill() override {
    kill_all(descendants_of(keeper_));
    ::kill(keeper_, SIGHUP);
  }

  bool pause() override {
    const ListedProcesses processes = descendants_of(keeper_);  // none if it has only just started
    return pause_all(processes) && !processes.empty();
  }

  void resume() override { resume_all(descendants_of(keeper_)); }

  std::optional<pid_t> keeper() const override { return keeper_; }

  std::vector<pid_t> processes() const override {
    std::vector<pid_t> found = children_of(keeper_);
    for (std::size_t at = 0; at < found.size(); ++at)
      found.append_range(children_of(found[at]));
    return found;
  }

  End collect() override {
    End end;
    end.status = await_exit(keeper_);
    is_collected_ = true;
    char byte = 0;
    end.left_descendants = ::read(survivors_.get(), &byte, 1) > 0;
    return end;
  }

 private:
  pid_t keeper_ = 0;
  proxy::Descriptor survivors_;  // has a byte if the keeper found any
  bool is_collected_ = false;
};

}  // namespace

std::unique_ptr<Child> start_with_keeper(const ChildPlan& plan) {
  return std::make_unique<KeptChild>(plan);
}

}  // namespace node
