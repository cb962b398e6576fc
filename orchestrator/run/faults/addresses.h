// SPDX-License-Identifier: Apache-2.0
// Decides the nodes' addresses and the records of their names.
//
// n2 begins at 10.77.0.2, and each move takes it to the next subnet: 10.77.1.2, 10.77.2.2. A move
// takes effect when the node starts again.
#pragma once

#include <map>
#include <vector>

#include "node/protocol/address_book.h"

namespace run {

class Addresses {
 public:
  Addresses(bool is_dynamic, bool has_remote_drivers);

  const node::AddressBook& book() const { return book_; }
  void plan_move(raft::NodeId node);
  // Each node gets the address of the next one.
  void plan_swap(const std::vector<raft::NodeId>& nodes);
  // Returns whether it has moved.
  bool on_started(raft::NodeId node);
  void on_exited(raft::NodeId node);
  void set_faults(raft::NodeId node, node::BrokenResolver resolver, node::WrongRecord name);

 private:
  struct Node {
    std::uint32_t next_ip = 0;  // 0: it stays
    std::uint32_t moves = 0;
    node::RecordState record = node::RecordState::current;
    bool is_up = false;
    bool has_moved = false;  // since it last ran
  };
  void move(raft::NodeId node);
  void update_record(raft::NodeId node);

  node::AddressBook book_;
  std::map<raft::NodeId, Node> nodes_;
};

}  // namespace run
