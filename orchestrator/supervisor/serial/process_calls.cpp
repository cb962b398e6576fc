// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/serial/process_calls.h"

#include <csignal>

#include <sys/ptrace.h>

#include "orchestrator/supervisor/serial/watchdog.h"

namespace supervisor {

Answer ProcessCalls::serve(Thread& thread, const TimedCall& call) {
  switch (call.syscall) {
    case Syscall::kill:
    case Syscall::tkill:
    case Syscall::tgkill:
    case Syscall::pidfd_send_signal:
      return serve_kill(call);
    case Syscall::clone:
    case Syscall::fork:
    case Syscall::vfork:
      // The kernel would make no child either, and the supervisor would wait for one.
      if (thread.may_have_signal && call.caller.state() == 'D')
        return Answer::error(kRestartInAnyCase);
      return Answer::pass();
    case Syscall::signalfd:
    case Syscall::signalfd4:
      return signal_files_.serve_signalfd(thread, call);
    case Syscall::ptrace:
      return serve_ptrace(call);
    default:
      return Answer::pass();
  }
}

Answer ProcessCalls::serve_kill(const TimedCall& call) {
  const bool names_both = call.syscall == Syscall::tgkill;
  const int signal = call.integer(names_both ? 2 : 1);
  if (signal == SIGSTOP)
    refuse_to_simulate(call.caller, "sends SIGSTOP, which squall does not model");
  if (signal == 0) return Answer::pass();
  if (names_both || call.syscall == Syscall::tkill) {
    thread_to_poll_ = call.integer(names_both ? 1 : 0);
  } else {
    expect_signals();
  }
  return Answer::pass();
}

// LeakSanitizer stops all threads, reads their registers, and lets them go.
Answer ProcessCalls::serve_ptrace(const TimedCall& call) {
  switch (call.argument(0)) {
    case PTRACE_ATTACH:
    case PTRACE_DETACH:
      traced_ = call.integer(1);
      return Answer::pass();
    case PTRACE_TRACEME:
    case PTRACE_SEIZE:
    case PTRACE_CONT:
    case PTRACE_SYSCALL:
    case PTRACE_SINGLESTEP:
      refuse_to_simulate(call.caller, "runs a thread under ptrace, which squall does not model");
    default:
      return Answer::pass();
  }
}

void ProcessCalls::follow_tracers() {
  const std::optional<ThreadId> only = std::exchange(traced_, {});
  for (const ThreadId id : only ? std::vector{*only} : tasks_.thread_ids()) {
    Thread* const thread = tasks_.find(id);
    if (thread == nullptr || (!only && !thread->is_suspended)) continue;
    const bool has_tracer = thread->caller().tracer() != 0;
    if (has_tracer && !thread->is_suspended) tasks_.suspend(*thread);
    if (!has_tracer && thread->is_suspended) tasks_.await_resumed(*thread);
  }
}

void ProcessCalls::send(Process& process, int signal) {
  if (process.has_ended) return;
  send_signal(process.pidfd, signal);
  expect_signals();
}

void ProcessCalls::retry_waits_for_children() {
  for (const ThreadId id : tasks_.thread_ids()) {
    const Syscall call = tasks_.find(id)->syscall();
    if (call == Syscall::wait4 || call == Syscall::waitid) clock_.held.serve_again(id);
  }
}

void ProcessCalls::on_ended(const Process& process) {
  clock_.timers.on_exit(process.pid);
  expect_signals();  // SIGCHLD, and the signals that its children have asked for
  follow_tracers();
  retry_waits_for_children();
  std::erase_if(tasks_.processes(), [](const auto& entry) { return entry.second.is_settled; });
}

void ProcessCalls::poll_thread(ThreadId id) {
  Thread* const thread = tasks_.find(id);
  const std::optional<Caller> caller =
      thread != nullptr ? tasks_.await_blocked(*thread) : std::nullopt;
  if (!caller) return;
  if (caller->signals().pending() != 0) thread->may_have_signal = true;
  clock_.held.notice_signals(id, *caller);
}

bool ProcessCalls::settle() {
  if (traced_) follow_tracers();
  bool has_signals = thread_to_poll_.has_value();
  if (thread_to_poll_) poll_thread(*std::exchange(thread_to_poll_, {}));
  bool has_ended = false;
  while (true) {
    for (Process* process : tasks_.pop_ended()) {
      on_ended(*process);
      has_ended = process->is_settled = true;
    }
    if (!std::exchange(polls_all_threads_, false)) break;
    has_signals = true;
    for (const ThreadId id : tasks_.thread_ids())
      poll_thread(id);
  }
  // The kernel has released its robust mutexes.
  if (has_ended) clock_.held.wake_changed_futexes();
  if (has_signals || signal_files_.is_any_readable()) signal_files_.refresh();
  return has_ended;
}

}  // namespace supervisor
