// SPDX-License-Identifier: Apache-2.0
// Pins this process and its children to one CPU for the lifetime of the object. Simulated programs
// and servers take turns with the simulator, so a second CPU does no work for them. But waking a
// process there costs more than most steps do.
#pragma once

#include <sched.h>

namespace engine {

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
