// SPDX-License-Identifier: Apache-2.0
// Scenarios that speak of Raft's roles, terms and entries. On an unmodified server these words are
// answered from its decoded messages, and carried out through its clock, its connections and its
// driver.
#pragma once

#include "orchestrator/scenario/scenario.h"

namespace scenario {

// Whether the condition is such a word.
bool asks_about_raft(const Condition* condition);
// Whether the nodes are such servers, and the scenario has such a word.
bool is_steered_by_wire(const Scenario& scenario);

// Whether they are servers without `wire`, and the scenario controls their timers. squall then
// sees only who leads, so each of its steps is a premise.
bool is_steered_by_status(const Scenario& scenario);

// Whether a run can miss the situation that the scenario tests.
bool has_premise(const Scenario& scenario);

// Whether it is a server on which squall can carry out `elect` and `freeze_timers`.
bool has_steerable_timers(const NodeKind& kind);
// Whether squall may change the rates of the clocks for that. If not, it only loses messages.
bool is_steered_by_clock(const Scenario& scenario);
// Whether it is one of these two.
bool controls_timers(const Step& step);

}  // namespace scenario
