// SPDX-License-Identifier: Apache-2.0
// The replies of a run whose meaning squall does not know: to its client, and between the peers.
#pragma once

#include <map>
#include <unordered_map>
#include <unordered_set>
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
  void on_operation(const evidence::Operation& operation);

  const std::vector<Shape>& to_clients() const { return shapes_; }
  // One that has come in this time, and may have been a success. Null if there is none.
  const Shape* possible_success(raft::Time from, raft::Time to) const;

  // Of the writes with this reply that the log lets squall follow on the wire.
  struct Fates {
    std::uint64_t appended = 0;
    std::uint64_t unseen = 0;  // 0 unless the entries show their values
  };
  Fates fates_of(const Shape& shape) const;

  std::uint64_t between_peers() const { return between_peers_; }
  const std::string& first_question() const { return first_question_; }

 private:
  std::vector<Shape> shapes_;
  std::unordered_map<std::string, std::string> open_writes_;  // their names, by client
  std::map<raft::Time, std::string> indeterminate_writes_;    // by the time of their reply
  // Hashes of the names on the wire. A node's log may be read before the history, or after it.
  std::unordered_set<std::size_t> appended_;
  std::uint64_t between_peers_ = 0;
  std::string first_question_;
};

}  // namespace replay
