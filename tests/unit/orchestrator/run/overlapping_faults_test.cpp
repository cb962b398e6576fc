// SPDX-License-Identifier: Apache-2.0
// A fault lasts as long as the file says. Neither the end of the steps nor another fault cuts it
// short.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "orchestrator/run/faults/combined.h"
#include "tests/unit/orchestrator/run/scripted_cluster.h"

namespace run {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::Pair;
using testing::SizeIs;

scenario::Step on_n1(node::MachineFault fault, const std::string& id,
                     std::optional<scenario::Duration> duration = {}, bool may_not_match = false) {
  return step(scenario::FaultStep{scenario::MachineFault{node_target(1), std::move(fault)}, id,
                                  duration, may_not_match});
}

// When the finish began, without the few milliseconds that the confirmations take.
scenario::Duration length_of_steps(std::vector<scenario::Step> steps) {
  scenario::Scenario scenario = three_nodes(std::move(steps));
  scenario.finish.converge = false;
  ScriptedCluster cluster(std::move(scenario));
  cluster.boot();
  cluster.pass_until_over();
  return cluster.when<Finishing>().value() / ms(10) * ms(10);
}

TEST(TimedFaults, outlast_the_last_step) {
  EXPECT_EQ(length_of_steps({on_n1(node::Pause::begun(), "a", ms(9000))}), ms(9000));
  EXPECT_EQ(length_of_steps({step(isolate(node_target(1), "a", ms(7000)))}), ms(7000));
  EXPECT_EQ(length_of_steps({step(kill(node_target(1), ms(5000)))}), ms(5000));
  // It isolates three nodes, and connects them again, in five intervals.
  const scenario::SwizzleFault swizzle{target(scenario::Target::Kind::all), ms(100)};
  EXPECT_EQ(length_of_steps({step(scenario::FaultStep{swizzle, "a"})}), ms(500));
}

TEST(TimedFaults, nothing_else_delays_the_finish) {
  EXPECT_EQ(length_of_steps({on_n1(node::Pause::begun(), "a"), step(kill(node_target(3)))}), ms(0));
  EXPECT_EQ(
      length_of_steps({on_n1(node::Pause::begun(), "a", ms(9000)), step(scenario::HealStep{"a"})}),
      ms(0));
  EXPECT_EQ(
      length_of_steps({on_n1(node::Pause::begun(), "a", ms(9000)), step(kill(node_target(1)))}),
      ms(0));
}

TEST(TimedFaults, one_that_the_time_limit_would_cut_is_no_pass) {
  ScriptedCluster cluster(three_nodes({on_n1(node::Pause::begun(), "a", std::chrono::hours(1))}));
  cluster.boot();
  cluster.pass(ms(10));
  EXPECT_EQ(cluster.failure().about, Expectation::About::scenario);
  EXPECT_THAT(cluster.recorded<Finishing>(), SizeIs(1));
}

TEST(TimedFaults, a_later_restart_after_does_not_shorten_an_earlier_one) {
  scenario::FaultStep wipe = kill(node_target(1), ms(10));
  std::get<scenario::KillFault>(wipe.fault).how = *node::process_fault("wipe");
  EXPECT_EQ(length_of_steps({step(kill(node_target(1), ms(5000))), step(wipe)}), ms(5000));
}

TEST(TimedFaults, each_round_of_a_loop_lasts_its_time_and_one_heal_ends_all) {
  const scenario::Step loop = step(scenario::RepeatStep{
      3, {step(isolate(node_target(1), "a", ms(1000))), step(scenario::SleepStep{ms(100)})}});
  ScriptedCluster cluster(three_nodes({loop}));
  cluster.boot();
  cluster.pass(ms(1150));
  EXPECT_GE(cluster.when<FaultEnded>(), ms(1000));
  EXPECT_THAT(cluster.recorded<FaultEnded>(), SizeIs(2));
  EXPECT_EQ(length_of_steps({loop, step(scenario::HealStep{"a"})}), ms(300));
}

// Some faults of each type. A new type does not compile without its own.
std::vector<node::MachineFault> samples_of(const node::Pause&) {
  return {node::Pause::begun()};
}
std::vector<node::MachineFault> samples_of(const node::FreezeTimers&) {
  return {node::FreezeTimers::begun()};
}
std::vector<node::MachineFault> samples_of(const node::SlowDown&) {
  return {node::SlowDown{ms(2)}, node::SlowDown{{}, 50}};
}
std::vector<node::MachineFault> samples_of(const node::SetClock&) {
  return {node::SetClock{{200'000}}, node::SetClock{{3'000'000}}, node::SetClock{{}, ms(1000)},
          node::SetClock{{}, {}, ms(50)}};
}
std::vector<node::MachineFault> samples_of(const node::BrokenResolver&) {
  return {node::BrokenResolver{node::Lookups::fail}, node::BrokenResolver{node::Lookups::hang}};
}
std::vector<node::MachineFault> samples_of(const node::WrongRecord&) {
  return {node::WrongRecord{node::RecordState::stale},
          node::WrongRecord{node::RecordState::missing}};
}
std::vector<node::MachineFault> samples_of(const node::SlowDisk&) {
  return {node::SlowDisk::begun(), node::SlowDisk{true, node::DiskCalls::all, ms(5)},
          node::SlowDisk{true, node::DiskCalls::sync, ms(5)}};
}
std::vector<node::MachineFault> samples_of(const node::FailingDisk&) {
  return {node::FailingDisk::begun(), node::FailingDisk{true, node::DiskCalls::write, 1}};
}
std::vector<node::MachineFault> samples_of(const node::FullDisk&) {
  return {node::FullDisk::begun(), node::FullDisk{true, 100, "wal"}};
}

template <class... Faults>
std::vector<node::MachineFault> all_samples(const std::variant<Faults...>& /*types*/) {
  std::vector<node::MachineFault> all;
  (std::ranges::copy(samples_of(Faults{}), std::back_inserter(all)), ...);
  return all;
}

// The machine of n1 has at least the effect of this fault.
bool is_in_force(const node::MachineFault& fault, const MachineFaults& machines) {
  return std::visit(
      [&machines]<class Fault>(const Fault& one) {
        const auto now = machines.in_force<Fault>(n(1));
        if constexpr (std::is_same_v<Fault, node::SetClock>) {
          return (one.rate == squall::Rate{} || now.rate == one.rate) && now.jump >= one.jump &&
                 now.skew >= one.skew;
        } else if constexpr (std::is_same_v<Fault, node::SlowDown>) {
          return now.per_event >= one.per_event && now.cpu_percent <= one.cpu_percent;
        } else if constexpr (std::is_same_v<Fault, node::SlowDisk>) {
          return now.active && now.calls == one.calls &&
                 (now.hangs() || (!one.hangs() && now.latency >= one.latency));
        } else {
          return now == one;
        }
      },
      fault);
}

TEST(OverlappingFaults, each_pair_combines_or_is_refused) {
  const std::vector<node::MachineFault> faults = all_samples(node::MachineFault());
  for (const node::MachineFault& first : faults) {
    for (const node::MachineFault& second : faults) {
      SCOPED_TRACE(std::string(squall::name_of(first)) + ", " +
                   std::string(squall::name_of(second)));
      MachineFaults both;
      both.begin("first", first, {n(1)});
      EXPECT_EQ(both.conflict_with(second, n(2)), "");
      if (both.conflict_with(second, n(1)) == "first") {
        EXPECT_EQ(first.index(), second.index());
        continue;
      }
      both.begin("second", second, {n(1)});
      EXPECT_TRUE(is_in_force(first, both) && is_in_force(second, both));
      for (const auto& [ended, left] : {std::pair("first", second), {"second", first}}) {
        MachineFaults one = both;
        one.end(ended);
        MachineFaults alone;
        alone.begin("left", left, {n(1)});
        EXPECT_TRUE(is_in_force(left, one));
        EXPECT_EQ(one.update(n(1), true), alone.update(n(1), true));
      }
    }
  }
}

TEST(OverlappingFaults, a_sum_beyond_the_limit_of_its_key_is_refused) {
  EXPECT_EQ(combined(node::SlowDown{ms(6000)}, node::SlowDown{ms(6000)}), std::nullopt);
}

TEST(OverlappingFaults, a_disk_error_that_has_hit_its_call_is_out_of_the_way) {
  const node::FailingDisk once{true, node::DiskCalls::sync, 1};
  MachineFaults machines;
  machines.begin("first", once, {n(1), n(2)});
  machines.on_failed_call(n(1));
  EXPECT_EQ(machines.conflict_with(once, n(1)), "");
  EXPECT_EQ(machines.conflict_with(once, n(2)), "first");
}

TEST(OverlappingFaults, the_lowest_cpu_limit_throttles_the_node) {
  MachineFaults machines;
  machines.begin("low", node::SlowDown{{}, 10}, {n(1)});
  machines.begin("high", node::SlowDown{{}, 90}, {n(1)});
  machines.throttle("low", true);
  EXPECT_TRUE(machines.in_force<node::Pause>(n(1)).stopped);
}

TEST(OverlappingFaults, an_election_changes_no_clock_that_a_step_has_set) {
  const node::SetClock fast{{6'000'000}};
  MachineFaults machines;
  machines.begin("jump", node::SetClock{{}, ms(1000)}, {n(1)});
  machines.begin("rate", node::SetClock{{500'000}}, {n(2)});
  machines.begin("elect", fast, {n(1), n(2)}, MachineFaults::Origin::means);
  EXPECT_EQ(machines.in_force<node::SetClock>(n(1)), (node::SetClock{fast.rate, ms(1000)}));
  EXPECT_EQ(machines.in_force<node::SetClock>(n(2)), node::SetClock{{500'000}});
}

TEST(OverlappingFaults, a_contradiction_stops_the_run_unless_the_fault_may_miss) {
  const node::SetClock slow{{200'000}};
  for (const bool may_not_match : {false, true}) {
    ScriptedCluster cluster(
        three_nodes({on_n1(slow, "a"), on_n1(node::SetClock{{3'000'000}}, "b", {}, may_not_match),
                     step(scenario::SleepStep{ms(100)})}));
    cluster.boot();
    cluster.pass(ms(10));
    EXPECT_THAT(cluster.recorded<FaultStarted>(), SizeIs(1));
    if (may_not_match) {
      EXPECT_THAT(cluster.machine_changes(), ElementsAre(Pair(n(1), slow)));
      EXPECT_THAT(cluster.recorded<evidence::Decided>(), SizeIs(1));
      EXPECT_THAT(cluster.recorded<RunEnded>(), IsEmpty());
    } else {
      EXPECT_EQ(cluster.failure().about, Expectation::About::scenario);
    }
  }
}

}  // namespace
}  // namespace run
