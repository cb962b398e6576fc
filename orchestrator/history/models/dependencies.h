// SPDX-License-Identifier: Apache-2.0
// The order that the results of transactions imply. An edge from T1 to T2 means that T1 must come
// first. A history has an order if and only if its graph has no cycle (Adya 1999, section 4;
// Kingsbury and Alvaro 2020, section 3).
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "orchestrator/linearizability/history.h"

namespace linearizability {

// The reasons why T1 must come before T2. A set of them is a bit mask.
enum Dependency : std::uint8_t {
  kWriteWrite = 1,  // T2 wrote the version after T1's
  kWriteRead = 2,   // T2 read the version that T1 wrote
  kReadWrite = 4,   // T1 read a version older than T2's
  kRealTime = 8,    // T1 returned before T2 was called
};

class Dependencies {
 public:
  // The transactions are numbered from 0.
  explicit Dependencies(std::uint32_t transactions)
      : transactions_(transactions), nodes_(transactions) {}

  void add(std::uint32_t from, std::uint32_t to, Dependency dependency);

  // A hub shortens the edges from many transactions to many others: each one that enters it must
  // come before each other one that leaves it.
  std::uint32_t add_hub() { return nodes_++; }
  void leave_hub(std::uint32_t hub, std::uint32_t to);

  struct Interval {
    std::uint32_t transaction = 0;
    Timestamp call = 0;
    Timestamp ret = kNever;
  };
  void add_real_time(std::vector<Interval> intervals);

  struct Step {
    std::uint32_t transaction = 0;
    Dependency to_next{};  // from the last step to the first one
  };
  // A short cycle in which the first dependency is one of `first`, and the others are of `others`.
  // Empty if there is none. All edges must have been added.
  std::vector<Step> find_cycle(unsigned first, unsigned others);
  // A cycle in which no read-write dependency follows another, and none is of real time. Snapshot
  // isolation forbids exactly these (Cerone and Gotsman 2018).
  std::vector<Step> find_nonadjacent_cycle() const;
  // The transactions that lie on a cycle of any dependencies.
  std::vector<std::uint32_t> in_cycles();

 private:
  struct Edge {
    std::uint32_t from = 0;
    std::uint32_t to = 0;
    unsigned kind = 0;
  };
  // A node on a path from the first transaction. A hub has two of these states, see state_of().
  struct Reached {
    std::uint32_t search = 0;  // the search that reached it
    std::uint32_t edge = 0;    // by this edge
    std::uint32_t previous = 0;
  };

  void sort_edges();
  std::span<const Edge> edges_of(std::uint32_t node) const;
  std::vector<std::uint32_t> find_components(unsigned kinds) const;
  std::vector<Step> find_cycle_from(std::uint32_t start, unsigned first, unsigned others,
                                    const std::vector<std::uint32_t>& component);
  std::vector<Step> path_to(std::uint32_t state, std::uint32_t start) const;

  std::uint32_t transactions_;
  std::uint32_t nodes_;
  std::vector<Edge> edges_;           // sorted by `from` after sort_edges()
  std::vector<std::uint32_t> begin_;  // by node, into edges_
  std::vector<Reached> reached_;
  std::uint32_t searches_ = 0;
};

}  // namespace linearizability
