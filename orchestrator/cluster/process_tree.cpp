// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/cluster/process_tree.h"

#include <sys/syscall.h>
#include <unistd.h>

#include "node/process/descendants.h"

namespace cluster {
namespace {

// A process in uninterruptible sleep exits only after that sleep, which may take for ever.
constexpr int kKeeperTimeoutMs = 1000;

node::ListedProcesses below_keepers(pid_t host, const std::set<std::string>& but = {}) {
  node::ListedProcesses found;
  std::set<pid_t> left_out;
  for (const node::TaskStat& process : node::descendants_of(host)) {
    const bool is_keeper = process.parent == host;
    if (is_keeper ? but.contains(std::string(process.name())) : left_out.contains(process.parent)) {
      left_out.insert(process.pid);
    } else if (!is_keeper) {
      found.push_back(process);
    }
  }
  return found;
}

}  // namespace

bool ProcessTree::pause() const {
  return node::pause_all(below_keepers(host_));
}

void ProcessTree::resume(const std::set<std::string>& but) const {
  node::resume_all(below_keepers(host_, but));
}

void ProcessTree::kill() const {
  node::kill_all(below_keepers(host_));
}

void ProcessTree::watch_keepers() {
  for (const node::TaskStat& process : node::descendants_of(host_)) {
    if (process.parent != host_) break;
    const auto pidfd = static_cast<int>(::syscall(SYS_pidfd_open, process.pid, 0));
    if (pidfd >= 0) keepers_.emplace_back(pidfd, "pidfd_open");
  }
}

int ProcessTree::next_keeper() {
  while (!keepers_.empty() && proxy::is_readable(keepers_.back().get()))
    keepers_.pop_back();
  return keepers_.empty() ? -1 : keepers_.back().get();
}

void ProcessTree::await_keepers() {
  for (; !keepers_.empty(); keepers_.pop_back())
    proxy::is_readable(keepers_.back().get(), kKeeperTimeoutMs);
}

}  // namespace cluster
