// SPDX-License-Identifier: Apache-2.0
// The polling of Go's runtime would make a third of a server's calls. Its sysmon thread has two
// urgent jobs: to take the processor from a goroutine that blocks in a syscall, and to preempt one
// that runs for long. So sysmon dozes unless one of them may be due. Linux may end any wait late.
#include <algorithm>

#include <linux/futex.h>

#include "orchestrator/supervisor/serial/idle_waits.h"

namespace supervisor {
namespace {

// Sysmon polls at intervals between these two, and begins with the shortest.
constexpr std::chrono::microseconds kMinSysmonSleep{20};
constexpr std::chrono::milliseconds kMaxSysmonSleep{10};
// Its other jobs, such as a forced garbage collection, have periods of seconds or minutes.
constexpr std::chrono::seconds kMaxIdleDoze{1};
// The linker keeps the runtime's code together, and far from shared libraries.
constexpr std::uint64_t kRuntimeCodeBytes = 1 << 20;
constexpr std::uint64_t kNetpollEvents = 128;
constexpr std::chrono::milliseconds kEpollResolution{1};

// The runtime's own waits give up their processor first.
bool may_stall_goroutines(const Thread& thread) {
  return thread.rule->handler != Handler::clock || thread.parked;
}

// The thread has no goroutine to run.
bool is_in_idle_wait(const Thread& thread, const Sysmon& sysmon) {
  const seccomp_data& call = thread.request.notification.data;
  const auto [low, high] = std::minmax<std::uint64_t>({call.instruction_pointer, sysmon.code});
  return !thread.parked && high - low < kRuntimeCodeBytes &&
         ((thread.syscall() == Syscall::epoll_pwait && call.args[2] == kNetpollEvents) ||
          (thread.syscall() == Syscall::futex && call.args[1] == FUTEX_WAIT_PRIVATE));
}

// `blocker` is about to be held.
bool is_idle(const Tasks& tasks, const HeldCalls& held, const Thread& blocker) {
  const Sysmon& sysmon = blocker.process->sysmon.value();
  return std::ranges::all_of(tasks.threads(), [&](const auto& entry) {
    const auto& [id, thread] = entry;
    return thread.process != blocker.process || id == sysmon.id ||
           ((id == blocker.id || held.is_waiting(id)) && is_in_idle_wait(thread, sysmon));
  });
}

bool is_stalled(const Tasks& tasks, const HeldCalls& held, const Process& process) {
  return std::ranges::any_of(tasks.threads(), [&](const auto& entry) {
    return entry.second.process == &process && may_stall_goroutines(entry.second) &&
           held.holds(entry.first);
  });
}

// Zero for any other call.
Nanos sleep_time_of(const TimedCall& call, const Blocking& blocking) {
  return call.syscall == Syscall::nanosleep ? blocking.wait.deadline.value().at - call.now.mono
                                            : Nanos{};
}

void adjust_sysmon_wait(const Tasks& tasks, const HeldCalls& held, const Thread& thread,
                        const TimedCall& call, Blocking& blocking) {
  Sysmon& sysmon = thread.process->sysmon.value();
  const Nanos time = sleep_time_of(call, blocking);
  sysmon.dozing_since.reset();
  if (time < kMinSysmonSleep || time >= kMaxSysmonSleep || is_stalled(tasks, held, *thread.process))
    return;
  sysmon.dozing_since = call.now.mono;
  sysmon.is_postponed = is_idle(tasks, held, thread);
  blocking.wait.deadline.value().at =
      call.now.mono + (sysmon.is_postponed ? Nanos(kMaxIdleDoze) : Nanos(kMaxSysmonSleep));
}

}  // namespace

void adjust_go_waits(const Tasks& tasks, HeldCalls& held, const Thread& thread,
                     const TimedCall& call, Blocking& blocking) {
  std::optional<Sysmon>& sysmon = thread.process->sysmon;
  if (!sysmon && thread.id != thread.process->id &&
      sleep_time_of(call, blocking) == kMinSysmonSleep)
    sysmon = {thread.id, thread.request.notification.data.instruction_pointer};
  if (!sysmon) return;
  if (thread.id == sysmon->id) return adjust_sysmon_wait(tasks, held, thread, call, blocking);

  // The runtime rounds a timer down to whole milliseconds, and would then wait for one more.
  std::optional<Deadline>& deadline = blocking.wait.deadline;
  if (call.syscall == Syscall::epoll_pwait && deadline && call.integer(3) > 1 &&
      is_in_idle_wait(thread, *sysmon))
    deadline->at += kEpollResolution;

  if (!sysmon->dozing_since) return;
  if (may_stall_goroutines(thread)) {
    sysmon->dozing_since.reset();
    held.serve_again(sysmon->id);
  } else if (is_idle(tasks, held, thread)) {
    sysmon->is_postponed = true;
    held.move_deadline(sysmon->id, *sysmon->dozing_since + kMaxIdleDoze);
  }
}

void end_go_idleness(HeldCalls& held, const Thread& thread, Nanos now) {
  std::optional<Sysmon>& sysmon = thread.process->sysmon;
  if (!sysmon || !sysmon->dozing_since) return;
  if (thread.id == sysmon->id) {
    sysmon->dozing_since.reset();
  } else if (std::exchange(sysmon->is_postponed, false)) {
    held.move_deadline(sysmon->id, now + kMaxSysmonSleep);
  }
}

}  // namespace supervisor
