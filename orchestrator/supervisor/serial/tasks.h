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

#include "orchestrator/supervisor/serial/spins.h"
#include "orchestrator/supervisor/serial/watchdog.h"
#include "orchestrator/supervisor/time/timed_call.h"
#include "orchestrator/supervisor/tracee.h"
#include "orchestrator/supervisor/unmodelled.h"

namespace supervisor {

// A process that the host has started, with its descendants.
struct Family {
  int number = 0;
  Listener listener;
  std::vector<std::uint64_t> calls{};  // how many were trapped, by their number
};

// The monitor thread of Go's runtime (go_runtime.h).
struct Sysmon {
  ThreadId id = 0;
  std::uint64_t code = 0;  // the address of its syscall instruction
  std::optional<Nanos> dozing_since{};
  bool is_postponed = false;  // its doze lasts longer, since the other threads are idle
};

// `pid` and `tid` are in squall's PID namespace. `id` is that in the node's PID namespace, and the
// same in each run.
struct Process {
  void forget_descriptor(int fd) {
    files.erase(fd);
    if (static_cast<std::size_t>(fd) < plain_sockets.size())
      plain_sockets.reset(static_cast<std::size_t>(fd));
  }
  void forget_descriptors() {
    files.clear();
    plain_sockets.reset();
  }

  pid_t pid = 0;
  pid_t id = 0;
  pid_t parent = 0;
  pid_t memory = 0;  // the `pid` of the process whose address space it has
  Family* family = nullptr;
  proxy::Descriptor pidfd{};
  bool is_go = false;
  std::optional<Sysmon> sysmon{};
  std::optional<std::vector<Mapping>> code{};  // nothing if it may have mapped more since
  bool has_ended = false;
  bool is_settled = false;                 // the others have learnt of its end
  bool has_new_program = false;            // whose first call has not been served
  std::optional<ThreadId> vfork_parent{};  // it sleeps until this process execs or exits
  OpenFiles files{};
  PlainSockets plain_sockets{};
  Watchdog::Record record{};
};

// What a call keeps from one attempt to the next.
struct CallProgress {
  SharedOpenFile file{};  // it keeps its files, whatever happens to their descriptors
  SharedOpenFile other_file{};
  std::uint64_t done = 0;  // bytes or messages
  unsigned waits = 0;
  bool has_queued = false;  // behind those that waited before it
  pid_t lock_owner = 0;     // the `id` of the process for whose record lock it waits
  std::optional<Deadline> deadline{};
  // An attempt by ptrace has found that it must wait, and the thread makes the call anew for that.
  bool is_restarting = false;
};

struct Thread {
  Caller caller() const { return Caller(tid, process->pidfd.get(), &process->files); }
  Syscall syscall() const { return rule->call; }

  ThreadId id = 0;
  pid_t tid = 0;
  Process* process = nullptr;
  Request request{};
  const SyscallRule* rule = &kForeignCall;
  bool is_in_vfork = false;
  bool may_have_signal = false;
  bool is_suspended = false;      // it is stopped for a tracer, and will make its call anew
  unsigned yields = 0;            // since its last call of another kind
  bool yields_when_idle = false;  // it has yielded many times, and then blocked
  CallProgress progress{};
  std::unique_ptr<Tracee> tracee{};  // from Tasks::stop() until Tasks::run()
  std::optional<Parked> parked{};
};

// Of a new child, when it enters the filter.
enum class Exec : bool { ahead, behind };

// The functions throw HarnessError if a thread does not block, Unreachable and std::system_error.
class Tasks {
 public:
  struct Events {
    std::function<void(Thread&)> on_trapped;  // not for the thread of run()
    std::function<void(ThreadId)> on_gone;    // or a signal handler has replaced its held call
    std::function<void(const Process&)> on_exec;
    std::function<void(ThreadId, bool)> on_suspended;
  };

  Tasks(Filter& filter, Unmodelled& unmodelled, Events events)
      : filter_(filter), unmodelled_(unmodelled), events_(std::move(events)) {}

  // `pid` is a new child that enters the filter. Returns null if it ends before that.
  Family* adopt(pid_t pid, int number, Exec exec);
  // Precondition: its processes have ended.
  void forget(const Family& family);

  // Answers the thread's call, and returns when all threads are blocked again. Returns whether this
  // one has made another call. With Answer::hold() it stays in its call, which counts as a new one.
  bool run(Thread& thread, const Answer& answer);
  // Stops a thread that is about to get its answer, which must be a result. Null if it has a
  // tracer.
  Tracee* try_stop(Thread& thread);
  Tracee& stop(Thread& thread);
  // For a thread to which another one has attached with ptrace: lets it stop, and keeps its call.
  void suspend(Thread& thread);
  // Call it when its tracer has let it go.
  void await_resumed(Thread& thread);
  // After a signal, a thread wakes in the kernel, and then blocks again or dies with its process.
  // Returns a fresh Caller for it, or nothing after its death or while it is suspended.
  std::optional<Caller> await_blocked(Thread& thread);
  void kill(Process& process);

  // ---- For a debugger outside the node (debugger.h).
  // Call it between turns. From then on, a thread whose turn it is may stop for the debugger too.
  void attend_debugger();
  bool is_held(const Thread& thread) const;
  // Ends the call of a held thread that has a signal. It is suspended until it makes another.
  void restart(Thread& thread);
  // Waits for one call of the process's family, or for the end of the process.
  void receive_from(Process& process, int milliseconds);

  Thread* find(ThreadId id);
  const std::map<ThreadId, Thread>& threads() const { return threads_; }
  std::vector<ThreadId> thread_ids() const;
  std::map<pid_t, Process>& processes() { return processes_; }  // by `id`
  std::vector<Process*> pop_ended() { return std::exchange(ended_, {}); }

 private:
  void note_clone(Thread& thread);
  void resume(Thread& thread, const Answer& answer);
  void await_calls(Family& family);
  void attend(Watchdog& watchdog);
  void interrupt(Thread& thread, Watchdog::Advice advice);
  void announce_trapped();
  bool receive(Family& family);
  Thread& add_thread(Family& family, pid_t tid);
  Process& add_process(Family& family, const Caller& caller);
  void await_exit(Thread& thread);
  void after_exec(Process& process);
  void release_vfork_parent(Process& process);
  void await_end(Process& process);
  void remove_threads(const Process& process, ThreadId but = 0);
  void remove(Thread& thread);

  Filter& filter_;
  Unmodelled& unmodelled_;
  Events events_;
  std::list<Family> families_;
  std::map<pid_t, Process> processes_;
  std::map<ThreadId, Thread> threads_;
  std::unordered_map<pid_t, Thread*> by_tid_;
  std::vector<Process*> ended_;
  bool may_have_debugger_ = false;
  int unseen_calls_ = 0;  // since the last scheduling point

  // While threads run.
  std::vector<Thread*> running_;
  std::vector<ThreadId> trapped_;
  const Process* cloning_ = nullptr;  // a new thread is on its way from this process
  std::optional<ThreadId> vforking_;
  pid_t cloned_memory_ = 0;  // if a new process would share it
};

}  // namespace supervisor
