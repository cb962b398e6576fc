// SPDX-License-Identifier: Apache-2.0
// The roles, terms and logs of unmodified servers, as their messages and their drivers show them.
// It gives the steps and conditions the status that squall's own nodes report by themselves.
//
// This is a best guess for steering a run, and no check reads it. The checks have the bounds of
// replay/wire/, which hold whatever a server has read or sent so far.
#pragma once

#include <map>
#include <optional>

#include "node/protocol/protocol.h"
#include "node/protocol/wire_message.h"
#include "proxy/sums.h"

namespace run {

class WireView {
 public:
  // With `has_driver_terms`, a driver reports its leader together with that leader's term.
  explicit WireView(bool has_driver_terms) : has_driver_terms_(has_driver_terms) {}

  void on_message(raft::NodeId node, const node::WireSeen& seen);
  // Of the node's host, which knows what the driver has said.
  void on_status(const node::Status& polled);
  void on_exited(raft::NodeId node);
  // A write is on its way to the node. Returns the entry that it will get if the node leads.
  std::optional<node::Accepted> on_write(raft::NodeId node, const node::ClientRequest& request);

  // Replaces what the driver cannot know.
  node::Status completed(node::Status status) const;
  // Whether it has had messages, and all of them.
  bool is_complete() const { return !has_gap_ && !counts_.empty(); }
  // No acknowledged write has a higher index.
  raft::Index last_index_of_leader() const;
  // The proxy counts packets. This makes its totals count Raft's messages.
  void count_messages_in(proxy::Sums& totals) const;

 private:
  struct Server {
    raft::Role role = raft::Role::follower;
    raft::Term term;
    raft::NodeId leader;
    raft::NodeId voted_for;
    raft::Index last_index;
    raft::Term last_term;
    raft::Index matched;         // with the log of this term's leader
    raft::Index promised_index;  // of the last write that it has got in this term
    raft::Term offered_term;     // of the last entry that has reached it
    raft::Index offered_index;   // of that entry
    raft::Index offered_commit;
    raft::Index commit_index;
    bool driver_says_it_leads = false;

    void enter(raft::Term newer);
    void on_sent(raft::NodeId self, const node::WireMessage& type, const node::WireSeen& seen);
    void on_received(const node::WireMessage& type, const node::WireSeen& seen);
  };

  bool has_driver_terms_;
  bool has_gap_ = false;
  std::optional<std::string> group_;  // the first one that has spoken
  std::map<raft::NodeId, Server> servers_;
  std::map<std::pair<proxy::MessageType, proxy::MessageKind>, proxy::Outcomes> counts_;
};

}  // namespace run
