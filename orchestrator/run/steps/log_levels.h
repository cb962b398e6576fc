// SPDX-License-Identifier: Apache-2.0
// Which members lack entries at the end of a run, by what their hosts read in their messages. The
// finish has committed a probe, so each member has had an entry to acknowledge since its start.
//
//   n1 leads, and has sent entry 9. n2 holds 9, n3 holds 4     n3 is behind
//   a later leader has sent only entry 8                       8 will do: 9 was never committed
#pragma once

#include <cstdint>
#include <map>

#include "node/protocol/protocol.h"

namespace run {

class LogLevels {
 public:
  // Takes one answer of each member that can give one. Returns whether one of those that are behind
  // has come closer since the last call.
  bool on_answers(const std::map<raft::NodeId, node::LogProgress>& answers);

  const std::map<raft::NodeId, std::uint64_t>& behind() const { return behind_; }  // with its index
  std::uint64_t target() const { return target_; }

 private:
  std::uint64_t target_ = UINT64_MAX;
  std::map<raft::NodeId, std::uint64_t> behind_;
  std::map<raft::NodeId, std::uint64_t> gains_;
};

}  // namespace run
