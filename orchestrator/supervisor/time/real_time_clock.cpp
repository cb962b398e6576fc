// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/time/real_time_clock.h"

#include <algorithm>

#include "orchestrator/supervisor/time/vdso.h"

namespace cluster::supervision {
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

}  // namespace

RealTimeClock::RealTimeClock(const std::filesystem::path& host) : host_(id_of_path(host)) {
  reset();
}

void RealTimeClock::reset() {
  machine_ = {};
  steer_at_ = Nanos::max();
  threads_.clear();
  with_signalfd_.clear();
  clock_.timers = {};
  clock_.page.reset();
  wall_offset_ = clock_.page.read().wall_offset;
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
  clock_.page.run({shown.mono, wall_offset_ + shown.wall - shown.mono},
                  static_cast<double>(ahead.count()) / static_cast<double>(span.count()));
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
  return threads_[caller.thread()] = {caller.process(), program == host_};
}

bool RealTimeClock::is_left_to_kernel(const Blocking& blocking, ClockReading now) const {
  const std::optional<Deadline>& deadline = blocking.wait.deadline;
  if (!deadline) return true;
  // The kernel would take an absolute time for one of its own clock.
  return deadline->is_relative && deadline->at - now.mono <= kShortWait &&
         clock_.page.has_true_rate();
}

Answer RealTimeClock::attempt(Waiting& waiting) try {
  const Caller caller(static_cast<pid_t>(waiting.request.notification.pid));
  // Each program makes this call when it sets up its first thread, before it reads the time.
  const bool may_be_new = waiting.syscall == Syscall::arch_prctl;
  if (may_be_new) threads_.erase(caller.thread());
  const Thread thread = thread_of(caller);
  if (waiting.syscall == Syscall::kill || waiting.syscall == Syscall::tgkill ||
      waiting.syscall == Syscall::tkill)
    signalled_until_ = true_time().mono + kSignalDeliveryWindow;
  if (thread.is_of_host) return Answer::pass();
  // A poll from another process would take the events of a signalfd away.
  if (waiting.syscall == Syscall::signalfd || waiting.syscall == Syscall::signalfd4)
    with_signalfd_.insert(thread.process);
  const bool polls = waiting.syscall >= Syscall::epoll_wait && waiting.syscall <= Syscall::pselect;
  if (polls && with_signalfd_.contains(thread.process)) return Answer::pass();
  if (may_be_new) patch_vdso(caller, ClockUse::real_time);
  const TimedCall call{waiting.request, waiting.syscall,     caller,
                       thread.process,  ClockUse::real_time, clock_.page.read()};
  Served served = clock_.serve(call);
  if (const auto* answer = std::get_if<Answer>(&served)) return *answer;
  if (is_left_to_kernel(std::get<Blocking>(served), call.now)) return Answer::pass();
  clock_.held.hold(caller.thread(), call, std::get<Blocking>(std::move(served)));
  return Answer::hold();
} catch (const Unreachable& error) {
  if (!waiting.request.is_alive()) return Answer::pass();
  throw std::runtime_error(
      std::string("a process forbids tracing, so it cannot get a clock of its own: ") +
      error.what());
}

void RealTimeClock::serve(const Request& request, Syscall syscall) {
  const auto thread = static_cast<pid_t>(request.notification.pid);
  clock_.held.forget(thread);  // execve gives the leader's TID to another thread
  const Answer answer = attempt(waiting_[thread] = {request, syscall});
  if (answer.kind != Answer::Kind::hold) {
    send_answer(request, answer);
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
    for (const auto& [thread, waiting] : waiting_) {
      const Caller caller(thread);
      if (at_all || thread_of(caller).process == thread) clock_.held.notice_signals(thread, caller);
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
  if (clock_.timers.fire(clock_.page.read())) {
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

}  // namespace cluster::supervision
