// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/signal_tracer.h"

#include <algorithm>
#include <atomic>
#include <csignal>
#include <future>
#include <thread>
#include <utility>

#include <fcntl.h>
#include <poll.h>
#include <sys/ptrace.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "node/process/proc_fs.h"
#include "orchestrator/supervisor/cpu/cpu.h"
#include "orchestrator/supervisor/time/timed_call.h"
#include "orchestrator/supervisor/wait_alarm.h"

namespace supervisor {
namespace {

long trace_request(__ptrace_request request, pid_t thread, long data) {
  return ::ptrace(request, thread, nullptr, data);
}

bool blocks_on(const Caller& caller, std::uint64_t fd, short events) {
  const std::optional<Handle> file = caller.fetch(static_cast<int>(fd));
  if (!file || (::fcntl(file->get(), F_GETFL) & O_NONBLOCK) != 0) return false;
  pollfd watched{file->get(), events, 0};
  return ::poll(&watched, 1, 0) == 0;
}

bool opening_blocks(const Caller& caller, int folder, std::uint64_t path) {
  const Place place = caller.locate(folder, path, true);
  return place.file && S_ISFIFO(place.file->status().st_mode);
}

// If a call would not block now, its restart is what Linux does when the signal comes a moment
// before the call.
bool may_block(const Caller& caller, Syscall call, const seccomp_data& data) {
  const std::uint64_t first = data.args[0];
  const std::uint64_t second = data.args[1];
  switch (call) {
    case Syscall::foreign:
    case Syscall::mq_timed:
      return true;
    case Syscall::write:
    case Syscall::pwrite:
    case Syscall::writev:
    case Syscall::pwritev:
    case Syscall::pwritev2:
      return blocks_on(caller, first, POLLOUT);
    case Syscall::recvmsg:
    case Syscall::recvmmsg:
      if ((data.args[call == Syscall::recvmsg ? 2 : 3] & MSG_DONTWAIT) != 0) return false;
      [[fallthrough]];
    case Syscall::read:
    case Syscall::readv:
      return blocks_on(caller, first, POLLIN);
    case Syscall::sendfile:
      return blocks_on(caller, first, POLLOUT) || blocks_on(caller, second, POLLIN);
    case Syscall::splice:
      return blocks_on(caller, first, POLLIN) || blocks_on(caller, data.args[2], POLLOUT);
    case Syscall::futex:
      return waits_on_futex(static_cast<int>(second)) &&
             caller.load<std::uint32_t>(first) == static_cast<std::uint32_t>(data.args[2]);
    case Syscall::open:
    case Syscall::creat:
      return opening_blocks(caller, AT_FDCWD, first);
    case Syscall::openat:
      return opening_blocks(caller, static_cast<int>(first), second);
    default:
      return false;
  }
}

bool is_timed_wait(Syscall call, const seccomp_data& data) {
  constexpr Syscall kWaits[] = {
      Syscall::nanosleep,   Syscall::clock_nanosleep, Syscall::epoll_wait, Syscall::epoll_pwait,
      Syscall::poll,        Syscall::ppoll,           Syscall::select,     Syscall::pselect,
      Syscall::sigtimedwait};
  return std::ranges::contains(kWaits, call) ||
         (call == Syscall::futex && waits_on_futex(static_cast<int>(data.args[1])));
}

// Whether a seccomp wait may have caused the interruption.
bool is_spurious(const Filter& filter, pid_t thread, const seccomp_data& call,
                 bool may_have_waited) {
  const SyscallRule* const rule = filter.rule_of(call);
  if (rule == nullptr || (may_have_waited && is_timed_wait(rule->call, call))) return false;
  try {
    return !may_block(Caller(thread), rule->call, call);
  } catch (const std::runtime_error&) {
    return false;  // the thread was killed, or hides its descriptors
  }
}

// Does not stop the threads. Returns whether it got any.
bool seize(pid_t process) {
  constexpr long kOptions =
      PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK | PTRACE_O_TRACEEXEC;
  bool has_any = false;
  // A thread that is not seized yet may start another one meanwhile.
  for (bool has_new = true; std::exchange(has_new, false);) {
    node::TaskIds threads = node::TaskIds::of_threads(process);
    while (const auto tid = threads.next()) {
      if (trace_request(PTRACE_SEIZE, *tid, kOptions) == 0) has_any = has_new = true;
    }
  }
  return has_any;
}

// Lets a stopped thread do what it would do without a tracer.
void resume(const Filter& filter, pid_t thread, int status) {
  const int event = status >> 16;
  const int signal = WSTOPSIG(status);
  if (event == 0) {
    const std::optional<int> next =
        cpu::deliver_signal(thread, signal, [&](const seccomp_data& call, bool may_have_waited) {
          return is_spurious(filter, thread, call, may_have_waited);
        });
    if (next && WIFSTOPPED(*next)) resume(filter, thread, *next);
  } else if (event == PTRACE_EVENT_EXEC) {
    trace_request(PTRACE_DETACH, thread, 0);  // its handlers are gone
  } else if (event == PTRACE_EVENT_STOP && signal != SIGTRAP) {
    trace_request(PTRACE_LISTEN, thread, 0);  // it stays stopped until SIGCONT
  } else {
    trace_request(PTRACE_CONT, thread, 0);
  }
}

}  // namespace

// The kernel takes requests only from the thread that has seized, and releases its tracees when
// that thread ends.
class SignalTracer::Thread {
 public:
  Thread(const Filter& filter, pid_t process) {
    std::promise<pid_t> seized;
    std::future<pid_t> id = seized.get_future();
    thread_ = std::thread([this, &filter, process, seized = std::move(seized)]() mutable {
      accept_wake_signal();
      has_seized_ = seize(process);
      seized.set_value(::gettid());
      run(filter);
    });
    id_ = id.get();
  }

