// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/serial/watchdog.h"

#include <sstream>
#include <utility>

#include <fmt/format.h>

#include "node/process/proc_fs.h"
#include "orchestrator/evidence/harness_error.h"
#include "orchestrator/supervisor/filter.h"

namespace cluster::supervision {
namespace {

constexpr std::chrono::seconds kMaxCpuTime{5};  // between two calls
constexpr int kMaxPollsAsleep = 10;
constexpr int kMaxPollsForNewThread = 150;
constexpr const char* kAdvice = "That is no verdict on it. Run it in real time, without --simulate";

}  // namespace

void refuse_to_simulate(const Caller& caller, const std::string& what) {
  throw evidence::HarnessError(fmt::format("thread {} ({}) of the program {} {}. {}",
                                           caller.namespace_tid(), caller.name(),
                                           Caller(caller.process()).name(), what, kAdvice));
}

void Watchdog::poll_thread(pid_t tid, int last_call) try {
  if (tid == 0) {
    if (++looks_ < kMaxPollsForNewThread) return;
    throw evidence::HarnessError(fmt::format(
        "a program has called clone, but no new thread has made a system call. The call has "
        "probably failed at a limit of the machine. {}",
        kAdvice));
  }
  const Caller caller(tid);
  const std::chrono::milliseconds busy =
      node::time_of_ticks(node::thread_stat(tid).value_or(node::TaskStat{}).own_ticks);
  if (busy - busy_before_.value_or(busy) > kMaxCpuTime) {
    refuse_to_simulate(caller, fmt::format("has computed for {} s since its system call {}. It "
                                           "probably spins until another thread acts, and in the "
                                           "simulator none runs meanwhile",
                                           kMaxCpuTime.count(), syscall_name(last_call)));
  }
  if (!busy_before_) busy_before_ = busy;
  const std::string call = caller.state() == 'S' ? caller.text_of("syscall") : "";
  looks_ = std::exchange(sleeps_in_, call) == call ? looks_ + 1 : 0;
  int number = 0;
  if (looks_ >= kMaxPollsAsleep && std::istringstream(call) >> number) {
    refuse_to_simulate(caller, fmt::format("waits in the system call {}, in a way that squall "
                                           "does not model",
                                           syscall_name(number)));
  }
} catch (const Unreachable&) {  // it is ending
}

}  // namespace cluster::supervision
