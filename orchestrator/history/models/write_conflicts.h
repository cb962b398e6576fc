// SPDX-License-Identifier: Apache-2.0
// Under snapshot isolation, two transactions that write the same key are never concurrent: the
// first committer wins (Berenson et al. 1995, section 4.2). Reads show the order of most appends.
// For those that no read returned, some order must exist, and this searches for one.
//
// Each transaction is a begin and a commit. A history satisfies snapshot isolation if and only if
// these events have an order in which (Adya 1999, section 4.3):
//   a transaction begins after the commits that it read or overwrote,
//   it begins before the commits that it missed,
//   and of two writers of a key, one commits before the other begins.
//
//   T1 and T2 read x = [9], and both append to x        no order: each begins before the other
//   commits T1 reads x = [9] and appends, T2 only appends       T1 first
#pragma once

#include <cstdint>
#include <vector>

namespace linearizability {

class WriteConflicts {
 public:
  using Event = std::uint32_t;
  static Event begin_of(std::uint32_t transaction) { return 2 * transaction; }
  static Event commit_of(std::uint32_t transaction) { return 2 * transaction + 1; }

  // The transactions are numbered from 0. Further numbers may stand for points in between.
  explicit WriteConflicts(std::uint32_t transactions);
  void order(Event earlier, Event later) { earlier_.at(later).push_back(earlier); }
  // These transactions write one key, in an unknown order.
  void add_writers(const std::vector<std::uint32_t>& transactions);

  struct Outcome {
    bool is_decided = true;                  // false: the budget ran out
    std::vector<std::uint32_t> in_conflict;  // empty if an order exists
  };
  // Precondition: the orders that were given have no cycle.
  Outcome search();

 private:
  struct Pair {
    std::uint32_t first = 0;
    std::uint32_t second = 0;
  };
  struct Choice : Pair {
    bool is_reversed = false;
    std::vector<std::size_t> refuted_by{};  // the choices that rule out the first order
    std::vector<std::uint32_t> involved{};  // the transactions of that proof
  };
  // What one attempt to order all events has found.
  struct Attempt {
    std::vector<std::size_t> cycle;  // the choices on it
    bool overlaps = false;
    Pair pair;
  };

  Attempt attempt();
  bool open(Event event, std::vector<std::uint32_t>& open_writers, Pair& overlap) const;
  std::vector<std::size_t> choices_on(const std::vector<Event>& cycle) const;
  void push(Choice choice);
  Choice pop();

  std::vector<std::vector<Event>> earlier_;       // by event
  std::vector<std::vector<std::uint32_t>> keys_;  // by transaction; only those of add_writers()
  std::uint32_t key_count_ = 0;
  std::vector<Choice> choices_;
  std::uint64_t work_ = 0;
};

}  // namespace linearizability
