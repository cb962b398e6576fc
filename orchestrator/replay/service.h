// SPDX-License-Identifier: Apache-2.0
// What the clients of a workload got for their requests. Only a success is service. A refused cas
// or lock is neither service nor its lack, and a driver answers the poll of a watch by itself.
#pragma once

#include <array>
#include <functional>
#include <span>
#include <vector>

#include "orchestrator/replay/incidents.h"

namespace replay {

class Service {
 public:
  enum Requests : std::uint8_t { kAny, kWrites, kReads };

  // A failed operation, or a success together with the quick successes that followed it.
  struct Outcome : Interval {
    raft::Time last{};  // the end of the last of these
    std::uint64_t successes = 0;
    std::uint64_t attempts = 1;
    raft::NodeId node{};  // of the latest attempt
    evidence::Where where{};
  };
  // A time in which clients kept asking, and none succeeded.
  struct Gap : Interval {
    raft::Duration waited{};  // without the times in which no client asked
    std::uint64_t failures = 0;
    evidence::Where where{};  // of its last operation
  };

  void on_operation(const evidence::Operation& event);
  // The cluster served a request whose client had given up: it is slow or overloaded, but not down.
  void on_late_answer(raft::Time at) { late_answers_.push_back(at); }
  const std::vector<raft::Time>& late_answers() const { return late_answers_; }

  // In the order of their ends, from the first one that ends after `from`.
  std::span<const Outcome> outcomes(Requests requests, raft::Time from = {}) const;
  // The wait of an operation counts only if `is_fair`. A pause of up to `max_pause` between two
  // failures counts too, or a cluster that fails each request at once would have no outage.
  std::vector<Gap> gaps(Requests requests, Interval within, raft::Duration max_pause,
                        const std::function<bool(const Outcome&)>& is_fair) const;

 private:
  struct Open {
    raft::Time since{};
    Requests requests = kAny;
  };
  void add(std::vector<Outcome>& series, const Outcome& outcome);

  std::vector<Open> open_;  // by the number of the client
  std::array<std::vector<Outcome>, 3> series_;
  std::vector<raft::Time> late_answers_;
};

}  // namespace replay
