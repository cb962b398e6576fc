// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/serial/process_calls.h"

#include <array>
#include <csignal>

#include <fcntl.h>
#include <sys/signalfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include "orchestrator/supervisor/serial/watchdog.h"

namespace cluster::supervision {
namespace {

// Returns false if the process has no signalfd for it.
bool pipe_signal(const Process& process, int signal, pid_t sender) {
  signalfd_siginfo info{};
  info.ssi_signo = static_cast<std::uint32_t>(signal);
  info.ssi_pid = static_cast<std::uint32_t>(sender);
  for (const auto& [fd, pipe] : process.signal_pipes) {
    pollfd watched{pipe.writer.get(), POLLOUT, 0};
    const bool is_open = ::poll(&watched, 1, 0) >= 0 && (watched.revents & POLLERR) == 0;
    if (process.has_ended || !is_open || (pipe.signals & bit_of_signal(signal)) == 0) continue;
    // A full pipe loses the signal, as the kernel merges it with one that is pending.
    [[maybe_unused]] const ssize_t written = ::write(watched.fd, &info, sizeof info);
    return true;
  }
  return false;
}

// A signalfd is ready only for the process that polls it, so the caller gets a pipe.
Answer serve_signalfd(Process& process, const TimedCall& call) {
  const std::optional<std::uint64_t> signals = call.caller.load<std::uint64_t>(call.argument(1));
  if (!signals) return Answer::pass();
  if (const auto known = process.signal_pipes.find(call.integer(0));
      known != process.signal_pipes.end()) {
    known->second.signals = *signals;
    return result_of(call.integer(0));
  }
  if (call.integer(0) >= 0)
    refuse_to_simulate(call.caller, "changes a signalfd that it has inherited");
  const int flags = call.syscall == Syscall::signalfd4 ? call.integer(3) : 0;
  std::array<int, 2> ends{};
  checked(::pipe2(ends.data(), O_CLOEXEC | O_NONBLOCK), "pipe");
  const proxy::Descriptor reader(ends[0], "pipe");
  SignalPipe pipe{*signals, proxy::Descriptor(ends[1], "pipe")};
  ::fcntl(reader.get(), F_SETFL, flags & SFD_NONBLOCK);
  const std::int64_t fd = call.request.inject_fd(reader.get(), (flags & SFD_CLOEXEC) != 0);
  if (fd >= 0) process.signal_pipes[static_cast<int>(fd)] = std::move(pipe);
  return result_of(fd);
}

// Whether the call asks for this child. A process group counts as all children.
bool waits_for(const TimedCall& call, const Process& child) {
  constexpr int kByPidfd = 3;  // P_PIDFD
  if (call.syscall == Syscall::wait4) return call.integer(0) <= 0 || call.integer(0) == child.id;
  if (call.integer(0) == kByPidfd) {
    return call.caller.text_of("fdinfo/" + std::to_string(call.integer(1)))
               .find("\nPid:\t" + std::to_string(child.pid) + '\n') != std::string::npos;
  }
  return call.integer(0) != P_PID || call.integer(1) == child.id;
}

}  // namespace

std::optional<Served> ProcessCalls::serve(Thread& thread, const TimedCall& call) {
  switch (call.syscall) {
    case Syscall::kill:
    case Syscall::tkill:
    case Syscall::tgkill:
    case Syscall::pidfd_send_signal:
      return serve_kill(thread, call);
    case Syscall::clone:
    case Syscall::fork:
    case Syscall::vfork:
      // The kernel would make no child either, and the supervisor would wait for one.
      if (thread.may_have_signal && call.caller.state() == 'D')
        return Answer::error(kRestartInAnyCase);
      return Answer::pass();
    case Syscall::signalfd:
    case Syscall::signalfd4:
      return serve_signalfd(*thread.process, call);
    case Syscall::wait4:
    case Syscall::waitid:
      return serve_wait_for_child(thread, call);
    default:
      return std::nullopt;
  }
}

Answer ProcessCalls::serve_kill(const Thread& thread, const TimedCall& call) {
  const bool names_both = call.syscall == Syscall::tgkill;
  const int signal = call.integer(names_both ? 2 : 1);
  if (signal == SIGSTOP)
    refuse_to_simulate(call.caller, "sends SIGSTOP, which squall does not model");
  if (signal == 0) return Answer::pass();
  if (names_both || call.syscall == Syscall::tkill) {
    const Thread* const target = tasks_.find(call.integer(names_both ? 1 : 0));
    if (target == nullptr) return Answer::pass();
    if (pipe_signal(*target->process, signal, thread.process->id)) return result_of(0);
    thread_to_poll_ = target->id;
    return Answer::pass();
  }
  const auto target = tasks_.processes().find(call.integer(0));
  if (call.syscall == Syscall::kill && target != tasks_.processes().end() &&
      pipe_signal(target->second, signal, thread.process->id))
    return result_of(0);
  expect_signals();
  return Answer::pass();
}

Served ProcessCalls::serve_wait_for_child(Thread& thread, const TimedCall& call) {
  if ((call.integer(call.syscall == Syscall::wait4 ? 2 : 3) & WNOHANG) != 0) return Answer::pass();
  bool has_child = false;
  for (const auto& [id, child] : tasks_.processes()) {
    if (child.parent != thread.process->pid || !waits_for(call, child)) continue;
    if (child.has_ended && send_signal(child.pidfd, 0)) return Answer::pass();  // not yet reaped
    has_child = has_child || !child.has_ended;
  }
  if (!has_child) return Answer::pass();
  return Blocking{.on_signal = kRestartIfHandlerAsks};
}

void ProcessCalls::send(Process& process, int signal) {
  if (process.has_ended || pipe_signal(process, signal, 0)) return;
  send_signal(process.pidfd, signal);
  expect_signals();
}

void ProcessCalls::on_ended(const Process& process) {
  clock_.timers.forget(process.pid);
  expect_signals();  // SIGCHLD, and the signals that its children have asked for
  for (const auto& [id, other] : tasks_.processes()) {
    if (other.pid == process.parent) pipe_signal(other, SIGCHLD, process.id);
  }
  for (const ThreadId id : tasks_.thread_ids()) {
    const Syscall call = tasks_.find(id)->syscall;
    if (call == Syscall::wait4 || call == Syscall::waitid) clock_.held.serve_again(id);
  }
  // Only a zombie is still of use.
  std::erase_if(tasks_.processes(), [](const auto& entry) {
    return entry.second.is_settled && !send_signal(entry.second.pidfd, 0);
  });
}

void ProcessCalls::poll_thread(ThreadId id) {
  Thread* const thread = tasks_.find(id);
  const std::optional<Caller> caller =
      thread != nullptr ? tasks_.await_blocked(*thread) : std::nullopt;
  if (!caller) return;
  const Caller::Signals now = caller->signals();
  if ((now.for_thread | now.for_process) != 0) thread->may_have_signal = true;
  clock_.held.notice_signals(id, *caller);
}

bool ProcessCalls::settle() {
  if (thread_to_poll_) poll_thread(*std::exchange(thread_to_poll_, {}));
  for (bool has_ended = false;;) {
    for (Process* process : tasks_.pop_ended()) {
      on_ended(*process);
      has_ended = process->is_settled = true;
    }
    if (!std::exchange(polls_all_threads_, false)) return has_ended;
    for (const ThreadId id : tasks_.thread_ids())
      poll_thread(id);
  }
}

}  // namespace cluster::supervision
