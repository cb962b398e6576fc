// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string>

#include <fmt/format.h>

#include "orchestrator/run/steps/running_step.h"
#include "orchestrator/scenario/kinds/kinds.h"

namespace run {

// Waits until every participant has confirmed the start or the end of a fault. An empty id means
// all faults.
class ConfirmationWait {
 public:
  ConfirmationWait(std::string id, const RunContext& context)
      : id_(std::move(id)),
        timeout_(confirm_timeout_for(context.scenario())),
        deadline_(context.now() + timeout_) {}

  // Returns true when the wait is over; `outcome` is set if it timed out.
  bool is_over(const RunContext& context, std::optional<StepResult>& outcome) const {
    if (context.faults().is_settled(id_)) return true;
    if (context.now() < deadline_) return false;
    // For a server, it is squall's own host that confirms.
    const bool is_server =
        scenario::kind_of(context.scenario().cluster.settings).speaks.sends_packets;
    const auto about = is_server ? Expectation::About::scenario : Expectation::About::time;
    outcome = StepResult{false,
                         fmt::format("the fault{} changes within {}", id_.empty() ? "" : " " + id_,
                                     scenario::duration_text(timeout_)),
                         "not every node has confirmed it", about};
    return true;
  }
  raft::Time deadline() const { return deadline_; }

 private:
  // A single process of a server confirms once it has ended, or is ready again.
  static raft::Duration confirm_timeout_for(const scenario::Scenario& scenario) {
    const scenario::NodeKind& kind = scenario::kind_of(scenario.cluster.settings);
    if (kind.server().spec.processes.front().name.empty()) return kConfirmPatience;
    return kConfirmPatience + kind.process().stop_timeout + 2 * kind.server().spec.ready_timeout;
  }

  std::string id_;
  raft::Duration timeout_;
  raft::Time deadline_;
};

}  // namespace run
