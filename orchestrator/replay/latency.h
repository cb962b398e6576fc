// SPDX-License-Identifier: Apache-2.0
// The measure of latency. The console, the limits, the comparisons and the pages all read it.
//
// A client that waits sends nothing, so the requests that were sent say little about a stall
// (coordinated omission). So latency counts from the time at which an operation was due:
//
//   due        |   |   |   |   |   |   |
//   cluster   -------|  frozen  |----------
//   answered   .   .   |--------|      .        exact
//   waited                 |-----|              exact: it was sent once its client was free
//   unsent                     |-->             at least so long
//
// An operation without an answer has a lower bound and no upper one. So has a statistic that
// depends on it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "orchestrator/evidence/run_events.h"
#include "orchestrator/replay/incidents.h"
#include "orchestrator/replay/request_class.h"

namespace replay {

// One operation that was sent.
struct Timed {
  raft::Time due{};
  raft::Time sent{};
  raft::Time ended{};  // or the present time, if it is open
  bool is_answered = false;
  bool is_paced = false;  // it belongs to a workload with a rate
  RequestClass of;
  evidence::Where invoked{};
  std::string client{};
  std::uint64_t request = 0;

  raft::Duration latency() const { return ended - due; }
};

// Operations that were still waiting for a client at `until`.
struct Unsent {
  evidence::Arrivals due;
  raft::Time until{};
};

struct LatencyBounds {
  raft::Duration lower{};
  std::optional<raft::Duration> upper{};  // nothing: it may be any longer time
};

// The latencies of some operations.
class Distribution {
 public:
  std::uint64_t answered() const { return answered_.size(); }
  std::uint64_t unanswered() const { return unanswered_.size(); }
  std::uint64_t unsent() const { return share_of(all_unsent_); }
  std::uint64_t size() const { return answered() + unanswered() + unsent(); }
  bool is_paced() const { return is_paced_; }
  // The longest time from sending a request to its end.
  raft::Duration longest_request() const { return longest_request_; }

  // These need an operation. The percentile is by nearest rank: 0 is the minimum.
  LatencyBounds percentile(double percent) const;
  LatencyBounds mean() const;
  // The number of operations that surely took longer.
  std::uint64_t longer_than(raft::Duration time) const { return size() - at_most(time); }

 private:
  friend class Latencies;

  // A multiset of times. Equal ones share an entry, which bounds the memory of a long run.
  class Times {
   public:
    void add(raft::Duration time, std::uint64_t count = 1);
    void add(const Times& more);
    void sum_up();

    std::uint64_t size() const { return size_; }
    double sum() const { return sum_; }
    // Call sum_up() first.
    std::uint64_t at_most(raft::Duration time) const;

   private:
    using Entry = std::pair<raft::Duration, std::uint64_t>;

    void sort();

    std::vector<Entry> counts_;
    std::size_t sorted_ = 0;             // entries
    std::vector<std::uint64_t> totals_;  // up to each entry
    std::uint64_t size_ = 0;
    double sum_ = 0;
  };

  void add(const Timed& operation);
  void add(const Distribution& more);
  std::uint64_t at_most(raft::Duration time) const;
  std::uint64_t share_of(std::uint64_t unsent) const;

  Times answered_;
  Times unanswered_;
  raft::Duration longest_request_{};
  raft::Duration longest_{};
  bool is_paced_ = false;
  // Nobody has drawn the class of an unsent operation. So each class gets the same share of them
  // as of those that were sent.
  std::vector<Unsent> unsent_;
  std::uint64_t all_unsent_ = 0;
  std::uint64_t all_sent_ = 0;
};

// The classes to measure; an empty field selects any.
struct ClassSelector {
  std::string name{};  // "writes"
  std::string queue{};

  bool selects(const RequestClass& of) const;
};

class Latencies {
 public:
  // Only an operation that is kept can be left out by its time, or be named later.
  void keep(const Timed& operation) { kept_.push_back(operation); }
  void count(const Timed& operation) { counted_[operation.of].add(operation); }
  void add(const Unsent& operations) { unsent_.push_back(operations); }

  // Of the operations that came due within the interval, both ends included.
  Distribution of(const ClassSelector& selector, Interval due) const;
  // The slowest of those that were kept, and the first of the unbroken series around it in which
  // each took longer than `limit`. Nothing if none did.
  struct Stall {
    Timed first;
    Timed slowest;
  };
  std::optional<Stall> worst_stall(const ClassSelector& selector, Interval due,
                                   raft::Duration limit) const;
  // The classes that have an operation.
  std::vector<RequestClass> classes() const;

 private:
  std::vector<Timed> kept_;
  std::map<RequestClass, Distribution> counted_;
  std::vector<Unsent> unsent_;
};

// Whether the outcome is a reply of the cluster. A refused cas or an aborted transaction is one.
bool is_answer(const evidence::Operation& outcome);

}  // namespace replay
