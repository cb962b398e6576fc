// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/serial/retried_calls.h"

#include <algorithm>

#include <linux/futex.h>
#include <sys/file.h>
#include <sys/ipc.h>
#include <sys/sem.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "orchestrator/supervisor/serial/attempts.h"
#include "orchestrator/supervisor/time/file_times.h"

namespace supervisor {
namespace {

using Outcome = std::optional<std::int64_t>;

constexpr timespec kNoTime{};

// How a call waits.
struct Patience {
  int on_signal = kRestartIfHandlerAsks;
  std::uint64_t timeout = 0;            // the address of a timespec
  std::optional<int> absolute_clock{};  // of the timeout
  int timeout_error = 0;
};

// Nothing if the caller has asked not to wait.
std::optional<Patience> patience_of(const TimedCall& call) {
  const auto unless = [](bool does_not_wait, Patience patience) {
    return does_not_wait ? std::nullopt : std::optional(patience);
  };
  switch (call.syscall) {
    case Syscall::wait4:
      return unless((call.integer(2) & WNOHANG) != 0, {});
    case Syscall::waitid:
      return unless((call.integer(3) & WNOHANG) != 0, {});
    case Syscall::flock:
      return unless((call.integer(1) & (LOCK_NB | LOCK_UN)) != 0, {});
    case Syscall::semop:
      return Patience{EINTR};
    case Syscall::semtimedop:
      return Patience{EINTR, call.argument(3), {}, EAGAIN};
    case Syscall::msgsnd:
      return unless((call.integer(3) & IPC_NOWAIT) != 0, {kRestartIfNoHandler});
    case Syscall::msgrcv:
      return unless((call.integer(4) & IPC_NOWAIT) != 0, {kRestartIfNoHandler});
    case Syscall::mq_timed:
      return Patience{kRestartIfHandlerAsks, call.argument(4), CLOCK_REALTIME, ETIMEDOUT};
    case Syscall::futex: {
      const bool is_on_wall = (call.integer(1) & FUTEX_CMD_MASK) == FUTEX_LOCK_PI ||
                              (call.integer(1) & FUTEX_CLOCK_REALTIME) != 0;
      return Patience{kRestartInAnyCase, call.argument(3),
                      is_on_wall ? CLOCK_REALTIME : CLOCK_MONOTONIC, ETIMEDOUT};
    }
    default:
      return Patience{};
  }
}

Outcome try_waitid(Tracee& tracee, Arguments arguments) {
  const siginfo_t none{};
  if (arguments[2] == 0) arguments[2] = tracee.scratch(&none, sizeof none);
  arguments[3] |= WNOHANG;
  const std::int64_t result = tracee.call(SYS_waitid, arguments);
  const bool has_child =
      Caller(tracee.tid()).load<siginfo_t>(arguments[2]).value_or(none).si_pid != 0;
  return result != 0 || has_child ? Outcome(result) : std::nullopt;
}

Outcome try_semop(Tracee& tracee, Arguments arguments) {
  arguments[3] = tracee.scratch(&kNoTime, sizeof kNoTime);
  const std::int64_t result = tracee.call(SYS_semtimedop, arguments);
  if (result != -EAGAIN) return result;
  std::vector<sembuf> operations(static_cast<unsigned>(arguments[2]));
  Caller(tracee.tid()).read(arguments[1], operations.data(), operations.size() * sizeof(sembuf));
  const auto does_not_wait = [](const sembuf& one) { return (one.sem_flg & IPC_NOWAIT) != 0; };
  return std::ranges::any_of(operations, does_not_wait) ? Outcome(result) : std::nullopt;
}

Outcome try_without_waiting(const TimedCall& call, Tracee& tracee, Arguments arguments) {
  const auto fails_with = [&](int error) {
    return unless_error(error, tracee.call(call.request.notification.data.nr, arguments));
  };
  switch (call.syscall) {
    case Syscall::wait4:
      arguments[2] |= WNOHANG;
      return fails_with(0);
    case Syscall::waitid:
      return try_waitid(tracee, arguments);
    case Syscall::flock:
      arguments[1] |= LOCK_NB;
      return fails_with(EWOULDBLOCK);
    case Syscall::fcntl:
      arguments[1] = call.integer(1) == F_SETLKW ? F_SETLK : F_OFD_SETLK;
      return fails_with(EAGAIN);
    case Syscall::msgsnd:
      arguments[3] |= IPC_NOWAIT;
      return fails_with(EAGAIN);
    case Syscall::msgrcv:
      arguments[4] |= IPC_NOWAIT;
      return fails_with(ENOMSG);
    case Syscall::mq_timed:
      arguments[4] = tracee.scratch(&kNoTime, sizeof kNoTime);
      return fails_with(ETIMEDOUT);
    case Syscall::futex:
      arguments[1] = (arguments[1] & FUTEX_PRIVATE_FLAG) | FUTEX_TRYLOCK_PI;
      return fails_with(EAGAIN);
    default:
      return try_semop(tracee, arguments);
  }
}

// Requests complete at once, so only another thread's io_submit ends the wait.
Served serve_io_getevents(Tasks& tasks, Thread& thread, const TimedCall& call) {
  const AioRing ring = call.caller.load<AioRing>(call.argument(0)).value_or(AioRing{});
  if (ring.size == 0 || ring.completed_since(ring.head) >= call.argument(1)) return Answer::pass();
  std::optional<Deadline>& deadline = thread.progress.deadline;
  if (const auto timeout = call.caller.load<timespec>(call.argument(4)); timeout && !deadline)
    deadline = Deadline::after(call.now, nanos_of(*timeout).value_or(Nanos{}));
  if (!deadline || deadline->at > call.now.mono) return wait_to_retry(thread, call, EINTR);
  const auto take_the_few = [](Tracee& tracee, Arguments arguments) {
    arguments[1] = 0;
    return Outcome(tracee.call(SYS_io_getevents, arguments));
  };
  return attempt_in_caller(tasks, thread, {take_the_few}).value();
}

// Linux hands a lock to its waiters before its owner can take it again. Returns the pause in which
// they try, if there are any.
std::optional<Blocking> let_waiters_go_first(const Tasks& tasks, HeldCalls& held,
                                             const TimedCall& call) {
  constexpr std::chrono::microseconds kPause{50};
  bool has_waiters = false;
  for (const auto& [id, other] : tasks.threads()) {
    if (other.syscall() != call.syscall || other.progress.waits == 0) continue;
    held.serve_again(id);
    has_waiters = true;
  }
  if (!has_waiters) return std::nullopt;
  return Blocking{.wait = {Deadline::after(call.now, kPause)}, .on_signal = 0};
}

// Locking it again needs no syscall, so the pause comes after the call.
Served serve_unlock_pi(Tasks& tasks, HeldCalls& held, Thread& thread, const TimedCall& call) {
  const auto unlock = [](Tracee& tracee, const Arguments& arguments) {
    const std::int64_t result = tracee.call(SYS_futex, arguments);
    return result != 0 || tracee.has_signal() ? Outcome(result) : std::nullopt;
  };
  if (const std::optional<Answer> answer = attempt_in_caller(tasks, thread, {unlock}))
    return *answer;
  if (std::optional<Blocking> pause = let_waiters_go_first(tasks, held, call))
    return *std::move(pause);
  return result_of(0);
}

// Whether the process that has the record lock waits, perhaps through others, for the caller's.
bool would_deadlock(const Tasks& tasks, Thread& thread, Tracee& tracee, Arguments arguments) {
  using RecordLock = struct flock;
  const RecordLock wanted = thread.caller().load<RecordLock>(arguments[2]).value_or(RecordLock{});
  arguments[1] = F_GETLK;
  arguments[2] = tracee.scratch(&wanted, sizeof wanted);
  if (tracee.call(SYS_fcntl, arguments) != 0) return false;
  pid_t owner = thread.progress.lock_owner =
      thread.caller().load<RecordLock>(arguments[2]).value().l_pid;
  for (std::size_t steps = 0; steps < tasks.threads().size() && owner != thread.process->id;
       ++steps) {
    const auto waiter = std::ranges::find_if(tasks.threads(), [owner](const auto& entry) {
      return entry.second.process->id == owner && entry.second.progress.lock_owner > 0;
    });
    if (waiter == tasks.threads().end()) return false;
    owner = waiter->second.progress.lock_owner;
  }
  return owner == thread.process->id;
}

// read() would take data, so poll() comes first. Without a writer it returns 0.
bool has_other_end(const OpenFile& fifo, bool reads) {
  pollfd watched{fifo.get(), POLLIN, 0};
  const bool has_event = ::poll(&watched, 1, 0) > 0;
  char byte = 0;
  return reads ? has_event || ::read(fifo.get(), &byte, 1) < 0 : (watched.revents & POLLERR) == 0;
}

}  // namespace

Served serve_retried_call(Tasks& tasks, HeldCalls& held, Thread& thread, const TimedCall& call) {
  if (call.syscall == Syscall::io_getevents) return serve_io_getevents(tasks, thread, call);
  if (call.syscall == Syscall::futex && (call.integer(1) & FUTEX_CMD_MASK) == FUTEX_UNLOCK_PI)
    return serve_unlock_pi(tasks, held, thread, call);
  const std::optional<Patience> patience = patience_of(call);
  if (!patience) return Answer::pass();
  CallProgress& progress = thread.progress;
  if (!std::exchange(progress.has_queued, true)) {
    if (std::optional<Blocking> pause = let_waiters_go_first(tasks, held, call)) {
      pause->is_served_again = true;
      return *std::move(pause);
    }
  }
  if (patience->timeout != 0 && !progress.deadline) {
    const std::optional<timespec> given = call.caller.load<timespec>(patience->timeout);
    const std::optional<Nanos> time = given ? nanos_of(*given) : std::nullopt;
    if (!time) return Answer::error(given ? EINVAL : EFAULT);
    progress.deadline = patience->absolute_clock
                            ? Deadline{*time, is_wall_clock(*patience->absolute_clock)}
                            : Deadline::after(call.now, *time);
  }
  const auto act = [&](Tracee& tracee, const Arguments& arguments) {
    const Outcome outcome = try_without_waiting(call, tracee, arguments);
    const bool is_record_lock = call.syscall == Syscall::fcntl && call.integer(1) == F_SETLKW;
    return !outcome && is_record_lock && would_deadlock(tasks, thread, tracee, arguments)
               ? Outcome(-EDEADLK)
               : outcome;
  };
  Attempt attempt{.act = act, .on_signal = patience->on_signal};
  if (call.syscall == Syscall::flock && file_of_call(progress.file, call, 0))
    attempt.file_argument = 0;
  if (const std::optional<Answer> answer = attempt_in_caller(tasks, thread, attempt))
    return *answer;
  if (call.syscall == Syscall::wait4 || call.syscall == Syscall::waitid)
    return Blocking{.on_signal = patience->on_signal};
  return wait_to_retry(thread, call, patience->on_signal, patience->timeout_error);
}

// The supervisor's own end lets the other one's open succeed meanwhile, as the caller's would.
std::optional<Served> serve_fifo_open(Thread& thread, const TimedCall& call) {
  const std::size_t path = call.syscall == Syscall::open ? 0 : 1;
  const int flags = call.integer(path + 1);
  if ((flags & (O_NONBLOCK | O_PATH | O_EXCL | O_DIRECTORY)) != 0 || (flags & O_ACCMODE) == O_RDWR)
    return std::nullopt;
  SharedOpenFile& opened = thread.progress.file;
  if (!opened) {
    const std::optional<Handle> fifo = peek_at(call.caller, path == 0 ? AT_FDCWD : call.integer(0),
                                               call.argument(path), (flags & O_NOFOLLOW) == 0);
    // A pipe that is opened through /proc does not wait.
    if (!fifo || !S_ISFIFO(fifo->status().st_mode) || !fifo->path().starts_with('/'))
      return std::nullopt;
    const auto open_end = [&fifo](int access) {
      return ::open(fifo->proc_path().c_str(), access | O_NONBLOCK | O_CLOEXEC);
    };
    int fd = open_end(flags & O_ACCMODE);
    if (fd < 0 && errno == ENXIO) {
      const proxy::Descriptor brief_reader(open_end(O_RDONLY), "open a FIFO");
      fd = open_end(O_WRONLY);
    }
    if (fd < 0) return Answer::error(errno);
    opened = std::make_shared<OpenFile>(OpenFile{Handle(fd)});
  }
  if (!has_other_end(*opened, (flags & O_ACCMODE) == O_RDONLY))
    return wait_to_retry(thread, call, kRestartIfHandlerAsks);
  ::fcntl(opened->get(), F_SETFL, flags & O_APPEND);
  return result_of(call.request.inject_fd(opened->get(), (flags & O_CLOEXEC) != 0));
}

}  // namespace supervisor
