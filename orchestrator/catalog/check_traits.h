// SPDX-License-Identifier: Apache-2.0
// The traits of checks. The reports, the soak and the shrinker ask the traits, and know no check by
// its name. checks/checks.h creates the checks, and compiles only if it agrees with this table.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace checks {

// What a check judges, as bits.
namespace about {
inline constexpr unsigned kOther = 0;
inline constexpr unsigned kLeaders = 1U << 0;
inline constexpr unsigned kLogs = 1U << 1;  // how Raft replicates and commits them
inline constexpr unsigned kMembers = 1U << 2;
inline constexpr unsigned kReplicas = 1U << 3;
inline constexpr unsigned kValues = 1U << 4;  // that clients get, one at a time
inline constexpr unsigned kFreshness = 1U << 5;
inline constexpr unsigned kHistory = 1U << 6;  // as a whole
inline constexpr unsigned kOutages = 1U << 7;
inline constexpr unsigned kFinalState = 1U << 8;
inline constexpr unsigned kCrashes = 1U << 9;
inline constexpr unsigned kOutput = 1U << 10;
inline constexpr unsigned kSteps = 1U << 11;
inline constexpr unsigned kTests = 1U << 12;
inline constexpr unsigned kPoints = 1U << 13;
inline constexpr unsigned kLinkFaults = 1U << 14;
inline constexpr unsigned kDeclaredEvidence = 1U << 15;  // whether the kind provides it
inline constexpr unsigned kEvidenceFiles = 1U << 16;
inline constexpr unsigned kSetup = 1U << 17;  // whether squall understands the run

inline constexpr unsigned kRaft = kLeaders | kLogs | kMembers;  // a server's messages show these
inline constexpr unsigned kAnswers = kValues | kFreshness | kHistory;
inline constexpr unsigned kProgress = kOutages | kFinalState;
inline constexpr unsigned kEvidence = kDeclaredEvidence | kEvidenceFiles | kSetup;
}  // namespace about

struct CheckTraits {
  enum Runs : std::uint8_t {
    if_chosen,  // by the scenario's `checks`, or by their absence
    always,
    on_programs,  // and on servers
    on_own_store,
    by_the_judge,  // it adds this result itself
  };
  std::string_view name;
  unsigned subject;
  Runs runs = if_chosen;
};

// In the order in which they are reported.
inline constexpr CheckTraits kCheckTraits[] = {
    {"election_safety", about::kLeaders},
    {"log_matching", about::kLogs},
    {"leader_completeness", about::kLogs},
    {"state_machine_safety", about::kReplicas},
    {"digests_recomputed", about::kOther},
    {"commit_safety", about::kLogs},
    {"configuration_changes", about::kMembers},
    {"no_impossible_message", about::kOther},
    {"messages_as_sent", about::kOther},
    {"conformance", about::kLogs},
    {"acknowledged_when_durable", about::kLogs},
    {"acknowledged_writes_survive", about::kValues},
    {"exactly_once", about::kValues},
    {"no_stale_read", about::kFreshness},
    {"monotonic_sessions", about::kOther},
    {"linearizable", about::kHistory},
    {"liveness", about::kOutages},
    {"convergence", about::kFinalState},
    {"no_crash", about::kCrashes},
    {"within_limits", about::kOther},
    {"tests", about::kTests, CheckTraits::on_programs},
    {"expectations", about::kSteps, CheckTraits::always},
    {"declared_evidence", about::kDeclaredEvidence, CheckTraits::on_programs},
    {"faults_took_effect", about::kLinkFaults, CheckTraits::always},
    {"disk_faults_took_effect", about::kOther, CheckTraits::always},
    {"service_met_faults", about::kOther, CheckTraits::always},
    {"only_written_values", about::kValues, CheckTraits::always},
    {"conservation", about::kOther, CheckTraits::always},
    {"no_livelock", about::kOther, CheckTraits::on_programs},
    {"forbidden_output", about::kOutput, CheckTraits::on_programs},
    {"files", about::kOther, CheckTraits::on_own_store},
    {"points", about::kPoints, CheckTraits::by_the_judge},
    {"evidence", about::kEvidenceFiles, CheckTraits::by_the_judge},
    {"checks", about::kSetup, CheckTraits::by_the_judge},
    {"replies", about::kSetup, CheckTraits::by_the_judge},
};

// The check of a workload has no row, and so no subject.
constexpr CheckTraits traits_of(std::string_view check) {
  const auto* found = std::ranges::find(kCheckTraits, check, &CheckTraits::name);
  return found != std::end(kCheckTraits)
             ? *found
             : CheckTraits{check, about::kOther, CheckTraits::by_the_judge};
}
constexpr bool is_about(std::string_view check, unsigned subjects) {
  return (traits_of(check).subject & subjects) != 0;
}

// Those that a scenario can choose.
const std::vector<std::string>& check_names();
std::vector<std::string> checks_about(unsigned subjects);
// `chosen` is a scenario's list, and so empty for all checks.
bool has_check_about(const std::vector<std::string>& chosen, unsigned subjects);

}  // namespace checks
