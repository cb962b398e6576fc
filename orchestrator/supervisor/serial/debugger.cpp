// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/serial/debugger.h"

#include <algorithm>
#include <csignal>
#include <set>

namespace supervisor {
namespace {

// Debuggers stop threads with SIGSTOP. On Ctrl-C, gdb sends SIGINT and Delve sends SIGTRAP.
bool is_asked_to_stop(const Tasks& tasks, const Thread& thread) try {
  const std::uint64_t stops =
      bit_of_signal(SIGSTOP) | bit_of_signal(SIGINT) | bit_of_signal(SIGTRAP);
  const Caller caller(thread.tid);
  const Caller::Signals signals = caller.signals();
  return (signals.pending() & ~signals.blocked & stops) != 0 && caller.is_signalled() &&
         has_debugger(tasks, thread);
} catch (const Unreachable&) {  // it has ended
  return false;
}

std::optional<SerialSupervisor::Spin> spin_of(const Thread& thread) {
  if (!thread.parked) return std::nullopt;
  return {{cpu::position_in(thread.parked->registers),
           cpu::pc_in_stopped_call(thread.request.notification.data)}};
}

}  // namespace

bool has_debugger(const Tasks& tasks, const Thread& thread) try {
  const pid_t tracer = Caller(thread.tid).tracer();
  const auto is_tracer = [tracer](const auto& entry) { return entry.second.tid == tracer; };
  return tracer != 0 && std::ranges::none_of(tasks.threads(), is_tracer);
} catch (const Unreachable&) {
  return false;
}

void yield_to_debugger(Tasks& tasks) {
  constexpr int kPollMs = 2;
  std::set<ThreadId> stopped;
  while (true) {
    for (const ThreadId id : tasks.thread_ids()) {
      Thread& thread = *tasks.find(id);
      if (!tasks.is_held(thread) || !is_asked_to_stop(tasks, thread)) continue;
      tasks.restart(thread);
      stopped.insert(id);
    }
    std::erase_if(stopped, [&tasks](ThreadId id) {
      return tasks.find(id) == nullptr || !tasks.find(id)->is_suspended;
    });
    if (stopped.empty()) return;
    tasks.receive_from(*tasks.find(*stopped.begin())->process, kPollMs);
  }
}

std::vector<SerialSupervisor::LiveProcess> live_processes_of(Tasks& tasks) {
  std::vector<SerialSupervisor::LiveProcess> live;
  for (const auto& [id, process] : tasks.processes()) {
    if (process.has_ended) continue;
    live.push_back({process.pid, process.family->number});
    for (const auto& [thread_id, thread] : tasks.threads()) {
      const auto spin = thread.process == &process ? spin_of(thread) : std::nullopt;
      if (spin) live.back().spins.push_back(*spin);
    }
  }
  return live;
}

}  // namespace supervisor
