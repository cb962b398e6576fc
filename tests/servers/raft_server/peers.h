// SPDX-License-Identifier: Apache-2.0
// The connections to the other servers. A server sends its requests and its replies on a connection
// that it has opened, and only reads from those that it has accepted. Messages are lost when their
// connection breaks; Raft repeats what matters.
#pragma once

#include <deque>
#include <map>

#include "raft/types.h"
#include "tests/servers/raft_server/connection.h"

namespace raft_server {

inline constexpr std::uint16_t kPeerPort = 7000;

class Peers {
 public:
  // The last byte of each server's address is its number, and the others are those of `own`.
  explicit Peers(Address own);

  void queue(raft::NodeId to, std::string frame);
  // Connects where a frame waits, and writes.
  void flush(raft::Time now);
  // When flush() has work that no descriptor announces.
  std::optional<raft::Time> wake_at() const;
  void watch(Poll& poll) const;
  std::vector<std::string> receive(const Poll& poll);

 private:
  struct Link {
    std::optional<Connection> connection;
    std::vector<std::string> waiting;  // for the next flush with a connection
    raft::Time connect_at{};           // the earliest time of the next attempt
    raft::Time give_up_at{};           // if the handshake has not ended by then
  };

  void flush_link(raft::NodeId to, Link& link, raft::Time now) const;

  Address network_;
  Listener listener_;
  std::map<raft::NodeId, Link> outgoing_;
  std::map<Address, std::deque<Connection>> incoming_;  // the oldest first
};

}  // namespace raft_server
