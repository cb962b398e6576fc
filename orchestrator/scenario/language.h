// SPDX-License-Identifier: Apache-2.0
// The scenario language: its keys, their values and the rules between them. Reader, writer and
// reference page all use this description. To add a key, add its line here and its row in
// docs/scenarios.md.
#pragma once

#include "orchestrator/scenario/form.h"
#include "orchestrator/scenario/scenario.h"

namespace scenario {

Value scenario_value(Scenario& field);  // a whole file
Value cluster_value(ClusterSpec& field);
Value step_value(Step& field);
void fault_fields(Form& f, FaultStep& field);
void link_fields(Form& f, LinkSelector& link);
void partition_fields(Form& f, PartitionFault& field);
void partition_parameters(Form& f, proxy::Partition& field);
void swizzle_fields(Form& f, SwizzleFault& field);
// Whether the id of the partition can be a target.
bool has_named_nodes(const PartitionFault& partition);
void condition_fields(Form& f, Condition& field);

// Every key of the language, map by map.
std::vector<Word> all_words();

}  // namespace scenario
