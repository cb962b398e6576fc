// SPDX-License-Identifier: Apache-2.0
// Finds and reads node kinds (kind_files.cpp), says what those of a scenario offer
// (scenario_kinds.cpp), and holds it against them (kind_needs.cpp, kind_settings.cpp).
#pragma once

#include <filesystem>

#include "node/protocol/terms.h"
#include "orchestrator/scenario/form.h"
#include "orchestrator/scenario/kinds/capabilities.h"

namespace scenario {

// Null unless the step is a fault of this type.
template <class Fault>
const Fault* fault_in(const Step& step) {
  const auto* fault = std::get_if<FaultStep>(&step.action);
  return fault != nullptr ? std::get_if<Fault>(&fault->fault) : nullptr;
}

// squall-node. Its file is compiled in.
const NodeKind& default_kind();
const NodeKind& kind_of(const NodeSettings& settings);
// The kinds that run in the scenario, each once.
std::vector<const NodeKind*> kinds_of(const Scenario& scenario);
std::filesystem::path shipped_folder();
std::vector<std::string> shipped_kinds();
// The folders in which the programs of a server are looked up after PATH.
std::vector<std::filesystem::path> extra_program_folders();

// `source` is the name of a shipped kind, or the path of a file: seen from `beside`, or else from
// the working directory. For a server, a colon and changes may follow (server_kinds.h). An error
// without a file is about `source` itself.
std::variant<NodeKind, Errors> find_kind(const std::string& source,
                                         const std::filesystem::path& beside = {});
// The source of a server with one more word after its colon.
std::string source_with(const std::string& source, const std::string& word);
// The keys of a kind file. Which of them there are depends on `k.speaks`.
void kind_fields(Form& f, NodeKind& k);
bool runs_in_simulator(const NodeKind& kind);
// Whether the kind's processes know nothing of squall's time. A supervisor then gives them their
// clock, and in the simulator it runs their threads.
bool is_scheduled(const NodeKind& kind);

// Whether the first word of a command is a file, or the name of one in PATH or the extra folders.
bool is_program(const std::string& name);
// Why the kind cannot run on this machine, or in the simulator; empty if nothing says so.
std::string why_unavailable(const NodeKind& kind, bool simulated);
Value kind_value(OptionalKind& field);
// The keys of `cluster` that a kind may understand or ignore.
std::vector<std::string> kind_settings();

// The evidence that all kinds of the scenario offer, with "store" and "sessions" if all have them.
std::vector<std::string> offered_by(const Scenario& scenario);
// Whether all of its kinds have the capability.
bool offers(const Scenario& scenario, const Capability& capability);
// Whether its nodes log their roles, its driver names the leader, or it has passed a survey of its
// wire.
bool reports_roles(const NodeKind& kind);
// Whether only the Raft messages can show who leads, provided that they can be decoded.
bool has_roles_only_on_wire(const Scenario& scenario);
// Whether the run relies on that, and so makes no guess.
bool finds_leader_on_wire(const Scenario& scenario);

// The number of nodes with which the kind runs, if that many are wanted.
unsigned size_for(const NodeKind& kind, unsigned wanted);
// The size at which the scenario must be read again, since its kind cannot have the present one.
// None if it needs no other, or if its point allows none.
std::optional<unsigned> other_size_for(const YamlNode& file, const Scenario& scenario);
// Whether its kind has no disk, and its kills only steer the cluster to a point that needs none.
bool stands_by_for_kills(const Scenario& scenario);

// The promises by which a run of the scenario is judged.
node::Terms terms_of(const Scenario& scenario);
// Whether a step moves a node, or is a fault of names.
bool has_dynamic_addresses(const Scenario& scenario);
bool has_scheduled_kind(const Scenario& scenario);
// Whether a clock fault names the node, or has a target that only the run decides.
bool may_get_wrong_clock(const Scenario& scenario, raft::NodeId node);
// Whether squall learns who leads: by the kinds' reports, from their drivers, or on the wire.
bool knows_leader(const Scenario& scenario);
// The entries after which its nodes take a snapshot; 0: never.
std::uint64_t snapshot_threshold_of(const Scenario& scenario);
// Whether the setting says how many entries the nodes keep behind a snapshot.
bool has_known_trailing_entries(const Scenario& scenario);
// Such a server draws the rest of its election timeout itself.
bool takes_only_min_timeout(const NodeKind& kind);
// The shortest one with which the kind runs, if it is given this one.
Duration real_election_timeout(const NodeKind& kind, Duration given);
// Whether the kinds have all that a step with `if_supported` needs.
bool supports(const Scenario& scenario, const Step& step);
// Whether each attempt of a client needs a number of its own. With sessions, a retry must keep it.
bool numbers_attempts(const Scenario& scenario);
// The settings that the scenario's kinds ignore and that differ from the profile's.
std::vector<std::string> ignored_settings(const Scenario& scenario);

// Reports each setting of `file` and each of `reading.needs` that a kind lacks. In a workload
// without a `mix`, puts replace the writes that a kind lacks.
void fit_to_kinds(const YamlNode& file, Scenario& scenario, Reading& reading);
// The words of `needs` that are no settings.
std::vector<std::string_view> needs_beyond_settings();
// The part of fit_to_kinds() that concerns settings.
void refuse_settings(const YamlNode& file, const Scenario& scenario, Reading& reading);
// Whether all errors name something that a kind lacks, so that the file is right for other kinds.
bool is_about_kinds(const Errors& errors);
// Removes the defaults that fit_to_kinds() would refuse from a written scenario.
void drop_unknown_settings(YamlNode& file, const Scenario& scenario);

}  // namespace scenario
