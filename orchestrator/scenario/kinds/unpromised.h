// SPDX-License-Identifier: Apache-2.0
// What the weaker promises of a kind rule out for a scenario. The reader, the steps and the summary
// of a suite all ask here. Pure.
#pragma once

#include <string_view>

#include "node/protocol/terms.h"
#include "orchestrator/catalog/points.h"
#include "orchestrator/scenario/form.h"

namespace scenario {

// Whether a system on these terms must keep the rule whose situation this is.
bool is_promised(checks::Point point, const node::Terms& terms);

// Reports each point and step of the scenario that its kind, by what it declares, never gets to.
void refuse_unpromised(const YamlNode& file, const Scenario& scenario, Reading& reading);

// Whether the workload must write to keys that it never overwrites: the kind's reads may be stale,
// it promises to survive a failover, and nothing but the final reads can show that it does not.
bool keeps_some_puts(const Scenario& scenario);

// What has happened in the run, whatever the scenario's other steps might have done.
struct UnmetStep {
  bool is_answered = false;           // its own request got a reply
  bool may_have_failed_over = false;  // since the first step
  bool is_unsettled = false;          // a node is cut off from the writes, or was so a moment ago
  bool has_lost_power = false;
};

// Why the kind need not meet the step's expectation; empty if it must. The checks still judge what
// the clients saw, by the kind's weaker model.
//
// Example: n1 acknowledges a write and is cut off. The scenario expects n2 to deny its vote to n3,
// which has missed that write. With `survives: []`, n2 may have missed it too. But as long as n1
// leads, a client must still read that write. And no lost write explains a missed limit on
// messages.
std::string_view why_unpromised(const Scenario& scenario, const Step& step, UnmetStep unmet);

}  // namespace scenario
