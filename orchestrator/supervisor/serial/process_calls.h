// SPDX-License-Identifier: Apache-2.0
// Signals, children and tracers under the scheduler. A blocked thread notices none of them by
// itself, so the supervisor ends its wait when the kernel would.
#pragma once

#include <optional>

#include "orchestrator/supervisor/serial/signal_files.h"
#include "orchestrator/supervisor/serial/tasks.h"
#include "orchestrator/supervisor/time/node_clock.h"

namespace supervisor {

class ProcessCalls {
 public:
  ProcessCalls(Tasks& tasks, NodeClock& clock)
      : tasks_(tasks), clock_(clock), signal_files_(tasks) {}

  // For the calls of Handler::processes.
  Answer serve(Thread& thread, const TimedCall& call);
  SignalFiles& signal_files() { return signal_files_; }
  void send(Process& process, int signal);
  // Any thread may have got a signal.
  void expect_signals() { polls_all_threads_ = true; }
  // Call it after each of these and after each call of a thread. Returns whether a process has
  // ended.
  bool settle();

 private:
  Answer serve_kill(const TimedCall& call);
  Answer serve_ptrace(const TimedCall& call);
  void follow_tracers();
  void retry_waits_for_children();
  void on_ended(const Process& process);
  void poll_thread(ThreadId id);

  Tasks& tasks_;
  NodeClock& clock_;
  SignalFiles signal_files_;
  bool polls_all_threads_ = false;
  std::optional<ThreadId> thread_to_poll_;
  std::optional<ThreadId> traced_;  // by the latest call
};

}  // namespace supervisor
