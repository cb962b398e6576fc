// SPDX-License-Identifier: Apache-2.0
// The names of all checks. checks/check.cpp creates them, and compiles only if it has these.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace scenario {

// In the order in which they are reported.
inline constexpr std::string_view kCheckNames[] = {
    "election_safety",
    "log_matching",
    "leader_completeness",
    "state_machine_safety",
    "digests_recomputed",
    "commit_safety",
    "configuration_changes",
    "no_impossible_message",
    "messages_as_sent",
    "conformance",
    "acknowledged_when_durable",
    "acknowledged_writes_survive",
    "exactly_once",
    "no_stale_read",
    "monotonic_sessions",
    "linearizable",
    "liveness",
    "convergence",
    "no_crash",
    "within_limits",
};
const std::vector<std::string>& check_names();

}  // namespace scenario
