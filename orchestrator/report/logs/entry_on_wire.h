// SPDX-License-Identifier: Apache-2.0
// Follows one log entry of a server through its decoded messages: who sent it, who acknowledged it,
// and who announced its commit.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "orchestrator/evidence/events.h"

namespace report {

// An index and a term identify an entry.
struct SeenEntry {
  std::uint64_t index = 0;
  std::uint64_t term = 0;
  std::string group{};
  std::string write{};  // as in node::WireEntry
};

// The entry that the message carries at this index.
std::optional<SeenEntry> entry_in(const node::WireMessage& message, std::uint64_t index);

class EntryOnWire {
 public:
  explicit EntryOnWire(SeenEntry entry) : entry_(std::move(entry)) {}

  // Call it with the events of all nodes, in the order of their times. Returns whether the event
  // moves the entry on, or replaces it.
  bool is_step(const evidence::NodeEvent& event);
  std::string summary() const;
  bool is_committed() const { return announcer_.has_value(); }
  const std::set<raft::NodeId>& acknowledged() const { return acknowledged_; }

 private:
  bool is_step_of_leader(raft::NodeId leader, const evidence::OnWire& wire);

  SeenEntry entry_;
  // By term: whether its leader has the entry. A term is missing until a message shows that.
  std::map<std::uint64_t, bool> is_in_log_of_;
  std::optional<raft::NodeId> first_sender_;
  std::set<std::pair<std::uint64_t, raft::NodeId>> sent_;  // the term, and the receiver
  std::set<raft::NodeId> acknowledged_;
  std::optional<raft::NodeId> announcer_;  // of its commit
  std::set<raft::NodeId> acknowledged_by_then_;
  std::set<raft::NodeId> told_;         // of its commit
  std::optional<std::uint64_t> rival_;  // the term of the latest other entry at its index
  bool is_rival_committed_ = false;
  bool is_index_committed_ = false;  // by a leader that may have either
};

}  // namespace report
