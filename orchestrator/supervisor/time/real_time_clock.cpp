// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/time/real_time_clock.h"

#include <algorithm>

#include <linux/kcmp.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "node/process/descendants.h"
#include "orchestrator/supervisor/code/process_code.h"
#include "orchestrator/supervisor/time/cycle_counter.h"
#include "orchestrator/supervisor/time/vdso.h"

namespace supervisor {
namespace {

using std::chrono::milliseconds;

// No event tells the supervisor of a signal for a held thread, so it polls.
constexpr milliseconds kSignalPollInterval{20};
constexpr milliseconds kSignalDeliveryWindow{500};
// The clock follows a drift in linear segments of this length.
constexpr milliseconds kSteerInterval{10};
// A change of the clock during so short a wait makes no difference.
constexpr milliseconds kShortWait{2};

std::optional<node::FileId> id_of_path(const std::string& path) {
  FileStatus status{};
  return ::stat(path.c_str(), &status) == 0 ? std::optional(id_of(status)) : std::nullopt;
}

raft::Time in_microseconds(Nanos time) {
  return std::chrono::ceil<raft::Time>(time);
}

// A child of vfork runs in its parent's address space, and so has the same private futexes.
pid_t memory_of(const Caller& caller) {
  const bool is_shared = ::syscall(SYS_kcmp, caller.thread(), caller.parent(), KCMP_VM, 0, 0) == 0;
  return is_shared ? memory_of(Caller(caller.parent())) : caller.process();
}

bool sends_signal(Syscall call) {
  return call == Syscall::kill || call == Syscall::tgkill || call == Syscall::tkill ||
         call == Syscall::pidfd_send_signal;
}

bool polls_descriptors(Syscall call) {
  return call == Syscall::epoll_wait || call == Syscall::epoll_pwait || call == Syscall::poll ||
         call == Syscall::ppoll || call == Syscall::select || call == Syscall::pselect;
}

}  // namespace

RealTimeClock::RealTimeClock(const std::filesystem::path& host) : host_(id_of_path(host)) {
  reset();
}

void RealTimeClock::reset() {
  machine_ = {};
  steer_at_ = Nanos::max();
  threads_.clear();
  with_signalfd_.clear();
  clock_.timers.clear();
  clock_.page.reset();
  wall_offset_ = clock_.page.read().wall_offset;
  if (!timestamps_.are_true()) timestamps_.on_steered(clock_.page.read().wall(), 1);
}

void RealTimeClock::set(const node::SetClock& clock) {
  const Nanos now = true_time().mono;
  machine_.apply(clock, in_microseconds(now));
  drifts_until_ = now + clock.drift;
  steer();
}

void RealTimeClock::steer() {
  const raft::Time now = in_microseconds(true_time().mono);
  const bool drifts = now < drifts_until_;
  const raft::Duration span = drifts ? raft::Duration(kSteerInterval) : std::chrono::seconds(1);
  const node::Instant shown = machine_.at(now, {});
  const raft::Duration ahead = machine_.at(now + span, {}).mono - shown.mono;
  const double rate = static_cast<double>(ahead.count()) / static_cast<double>(span.count());
  clock_.page.run({shown.mono, wall_offset_ + shown.wall - shown.mono}, rate);
  timestamps_.on_steered(clock_.page.read().wall(), rate);
  steer_at_ = drifts ? Nanos(now + span) : Nanos::max();
}

void RealTimeClock::forget(const Listener& listener) {
  std::erase_if(waiting_, [&](const auto& entry) {
    if (entry.second.request.listener != &listener) return false;
    clock_.held.forget(entry.first);
    return true;
  });
}

const RealTimeClock::Thread& RealTimeClock::thread_of(const Caller& caller) {
  if (const auto known = threads_.find(caller.thread()); known != threads_.end())
    return known->second;
  const auto program = id_of_path("/proc/" + std::to_string(caller.thread()) + "/exe");
  // The child of a fork has its parent's descriptors.
  if (with_signalfd_.contains(caller.parent()) &&
      program == id_of_path("/proc/" + std::to_string(caller.parent()) + "/exe"))
    with_signalfd_.insert(caller.process());
  return threads_[caller.thread()] = {caller.process(), memory_of(caller), program == host_};
}

// A child of a fork may have made no trapped call yet.
std::vector<pid_t> RealTimeClock::processes() const {
  std::vector<pid_t> own;
  for (const node::TaskStat& one : node::descendants_of(::getpid())) {
    if (threads_.contains(one.pid) || std::ranges::contains(own, one.parent))
      own.push_back(one.pid);
  }
  return own;
}

bool RealTimeClock::patch_code(const Waiting& waiting, const Caller& caller, pid_t process) {
  if (waiting.rule->call == Syscall::program_start && patch_vdso(caller, ClockUse::real_time))
    clock_.timers.on_exec(process);
  std::unique_ptr<Tracee> tracee;
  replace_counter_reads(caller, code_mappings(caller), ClockUse::real_time, unmodelled_, [&] {
    if (!tracee) tracee = Tracee::of_held(waiting.request, nullptr);
    return tracee.get();
  });
  if (tracee) tracee->finish(-kRestartInAnyCase);
  return !tracee;
}

bool RealTimeClock::is_left_to_kernel(const Blocking& blocking, ClockReading now) const {
  const std::optional<Deadline>& deadline = blocking.wait.deadline;
  if (blocking.is_served_again) return false;
  if (!deadline) return true;
  // The kernel would take an absolute time for one of its own clock.
  return deadline->is_relative && deadline->at - now.mono <= kShortWait &&
         clock_.page.has_true_rate();
}

std::optional<Answer> RealTimeClock::attempt(Waiting& waiting) try {
  const Caller caller(static_cast<pid_t>(waiting.request.notification.pid));
  const Syscall syscall = waiting.rule->call;
  if (syscall == Syscall::program_start)
    threads_.erase(caller.thread());  // it may be a new program
  const Thread thread = thread_of(caller);
  if (sends_signal(syscall)) signalled_until_ = true_time().mono + kSignalDeliveryWindow;
  clock_.held.left_to_kernel(caller.thread(), std::nullopt);
  if (thread.is_of_host) return Answer::pass();
  // A poll from another process would take the events of a signalfd away.
  if (syscall == Syscall::signalfd || syscall == Syscall::signalfd4)
    with_signalfd_.insert(thread.process);
  if (polls_descriptors(syscall) && with_signalfd_.contains(thread.process)) return Answer::pass();
  if (waiting.rule->handler == Handler::code) {
    if (!patch_code(waiting, caller, thread.process)) return std::nullopt;
    return Answer::pass();
  }
  if (waiting.rule->handler == Handler::retried) {
    const bool is_queue = syscall == Syscall::mq_timed;
    if (waiting.request.notification.data.args[is_queue ? 4 : 3] != 0 && !timestamps_.are_true())
      unmodelled_.note(caller,
                       is_queue ? "a timeout on a POSIX message queue during a clock fault"
                                : "a timeout on a priority-inheritance mutex during a clock fault");
    return Answer::pass();
  }
  const TimedCall call{waiting.request,
                       syscall,
                       caller,
                       thread.process,
                       ClockUse::real_time,
                       clock_.page.read(),
                       waiting.rule->handler,
                       thread.memory};
  Served served = clock_.serve(call);
  if (const auto* answer = std::get_if<Answer>(&served)) return *answer;
  auto& blocking = std::get<Blocking>(served);
  if (is_left_to_kernel(blocking, call.now)) {
    clock_.held.left_to_kernel(caller.thread(), blocking.wait.futex);
    return Answer::pass();
  }
  clock_.held.hold(caller.thread(), call, std::move(blocking));
  return Answer::hold();
} catch (const Unreachable& error) {
  // No timestamp is worth ending the run for.
  if (!waiting.request.is_alive() || waiting.rule->handler == Handler::file_times)
    return Answer::pass();
  throw std::runtime_error(
      std::string("a process forbids tracing, so it cannot get a clock of its own: ") +
      error.what());
}

void RealTimeClock::serve(const Request& request, const SyscallRule& rule) {
  const auto thread = static_cast<pid_t>(request.notification.pid);
  clock_.held.forget(thread);  // execve gives the leader's TID to another thread
  const std::optional<Answer> answer = attempt(waiting_[thread] = {request, &rule});
  if (!answer || answer->kind != Answer::Kind::hold) {
    if (answer) send_answer(request, *answer);
    waiting_.erase(thread);
  }
  release_woken();
}

void RealTimeClock::release_woken() {
  for (const ThreadId thread : clock_.held.pop_woken()) {
    Waiting& waiting = waiting_.at(thread);
    std::optional<Answer> answer = Answer::pass();
    try {
      answer = clock_.held.release(thread, clock_.page.read());
    } catch (const Unreachable&) {  // it was killed
    }
    if (answer && answer->kind == Answer::Kind::hold) answer = attempt(waiting);
    if (!answer || answer->kind == Answer::Kind::hold) continue;
    send_answer(waiting.request, *answer);
    waiting_.erase(thread);
  }
}

void RealTimeClock::poll_threads(bool at_all) {
  std::erase_if(waiting_, [this](const auto& entry) {
    if (entry.second.request.is_alive()) return false;
    clock_.held.forget(entry.first);
    return true;
  });
  try {
    // One thread shows whether its process has a signal, which any of them may get.
    std::map<pid_t, bool> has_signal;
    for (const auto& [thread, waiting] : waiting_) {
      const Caller caller(thread);
      const auto [process, is_first] = has_signal.try_emplace(thread_of(caller).process, at_all);
      if (is_first && caller.signals().for_process != 0) process->second = true;
      if (is_first || process->second) clock_.held.notice_signals(thread, caller);
    }
    clock_.held.wake_changed_futexes();
  } catch (const Unreachable&) {  // one was killed just now; the next poll reaches the others
  }
}

void RealTimeClock::notice_signals() {
  poll_threads(true);
  release_woken();
}

void RealTimeClock::tend() {
  const Nanos now = true_time().mono;
  if (now >= steer_at_) steer();
  if (now >= poll_at_) {
    poll_at_ = now + kSignalPollInterval;
    poll_threads(now < signalled_until_);
  }
  if (clock_.timers.fire(clock_.page.read()).signal) {
    poll_at_ = now;
    signalled_until_ = now + kSignalDeliveryWindow;
  }
  clock_.held.poll_descriptors();
  clock_.held.expire(clock_.page.read());
  release_woken();
}

std::chrono::microseconds RealTimeClock::wake_at() const {
  Nanos at = waiting_.empty() ? steer_at_ : std::min(steer_at_, poll_at_);
  if (const std::optional<Nanos> deadline = clock_.next_deadline())
    at = std::min(at, clock_.page.true_time_of(*deadline));
  return at == Nanos::max() ? node::kHangs : std::max(in_microseconds(at), raft::Time(1));
}

}  // namespace supervisor
