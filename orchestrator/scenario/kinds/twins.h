// SPDX-License-Identifier: Apache-2.0
// Lets a server that always has five nodes play a scenario of the guide that is written for three.
// n4 shares the faults of n2, and n5 those of n3. Any two of the groups {n1}, {n2, n4} and {n3, n5}
// are a majority, and no group is one alone, so the scenario's quorums stay what they were.
//
//   {fault: kill, target: [n1, n2]}   ->   {fault: kill, target: [n1, n2, n4]}
//   agree: {nodes: 2}                 ->   agree: {nodes: 3}
#pragma once

#include "orchestrator/scenario/scenario.h"
#include "orchestrator/scenario/yaml_tree.h"

namespace scenario {

bool needs_twins(const Scenario& scenario);

// A twin may win an election that was meant for its model. So expectations become premises, and
// only the checks and the clients' answers can fail the run.
void add_twins(YamlNode& file);

}  // namespace scenario
