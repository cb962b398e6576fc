// SPDX-License-Identifier: Apache-2.0
// The processes and threads of a node under the scheduler. Between two calls of this class, each
// thread is blocked in a trapped syscall. So nothing changes unless the supervisor changes it.
#pragma once

#include <functional>
#include <list>
#include <map>
#include <optional>
#include <unordered_map>
#include <vector>

#include "orchestrator/supervisor/time/timed_call.h"

namespace cluster::supervision {

// A process that the host has started, with its descendants.
struct Family {
  int number = 0;
  Listener listener;
  std::vector<std::uint64_t> calls{};  // how many were trapped, by their number
};

// In place of a signalfd.
struct SignalPipe {
  std::uint64_t signals = 0;
  proxy::Descriptor writer{};
};

// `pid` and `tid` are in squall's PID namespace. `id` is that in the node's PID namespace, and the
// same in each run.
struct Process {
  pid_t pid = 0;
  pid_t id = 0;
  pid_t parent = 0;
  Family* family = nullptr;
  proxy::Descriptor pidfd{};
  bool has_ended = false;
  bool is_settled = false;                   // the others have learnt of its end
  bool has_new_program = false;              // whose first call has not been served
  std::optional<ThreadId> vfork_parent{};    // it sleeps until this process execs or exits
  std::map<int, SignalPipe> signal_pipes{};  // by the descriptor in the process
};

struct Thread {
  Caller caller() const { return Caller(tid, process->pidfd.get()); }

  ThreadId id = 0;
  pid_t tid = 0;
  Process* process = nullptr;
  Request request{};
  Syscall syscall = Syscall::foreign;
  bool is_in_vfork = false;
  bool may_have_signal = false;
  std::uint64_t progress = 0;  // of a call that the supervisor performs in parts
};

// The functions throw HarnessError if a thread does not block, Unreachable and std::system_error.
class Tasks {
 public:
  struct Events {
    std::function<void(Thread&)> on_trapped;  // not for the thread of run()
    std::function<void(ThreadId)> on_gone;
  };

  Tasks(Filter& filter, Events events) : filter_(filter), events_(std::move(events)) {}

  // `pid` is a new child that enters the filter. Returns null if it ends before that.
  Family* adopt(pid_t pid, int number);
  // Precondition: its processes have ended.
  void forget(const Family& family);

  // Answers the thread's call, and returns when all threads are blocked again. Returns whether this
  // one has made another call.
  bool run(Thread& thread, const Answer& answer);
  // After a signal, a thread wakes in the kernel, and then blocks again or dies with its process.
  // Returns a fresh Caller for it, or nothing after its death.
  std::optional<Caller> await_blocked(Thread& thread);
  void kill(Process& process);

  Thread* find(ThreadId id);
  std::vector<ThreadId> thread_ids() const;
  std::map<pid_t, Process>& processes() { return processes_; }  // by `id`
  std::vector<Process*> pop_ended() { return std::exchange(ended_, {}); }

 private:
  void await_calls(Family& family);
  void receive(Family& family);
  Thread& add_thread(Family& family, pid_t tid);
  Process& add_process(Family& family, const Caller& caller);
  void await_exit(Thread& thread);
  void after_exec(Process& process);
  void release_vfork_parent(Process& process);
  void await_end(Process& process);
  void remove_threads(const Process& process, ThreadId but = 0);
  void remove(Thread& thread);

  Filter& filter_;
  Events events_;
  std::list<Family> families_;
  std::map<pid_t, Process> processes_;
  std::map<ThreadId, Thread> threads_;
  std::unordered_map<pid_t, Thread*> by_tid_;
  std::vector<Process*> ended_;

  // While threads run.
  std::vector<Thread*> running_;
  std::vector<ThreadId> trapped_;
  const Process* cloning_ = nullptr;  // a new thread is on its way from this process
  std::optional<ThreadId> vforking_;
};

}  // namespace cluster::supervision
