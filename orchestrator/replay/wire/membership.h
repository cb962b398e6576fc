// SPDX-License-Identifier: Apache-2.0
// The configurations that a server may be using. Its messages do not say which one it is, so a
// quorum of any of them must do.
#pragma once

#include <map>
#include <set>
#include <string>

#include "orchestrator/evidence/events.h"
#include "orchestrator/replay/wire/known_log.h"

namespace replay::wire {

using NodeSet = std::set<raft::NodeId>;
// Each element is a set of voters. An empty one stands for an unknown configuration.
using Configurations = std::set<NodeSet>;

// From the least that some nodes may be of the voters, to the most.
enum class Share : std::uint8_t { minority, half, majority, unknown };
Share share_of(const NodeSet& nodes, const Configurations& possible);

class Membership {
 public:
  // Call it when the cluster first serves, with the voters that the scenario names.
  void on_formed(const NodeSet& voters);
  void on_message(raft::NodeId sender, const node::WireMessage& message);
  void on_committed(const KnownLog& log, std::uint64_t commit_index) {
    committed_.add_prefix(log, commit_index);
  }
  // A leader has named the voters as of this entry.
  void on_voters(Position last, const std::vector<raft::NodeId>& voters);
  // Changes up to this entry may have been made that no message has shown.
  void on_unseen_changes(Position last);

  // For the leader of `term`, whose log is known to be committed up to `settled`.
  Configurations possible(std::uint64_t term, std::uint64_t settled) const;
  // The last change that this log has before an index.
  std::optional<Position> change_before(std::uint64_t index, const KnownLog& log) const;
  // Whether the log has shown that this server uses a configuration only once it is committed.
  bool waits_for_commits() const;
  // The node that an `add` or `remove` concerns; 0 if that is unknown.
  raft::NodeId node_of(const node::WireEntry& change) const;
  bool was_removed(raft::NodeId node) const { return removed_.contains(node); }
  bool has_changes() const { return !changes_.empty(); }
  bool has_changed_since_formed() const { return changes_.size() > changes_when_formed_; }

 private:
  struct Change : node::WireEntry {
    bool is_of_snapshot = false;
  };
  void note_named(const std::vector<raft::NodeId>& voters);
  Configurations after(const Change& change, const NodeSet& voters) const;
  Configurations after_change_of_stranger(const Change& change, const NodeSet& voters) const;
  Configurations compute_possible(std::uint64_t term, std::uint64_t settled) const;

  NodeSet first_voters_;
  NodeSet named_;    // as voters, at any time
  NodeSet removed_;  // at any time, even if that was never committed
  std::size_t changes_when_formed_ = 0;
  std::map<std::pair<std::uint64_t, std::uint64_t>, Change> changes_;  // by index and term
  std::map<std::string, raft::NodeId> nodes_;                          // by the server's own ids
  std::set<std::string> heard_;  // the ids that have sent a message
  KnownLog committed_;
  // A long run has thousands of changes, and asks the same at each commit.
  mutable std::array<std::uint64_t, 6> last_question_{};
  mutable Configurations last_answer_;
};

}  // namespace replay::wire
