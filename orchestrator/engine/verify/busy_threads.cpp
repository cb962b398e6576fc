// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/verify/busy_threads.h"

#include <algorithm>
#include <fstream>

#include <fmt/format.h>
#include <unistd.h>

#include "node/process/descendants.h"
#include "orchestrator/text/printable.h"

namespace engine {
namespace {

// On a CPU, or waiting for one: the first two numbers of schedstat.
std::chrono::nanoseconds time_awake(pid_t process, pid_t thread) {
  std::int64_t running = 0;
  std::int64_t waiting = 0;
  std::ifstream(fmt::format("/proc/{}/task/{}/schedstat", process, thread)) >> running >> waiting;
  return std::chrono::nanoseconds(running + waiting);
}

std::string command_line_of(pid_t process) {
  constexpr std::size_t kMaxColumns = 60;
  std::string words;
  std::getline(std::ifstream(fmt::format("/proc/{}/cmdline", process)), words);
  std::ranges::replace(words, '\0', ' ');
  return report::brief(words.substr(0, words.find_last_not_of(' ') + 1), kMaxColumns);
}

}  // namespace

BusyThreads::BusyThreads() : since_(proxy::monotonic_now()) {
  for (const node::TaskStat& process : node::descendants_of(::getpid())) {
    if (process.parent == ::getpid()) continue;
    node::TaskIds ids = node::TaskIds::of_threads(process.pid);
    for (unsigned number = 1; const std::optional<pid_t> id = ids.next(); ++number)
      threads_[*id] = {process.pid, number, time_awake(process.pid, *id)};
  }
}

std::string BusyThreads::describe() const {
  constexpr double kBusyShare = 0.7;  // a thread of Python hands its lock to the others in between
  constexpr std::chrono::milliseconds kShortestWatch{300};
  const std::chrono::duration<double> watched = proxy::monotonic_now() - since_;
  for (const auto& [id, thread] : threads_) {
    const double share = (time_awake(thread.process, id) - thread.awake) / watched;
    const std::optional<node::TaskStat> stat = node::thread_stat(id);
    if (watched < kShortestWatch || share < kBusyShare || !stat) continue;
    return fmt::format(
        "Thread {} ({}) of `{}` spins: it was busy for {:.0f}% of an idle time. Make it block or "
        "sleep, or each simulated run costs many times the CPU time.",
        thread.number, report::printable(stat->name()), command_line_of(thread.process),
        100 * std::min(share, 1.0));
  }
  return {};
}

}  // namespace engine
