// SPDX-License-Identifier: Apache-2.0
// Limits the CPU time of this process and its children, and pins them to one CPU.
#pragma once

#include <chrono>
#include <functional>

#include <sched.h>

namespace engine {

class CpuBudget {
 public:
  using Duration = std::chrono::microseconds;
  struct Clocks {
    std::function<Duration()> real;
    std::function<Duration()> processor;  // may be slow
  };
  // A program that sleeps in each of its steps uses no CPU, so wall-clock time has a limit too.
  static constexpr int kRealTimeFactor = 10;

  explicit CpuBudget(Duration budget, Clocks clocks = clocks_of_this_process());

  // Cheap enough for each event.
  bool is_spent();

 private:
  static Clocks clocks_of_this_process();

  Clocks clocks_;
  Duration processor_until_;
  Duration real_until_;
  Duration next_look_;
};

// Pins this process and its children to one CPU for the lifetime of the object. Simulated programs
// and servers take turns with the simulator, so a second CPU does no work for them. But waking a
// process there costs more than most steps do.
class CpuPin {
 public:
  CpuPin();
  ~CpuPin();
  CpuPin(const CpuPin&) = delete;
  CpuPin& operator=(const CpuPin&) = delete;

 private:
  cpu_set_t allowed_{};
  bool is_pinned_ = false;
};

}  // namespace engine
