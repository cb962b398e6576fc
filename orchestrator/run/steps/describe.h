// SPDX-License-Identifier: Apache-2.0
// Steps, targets and nodes in a few words each, for the console and the evidence.
#pragma once

#include <string>
#include <vector>

#include "orchestrator/scenario/scenario.h"

namespace run {

std::string describe(const std::vector<raft::NodeId>& nodes);    // "n1 n4"; "no node" if empty
std::string describe(const raft::Configuration& configuration);  // "voters n1 n2, learners n3"
std::string describe(const scenario::Target& target);            // as in the scenario: "leader+1"
std::string describe(const proxy::Selection& selection);         // "term 4, next 1"; no types
std::string describe(const proxy::Fault& fault);                 // "latency 80ms, jitter 40ms"
std::string describe(const node::MachineFault& fault);           // "rate 1.1, jump -2s"
std::string describe(const scenario::Condition& condition);      // "no connected node leads"
std::string describe(const scenario::OperationStep& step);
std::string describe(const scenario::Step& step);  // "cut it off: partition ..."

// Whether the error's name would mislead: `not_leader` stands for each refusal of a foreign kind.
bool hides_reason(node::ClientError error, const scenario::Scenario& scenario);

}  // namespace run
