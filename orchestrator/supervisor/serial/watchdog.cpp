// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/serial/watchdog.h"

#include <ctime>
#include <sstream>

#include <fmt/format.h>

#include "orchestrator/evidence/harness_error.h"
#include "orchestrator/supervisor/filter.h"

namespace supervisor {
namespace {

// Single steps are slow, so ordinary computations are left alone for a while. A preemption outside
// a cycle may not repeat, so it is the last resort.
constexpr std::chrono::milliseconds kFirstLook{100};
constexpr std::chrono::seconds kMaxCpuTime{3};
constexpr int kMaxPollsAsleep = 2'000 / Watchdog::kPollIntervalMs;
constexpr int kMaxPollsInKernel = 30'000 / Watchdog::kPollIntervalMs;  // a real disk may be slow
constexpr const char* kAdvice = "That is no verdict on it. Run it in real time, without --simulate";

// Only one of its threads runs.
std::chrono::nanoseconds cpu_time_of(pid_t process) {
  clockid_t clock = 0;
  timespec time{};
  if (::clock_getcpuclockid(process, &clock) != 0 || ::clock_gettime(clock, &time) != 0)
    throw Unreachable("read the CPU time of a process");
  return std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec);
}

}  // namespace

void refuse_to_simulate(const Caller& caller, const std::string& what) {
  throw evidence::HarnessError(fmt::format("thread {} ({}) of the program {} {}. {}",
                                           caller.namespace_tid(), caller.name(),
                                           Caller(caller.process()).name(), what, kAdvice));
}

void Watchdog::poll_new_thread() {
  if (++polls_ < kMaxPollsInKernel) return;
  throw evidence::HarnessError(fmt::format(
      "a program has called clone, but no new thread has made a system call. The call has "
      "probably failed at a limit of the machine. {}",
      kAdvice));
}

Watchdog::Advice Watchdog::poll_thread(pid_t tid, pid_t process, Record record) try {
  const Caller caller(tid);
  const char state = caller.state();
  const std::string call = state == 'R' ? "" : state + caller.text_of("syscall");
  polls_ = !call.empty() && sleeps_in_ == call ? polls_ + 1 : 0;
  sleeps_in_ = call;
  if (polls_ >= (state == 'D' ? kMaxPollsInKernel : kMaxPollsAsleep)) {
    int number = -1;
    std::istringstream(call.substr(1)) >> number;
    refuse_to_simulate(caller, state == 'T' || state == 't' || number < 0
                                   ? "has been stopped, which squall does not model"
                                   : fmt::format("waits in the system call {}, in a way that "
                                                 "squall does not model",
                                                 syscall_name(number)));
  }
  const std::chrono::nanoseconds now = cpu_time_of(process);
  if (!busy_before_) busy_before_ = now;
  if (!look_at_) look_at_ = record.has_spun ? std::chrono::milliseconds(0) : kFirstLook;
  const std::chrono::nanoseconds busy = now - *busy_before_;
  if (state != 'R') return Advice::wait;
  if (record.was_preempted || busy >= kMaxCpuTime) return Advice::preempt;
  if (busy < *look_at_) return Advice::wait;
  look_at_ = std::max<std::chrono::nanoseconds>(4 * busy, kFirstLook);
  return Advice::look_for_cycle;
} catch (const Unreachable&) {  // it is ending
  return Advice::wait;
}

}  // namespace supervisor
