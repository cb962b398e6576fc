// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/faults/addresses.h"

#include <utility>

#include "raft/assert.h"

namespace run {

Addresses::Addresses(bool is_dynamic, bool has_remote_drivers) {
  book_.is_dynamic = is_dynamic;
  book_.has_remote_drivers = has_remote_drivers;
}

void Addresses::plan_move(raft::NodeId node) {
  constexpr std::uint32_t kSubnets = 254;  // the last one has the name server
  Node& moving = nodes_[node];
  do {
    moving.next_ip = node::ip_of(node) | (moving.moves++ % kSubnets + 1) << 8;
  } while (book_.owner_of(moving.next_ip) != raft::NodeId{});
  book_.of(node).hands_over = false;
}

void Addresses::plan_swap(const std::vector<raft::NodeId>& nodes) {
  if (nodes.size() == 1) return plan_move(nodes.front());
  for (const raft::NodeId node : nodes) {
    if (nodes_[node].next_ip == 0) nodes_[node].next_ip = book_.of(node).ip;
    book_.of(node).hands_over = true;
  }
  for (std::size_t i = 1; i < nodes.size(); ++i)
    std::swap(nodes_[nodes[i - 1]].next_ip, nodes_[nodes[i]].next_ip);
}

// All nodes of a swap move with the first one, which needs their addresses for its command.
void Addresses::move(raft::NodeId node) {
  while (nodes_[node].next_ip != 0) {
    const std::uint32_t next = std::exchange(nodes_[node].next_ip, 0);
    const raft::NodeId displaced = book_.owner_of(next);
    for (const raft::NodeId leaving : {displaced, node}) {
      node::AddressBook::Entry& entry = book_.of(leaving);
      if (entry.ip != 0) entry.previous_ip = std::exchange(entry.ip, 0);
    }
    book_.of(node).ip = next;
    nodes_[node].has_moved = true;
    node = displaced;
  }
}

bool Addresses::on_started(raft::NodeId node) {
  nodes_[node].is_up = true;
  move(node);
  RAFT_ASSERT(book_.owner_of(book_.of(node).ip) == node);
  update_record(node);
  return std::exchange(nodes_[node].has_moved, false);
}

void Addresses::on_exited(raft::NodeId node) {
  nodes_[node].is_up = false;
  update_record(node);
}

void Addresses::set_faults(raft::NodeId node, node::BrokenResolver resolver,
                           node::WrongRecord name) {
  book_.of(node).lookups = resolver.lookups;
  nodes_[node].record = name.record;
  update_record(node);
}

void Addresses::update_record(raft::NodeId node) {
  using State = node::RecordState;
  const Node& named = nodes_[node];
  node::AddressBook::Entry& entry = book_.of(node);
  const std::uint32_t current = entry.ip != 0 ? entry.ip : entry.previous_ip;
  const bool is_missing =
      named.record == State::missing || (named.record == State::missing_while_down && !named.is_up);
  if (named.record != State::stale) entry.record = is_missing ? 0 : current;
  entry.has_wrong_record = entry.record != current;
}

}  // namespace run
