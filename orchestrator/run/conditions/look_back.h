// SPDX-License-Identifier: Apache-2.0
// A `wait_for` on a message or an event also sees those since the step before it began. Otherwise
// it would miss what that step has caused:
//
//   - restart: n3                                           the leader sends its snapshot in here
//   - wait_for: {message: {messages: [install_snapshot]}}
//
// A `sleep` or a `wait_for` causes nothing, so it is not looked into. Nor does a `when` look back,
// since it aims its step at a moment.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "orchestrator/run/conditions/conditions.h"
#include "orchestrator/scenario/scenario.h"

namespace run {

// The condition that looks back at the first of these steps; null if there is none. The steps in
// between take no time.
const scenario::Condition* condition_looking_back(std::span<const scenario::Step> steps);

class LookBack {
 public:
  // Call it when the earlier step begins to act.
  void begin(const scenario::Condition& condition, RunContext& context);
  // Adds what has happened since to a condition whose own step begins.
  void apply(BoundCondition& bound);

 private:
  using Link = std::pair<std::optional<raft::NodeId>, std::optional<raft::NodeId>>;
  struct Watched {
    bool has_begun = false;
    std::map<raft::NodeId, std::uint64_t> events_before;
    // The earlier step may yet decide whom a target means, so each node has a watch of its own.
    std::map<Link, std::uint64_t> watches;
  };

  std::map<const scenario::Condition*, Watched> watched_;
};

}  // namespace run
