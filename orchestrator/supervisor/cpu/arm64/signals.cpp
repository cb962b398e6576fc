// SPDX-License-Identifier: Apache-2.0
// Restarts an interrupted call on arm64. A tracer sees the thread before its call again, and the
// kernel goes back to EINTR only while it sets up the handler. So the tracer steps into the
// handler, and corrects the context to which that returns.
#include <csignal>
#include <filesystem>

#include <sys/syscall.h>
#include <sys/ucontext.h>
#include <sys/wait.h>

#include "orchestrator/supervisor/cpu/arm64/instructions.h"
#include "orchestrator/supervisor/cpu/arm64/native.h"
#include "orchestrator/supervisor/cpu/regsets.h"
#include "orchestrator/supervisor/time/timed_call.h"

namespace supervisor::cpu {
namespace {

constexpr auto kInterrupted = static_cast<std::uint64_t>(-EINTR);

// The thread is at the start of a handler, whose frame begins with a siginfo_t and the context.
void return_to_call(const Caller& caller, const user_regs_struct& before) {
  const std::uint64_t context = position_in(read_registers(caller.thread())).sp +
                                sizeof(siginfo_t) + offsetof(ucontext_t, uc_mcontext);
  const std::uint64_t x0 = context + offsetof(mcontext_t, regs);
  const std::uint64_t pc = context + offsetof(mcontext_t, pc);
  if (caller.load<std::uint64_t>(x0) != kInterrupted ||
      caller.load<std::uint64_t>(pc) != before.pc + sizeof arm64::kSyscall)
    return;
  caller.store(x0, before.regs[0]);
  caller.store(pc, before.pc);
}

std::optional<std::uint64_t> only_epoll_of(const Caller& caller) {
  std::vector<int> found;
  for (const auto& entry :
       std::filesystem::directory_iterator("/proc/" + std::to_string(caller.thread()) + "/fd")) {
    const int fd = std::stoi(entry.path().filename());
    if (caller.path_of(fd) == "anon_inode:[eventpoll]") found.push_back(fd);
  }
  return found.size() == 1 ? std::optional<std::uint64_t>(found.front()) : std::nullopt;
}

// Only under a tracer does an ignored signal end epoll_pwait. The result has replaced the
// descriptor, and the kernel does not show its copy. So this works only if there is no choice.
void restart_epoll(const Caller& caller, Native r) {
  const bool has_failed =
      r.user.regs[8] == SYS_epoll_pwait && r.user.regs[0] == kInterrupted &&
      caller.load<arm64::Word>(r.user.pc - sizeof arm64::kSyscall) == arm64::kSyscall;
  const bool has_own_mask = r.user.regs[4] != 0;
  if (!has_failed || has_own_mask) return;
  const Caller::Signals signals = caller.signals();
  const bool will_run_handler =
      (signals.pending() & ~signals.blocked & caller.caught_signals()) != 0;
  const std::optional<std::uint64_t> epoll = only_epoll_of(caller);
  if (will_run_handler || !epoll) return;
  r.user.regs[0] = *epoll;
  r.user.pc -= sizeof arm64::kSyscall;
  write_registers(caller.thread(), pack(r));
}

}  // namespace

std::optional<int> deliver_signal(pid_t thread, int signal, const IsSpurious& is_spurious) {
  const Caller caller(thread);
  try {
    const Registers registers = read_registers(thread);
    const bool has_handler = (caller.caught_signals() & bit_of_signal(signal)) != 0;
    if (!has_handler && signal != SIGSTOP && signal != SIGCONT)
      restart_epoll(caller, unpack<Native>(registers));
    if (has_handler && is_entering_syscall(caller, registers) &&
        is_spurious(call_in(registers), true)) {
      ::ptrace(PTRACE_SINGLESTEP, thread, nullptr, long{std::exchange(signal, 0)});
      int status = 0;
      while (::waitpid(thread, &status, __WALL | __WNOTHREAD) < 0 && errno == EINTR) {
      }
      if (!WIFSTOPPED(status) || status >> 8 != SIGTRAP) return status;
      return_to_call(caller, unpack<Native>(registers).user);
    }
  } catch (const std::runtime_error&) {  // it was killed, or hides its memory
  }
  ::ptrace(PTRACE_CONT, thread, nullptr, long{signal});
  return std::nullopt;
}

}  // namespace supervisor::cpu
