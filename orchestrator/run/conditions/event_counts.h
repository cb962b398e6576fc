// SPDX-License-Identifier: Apache-2.0
// How often each node has logged the events that steps wait for.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <tuple>

#include "node/protocol/protocol.h"
#include "orchestrator/scenario/conditions.h"

namespace run {

class EventCounts {
 public:
  // The events that match this condition count from now on.
  void watch(const scenario::EventCondition& condition) { counts_[selector_of(condition)]; }
  // Returns whether its text has a new pattern.
  bool on_logged(raft::NodeId node, const node::Logged& logged);
  // Precondition: the condition is watched.
  std::uint64_t of(const scenario::EventCondition& condition, raft::NodeId node) const;

 private:
  using Selector = std::tuple<std::string, std::string, bool>;
  static Selector selector_of(const scenario::EventCondition& condition) {
    return {condition.type, condition.text, condition.is_new};
  }

  std::map<Selector, std::map<raft::NodeId, std::uint64_t>> counts_;
  std::set<std::string> patterns_;  // of the texts so far
};

}  // namespace run
