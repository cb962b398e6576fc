// SPDX-License-Identifier: Apache-2.0
// A rule is one constant beside the check that reports it. The policy, `--known`, `explain`, bug
// reports and docs/reference/rules.md all read that constant, and keep no list of their own.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace checks {

// The excuses that only some rules permit, as bits. policy/ decides whether one applies to a
// particular violation.
namespace by {
inline constexpr unsigned kNothing = 0;
inline constexpr unsigned kWipe = 1U << 0;
inline constexpr unsigned kLostWrite = 1U << 1;  // in a power loss or a failover
inline constexpr unsigned kRecovery = 1U << 2;   // which loses a write on all nodes alike
inline constexpr unsigned kDeposedLeader = 1U << 3;
inline constexpr unsigned kStaleReads = 1U << 4;
inline constexpr unsigned kStaleSetReads = 1U << 5;
inline constexpr unsigned kRepeatedWrites = 1U << 6;
inline constexpr unsigned kRepeatedEvents = 1U << 7;
inline constexpr unsigned kMergedEvents = 1U << 8;
inline constexpr unsigned kUnseenWrite = 1U << 9;  // a refused one, which no client can observe
inline constexpr unsigned kFastClock = 1U << 10;
inline constexpr unsigned kDiskFault = 1U << 11;
inline constexpr unsigned kListedFault = 1U << 12;   // in a kind's `explained_by`
inline constexpr unsigned kSlowNode = 1U << 13;      // a fault has held up the late node
inline constexpr unsigned kOwnDamage = 1U << 14;     // to the files of the late node
inline constexpr unsigned kAbsentPeer = 1U << 15;    // for which the late node may wait
inline constexpr unsigned kDeparture = 1U << 16;     // that a kind states under `wire`
inline constexpr unsigned kUnclearReply = 1U << 17;  // which may have been a success

// A system that forgets writes does not invent or repeat any, so these never explain garbage.
inline constexpr unsigned kForgetting = kWipe | kLostWrite;
inline constexpr unsigned kLossOnNode = kWipe | kLostWrite | kDeposedLeader;
inline constexpr unsigned kLossEverywhere = kWipe | kLostWrite | kRecovery;
inline constexpr unsigned kAnyLoss = kLossOnNode | kLossEverywhere;
}  // namespace by

// What a rule, or the expectation of a step, may rely on, as bits. rule_status.h decides whether
// the terms of a run provide it.
namespace on {
inline constexpr unsigned kFreshReads = 1U << 0;
inline constexpr unsigned kFreshFetches = 1U << 1;
inline constexpr unsigned kSurvivingPowerLoss = 1U << 2;
inline constexpr unsigned kSurvivingFailover = 1U << 3;
inline constexpr unsigned kWritesOnce = 1U << 4;
inline constexpr unsigned kResignation = 1U << 5;
inline constexpr unsigned kQueueOrder = 1U << 6;
inline constexpr unsigned kRedeliveryTimeout = 1U << 7;
inline constexpr unsigned kFixedMembers = 1U << 8;
inline constexpr unsigned kRoamingClients = 1U << 9;
}  // namespace on

struct Rule {
  enum Class : std::uint8_t {
    safety,    // no delay can cause a violation
    timing,    // something must happen in time
    resource,  // something must stay within a limit
  };

  // Adds the rule to all_rules(), so define it only at namespace scope.
  Rule(const char* its_id, Class its_class, const char* its_source, const char* its_statement,
       unsigned its_excuses = by::kWipe, unsigned its_reliances = 0) noexcept;
  Rule(const Rule&) = delete;
  Rule& operator=(const Rule&) = delete;

  std::string_view check() const { return id.substr(0, id.find('.')); }
  // It is broken by data that no client wrote. A loss cannot invent that.
  bool is_of_invented_data() const { return id.ends_with(".never_written"); }
  bool permits(unsigned excuse) const { return (excuses & excuse) != 0; }
  std::string with_source() const;

  std::string_view id;  // users list known failures by it, so it never changes
  Class rule_class;
  std::string_view source;     // figures and sections are those of the Raft paper
  std::string_view statement;  // text in quotation marks is quoted from the source
  unsigned excuses;
  unsigned relies_on;  // it does not apply to a server without all of these
};

// Sorted by id.
const std::vector<const Rule*>& all_rules();
// Null if no rule has the id.
const Rule* find_rule(std::string_view id);

}  // namespace checks