  ~Thread() {
    constexpr std::chrono::microseconds kPause{100};
    const bool was_tracing = !has_ended();
    shall_end_ = true;
    // A signal that comes just before the thread's wait does not end that wait.
    while (!has_ended()) {
      ::tgkill(::getpid(), id_, kWakeSignal);
      end_.wait_for(kPause);
    }
    thread_.join();
    // join() returns before the tracees are free. The id of a thread that ended long ago may be
    // reused.
    while (was_tracing && ::tgkill(::getpid(), id_, 0) == 0)
      std::this_thread::yield();
  }

  Thread(const Thread&) = delete;
  Thread& operator=(const Thread&) = delete;

  pid_t id() const { return id_; }
  bool has_seized() const { return has_seized_; }
  bool has_ended() const {
    return end_.wait_for(std::chrono::seconds(0)) == std::future_status::ready;
  }

 private:
  void run(const Filter& filter) {
    while (!shall_end_) {
      int status = 0;
      const pid_t thread = ::waitpid(-1, &status, __WALL | __WNOTHREAD);
      if (thread < 0 && errno != EINTR) break;  // no tracee is left
      if (thread > 0 && WIFSTOPPED(status)) resume(filter, thread, status);
    }
    ended_.set_value();
  }

  pid_t id_ = 0;
  bool has_seized_ = false;
  std::atomic<bool> shall_end_ = false;
  std::promise<void> ended_;
  std::future<void> end_ = ended_.get_future();
  std::thread thread_;
};

SignalTracer::SignalTracer(const Filter& filter) : filter_(filter) {}
SignalTracer::~SignalTracer() = default;
SignalTracer::SignalTracer(SignalTracer&& other) noexcept = default;

bool SignalTracer::trace(const Caller& caller) {
  std::erase_if(threads_, [](const auto& thread) { return thread->has_ended(); });
  const auto is_its_tracer = [&](const auto& thread) { return thread->id() == caller.tracer(); };
  if (std::ranges::any_of(threads_, is_its_tracer)) return true;
  // The main thread waits for its own children, and would take their events from the tracer.
  if (!cpu::is_supported() || caller.tracer() != 0 || caller.parent() == ::getpid()) return false;
  return threads_.emplace_back(std::make_unique<Thread>(filter_, caller.process()))->has_seized();
}

bool SignalTracer::release_all() {
  const auto is_tracing = [](const auto& thread) { return !thread->has_ended(); };
  return std::ranges::any_of(std::exchange(threads_, {}), is_tracing);
}

}  // namespace supervisor
