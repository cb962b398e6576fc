// SPDX-License-Identifier: Apache-2.0
// Rewrites a scenario of the guide, or an experiment, for a server that cannot play it as it
// stands. The run's folder has the result.
#pragma once

#include "orchestrator/scenario/scenario.h"
#include "orchestrator/scenario/yaml_tree.h"

namespace scenario {

// Whether it is written for three nodes, and the server always has five.
bool needs_twins(const Scenario& scenario);

// n4 shares the faults of n2, and n5 those of n3. Any two of the groups {n1}, {n2, n4} and {n3, n5}
// are a majority, and no group is one alone, so the scenario's quorums stay what they were.
//
//   {fault: kill, target: [n1, n2]}   ->   {fault: kill, target: [n1, n2, n4]}
//   agree: {nodes: 2}                 ->   agree: {nodes: 3}
//
// A twin may win an election that was meant for its model. So expectations become premises, and
// only the checks and the clients' answers can fail the run.
void add_twins(YamlNode& file);

// Whether the server has no `wire`, so that nothing shows who has an entry.
bool needs_plain_writes(const Scenario& scenario);

// `agree` and `start` become writes of clients, with a pause in which the entries can spread. A
// wait for a message becomes two election timeouts. Steps that need more, such as a fault on one
// type of message, stay, and the kind refuses them.
void use_plain_writes(YamlNode& file);

// Whether it holds a server to the speed that the labs ask for. Raft does not: a leader may keep
// its entries until the next heartbeat.
bool times_a_server(const Scenario& scenario);
// Of the expectations among its steps.
void make_premises(YamlNode& file);

}  // namespace scenario
