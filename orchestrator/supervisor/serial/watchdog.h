// SPDX-License-Identifier: Apache-2.0
// Virtual time passes only while all threads rest in calls that squall models. The watchdog looks
// after a thread that does not come back.
#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "orchestrator/supervisor/caller.h"

namespace supervisor {

class Watchdog {
 public:
  static constexpr int kPollIntervalMs = 10;
  // The CPU time for which a thread may run, once its process has needed a preemption.
  static constexpr std::chrono::milliseconds kTimeSlice{10};

  // What is known of the thread's process.
  struct Record {
    bool has_spun = false;
    bool was_preempted = false;
  };
  enum class Advice : std::uint8_t { wait, look_for_cycle, preempt };

  // These throw HarnessError if the thread waits for something else than the CPU. That does not
  // depend on the load of the machine.
  Advice poll_thread(pid_t tid, pid_t process, Record record);
  // For one that has made no call yet.
  void poll_new_thread();

 private:
  std::optional<std::chrono::nanoseconds> busy_before_;
  std::optional<std::chrono::nanoseconds> look_at_;
  std::string sleeps_in_;
  int polls_ = 0;  // since `sleeps_in_` has changed
};

// Throws the HarnessError for a thread that does something which squall cannot simulate.
[[noreturn]] void refuse_to_simulate(const Caller& caller, const std::string& what);

}  // namespace supervisor
