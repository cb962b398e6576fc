// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/monitor/cpu_budget.h"

#include <algorithm>
#include <ctime>
#include <utility>

#include <unistd.h>

#include "node/process/cpu_use.h"
#include "proxy/edge/descriptor.h"

namespace engine {

CpuBudget::CpuBudget(Duration budget, Clocks clocks)
    : clocks_(std::move(clocks)),
      processor_until_(clocks_.processor() + budget),
      real_until_(clocks_.real() + kRealTimeFactor * budget),
      next_look_(clocks_.real() + budget) {}

// The processes take turns on one processor, so the rest lasts at least as long in real time.
bool CpuBudget::is_spent() {
  constexpr Duration kShortestWait{100'000};
  const Duration now = clocks_.real();
  if (now < next_look_) return false;
  const Duration rest = std::min(processor_until_ - clocks_.processor(), real_until_ - now);
  if (rest <= Duration{}) return true;
  next_look_ = now + std::max(rest, kShortestWait);
  return false;
}

CpuBudget::Clocks CpuBudget::clocks_of_this_process() {
  static_assert(CLOCKS_PER_SEC == Duration::period::den);
  return {proxy::monotonic_now,
          [] { return Duration(std::clock()) + node::cpu_use_below(::getpid()).time; }};
}

}  // namespace engine
