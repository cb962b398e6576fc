// SPDX-License-Identifier: Apache-2.0
// Explains a node's step by the input that caused it and by the node's state before it.
#pragma once

#include <string>

#include "orchestrator/evidence/events.h"

namespace report {

// A node's state as far as its earlier lines show it.
class NodeContext {
 public:
  // Call it with each event of the node's log, after the event was described.
  void on_event(const evidence::NodeEvent& event);

  // The last entry of the log; index 0 if it is empty, term 0 if the term is not known.
  raft::Index last_index() const { return last_index_; }
  raft::Term last_term() const { return last_term_; }
  // False until a line has shown the log's end.
  bool knows_log() const { return knows_log_; }
  // The leader that the node last heard from in its term; NodeId{} if there is none.
  raft::NodeId leader() const { return leader_; }
  // Whether it is a server whose messages show its role.
  bool has_messages() const { return has_messages_; }

 private:
  void log_ends_at(raft::Index index, raft::Term term);

  raft::Index last_index_;
  raft::Term last_term_;
  bool knows_log_ = false;
  bool has_messages_ = false;
  raft::NodeId leader_;
};

// Each returns a clause without a full stop: "its entry 17 is not of term 3". If the line and the
// context don't hold the facts, it is the reason's name: "term mismatch".
std::string reason_of(const evidence::NodeEvent& event, const evidence::VoteDenied& denied,
                      const NodeContext& context);
std::string reason_of(const evidence::NodeEvent& event, const evidence::AppendRejected& rejected,
                      const NodeContext& context);
// For a node that becomes follower.
std::string reason_of(const evidence::NodeEvent& event, const evidence::RoleChanged& changed);
// "nothing heard from n2, the leader, for 210 ms (timeout 207 ms)"
std::string reason_of(const evidence::NodeEvent& event, const evidence::TimedOut& timed_out);

// The received message with its fields: "append_entries n1.1.93: term 3, 2 entries after 16 (term
// 2), leader_commit 15". Empty if the cause is no message.
std::string message_text(const evidence::Cause& cause);

// "210 ms"; with a decimal below 10 ms.
std::string milliseconds(raft::Duration duration);

}  // namespace report
