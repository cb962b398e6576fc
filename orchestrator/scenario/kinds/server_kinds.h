// SPDX-License-Identifier: Apache-2.0
// The part of a kind file that describes an unmodified server. docs/reference/kinds.md explains it.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>

#include "orchestrator/scenario/form.h"
#include "orchestrator/scenario/kinds/kind.h"
#include "proxy/wire/result.h"

namespace scenario {

void server_fields(Form& f, NodeKind& kind);
void caveat_fields(Form& f, NodeKind& kind);  // any kind may have them

// Empty for a kind without the key `processes`.
NodeKind::Words process_names(const NodeKind& kind);
// Whether the cluster is bootstrapped by a command that runs only once in a run.
bool is_bootstrapped_once(const NodeKind& kind);

// The words NAME=VALUE in the text after the colon.
NodeKind::Words assignments_in(std::string_view text);
// Applies the text after the colon in `etcd:/opt/etcd --unsafe-no-fsync READS=serializable`. Its
// first word may be another binary; NAME=VALUE sets the environment; other words are added to the
// command. Returns the text with an absolute path for that binary, seen from `beside`.
squall::Result<std::string> vary_server(NodeKind& kind, std::string_view text,
                                        const std::filesystem::path& beside);
// The source of the kind with this binary, and all its flags and variables.
std::string source_with_binary(const NodeKind& kind, const std::string& binary);

// The caveats of the scenario's kinds for the faults that it has, a sentence each.
// With `has_begun`, only those of the faults that it accepts.
std::vector<std::string> caveats_for(const Scenario& scenario,
                                     const std::function<bool(const FaultStep&)>& has_begun = {});

// A sentence on what no check judges without a driver; empty if the scenario's kinds have one.
std::string unchecked_without_driver(const Scenario& scenario);

// Refuses the key unless the nodes of the scenario that is being read have their own network.
void check_own_network(Form& f, std::string_view key, std::string_view shown);
// The key `process` of a fault.
void process_field(Form& f, std::string& process);

}  // namespace scenario
