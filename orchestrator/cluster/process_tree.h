// SPDX-License-Identifier: Apache-2.0
// The processes of a server or program, below the host of its node. Signals to the host's process
// group miss those that have left the group, as the backends of PostgreSQL do with setsid(). None
// can leave the tree: the host's children are keepers (node/hosts/program/keeper.h), which adopt
// all orphans. The keepers get no signal, because they must clean up even if squall is killed.
#pragma once

#include <set>
#include <string>
#include <vector>

#include <sys/types.h>

#include "proxy/edge/descriptor.h"

namespace cluster {

class ProcessTree {
 public:
  // `host` is a child of this process, and must not be reaped while signals are sent.
  explicit ProcessTree(pid_t host) : host_(host) {}

  // Sends SIGSTOP to each process that is not stopped. Returns true if none of them was running.
  // One that was may have forked meanwhile, so call it until it returns true.
  bool pause() const;
  // Leaves out the processes below the keepers with these names.
  void resume(const std::set<std::string>& but = {}) const;
  void kill() const;

  // Notes the keepers, which outlive the host until the last of their processes has ended.
  void watch_keepers();
  // A descriptor that is readable once a watched keeper has ended; -1 if all have.
  int next_keeper();
  void await_keepers();

 private:
  pid_t host_;
  std::vector<proxy::Descriptor> keepers_;
};

}  // namespace cluster
