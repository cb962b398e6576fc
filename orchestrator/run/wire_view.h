// SPDX-License-Identifier: Apache-2.0
// Turns the state of unmodified servers (replay/wire/server.h) and the answers of their drivers
// into the status that squall's own nodes report by themselves, for the steps and conditions.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "node/protocol/protocol.h"
#include "orchestrator/replay/wire/server.h"
#include "proxy/sums.h"

namespace run {

// A leader sends a heartbeat within the shortest election timeout, here at a time scale of 1.
inline constexpr std::chrono::milliseconds kSilenceOfDeposed{150};

class WireView {
 public:
  // With `has_driver_terms`, a driver reports its leader together with that leader's term.
  explicit WireView(bool has_driver_terms) : has_driver_terms_(has_driver_terms) {}

  // Returns the writes that the message shows to be in the leader's log.
  std::vector<node::Accepted> on_message(raft::NodeId node, const node::WireSeen& seen,
                                         raft::Time now = {});
  // Of the node's host, which knows what the driver has said.
  void on_status(const node::Status& polled);
  // A leader steps down without a message. If a newer term has reached it, and it has then sent
  // nothing for so long, it has most likely read that.
  void look_at_silence(raft::NodeId node, raft::Time now, raft::Duration patience);
  void on_exited(raft::NodeId node);
  void on_wiped(raft::NodeId node) { nodes_[node].server.shown.commit_index = 0; }
  // A write is on its way to the node. If that leads, the next new entry that it sends is taken for
  // the write's. A server need not append a write at once, or at all.
  void on_write(raft::NodeId node, const node::ClientRequest& request);
  void on_reply(raft::NodeId node, const node::ClientReply& reply);

  // Replaces what the driver cannot know.
  node::Status completed(node::Status status) const;
  // Whether it has had messages, and all of them.
  bool is_complete() const { return !has_gap_ && !counts_.empty(); }
  bool has_gap() const { return has_gap_; }
  // No acknowledged write has a higher index.
  raft::Index last_index_of_leader() const;
  // The proxy counts packets. This makes its totals count Raft's messages.
  void count_messages_in(proxy::Sums& totals) const;

 private:
  struct Node {
    replay::wire::Server server;
    bool driver_says_it_leads = false;
    raft::Time silent_since{};  // its last message, or the first arrival of a newer term
    bool may_have_lower_term =
        false;  // it has restarted, perhaps as a new member with an empty disk
    std::deque<node::Accepted> unsent;  // writes, as yet without an index
  };

  static void on_own_term(Node& node, std::uint64_t term);

  bool has_driver_terms_;
  bool has_gap_ = false;
  std::optional<std::string> group_;  // the first one that has spoken
  std::map<raft::NodeId, Node> nodes_;
  std::map<std::pair<proxy::MessageType, proxy::MessageKind>, proxy::Outcomes> counts_;
};

}  // namespace run
