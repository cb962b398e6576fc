// SPDX-License-Identifier: Apache-2.0
// Decides when each of the user's test commands starts, by the rules of Antithesis's test
// templates. Commands are known by their places in the scenario's list. Pure.
#pragma once

#include <deque>
#include <optional>
#include <set>
#include <vector>

#include "orchestrator/scenario/tests.h"
#include "raft/random.h"
#include "raft/types.h"

namespace run {

class Composer {
 public:
  // A run has one template, one of its `first_` commands, and either one of its singletons or its
  // other drivers. Consecutive seeds take all combinations in turn.
  Composer(const std::vector<scenario::TestCommand>& commands, std::uint64_t seed);
  // So many consecutive seeds together run every combination.
  std::uint64_t turns() const { return turns_; }

  // Each of these stages begins when is_idle().
  void begin_first();
  void begin_drivers();
  void begin_last();
  // Each repeated command runs once more, and so sees what the last fault has done.
  void wind_down();

  // Call it until it returns nothing. The command then counts as running.
  std::optional<std::size_t> start_next(raft::Time now);
  void on_ended(std::size_t command);
  // Nothing runs, and the stage has nothing left to start.
  bool is_idle() const;
  std::optional<raft::Time> wake_at() const;

 private:
  using Commands = std::vector<std::size_t>;

  struct Turn {
    Commands members;  // of the template
    Commands first;
    Commands drivers;
  };
  // Commands that take turns. Only parallel drivers overlap within their lane.
  struct Lane {
    std::deque<std::size_t> upcoming{};
    Commands repeated{};  // they refill `upcoming`, in a new order each time
    std::multiset<std::size_t> running{};
    raft::Time ready_at{};
  };

  Commands with_role(Commands commands, scenario::TestRole role) const;
  std::vector<Commands> choices_of_drivers(const Commands& members) const;
  void add_lane(const Commands& commands, bool repeats);
  void refill(Lane& lane);
  bool has_room(const Lane& lane) const;
  raft::Duration draw_pause();

  std::vector<scenario::TestRole> roles_;
  std::uint64_t turns_ = 0;
  Turn turn_;
  raft::Random random_;
  std::size_t max_parallel_;
  std::vector<Lane> lanes_;
};

}  // namespace run
