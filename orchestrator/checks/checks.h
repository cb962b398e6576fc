// SPDX-License-Identifier: Apache-2.0
// The checks. Each has a file of the same name, which begins with an explanation of the check. Add
// a new check here, to the table below, and to catalog/check_traits.h.
#pragma once

#include <memory>

#include "orchestrator/checks/check.h"
#include "orchestrator/checks/clients/from_clients.h"
#include "orchestrator/checks/servers/from_servers.h"
#include "orchestrator/checks/wire/wire_check.h"

namespace checks {

// The safety properties of Figure 3 of the paper.
std::unique_ptr<Check> election_safety();
std::unique_ptr<Check> log_matching();
std::unique_ptr<Check> leader_completeness();
std::unique_ptr<Check> state_machine_safety();
// Rules of Raft on which these properties depend.
std::unique_ptr<Check> digests_recomputed();
std::unique_ptr<Check> commit_safety();
std::unique_ptr<Check> configuration_changes();
std::unique_ptr<Check> no_impossible_message();
std::unique_ptr<Check> messages_as_sent();
// Each step of each node against a specification of Raft.
std::unique_ptr<Check> conformance();
// Guarantees to clients.
std::unique_ptr<Check> acknowledged_when_durable();
std::unique_ptr<Check> acknowledged_writes_survive();
std::unique_ptr<Check> exactly_once();
std::unique_ptr<Check> no_stale_read();
std::unique_ptr<Check> monotonic_sessions();
std::unique_ptr<Check> linearizable();
// Progress, the final state, crashes and traffic.
std::unique_ptr<Check> liveness();
std::unique_ptr<Check> convergence();
std::unique_ptr<Check> no_crash();
std::unique_ptr<Check> within_limits();
// Mandatory: these judge every run.
std::unique_ptr<Check> expectations();
std::unique_ptr<Check> faults_took_effect();
std::unique_ptr<Check> conservation();
std::unique_ptr<Check> no_livelock();

// Every disk fault had an effect, and every power loss hit written files and could see all writes.
// Otherwise the verdict is unknown, unless the scenario allows it by `may_not_match`.
std::unique_ptr<Check> disk_faults_took_effect();

struct CheckMaker {
  std::string_view name;
  std::unique_ptr<Check> (*make)() = nullptr;
  unsigned needs = 0;  // of evidence::offer
  bool rests_on_absence = false;
  std::optional<evidence::Fact> relies_on{};
};

// Of the rows with one name, the first one whose evidence is offered judges.
inline constexpr CheckMaker kCheckMakers[] = {
    {"election_safety", election_safety, evidence::offer::kRoles},
    {"log_matching", log_matching, evidence::offer::kCommits},
    {"leader_completeness", leader_completeness, evidence::offer::kCommits},
    {"state_machine_safety", state_machine_safety, evidence::offer::kApplied},
    {"digests_recomputed", digests_recomputed, evidence::offer::kStore},
    {"commit_safety", commit_safety, evidence::offer::kCommits},
    {"configuration_changes", configuration_changes, evidence::offer::kCauses},
    {"no_impossible_message", no_impossible_message, evidence::offer::kCauses},
    {"messages_as_sent", messages_as_sent, evidence::offer::kCauses},
    {"conformance", conformance, evidence::offer::kCauses},
    {"acknowledged_when_durable", acknowledged_when_durable, evidence::offer::kCommits},
    {"acknowledged_writes_survive", acknowledged_writes_survive, evidence::offer::kStore},
    {"exactly_once", exactly_once, evidence::offer::kStore},
    {"no_stale_read", no_stale_read, evidence::offer::kStore},
    {"monotonic_sessions", monotonic_sessions, evidence::offer::kApplied},
    {"linearizable", linearizable, evidence::offer::kRequests},
    {"liveness", liveness, evidence::offer::kCauses, true, evidence::Fact::end_of_slowness},
    {"convergence", convergence, evidence::offer::kStore, true},
    {"no_crash", no_crash},
    {"within_limits", within_limits, evidence::offer::kCauses, true},
    {"acknowledged_writes_survive", from_clients::acknowledged_writes_survive,
     evidence::offer::kRequests},
    {"exactly_once", from_clients::exactly_once, evidence::offer::kSessions},
    {"no_stale_read", from_clients::no_stale_read, evidence::offer::kRequests},
    {"liveness", from_clients::liveness, evidence::offer::kRequests, true},
    {"convergence", from_clients::convergence, evidence::offer::kRequests, true},
    {"election_safety", from_wire::election_safety, evidence::offer::kTerms},
    {"election_safety", from_wire::election_safety, evidence::offer::kWire},
    {"log_matching", from_wire::log_matching, evidence::offer::kWire},
    {"leader_completeness", from_wire::leader_completeness, evidence::offer::kWire},
    {"commit_safety", from_wire::commit_safety, evidence::offer::kWire},
    {"configuration_changes", from_wire::configuration_changes, evidence::offer::kWire},
    {"acknowledged_when_durable", from_wire::acknowledged_when_durable, evidence::offer::kWire},
    {"conformance", from_wire::conformance, evidence::offer::kWire},
    {"state_machine_safety", from_servers::state_machine_safety, evidence::offer::kReplicas},
    {"tests", from_servers::tests},
    {"expectations", expectations, 0, true},
    {"declared_evidence", from_servers::declared_evidence},
    {"faults_took_effect", faults_took_effect},
    {"disk_faults_took_effect", disk_faults_took_effect},
    {"service_met_faults", from_clients::service_met_faults},
    {"only_written_values", from_clients::only_written_values},
    {"conservation", conservation},
    {"no_livelock", no_livelock},
    {"forbidden_output", from_servers::forbidden_output},
};

}  // namespace checks
