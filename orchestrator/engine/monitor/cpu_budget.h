// SPDX-License-Identifier: Apache-2.0
// Limits the total CPU time of this process and its children.
#pragma once

#include <chrono>
#include <functional>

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

}  // namespace engine
