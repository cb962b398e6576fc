// SPDX-License-Identifier: Apache-2.0
// Signals and children under the scheduler. A blocked thread notices neither by itself, so the
// supervisor ends its wait when the kernel would.
#pragma once

#include <optional>

#include "orchestrator/supervisor/serial/tasks.h"
#include "orchestrator/supervisor/time/node_clock.h"

namespace cluster::supervision {

class ProcessCalls {
 public:
  ProcessCalls(Tasks& tasks, NodeClock& clock) : tasks_(tasks), clock_(clock) {}

  // Nothing for a call that concerns neither.
  std::optional<Served> serve(Thread& thread, const TimedCall& call);
  void send(Process& process, int signal);
  // Any thread may have got a signal.
  void expect_signals() { polls_all_threads_ = true; }
  // Call it after each of these and after each call of a thread. Returns whether a process has
  // ended.
  bool settle();

 private:
  Answer serve_kill(const Thread& thread, const TimedCall& call);
  Served serve_wait_for_child(Thread& thread, const TimedCall& call);
  void on_ended(const Process& process);
  void poll_thread(ThreadId id);

  Tasks& tasks_;
  NodeClock& clock_;
  bool polls_all_threads_ = false;
  std::optional<ThreadId> thread_to_poll_;
};

}  // namespace cluster::supervision
