// SPDX-License-Identifier: Apache-2.0
// Reads faults and their ids, and rejects invalid ones.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/orchestrator/scenario/texts.h"

namespace scenario {
namespace {

using std::chrono::milliseconds;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::SizeIs;
using Kind = Target::Kind;

TEST(ReaderFaults, reads_partitions) {
  const auto isolate = action<FaultStep>(
      "{name: cut, fault: partition, id: cut, isolate: leader, direction: from, duration: 4s}");
  EXPECT_EQ(isolate,
            (FaultStep{.fault = PartitionFault{.isolate = Target{.kind = Kind::leader},
                                               .groups = {},
                                               .direction = PartitionFault::Direction::from},
                       .id = "cut",
                       .duration = milliseconds(4000)}));
  const auto groups =
      action<FaultStep>("{fault: partition, groups: [[n1, n2], n5], may_not_match: true}");
  EXPECT_EQ(groups.id, "fault-1");
  EXPECT_TRUE(groups.may_not_match);
  EXPECT_THAT(std::get<PartitionFault>(groups.fault).groups, SizeIs(2));
  EXPECT_FALSE(std::get<PartitionFault>(groups.fault).isolate.has_value());
  const auto links =
      action<FaultStep>("{fault: partition, links: [[n1, leader], [all, [n2, n3]]]}");
  EXPECT_THAT(std::get<PartitionFault>(links.fault).links,
              ElementsAre(TargetLink{.src = {.kind = Kind::nodes, .nodes = {raft::NodeId{1}}},
                                     .dst = {.kind = Kind::leader}},
                          TargetLink{.src = {.kind = Kind::all},
                                     .dst = {.kind = Kind::nodes,
                                             .nodes = {raft::NodeId{2}, raft::NodeId{3}}}}));
  const auto ring =
      action<FaultStep>("{fault: partition, shape: majorities_ring, interval: 500ms}");
  EXPECT_EQ(std::get<PartitionFault>(ring.fault),
            (PartitionFault{.shape = PartitionFault::Shape::majorities_ring,
                            .interval = milliseconds(500)}));
}

TEST(ReaderFaults, reads_swizzle) {
  EXPECT_EQ(std::get<SwizzleFault>(action<FaultStep>("{fault: swizzle}").fault), SwizzleFault{});
  EXPECT_EQ(
      std::get<SwizzleFault>(
          action<FaultStep>("{fault: swizzle, target: minority, interval: 1s}").fault),
      (SwizzleFault{.target = Target{.kind = Kind::minority}, .interval = milliseconds(1000)}));
}

TEST(ReaderFaults, rejects_partitions_without_exactly_one_shape) {
  EXPECT_THAT(step_errors({"{fault: partition}"}),
              ElementsAre("5:5: a partition has one of 'isolate', 'groups', 'links' and 'shape'"));
  EXPECT_THAT(step_errors({"{fault: partition, isolate: n1, groups: [n2]}"}),
              ElementsAre("5:24: a partition has one of 'isolate', 'groups', 'links' and 'shape'"));
  EXPECT_THAT(step_errors({"{fault: partition, links: [[n1, n2, n3]]}"}),
              ElementsAre("5:32: expected a pair [from, to] of targets, found a list"));
  EXPECT_THAT(step_errors({"{fault: partition, shape: ring}"}), SizeIs(1));
  EXPECT_THAT(step_errors({"{fault: partition, groups: []}"}), SizeIs(1));
  EXPECT_THAT(step_errors({"{fault: partition, isolate: n1, direction: bot}"}),
              ElementsAre("5:48: expected one of both, to, from, found 'bot'; did you mean "
                          "'both'?"));
  EXPECT_THAT(step_errors({"{fault: partition, shape: bridge, direction: to}"}),
              ElementsAre("5:39: this partition has no side that 'direction' could mean"));
  EXPECT_THAT(step_errors({"{fault: partition, shape: majority, direction: to}"}), SizeIs(0));
}

TEST(ReaderFaults, only_a_shape_with_one_named_side_is_a_target) {
  for (const char* shape : {"halves", "minority", "bridge", "primaries"}) {
    EXPECT_THAT(step_errors({fmt::format("{{fault: partition, id: cut, shape: {}}}", shape),
                             "restart: cut"}),
                SizeIs(0));
  }
  for (const char* words : {"shape: random", "shape: majorities_ring", "links: [[n1, n2]]"}) {
    EXPECT_THAT(
        step_errors({fmt::format("{{fault: partition, id: cut, {}}}", words), "restart: cut"}),
        ElementsAre(HasSubstr("'cut' is the id of a fault that has no single set of nodes")));
  }
}

TEST(ReaderFaults, reads_delay_loss_and_kill) {
  const auto delay = action<FaultStep>(
      "{fault: delay, src: majority, dst: n3, latency: 80ms, jitter: 40ms, distribution: normal,"
      " messages: [append_entries, request_vote]}");
  EXPECT_EQ(std::get<LinkFault>(delay.fault),
            (LinkFault{.link = {.src = Target{.kind = Kind::majority},
                                .dst = Target{.kind = Kind::nodes, .nodes = {raft::NodeId{3}}},
                                .selection = {.messages = {proxy::MessageName::append_entries,
                                                           proxy::MessageName::request_vote}}},
                       .effect = proxy::Delay{milliseconds(80), milliseconds(40),
                                              proxy::Distribution::normal}}));
  const auto loss = action<FaultStep>("{fault: loss, percent: 12.5}");
  EXPECT_EQ(std::get<LinkFault>(loss.fault), (LinkFault{.link = {}, .effect = proxy::Loss{12.5}}));
  const auto kill = action<FaultStep>("{fault: kill, target: leader, restart_after: 1500ms}");
  EXPECT_EQ(std::get<KillFault>(kill.fault),
            (KillFault{.target = {.kind = Kind::leader}, .restart_after = milliseconds(1500)}));
}

TEST(ReaderFaults, reads_machine_faults) {
  const auto pause = action<FaultStep>("{fault: pause, target: leader, duration: 2s}");
  EXPECT_EQ(std::get<MachineFault>(pause.fault),
            (MachineFault{.target = {.kind = Kind::leader}, .effect = node::Pause::begun()}));
  EXPECT_EQ(pause.duration, milliseconds(2000));
  const auto slow = action<FaultStep>("{fault: slow, target: leader, per_event: 2ms}");
  EXPECT_EQ(
      std::get<MachineFault>(slow.fault),
      (MachineFault{.target = {.kind = Kind::leader}, .effect = node::SlowDown{milliseconds(2)}}));
  const auto clock = action<FaultStep>("{fault: clock, target: leader, rate: 1.1, jump: -2s}");
  EXPECT_EQ(std::get<MachineFault>(clock.fault),
            (MachineFault{.target = {.kind = Kind::leader},
                          .effect = node::SetClock{{1'100'000}, milliseconds(-2000)}}));
  EXPECT_THAT(step_errors({"{fault: clock, id: skew, target: n1, jump: 1s}", "heal: skew",
                           "{fault: pause, target: skew}"}),
              SizeIs(0));
}

TEST(ReaderFaults, rejects_machine_faults_without_effect) {
  EXPECT_THAT(step_errors({"{fault: clock, target: n1}"}),
              ElementsAre("5:6: fault: clock needs 'rate' or 'jump' or 'skew' or 'drift'"));
  EXPECT_THAT(step_errors({"{fault: clock, target: n1, rate: 0}"}),
              ElementsAre(HasSubstr("expected a decimal number from 0.1 to 10")));
  EXPECT_THAT(step_errors({"{fault: clock, target: n1, jump: -25h}"}),
              ElementsAre(HasSubstr("expected a duration from -24h to 24h")));
  EXPECT_THAT(step_errors({"{fault: clock, target: n1, jump: --2s}"}), SizeIs(1));
  EXPECT_THAT(step_errors({"{fault: slow, target: n1}"}),
              ElementsAre("5:6: fault: slow needs 'per_event' or 'cpu_percent'"));
  EXPECT_THAT(step_errors({"{fault: slow, target: n1, per_event: -2ms}"}), SizeIs(1));
  EXPECT_THAT(step_errors({"{fault: clock, target: n1, rate: 1}"}),
              ElementsAre("5:6: fault: clock changes nothing with these values"));
  EXPECT_THAT(step_errors({"{fault: clock, target: n1, rate: 1, jump: 0ms}"}), SizeIs(1));
}

TEST(ReaderFaults, rejects_invalid_faults) {
  EXPECT_THAT(
      step_errors({"{fault: kil, target: leader}"}),
      ElementsAre(
          "5:13: expected one of partition, swizzle, delay, loss, duplicate, reorder, corrupt, "
          "bandwidth, limit_data, clog, hold, unreliable, long_reordering, reset, kill, terminate, "
          "wipe, power_loss, corrupt_file, blackout, restart_all, rolling_restart, pause, slow, "
          "clock, freeze_timers, resolver, dns, slow_disk, disk_error, disk_full, "
          "found 'kil'; did you mean 'kill'?"));
  EXPECT_THAT(
      step_errors({"{fault: [kill]}"}),
      ElementsAre(
          "5:13: expected one of partition, swizzle, delay, loss, duplicate, reorder, corrupt, "
          "bandwidth, limit_data, clog, hold, unreliable, long_reordering, reset, kill, terminate, "
          "wipe, power_loss, corrupt_file, blackout, restart_all, rolling_restart, pause, slow, "
          "clock, freeze_timers, resolver, dns, slow_disk, disk_error, disk_full, "
          "found a list; a fault is written like {fault: kill, target: leader}"));
  EXPECT_THAT(step_errors({"{fault: drop, percent: 5}"}),
              ElementsAre(HasSubstr("did you mean 'loss'?")));
  EXPECT_THAT(step_errors({"{action: kill, target: leader}"}),
              ElementsAre("5:6: unknown key 'action' in a step; did you mean 'fault'?"));
  EXPECT_THAT(step_errors({"{fault: kill}"}), ElementsAre("5:5: fault: kill needs 'target'"));
  EXPECT_THAT(step_errors({"{fault: kill, node: n1}"}),
              ElementsAre("5:19: unknown key 'node' in fault: kill; did you mean 'target'?"));
  EXPECT_THAT(
      step_errors({"{fault: kill, target: n1, duration: 1s}"}),
      ElementsAre("5:31: unknown key 'duration' in fault: kill; did you mean 'restart_after'?"));
  EXPECT_THAT(step_errors({"{fault: delay, jitter: 5ms}"}),
              ElementsAre("5:5: fault: delay needs 'latency'"));
  EXPECT_THAT(step_errors({"{fault: delay, latency: 0ms}"}),
              ElementsAre(HasSubstr("expected a duration from 1us to 1h")));
  EXPECT_THAT(step_errors({"{fault: delay, latency: 5ms, jitter: 1ms, distribution: constant}"}),
              ElementsAre("5:34: a constant delay has no jitter"));
  EXPECT_THAT(step_errors({"{fault: loss, percent: 5, messages: [append]}"}),
              ElementsAre(HasSubstr("expected one of request_vote, request_vote_reply, ")));
}

TEST(ReaderFaults, rejects_invalid_percentages) {
  const auto error = [](std::string_view value) {
    const auto errors = step_errors({fmt::format("{{fault: loss, percent: {}}}", value)});
    return errors.size() == 1 ? errors.front() : fmt::format("{} errors", errors.size());
  };
  const std::string expected = "5:28: expected a percentage from 0 to 100, found ";
  EXPECT_EQ(error("0.15"), expected + "'0.15': write 0.15%, or 15% if it is a probability");
  EXPECT_EQ(error("100.5"), expected + "'100.5'");
  EXPECT_EQ(error("-1"), expected + "'-1'");
  EXPECT_EQ(error("15%"), "0 errors");
  EXPECT_EQ(error("'0.1%'"), "0 errors");
  EXPECT_EQ(error("101%"), expected + "'101%'");
  EXPECT_EQ(error("1 %"), expected + "'1 %': write it like 15% or 0.1%");
  EXPECT_EQ(error("'15'"), expected + "'15': remove the quotes");
  EXPECT_EQ(error("100"), "0 errors");
  EXPECT_EQ(error("0"), "0 errors");
  EXPECT_EQ(error("1"), "0 errors");
}

TEST(ReaderFaults, gives_each_fault_an_id) {
  const Scenario s = good(with_steps(
      "  - {fault: kill, target: n1}\n  - {fault: kill, id: b, target: n2}\n"
      "  - repeat: {times: 2, steps: [{fault: kill, target: n3}]}\n  - {fault: kill, target: n4}"));
  const auto id = [](const Step& step) { return std::get<FaultStep>(step.action).id; };
  EXPECT_EQ(id(s.steps[0]), "fault-1");
  EXPECT_EQ(id(s.steps[1]), "b");
  EXPECT_EQ(id(std::get<RepeatStep>(s.steps[2].action).steps[0]), "fault-3");
  EXPECT_EQ(id(s.steps[3]), "fault-4");
}

TEST(ReaderFaults, rejects_duplicate_and_reserved_ids) {
  const auto error = [](std::string_view id) {
    const auto errors = step_errors({"{fault: kill, id: first, target: n1}",
                                     fmt::format("{{fault: kill, id: {}, target: n1}}", id)});
    return errors.size() == 1 ? errors.front() : fmt::format("{} errors", errors.size());
  };
  EXPECT_EQ(error("first"), "6:23: an earlier step has the id 'first'");
  for (const char* word : {"leader", "all", "none", "random", "majority", "n1", "n77"}) {
    EXPECT_THAT(error(word), HasSubstr("is a reserved word")) << word;
  }
  for (const char* word : {"A", "1a", "a+b", "'a b'", "''", "ä", "[a]"}) {
    EXPECT_THAT(error(word), HasSubstr("expected an id (a lower-case letter, then")) << word;
  }
  EXPECT_THAT(error("fault-1"), HasSubstr("this fault would be 'fault-2'"));
  EXPECT_EQ(error("fault-2"), "0 errors");
  EXPECT_EQ(error(std::string(64, 'a')), "0 errors");
  EXPECT_EQ(error(std::string(65, 'a')).substr(0, 20), "6:23: expected an id");
}

TEST(ReaderFaults, rejects_ids_of_later_steps) {
  EXPECT_THAT(
      step_errors({"heal: cut", "{fault: partition, id: cut, isolate: cut}"}),
      ElementsAre(HasSubstr("5:11: expected all, or the id of an earlier fault that can heal, "
                            "found 'cut'"),
                  HasSubstr("6:42: unknown target 'cut'")));
}

TEST(ReaderFaults, reads_which_messages_a_fault_concerns) {
  const auto step = action<FaultStep>(
      "{fault: loss, percent: 100, src: clients, messages: [heartbeat, request_vote_reply],"
      " term: 7, after: 1, every: 2, count: 3, next: 4}");
  const LinkSelector expected{.src = Target{.kind = Kind::clients},
                              .dst = {},
                              .selection = {.messages = {proxy::MessageName::heartbeat,
                                                         proxy::MessageName::request_vote_reply},
                                            .term = 7,
                                            .after = 1,
                                            .every = 2,
                                            .count = 3,
                                            .next = 4}};
  EXPECT_EQ(std::get<LinkFault>(step.fault).link, expected);
  const auto entries = action<FaultStep>(
      "{fault: hold, kind: reply, entries: some, messages: [append_entries_reply]}");
  EXPECT_EQ(std::get<LinkFault>(entries.fault).link.selection.entries,
            proxy::Selection::Entries::some);
  EXPECT_THAT(step_errors({"{fault: hold, messages: [heartbeat], entries: some}"}),
              ElementsAre(HasSubstr("no message meets all of these conditions")));
  EXPECT_THAT(step_errors({"{fault: hold, every: 1}"}), SizeIs(1));
  EXPECT_THAT(step_errors({"{fault: partition, isolate: clients}"}), SizeIs(1));
}

TEST(ReaderFaults, release_needs_a_hold) {
  const Scenario s =
      good(with_steps("  - {fault: hold, id: votes}\n  - {release: votes, order: [2, 1]}\n"));
  EXPECT_EQ(std::get<ReleaseStep>(s.steps[1].action), (ReleaseStep{"votes", {2, 1}}));
  EXPECT_THAT(step_errors({"{fault: loss, id: bad, percent: 5}", "release: bad"}),
              ElementsAre(HasSubstr("expected the id of an earlier hold")));
}

TEST(ReaderFaults, reads_whether_a_partition_cuts_messages_in_flight) {
  const auto deliver = action<FaultStep>("{fault: partition, isolate: n1, in_flight: deliver}");
  EXPECT_EQ(std::get<PartitionFault>(deliver.fault).effect.in_flight,
            proxy::Partition::InFlight::deliver);
}

TEST(ReaderFaults, heal_accepts_only_faults_that_can_heal) {
  EXPECT_EQ(action<HealStep>("heal: all"), HealStep{});
  const Scenario s = good(with_steps("  - {fault: loss, id: bad, percent: 5}\n  - heal: bad\n"));
  EXPECT_EQ(std::get<HealStep>(s.steps[1].action), HealStep{.id = "bad"});
  EXPECT_THAT(
      step_errors({"{fault: kill, id: dead, target: n1}", "heal: dead"}),
      ElementsAre(HasSubstr("6:11: expected all, or the id of an earlier fault that can heal")));
  EXPECT_THAT(step_errors({"{fault: loss, id: bad, percent: 5}", "heal: bda"}),
              ElementsAre(HasSubstr("did you mean 'bad'?")));
  EXPECT_THAT(step_errors({"heal: [a]"}), SizeIs(1));
}

}  // namespace
}  // namespace scenario
