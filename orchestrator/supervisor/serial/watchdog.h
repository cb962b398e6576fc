// SPDX-License-Identifier: Apache-2.0
// Virtual time passes only while all threads rest in calls that squall models. The watchdog names a
// thread that does not come back.
#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "orchestrator/supervisor/caller.h"

namespace cluster::supervision {

class Watchdog {
 public:
  static constexpr int kPollIntervalMs = 200;

  // Throws HarnessError when its patience ends. That does not depend on the load of the machine.
  // The thread 0 is a new one, which has made no call yet.
  void poll_thread(pid_t tid, int last_call);

 private:
  std::optional<std::chrono::milliseconds> busy_before_;
  std::string sleeps_in_;
  int looks_ = 0;  // since `sleeps_in_` has changed
};

// Throws the HarnessError for a thread that does something which squall cannot simulate.
[[noreturn]] void refuse_to_simulate(const Caller& caller, const std::string& what);

}  // namespace cluster::supervision
