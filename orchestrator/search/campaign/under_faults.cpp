// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/under_faults.h"

#include <algorithm>

namespace search {

void OperationsUnderFaults::on_fault(const evidence::FaultEvent& event) {
  const bool was_calm = in_force_.empty();
  if (const auto* started = std::get_if<evidence::FaultStarted>(&event.detail)) {
    if (started->traits().lasts()) in_force_.insert("fault " + started->id);
  } else if (const auto* ended = std::get_if<evidence::FaultEnded>(&event.detail)) {
    in_force_.erase("fault " + ended->id);
  } else if (const auto* killed = std::get_if<evidence::NodeKilled>(&event.detail)) {
    in_force_.insert(node::node_name(killed->node));
  } else if (const auto* ready = std::get_if<evidence::NodeReady>(&event.detail)) {
    in_force_.erase(node::node_name(ready->node));
  }
  if (was_calm != in_force_.empty()) changes_.push_back(event.at);
}

void OperationsUnderFaults::on_operation(const evidence::Operation& operation) {
  using Phase = evidence::Operation::Phase;
  if (operation.phase == Phase::invoke) return;
  const bool served =
      operation.phase == Phase::ok || operation.error == node::ClientError::mismatch;
  uncounted_.push_back({operation.at, served});
}

OperationsUnderFaults::Counts OperationsUnderFaults::counts() const {
  Counts all = counted_;
  for (const Outcome& outcome : uncounted_) {
    if ((std::ranges::upper_bound(changes_, outcome.at) - changes_.begin()) % 2 == 0) continue;
    ++all.ended;
    if (outcome.served) ++all.succeeded;
  }
  return all;
}

void OperationsUnderFaults::on_caught_up() {
  counted_ = counts();
  uncounted_.clear();
}

}  // namespace search
