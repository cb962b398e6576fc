// SPDX-License-Identifier: Apache-2.0
// The replies of a run whose meaning squall does not know: to its client, and between the peers.
#pragma once

#include <vector>

#include "orchestrator/evidence/events.h"
#include "orchestrator/evidence/run_events.h"

namespace replay {

class UnclearReplies {
 public:
  struct Shape {
    node::UnclearReply reply;
    std::uint64_t count = 0;
    evidence::Where where{};          // of its first line
    std::vector<raft::Time> times{};  // one for each line: of the latest such reply
  };

  void on_fault(const evidence::FaultEvent& event);
  void on_node(const evidence::NodeEvent& event);

  const std::vector<Shape>& to_clients() const { return shapes_; }
  // One that has come in this time, and may have been a success. Null if there is none.
  const Shape* possible_success(raft::Time from, raft::Time to) const;

  std::uint64_t between_peers() const { return between_peers_; }
  const std::string& first_question() const { return first_question_; }

 private:
  std::vector<Shape> shapes_;
  std::uint64_t between_peers_ = 0;
  std::string first_question_;
};

}  // namespace replay
