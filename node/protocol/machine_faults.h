// SPDX-License-Identifier: Apache-2.0
// Faults of the machine that a node runs on. Each lasts until the next one of its type or the end
// of the process; the default values end it. A stopped process cannot continue by itself, so
// whoever runs the process carries out `pause` (orchestrator/cluster/); the others are messages to
// the node, and server/machine.h gives them their effect.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string_view>
#include <tuple>
#include <variant>

#include "node/disk/faults.h"
#include "node/protocol/name_faults.h"
#include "proxy/wire/parameters.h"

namespace node {

// Stops the process.
struct Pause {
  bool stopped = false;

  static constexpr std::string_view kName = "pause";
  static constexpr squall::FaultTraits kTraits{
      squall::ActsOn::process,
      squall::Lasts::until_exit,
      squall::NodeImpact::stopped,
      squall::FaultNeed::nothing,
      {"freeze {} with SIGSTOP", "target: $victim, with: $lasting"}};
  static constexpr auto parameters() { return std::tuple(); }
  static constexpr Pause begun() { return {true}; }
  friend bool operator==(const Pause&, const Pause&) = default;
};

// Makes the processor slow.
struct SlowDown {
  std::chrono::microseconds per_event{};  // extra time to handle one event
  // The process runs for this share of each kCpuPeriod, and the orchestrator stops it for the rest.
  std::uint64_t cpu_percent = 100;

  // Linux limits the processor time of a container in periods of this length (cgroup cpu.max).
  static constexpr std::chrono::microseconds kCpuPeriod{100'000};
  static constexpr std::string_view kName = "slow";
  static constexpr squall::FaultTraits kTraits{
      squall::ActsOn::process,
      squall::Lasts::until_healed,
      squall::NodeImpact::slowed,
      squall::FaultNeed::nothing,
      {"limit the CPU of {}", "target: $victim, cpu_percent: 10..60, with: $lasting"}};
  static constexpr auto parameters() {
    return std::tuple(squall::optional("per_event", &SlowDown::per_event,
                                       std::chrono::microseconds(1), std::chrono::seconds(10))
                          .as(squall::KeyRole::amount),
                      squall::optional("cpu_percent", &SlowDown::cpu_percent, 1, 99));
  }
  friend bool operator==(const SlowDown&, const SlowDown&) = default;
};

// Makes the clocks wrong.
struct SetClock {
  squall::Rate rate;                  // speed of all clocks
  std::chrono::microseconds jump{};   // offset of the wall clock; negative: behind
  std::chrono::microseconds skew{};   // all clocks leap ahead by this time
  std::chrono::microseconds drift{};  // the speed changes evenly from 1 to `rate` in this time

  static constexpr std::string_view kName = "clock";
  // A lease must survive the rates of the example.
  static constexpr squall::FaultTraits kTraits{
      squall::ActsOn::process,
      squall::Lasts::until_healed,
      squall::NodeImpact::wrong_clock,
      squall::FaultNeed::clock_from_squall,
      {"make the clock of {} wrong",
       "target: $victim, rate: {one_of: [0.97, 1.03]}, with: $lasting"}};
  static constexpr auto parameters() {
    return std::tuple(
        squall::optional("rate", &SetClock::rate, {100'000}, {10'000'000}),
        squall::optional("jump", &SetClock::jump, -std::chrono::hours(24), std::chrono::hours(24)),
        squall::optional("skew", &SetClock::skew, std::chrono::microseconds(1),
                         std::chrono::hours(24)),
        squall::optional("drift", &SetClock::drift, std::chrono::milliseconds(1),
                         std::chrono::minutes(30)));
  }
  std::optional<squall::Contradiction> contradiction() const {
    if (drift.count() == 0 || rate != squall::Rate{}) return std::nullopt;
    return squall::Contradiction{"drift", "a clock that drifts needs a 'rate' to drift to"};
  }
  friend bool operator==(const SetClock&, const SetClock&) = default;
};

// No timer of the node fires: it starts no election and sends no heartbeat. Its clocks go on, and
// it handles messages.
struct FreezeTimers {
  bool frozen = false;

  static constexpr std::string_view kName = "freeze_timers";
  static constexpr squall::FaultTraits kTraits{
      squall::ActsOn::process,
      squall::Lasts::until_healed,
      squall::NodeImpact::frozen_timers,
      squall::FaultNeed::time_from_squall,
      {"keep the election timer of {} from firing", "target: follower, with: $lasting"}};
  static constexpr auto parameters() { return std::tuple(); }
  static constexpr FreezeTimers begun() { return {true}; }
  friend bool operator==(const FreezeTimers&, const FreezeTimers&) = default;
};

template <template <class...> class List>
using WithFaultsOfProcess =
    List<Pause, SlowDown, SetClock, FreezeTimers, BrokenResolver, WrongRecord>;
using MachineFault = WithFaultsOfProcess<WithLastingDiskFaults>;

// The node knows nothing of a fault of its disk: the cluster carries it out. Nothing for others.
std::optional<DiskOrder> disk_order_of(const MachineFault& fault);

}  // namespace node
