// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/serial/tasks.h"

#include <algorithm>
#include <array>
#include <csignal>
#include <cstring>

#include <sched.h>
#include <sys/ioctl.h>

#include "orchestrator/evidence/harness_error.h"
#include "orchestrator/supervisor/serial/address_layout.h"
#include "orchestrator/supervisor/serial/debugger.h"
#include "orchestrator/supervisor/serial/unseen_calls.h"
#include "orchestrator/supervisor/time/vdso.h"
#include "orchestrator/supervisor/wait_alarm.h"
#include "raft/assert.h"

namespace supervisor {
namespace {

constexpr int kMaxKernelWaitMs = 30'000;  // for a process to start or to end
constexpr std::size_t kMaxSpinSteps = 4000;
// After so many in a row one is a scheduling point, so that a loop of them cannot keep its turn.
constexpr int kMaxUnseenCalls = 10'000;

// Returns false after a timeout.
bool await_events(std::span<pollfd> watched, int milliseconds) {
  int ready = 0;
  while ((ready = ::poll(watched.data(), watched.size(), milliseconds)) < 0) {
    if (errno != EINTR) checked(-1, "poll");
  }
  return ready > 0;
}

bool is_dead(const Caller& caller) try {
  return caller.state() == 'Z' || caller.state() == 'X';
} catch (const Unreachable&) {
  return true;
}

// Lets the thread run until `has_settled`. That usually takes a few yields; after them, polling
// backs off.
template <class Condition>
void await_thread(const Thread& thread, const Condition& has_settled) {
  constexpr int kFastPolls = 10'000;
  Watchdog watchdog;
  for (int polls = 0; !has_settled(); ++polls) {
    if (polls < kFastPolls) {
      ::sched_yield();
      continue;
    }
    await_events({}, Watchdog::kPollIntervalMs);
    if (watchdog.poll_thread(thread.tid, thread.process->pid, {}) == Watchdog::Advice::preempt)
      refuse_to_simulate(Caller(thread.tid), "runs although it is not its turn");
  }
}

bool is_same_call(const Request& one, const Request& other) {
  return std::memcmp(&one.notification.data, &other.notification.data, sizeof(seccomp_data)) == 0;
}

// The exec of another thread changes its TID, which a Tracee cannot follow.
bool starts_program(const Thread& thread, const Answer& answer) {
  return thread.syscall() == Syscall::execve && answer.kind == Answer::Kind::pass &&
         thread.tid == thread.process->pid;
}

// After these the process is likely to end, which a wait for its next call would notice late.
bool may_end_process(Syscall call) {
  return call == Syscall::exit_group || call == Syscall::kill;
}

}  // namespace

Family* Tasks::adopt(pid_t pid, int number, Exec exec) {
  const proxy::Descriptor pidfd = open_pidfd(pid);
  std::array<pollfd, 2> watched{{{filter_.descriptor(), POLLIN, 0}, {pidfd.get(), POLLIN, 0}}};
  if (!await_events(watched, kMaxKernelWaitMs))
    throw evidence::HarnessError("a new process hangs before it can run its program");
  std::optional<proxy::Descriptor> listener = filter_.take_listener();
  if (!listener) return nullptr;
  enable_sync_wakeup(*listener);
  Family& family =
      families_.emplace_back(Family{number, {std::move(*listener), SignalTracer(filter_)}});
  running_ = {&add_thread(family, pid)};
  Process& process = *running_.front()->process;
  await_calls(family);
  if (exec == Exec::behind && !process.has_ended) after_exec(process);
  announce_trapped();
  return &family;
}

void Tasks::forget(const Family& family) {
  std::erase_if(ended_, [&family](const Process* one) { return one->family == &family; });
  std::erase_if(processes_, [&family](const auto& one) {
    RAFT_ASSERT(one.second.family != &family || one.second.has_ended);
    return one.second.family == &family;
  });
  std::erase_if(families_, [&family](const Family& one) { return &one == &family; });
}

Tracee* Tasks::try_stop(Thread& thread) {
  if (!thread.tracee) thread.tracee = Tracee::of_held(thread.request, &filter_);
  return thread.tracee.get();
}

Tracee& Tasks::stop(Thread& thread) {
  if (try_stop(thread) != nullptr) return *thread.tracee;
  refuse_to_simulate(
      thread.caller(),
      "has a tracer, or forbids tracing, and squall needs ptrace for its system call " +
          syscall_name(thread.request.notification.data.nr));
}

void Tasks::note_clone(Thread& thread) {
  cloning_ = thread.process;
  const std::uint64_t flags = thread.syscall() == Syscall::clone
                                  ? thread.request.notification.data.args[0]
                              : thread.syscall() == Syscall::vfork ? CLONE_VFORK | CLONE_VM
                                                                   : 0;
  cloned_memory_ = (flags & CLONE_VM) != 0 ? thread.process->memory : 0;
  thread.is_in_vfork = (flags & CLONE_VFORK) != 0;
  if (thread.is_in_vfork) vforking_ = thread.id;
}

void Tasks::resume(Thread& thread, const Answer& answer) {
  thread.may_have_signal = false;
  if (!thread.progress.is_restarting) thread.progress = {};
  if (const std::optional<Parked> parked = std::exchange(thread.parked, {})) {
    Tracee& tracee = stop(thread);
    unpark(tracee, *parked);
    // Usually nothing has changed, which shows much sooner than the watchdog would look.
    const auto cycle =
        parked->cycle ? step_into_cycle(tracee, filter_, 2 * *parked->cycle + 1) : std::nullopt;
    if (cycle && cycle->is_exact)
      thread.parked = park(tracee, thread.request.notification.data, cycle->length);
  } else if (thread.tracee) {
    RAFT_ASSERT(answer.kind == Answer::Kind::result);
    thread.tracee->finish(answer.value);
  } else if (starts_program(thread, answer) && try_stop(thread) != nullptr) {
    try {
      exec_in_fixed_layout(*thread.tracee, thread.request.notification.data);
    } catch (const Unreachable&) {  // it has ended, or its program forbids inspection
    }
  } else {
    send_answer(thread.request, answer);
  }
  thread.tracee.reset();
}

bool Tasks::run(Thread& thread, const Answer& answer) {
  RAFT_ASSERT(running_.empty() && cloning_ == nullptr);
  if (answer.kind == Answer::Kind::hold) return true;
  unseen_calls_ = 0;
  const ThreadId id = thread.id;
  Process& process = *thread.process;
  const Syscall call = answer.kind == Answer::Kind::pass ? thread.syscall() : Syscall::other;
  if (call == Syscall::clone || call == Syscall::fork || call == Syscall::vfork) note_clone(thread);
  if (call == Syscall::execve || call == Syscall::exit_group) process.forget_descriptors();
  resume(thread, answer);
  if (call == Syscall::exit) {
    await_exit(thread);
  } else {
    if (!thread.is_in_vfork) running_.push_back(&thread);
    const bool is_plain = cloning_ == nullptr && !may_end_process(call);
    if (!is_plain || !receive(*process.family) || !running_.empty()) await_calls(*process.family);
  }
  if (call == Syscall::execve && !process.has_ended) after_exec(process);
  const bool has_called = std::erase(trapped_, id) > 0;
  announce_trapped();
  return has_called;
}

void Tasks::announce_trapped() {
  // The kernel has decided the order of their arrival.
  std::ranges::sort(trapped_);
  for (const ThreadId id : trapped_)
    events_.on_trapped(threads_.at(id));
  trapped_.clear();
}

void Tasks::await_calls(Family& family) {
  Watchdog watchdog;
  while (!running_.empty() || cloning_ != nullptr) {
    Process* const process = running_.empty() ? nullptr : running_.front()->process;
    std::array<pollfd, 2> watched{{{family.listener.descriptor.get(), POLLIN, 0},
                                   {process != nullptr ? process->pidfd.get() : -1, POLLIN, 0}}};
    if (!await_events(watched, Watchdog::kPollIntervalMs)) {
      attend(watchdog);
    } else if ((watched[0].revents & POLLIN) != 0) {
      receive(family);
    } else if (process != nullptr) {
      await_end(*process);
    } else {
      cloning_ = nullptr;  // the family is gone
    }
  }
}

void Tasks::attend(Watchdog& watchdog) {
  if (may_have_debugger_) {
    yield_to_debugger(*this);
    const bool is_over = running_.empty() && cloning_ == nullptr;
    if (is_over || (!running_.empty() && has_debugger(*this, *running_.front()))) return;
  }
  if (running_.empty()) return watchdog.poll_new_thread();
  Thread& late = *running_.front();
  const Watchdog::Advice advice =
      watchdog.poll_thread(late.tid, late.process->pid, late.process->record);
  if (advice != Watchdog::Advice::wait && !late.parked) interrupt(late, advice);
}

void Tasks::interrupt(Thread& thread, Watchdog::Advice advice) {
  const bool must_preempt = advice == Watchdog::Advice::preempt;
  std::unique_ptr<Tracee> tracee;
  std::optional<Cycle> cycle;
  try {
    // Within an execve, the thread may take another TID, and its last call is of the old program.
    if (thread.syscall() == Syscall::execve && !must_preempt) return;
    tracee = Tracee::of_running(thread.tid);
    if (tracee && cpu::is_entering_syscall(Caller(thread.tid), tracee->registers())) return;
    if (tracee && !must_preempt) cycle = step_into_cycle(*tracee, filter_, kMaxSpinSteps);
  } catch (const Unreachable&) {  // it has ended meanwhile
    return;
  }
  if (must_preempt &&
      (thread.syscall() == Syscall::execve || (!tracee && thread.caller().tracer() != 0)))
    refuse_to_simulate(thread.caller(), "computes without end, and squall cannot preempt it");
  if (!tracee || (!cycle && !must_preempt)) return;
  thread.parked = park(*tracee, thread.request.notification.data, std::nullopt);
  if (cycle && cycle->is_exact) {
    thread.parked->cycle = cycle->length;
    thread.process->record.has_spun = true;
  } else {
    thread.process->record.was_preempted = true;
    unmodelled_.note_preemption(thread.caller());
  }
}

// Returns false if no call has come for a while, or only one that is no scheduling point.
bool Tasks::receive(Family& family) {
  Request request{&family.listener};
  const WaitAlarm::Guard guard;
  if (::ioctl(family.listener.descriptor.get(), SECCOMP_IOCTL_NOTIF_RECV, &request.notification) <
      0) {
    if (errno != ENOENT && errno != EINTR) checked(-1, "receive a system call");
    return false;
  }
  const SyscallRule* const rule = filter_.rule_of(request.notification.data);
  RAFT_ASSERT(rule != nullptr);
  if (rule->handler == Handler::unseen && ++unseen_calls_ < kMaxUnseenCalls) {
    serve_unseen_call(request, rule->call, filter_);
    return false;
  }
  const auto tid = static_cast<pid_t>(request.notification.pid);
  auto known = by_tid_.find(tid);
  const bool was_running = known != by_tid_.end() && std::erase(running_, known->second) > 0;
  if (known != by_tid_.end() && std::exchange(known->second->is_suspended, false)) {
    Thread& resumed = *known->second;
    events_.on_suspended(resumed.id, false);
    // A signal that had ended the wait was delivered meanwhile.
    const bool has_lost_signal =
        may_have_debugger_ && resumed.may_have_signal && Caller(tid).signals().pending() == 0;
    if (is_same_call(resumed.request, request) && !has_lost_signal) {
      resumed.request.notification.id = request.notification.id;
      return true;
    }
    events_.on_gone(resumed.id);
    std::erase(trapped_, resumed.id);
  } else if (known != by_tid_.end() && !was_running && !known->second->is_in_vfork) {
    // Another thread's execve has taken over the leader's TID.
    remove_threads(*known->second->process);
    known = by_tid_.end();
  }
  Thread& thread = known != by_tid_.end() ? *known->second : add_thread(family, tid);
  if (!thread.progress.is_restarting || !is_same_call(thread.request, request))
    thread.progress = {};
  thread.request = request;
  thread.rule = rule;
  thread.is_in_vfork = false;
  trapped_.push_back(thread.id);
  if (thread.syscall() == Syscall::foreign) return true;
  const auto number = static_cast<std::size_t>(request.notification.data.nr);
  if (family.calls.size() <= number) family.calls.resize(number + 1);
  ++family.calls[number];
  return true;
}

void Tasks::attend_debugger() {
  may_have_debugger_ = true;
  yield_to_debugger(*this);
  announce_trapped();
}

bool Tasks::is_held(const Thread& thread) const {
  return !thread.is_suspended && !thread.is_in_vfork && !std::ranges::contains(running_, &thread);
}

void Tasks::restart(Thread& thread) {
  thread.is_suspended = true;
  events_.on_suspended(thread.id, true);
  send_answer(thread.request, Answer::error(kRestartInAnyCase));
}

void Tasks::receive_from(Process& process, int milliseconds) {
  std::array<pollfd, 2> watched{
      {{process.family->listener.descriptor.get(), POLLIN, 0}, {process.pidfd.get(), POLLIN, 0}}};
  await_events(watched, milliseconds);
  if ((watched[0].revents & POLLIN) != 0) {
    receive(*process.family);
  } else if (watched[1].revents != 0) {
    await_end(process);
  }
}

void Tasks::suspend(Thread& thread) {
  restart(thread);
  await_thread(thread,
               [&] { return is_dead(Caller(thread.tid)) || Caller(thread.tid).state() == 't'; });
}

void Tasks::await_resumed(Thread& thread) {
  running_.push_back(&thread);
  await_calls(*thread.process->family);
  announce_trapped();
}

Thread& Tasks::add_thread(Family& family, pid_t tid) {
  const Caller caller(tid);
  const auto known = processes_.find(caller.namespace_pid());
  const bool is_new = known == processes_.end() || known->second.has_ended;
  Process& process = is_new ? add_process(family, caller) : known->second;
  cloning_ = nullptr;
  const ThreadId id = caller.namespace_tid();
  RAFT_ASSERT(!threads_.contains(id));
  return *(by_tid_[tid] = &(threads_[id] = {id, tid, &process}));
}

Process& Tasks::add_process(Family& family, const Caller& caller) {
  const pid_t id = caller.namespace_pid();
  return processes_[id] = {.pid = caller.process(),
                           .id = id,
                           .parent = caller.parent(),
                           .memory = cloning_ != nullptr && cloned_memory_ != 0 ? cloned_memory_
                                                                                : caller.process(),
                           .family = &family,
                           .pidfd = open_pidfd(caller.process()),
                           .vfork_parent = std::exchange(vforking_, {})};
}

// The kernel reports the exit of a process, but not of a thread.
void Tasks::await_exit(Thread& thread) {
  Process& process = *thread.process;
  const auto is_other = [&](const auto& one) {
    return one.second.process == &process && one.first != thread.id;
  };
  if (std::ranges::none_of(threads_, is_other)) return await_end(process);
  await_thread(thread, [&thread] { return is_dead(Caller(thread.tid)); });
  remove(thread);
}

// After an exec that has failed, the vDSO is the patched one.
void Tasks::after_exec(Process& process) {
  const auto is_its = [&](ThreadId id) { return threads_.at(id).process == &process; };
  const auto found = std::ranges::find_if(trapped_, is_its);
  RAFT_ASSERT(found != trapped_.end());
  const ThreadId id = *found;
  const std::optional<Runtime> runtime =
      patch_vdso(threads_.at(id).caller(), ClockUse::virtual_time);
  if (!runtime) return;
  process.is_go = runtime == Runtime::go;
  process.sysmon.reset();
  process.code.reset();
  process.has_new_program = true;
  process.memory = process.pid;
  events_.on_exec(process);
  remove_threads(process, id);
  release_vfork_parent(process);
}

void Tasks::release_vfork_parent(Process& process) {
  Thread* const parent = find(std::exchange(process.vfork_parent, {}).value_or(0));
  if (parent == nullptr || !parent->is_in_vfork) return;
  running_.push_back(parent);
  await_calls(*process.family);
}

std::optional<Caller> Tasks::await_blocked(Thread& thread) {
  if (thread.is_suspended) return std::nullopt;
  try {
    // After an error of the watchdog, a thread may still run, and would never block.
    if (!std::ranges::contains(running_, &thread)) {
      Caller caller = thread.caller();
      await_thread(thread, [&] { return (caller = thread.caller()).state() != 'R'; });
      const bool is_killed = (caller.signals().for_thread & bit_of_signal(SIGKILL)) != 0;
      const bool rests = thread.is_in_vfork ? !is_dead(caller) : thread.request.is_alive();
      if (!is_killed && rests) return caller;
    }
  } catch (const Unreachable&) {  // it is gone
  }
  kill(*thread.process);
  return std::nullopt;
}

// A process that is dying keeps the status that it has.
void Tasks::kill(Process& process) {
  if (process.has_ended) return;
  // A process does not end before the tracers of its threads have reaped them.
  for (const ThreadId id : thread_ids()) {
    Thread* const thread = find(id);
    if (thread == nullptr || thread->process != &process) continue;
    thread->tracee.reset();
    const auto tracer = by_tid_.find(thread->is_suspended ? thread->caller().tracer() : 0);
    if (tracer != by_tid_.end()) kill(*tracer->second->process);
  }
  send_signal(process.pidfd, SIGKILL);
  await_end(process);
  announce_trapped();
}

void Tasks::await_end(Process& process) {
  pollfd watched{process.pidfd.get(), POLLIN, 0};
  if (!await_events({&watched, 1}, kMaxKernelWaitMs))
    refuse_to_simulate(Caller(process.pid), "hangs in the kernel instead of ending");
  process.forget_descriptors();
  process.has_ended = true;
  if (cloning_ == &process) cloning_ = nullptr;
  remove_threads(process);
  ended_.push_back(&process);
  release_vfork_parent(process);
}

void Tasks::remove_threads(const Process& process, ThreadId but) {
  for (const ThreadId id : thread_ids()) {
    if (threads_.at(id).process == &process && id != but) remove(threads_.at(id));
  }
}

void Tasks::remove(Thread& thread) {
  const ThreadId id = thread.id;
  events_.on_gone(id);
  std::erase(running_, &thread);
  std::erase(trapped_, id);
  by_tid_.erase(thread.tid);
  threads_.erase(id);
}

Thread* Tasks::find(ThreadId id) {
  const auto found = threads_.find(id);
  return found == threads_.end() ? nullptr : &found->second;
}

std::vector<ThreadId> Tasks::thread_ids() const {
  std::vector<ThreadId> ids;
  ids.reserve(threads_.size());
  for (const auto& [id, thread] : threads_)
    ids.push_back(id);
  return ids;
}

}  // namespace supervisor
