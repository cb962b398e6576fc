// SPDX-License-Identifier: Apache-2.0
// Limits the CPU time of this process and its children, and pins them to one CPU.
#pragma once

#include <chrono>
#include <functional>
#include <string>

#include <sched.h>

#include "proxy/edge/descriptor.h"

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

// Holds `name` on this machine for as long as the socket is open, or until its process dies.
// Returns false if another socket holds it.
bool claim_name(const proxy::Descriptor& socket, const std::string& name);

// Pins this process and its children to one CPU for the lifetime of the object. Simulated programs
// and servers take turns with the simulator, so a second CPU does no work for them. But waking a
// process there costs more than most steps do.
//
// The kernel cannot move pinned processes apart. So each pin claims its CPU, and takes a claimed
// one only if none is free. Otherwise two squalls could share one CPU while another is idle.
class CpuPin {
 public:
  CpuPin();
  ~CpuPin();
  CpuPin(const CpuPin&) = delete;
  CpuPin& operator=(const CpuPin&) = delete;

 private:
  const proxy::Descriptor claim_;
  cpu_set_t allowed_{};
  bool is_pinned_ = false;
};

}  // namespace engine
