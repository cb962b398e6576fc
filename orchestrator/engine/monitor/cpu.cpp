// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/monitor/cpu.h"

#include <algorithm>
#include <ctime>
#include <utility>
#include <vector>

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "node/process/cpu_use.h"
#include "orchestrator/engine/suite/workers.h"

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

// A name in the abstract namespace leaves no file behind. Nothing listens there.
bool claim_name(const proxy::Descriptor& socket, const std::string& name) {
  sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
  name.copy(address.sun_path + 1, sizeof address.sun_path - 1);
  return ::bind(socket.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0;
}

CpuPin::CpuPin() : claim_(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0), "socket") {
  const int current = ::sched_getcpu();
  if (current < 0 || ::sched_getaffinity(0, sizeof allowed_, &allowed_) != 0) return;
  std::vector<std::size_t> processors;
  for (std::size_t one = 0; one < CPU_SETSIZE; ++one) {
    if (CPU_ISSET(one, &allowed_)) processors.push_back(one);
  }
  auto chosen = static_cast<std::size_t>(current);
  if (const auto slot = Workers::slot_of_this_process()) {
    // The workers of one squall take different CPUs, and those of another start at a different
    // offset.
    chosen = processors[(static_cast<std::size_t>(::getppid()) + *slot) % processors.size()];
  }
  const auto claim = [this](std::size_t one) {
    return claim_name(claim_, "squall-cpu-" + std::to_string(one));
  };
  if (!claim(chosen)) {
    if (const auto free = std::ranges::find_if(processors, claim); free != processors.end())
      chosen = *free;
  }
  cpu_set_t only{};
  CPU_SET(chosen, &only);
  is_pinned_ = ::sched_setaffinity(0, sizeof only, &only) == 0;
}

CpuPin::~CpuPin() {
  if (is_pinned_) ::sched_setaffinity(0, sizeof allowed_, &allowed_);
}

}  // namespace engine
