// SPDX-License-Identifier: Apache-2.0
// The checks. Each has a file of the same name, which begins with an explanation of the check. Add
// a new check here and to the table in check.cpp.
#pragma once

#include <memory>

#include "orchestrator/checks/check.h"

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

}  // namespace checks
