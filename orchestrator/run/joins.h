// SPDX-License-Identifier: Apache-2.0
// Starts the servers that were added to the cluster, as an operator would: one at a time, and each
// with the current members.
#pragma once

#include <map>
#include <optional>

#include "node/protocol/protocol.h"

namespace run {

class RunContext;

class Joins {
 public:
  explicit Joins(RunContext& run) : run_(run) {}

  // Later processes of the node get the request too, since it may be down now.
  void ask(raft::NodeId node, const node::Join& join);
  void withdraw(raft::NodeId node);
  void on_ready(raft::NodeId node);

  void run_due();
  std::optional<raft::Time> wake_at() const;

 private:
  struct Joiner {
    node::Join join;
    bool has_turn = false;
    // The next one waits until then, unless this one knows its leader earlier. It may need the
    // next one for a quorum.
    std::optional<raft::Time> blocks_until{};
  };

  RunContext& run_;
  std::map<raft::NodeId, Joiner> joiners_;
};

}  // namespace run
