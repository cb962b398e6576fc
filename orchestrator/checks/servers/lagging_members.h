// SPDX-License-Identifier: Apache-2.0
// A member that is healthy and connected again reaches the index that the others have committed.
// This judges the steps by the servers' messages; run/steps/final_inspection.cpp judges the end.
#pragma once

#include <map>
#include <vector>

#include "node/protocol/wire_progress.h"
#include "orchestrator/policy/ledger.h"
#include "orchestrator/policy/violation.h"
#include "orchestrator/replay/replay.h"

namespace checks::from_servers {

class LaggingMembers {
 public:
  // Call it for each message.
  void on_step(const replay::wire::Step& step);
  std::vector<Violation> judge(const replay::Replay& run, Ledger& ledger) const;

 private:
  // A time in which a server has come no closer to its leader.
  struct Standstill : replay::Interval {
    std::uint64_t held = 0;
    evidence::Where where{};  // its last message in that time
    bool gets_snapshot = false;
  };
  struct Commit {
    raft::Time at{};
    std::uint64_t index = 0;
  };
  struct Member {
    node::WireProgress progress;
    std::vector<Standstill> standstills{Standstill{}};  // the long ones, and the current one
    std::vector<Commit> commits;                        // that it has announced; both fields rise
    std::uint64_t memory = 0;
    raft::Time unknown_from = raft::Time::max();
    std::string_view why_unknown;
  };

  static void note_obstacle(const replay::wire::Step& step, Member& member);
  // When a leader first announced a commit beyond the index.
  raft::Time passed_at(std::uint64_t index) const;

  std::map<raft::NodeId, Member> members_;
  bool has_other_members_ = false;
};

}  // namespace checks::from_servers
