// SPDX-License-Identifier: Apache-2.0
// Who leads which queue or group, in a server with several Raft groups. A driver's status says so,
// or the wire does.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "node/protocol/protocol.h"

namespace run {

class GroupLeaders {
 public:
  void on_status(const node::Status& polled);
  void on_message(raft::NodeId node, const node::WireSeen& seen);
  void on_exited(raft::NodeId node);

  bool has_several() const { return !led_by_.empty() || on_wire_.size() > 1; }
  // Nothing unless exactly one of the nodes leads a queue or group that matches the pattern.
  std::optional<raft::NodeId> leader_of(const std::string& pattern,
                                        const std::vector<raft::NodeId>& among) const;

 private:
  struct Reign {
    raft::Term term;
    raft::NodeId leader;
  };
  std::map<raft::NodeId, std::vector<std::string>> led_by_;
  std::map<std::string, Reign> on_wire_;
};

}  // namespace run
