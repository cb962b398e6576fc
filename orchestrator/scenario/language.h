// SPDX-License-Identifier: Apache-2.0
// The scenario language: its keys, their values and the rules between them. Reader, writer,
// JSON Schema and reference all use this description. CONTRIBUTING.md says how to add a key.
#pragma once

#include "orchestrator/scenario/form.h"
#include "orchestrator/scenario/scenario.h"

namespace scenario {

// Every duration is multiplied by the factor, up to its limit, and every rate divided by it.
Scenario stretched(const Scenario& scenario, unsigned factor);
// `tree` is what the writer made of `original`, perhaps with other times.
Scenario reread(const YamlNode& tree, const Scenario& original, unsigned factor);

Value scenario_value(Scenario& field);  // a whole file
Value cluster_value(ClusterSpec& field);
Value step_value(Step& field);
Value steps_value(std::vector<Step>& field);  // steps without weights
void fault_fields(Form& f, FaultStep& field);
std::string_view name_of(const FaultStep& step);  // the value of its key `fault`
void link_fields(Form& f, LinkSelector& link);
void partition_fields(Form& f, PartitionFault& field);
void partition_parameters(Form& f, proxy::Partition& field);
void power_loss_fields(Form& f, KillFault& field);
void corrupt_file_fields(Form& f, node::CorruptFile& field);
void swizzle_fields(Form& f, SwizzleFault& field);
// Whether the id of the partition can be a target.
bool has_named_nodes(const PartitionFault& partition);
void condition_fields(Form& f, Condition& field);
// A condition that is judged once, under the key `name`.
Value condition_value(const std::string& name, Condition& field);
std::vector<Alternative> block_actions(Step& field);
std::vector<Alternative> client_actions(Step& field);
std::vector<Alternative> operator_actions(Step& field);
// The key `client`, which names a clerk of an earlier step.
void known_clerk_field(Form& f, std::string& field);
void set_fields(Form& f, SetStep& field);
Value thresholds_value(Thresholds& field);
Value resource_limits(std::vector<ResourceLimit>& field, bool in_bytes);

inline constexpr std::size_t kLongestKey = 1'000;  // of the store, in characters

// Every key of the language, map by map.
Listing all_words();

}  // namespace scenario
