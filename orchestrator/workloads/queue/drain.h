// SPDX-License-Identifier: Apache-2.0
// After the faults, one client empties each queue, and then asks every node for its replica.
#pragma once

#include <deque>
#include <map>

#include "orchestrator/workloads/workload.h"

namespace workloads::queue {

// An empty fetch proves nothing, because a message may be waiting for its ack. A queue is drained
// when it has stayed empty for so many ack timeouts.
inline constexpr int kQuietTimeouts = 3;
inline constexpr int kQuietTimeoutsIfOwed = 15;

using Positions = std::map<std::string, std::int64_t>;       // by the ids of messages
using Replicas = std::map<raft::NodeId, node::ReplyFields>;  // of the nodes that have answered

// Each node with a replica has the same members, and those are the nodes with a replica.
bool have_equal_members(const Replicas& replicas);
// Whether they are as a confirmed `scale`, `remove_peer` or `add_peer` has left them.
bool have_members_of(const node::RequestFields& change, const Replicas& replicas);
// Of the nodes that have a replica. A driver that names no members tells that by its digest.
std::vector<std::string> digests_of(const Replicas& replicas);
bool have_equal_content(const Replicas& replicas);

class Drain {
 public:
  Drain(raft::Duration ack_timeout, unsigned nodes) : ack_timeout_(ack_timeout), nodes_(nodes) {}

  // It waits longer while one of `owed` has not come.
  void add(std::string name, Positions owed, node::RequestFields last_resize);

  std::optional<OperationGenerator::Call> next() const;
  // Returns the pause before the next request.
  raft::Duration on_end(const evidence::Operation& end);

 private:
  struct Queue {
    std::string name;
    Positions owed;
    node::RequestFields last_resize;
    // A queue that the cluster has lost is created again, so that its messages count as lost.
    node::OpKind next = node::OpKind::create_queue;
    std::optional<raft::Time> empty_since{};
    std::vector<node::QueueDelivery> fetched{};
    raft::NodeId node{};  // for an ack or an inspection
    Replicas replicas{};
    int rounds = 0;  // of inspections
  };
  enum class Turn : std::uint8_t { goes_on, passes, was_last };

  Turn on_fetch(Queue& queue, const evidence::Operation& end) const;
  Turn on_inspection(Queue& queue, const evidence::Operation& end) const;

  raft::Duration ack_timeout_;
  unsigned nodes_;
  std::deque<Queue> queues_;  // the first has its turn
};

}  // namespace workloads::queue
