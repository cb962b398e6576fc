// SPDX-License-Identifier: Apache-2.0
// When and how nodes caught up with the cluster: after a restart, and after any other time in which
// they fell behind. No verdict depends on it.
//
// A node's position is the last entry that it has applied. That of a server is the last one that it
// has acknowledged, since no message shows more.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string_view>
#include <vector>

#include "orchestrator/evidence/events.h"

namespace replay {

struct CatchUp {
  raft::NodeId node;
  std::optional<raft::Time> down_since{};  // nothing: it fell behind while it ran
  std::uint32_t incarnation = 0;
  raft::Time since{};          // its start; or else the first commit that it lacked
  std::uint64_t position = 0;  // before that
  std::uint64_t goal = 0;      // the commit index at its start; or else when it moved on
  std::optional<raft::Time> done{};
  evidence::Where where{};  // the line that shows it done
  bool has_snapshot = false;

  bool has_missed_nothing() const { return position >= goal; }
};

class CatchUps {
 public:
  // The files may be up to a tenth of a second apart, which makes the results as coarse.
  void on_fault(const evidence::FaultEvent& event);
  void on_node(const evidence::NodeEvent& event);

  // Whether the evidence has shown any position. Without one, it has only the downtimes.
  bool has_positions() const { return commit_index_ > 0; }
  const std::vector<CatchUp>& all() const { return all_; }
  // "nothing_missed", "log", "snapshot", "unfinished", or "unknown" if the kind does not show it.
  std::string_view means_of(const CatchUp& one) const;

  struct Node {
    std::uint64_t position = 0;
    std::uint64_t term = 0;                    // in which a server acknowledged it
    std::optional<raft::Time> behind_since{};  // it has not moved on since
    std::optional<raft::Time> down_since{};
    raft::Time snapshot_at = raft::Time::min();
    std::optional<std::size_t> latest{};  // in all()
  };
  Node node(raft::NodeId id) const { return nodes_.contains(id) ? nodes_.at(id) : Node{}; }
  std::uint64_t commit_index() const { return commit_index_; }

 private:
  void on_message(const evidence::NodeEvent& event, const node::WireMessage& message);
  void on_commit(std::uint64_t index, raft::Time at);
  void on_position(const evidence::NodeEvent& event, std::uint64_t position);

  std::vector<CatchUp> all_;
  std::map<raft::NodeId, Node> nodes_;
  std::uint64_t commit_index_ = 0;
  std::uint64_t leader_term_ = 0;
  bool shows_snapshots_ = true;
};

}  // namespace replay
