// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/monitor/cpu_pin.h"

#include <vector>

#include <unistd.h>

#include "orchestrator/engine/suite/workers.h"

namespace engine {

CpuPin::CpuPin() {
  const int current = ::sched_getcpu();
  if (current < 0 || ::sched_getaffinity(0, sizeof allowed_, &allowed_) != 0) return;
  auto chosen = static_cast<std::size_t>(current);
  if (const auto slot = Workers::slot_of_this_process()) {
    std::vector<std::size_t> processors;
    for (std::size_t one = 0; one < CPU_SETSIZE; ++one) {
      if (CPU_ISSET(one, &allowed_)) processors.push_back(one);
    }
    // The workers of one squall take different CPUs, and those of another start at a different
    // offset.
    chosen = processors[(static_cast<std::size_t>(::getppid()) + *slot) % processors.size()];
  }
  cpu_set_t only{};
  CPU_SET(chosen, &only);
  is_pinned_ = ::sched_setaffinity(0, sizeof only, &only) == 0;
}

CpuPin::~CpuPin() {
  if (is_pinned_) ::sched_setaffinity(0, sizeof allowed_, &allowed_);
}

}  // namespace engine
