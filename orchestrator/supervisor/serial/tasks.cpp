// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/serial/tasks.h"

#include <algorithm>
#include <array>
#include <csignal>

#include <sched.h>
#include <sys/ioctl.h>

#include "orchestrator/supervisor/serial/watchdog.h"
#include "orchestrator/supervisor/time/vdso.h"
#include "raft/assert.h"

namespace cluster::supervision {
namespace {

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

}  // namespace

Family* Tasks::adopt(pid_t pid, int number) {
  const proxy::Descriptor pidfd = open_pidfd(pid);
  std::array<pollfd, 2> watched{{{filter_.descriptor(), POLLIN, 0}, {pidfd.get(), POLLIN, 0}}};
  await_events(watched, -1);
  std::optional<proxy::Descriptor> listener = filter_.take_listener();
  if (!listener) return nullptr;
  enable_sync_wakeup(*listener);
  Family& family =
      families_.emplace_back(Family{number, {std::move(*listener), SignalTracer(filter_)}});
  running_ = {&add_thread(family, pid)};
  await_calls(family);
  for (const ThreadId id : std::exchange(trapped_, {}))
    events_.on_trapped(threads_.at(id));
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

bool Tasks::run(Thread& thread, const Answer& answer) {
  RAFT_ASSERT(running_.empty() && cloning_ == nullptr);
  const ThreadId id = thread.id;
  Process& process = *thread.process;
  const Syscall call = answer.kind == Answer::Kind::pass ? thread.syscall : Syscall::foreign;
  if (call == Syscall::clone || call == Syscall::fork || call == Syscall::vfork) {
    cloning_ = &process;
    const std::uint64_t flags =
        call == Syscall::clone ? thread.request.notification.data.args[0] : 0;
    thread.is_in_vfork = call == Syscall::vfork || (flags & CLONE_VFORK) != 0;
    if (thread.is_in_vfork) vforking_ = id;
  }
  thread.may_have_signal = false;
  send_answer(thread.request, answer);
  if (call == Syscall::exit) {
    await_exit(thread);
  } else {
    if (!thread.is_in_vfork) running_.push_back(&thread);
    await_calls(*process.family);
  }
  if (call == Syscall::execve && !process.has_ended) after_exec(process);
  // The kernel has decided the order of their arrival.
  std::ranges::sort(trapped_);
  const bool has_called = std::erase(trapped_, id) > 0;
  for (const ThreadId other : trapped_)
    events_.on_trapped(threads_.at(other));
  trapped_.clear();
  return has_called;
}

void Tasks::await_calls(Family& family) {
  std::optional<Watchdog> watchdog;
  while (!running_.empty() || cloning_ != nullptr) {
    Process* const process = running_.empty() ? nullptr : running_.front()->process;
    std::array<pollfd, 2> watched{{{family.listener.descriptor.get(), POLLIN, 0},
                                   {process != nullptr ? process->pidfd.get() : -1, POLLIN, 0}}};
    if (!await_events(watched, Watchdog::kPollIntervalMs)) {
      if (!watchdog) watchdog.emplace();
      const Thread late = running_.empty() ? Thread{} : *running_.front();
      watchdog->poll_thread(late.tid, late.request.notification.data.nr);
    } else if ((watched[0].revents & POLLIN) != 0) {
      receive(family);
    } else if (process != nullptr) {
      await_end(*process);
    } else {
      cloning_ = nullptr;  // the family is gone
    }
  }
}

void Tasks::receive(Family& family) {
  Request request{&family.listener};
  if (::ioctl(family.listener.descriptor.get(), SECCOMP_IOCTL_NOTIF_RECV, &request.notification) <
      0) {
    if (errno != ENOENT && errno != EINTR) checked(-1, "receive a system call");
    return;
  }
  const auto tid = static_cast<pid_t>(request.notification.pid);
  auto known = by_tid_.find(tid);
  const bool was_running = known != by_tid_.end() && std::erase(running_, known->second) > 0;
  if (known != by_tid_.end() && !was_running && !known->second->is_in_vfork) {
    // Another thread's execve has taken over the leader's TID.
    remove_threads(*known->second->process);
    known = by_tid_.end();
  }
  Thread& thread = known != by_tid_.end() ? *known->second : add_thread(family, tid);
  thread.request = request;
  thread.syscall = filter_.syscall_of(request.notification.data);
  thread.is_in_vfork = false;
  thread.progress = 0;
  trapped_.push_back(thread.id);
  if (thread.syscall == Syscall::foreign) return;
  const auto number = static_cast<std::size_t>(request.notification.data.nr);
  if (family.calls.size() <= number) family.calls.resize(number + 1);
  ++family.calls[number];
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
  // It is usually gone after a few yields. After that, polling backs off.
  constexpr int kFastPolls = 10'000;
  Watchdog watchdog;
  for (int polls = 0; !is_dead(Caller(thread.tid)); ++polls) {
    if (polls < kFastPolls) {
      ::sched_yield();
      continue;
    }
    await_events({}, Watchdog::kPollIntervalMs);
    watchdog.poll_thread(thread.tid, thread.request.notification.data.nr);
  }
  remove(thread);
}

// After an exec that has failed, the vDSO is the patched one.
void Tasks::after_exec(Process& process) {
  const auto is_its = [&](ThreadId id) { return threads_.at(id).process == &process; };
  const auto found = std::ranges::find_if(trapped_, is_its);
  RAFT_ASSERT(found != trapped_.end());
  const ThreadId id = *found;
  if (!patch_vdso(threads_.at(id).caller(), ClockUse::virtual_time)) return;
  process.has_new_program = true;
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
  try {
    // After an error of the watchdog, a thread may still run, and would never block.
    for (; std::ranges::count(running_, &thread) == 0; ::sched_yield()) {
      Caller caller = thread.caller();
      if (caller.state() == 'R') continue;
      const bool is_killed = (caller.signals().for_thread & bit_of_signal(SIGKILL)) != 0;
      const bool rests = thread.is_in_vfork ? !is_dead(caller) : thread.request.is_alive();
      if (!is_killed && rests) return caller;
      break;
    }
  } catch (const Unreachable&) {  // it is gone
  }
  kill(*thread.process);
  return std::nullopt;
}

// A process that is dying keeps the status that it has.
void Tasks::kill(Process& process) {
  if (process.has_ended) return;
  send_signal(process.pidfd, SIGKILL);
  await_end(process);
  std::ranges::sort(trapped_);
  for (const ThreadId id : std::exchange(trapped_, {}))
    events_.on_trapped(threads_.at(id));
}

void Tasks::await_end(Process& process) {
  pollfd watched{process.pidfd.get(), POLLIN, 0};
  await_events({&watched, 1}, -1);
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

}  // namespace cluster::supervision
