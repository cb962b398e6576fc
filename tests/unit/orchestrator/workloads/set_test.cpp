// SPDX-License-Identifier: Apache-2.0
#include "tests/unit/orchestrator/workloads/written_run.h"

namespace workloads {
namespace {

struct SetRun : WrittenRun {
  explicit SetRun(const node::Promises& promises = {}) : WrittenRun("set", promises) {}

  void begin_add(const std::string& element, const std::string& key = "s1") {
    invoke("c1", OpKind::add, key, {.element = element});
  }
  void add(const std::string& element, const std::string& key = "s1") {
    begin_add(element, key);
    answer("c1");
  }
  void read(const std::vector<std::string>& found, unsigned node = 1, const char* client = "c2") {
    invoke(client, OpKind::read_set, "s1");
    answer(client, {.elements = found}, node);
  }
  void finish(const std::vector<std::string>& found) {
    for (const unsigned node : {1U, 2U, 3U})
      read(found, node, "final");
    happen(evidence::Converged{});
  }
};

TEST(SetCheck, counts_the_lost_writes_and_names_the_faults) {
  SetRun run;
  run.add("a");
  run.wait(4000);
  run.begin_fault("pause");
  run.add("b");
  run.wait(2000);
  run.add("c");
  run.heal("pause");
  run.add("d");
  run.finish({"a", "d"});
  EXPECT_THAT(run.verdict(),
              AllOf(StartsWith("Lost write: "),
                    HasSubstr("2 of 4 acknowledged writes lost, between 4.0 s and 6.0 s"),
                    HasSubstr("n1 acknowledged \"b\" in \"s1\""),
                    HasSubstr("Faults at that time: pause of n2 from 4.0 s to 6.0 s.")));
  EXPECT_THAT(run.picture().lanes, ElementsAre("lost: 2", "kept: 2"));
}

TEST(SetCheck, lets_an_unanswered_add_take_effect_late_or_never) {
  SetRun run;
  run.add("a");
  for (const char* element : {"late", "never"}) {
    run.begin_add(element);
    run.give_up("c1");
  }
  run.read({"a"});
  run.read({"a"}, 1, "final");
  run.read({"a", "late"}, 2, "final");
  EXPECT_EQ(run.verdict(), "pass");
}

TEST(SetCheck, lets_a_stale_final_read_miss_an_add_that_took_effect_at_the_finish) {
  SetRun run({.fresh_set_reads = false});
  run.add("a");
  run.begin_add("late");
  run.give_up("c1");
  run.read({"a", "late"}, 1, "final");
  run.read({"a"}, 2, "final");
  run.happen(evidence::Converged{});
  EXPECT_EQ(run.verdict(), "pass");
}

TEST(SetCheck, lets_a_concurrent_read_miss_an_add) {
  SetRun run;
  run.invoke("c2", OpKind::read_set, "s1");
  run.add("a");
  run.answer("c2");
  run.finish({"a"});
  EXPECT_EQ(run.verdict(), "pass");
}

TEST(SetCheck, finds_an_element_that_was_read_and_is_gone) {
  SetRun run;
  run.begin_add("a");
  run.give_up("c1");
  run.read({"a"});
  run.finish({});
  EXPECT_THAT(run.verdict(), AllOf(StartsWith("Lost write: "), HasSubstr("read and then lost")));
}

TEST(SetCheck, tells_a_stale_read_from_a_resurrection_by_the_node) {
  for (const unsigned node : {1U, 2U}) {
    for (const bool fresh : {true, false}) {
      SetRun run({.fresh_set_reads = fresh});
      run.add("a");
      run.read({"a"}, 1);
      run.read({}, node);
      run.finish({"a"});
      EXPECT_THAT(run.verdict(), StartsWith(!fresh      ? "pass"
                                            : node == 1 ? "Resurrected element"
                                                        : "Stale read: "));
      EXPECT_EQ(run.documented().size(), fresh ? 0 : 1);
    }
  }
}

TEST(SetCheck, finds_copies_and_failed_adds_unless_writes_may_repeat) {
  for (const bool once : {true, false}) {
    SetRun run({.writes_once = once});
    run.add("a");
    run.begin_add("b");
    run.fail("c1");
    run.finish({"a", "b", "a"});
    if (once) {
      EXPECT_THAT(run.verdict(), AllOf(StartsWith("Duplicated element: "),
                                       HasSubstr("Also 1 of 1 failed adds took effect")));
    } else {
      EXPECT_EQ(run.verdict(), "pass");
      EXPECT_EQ(run.documented().size(), 2);
    }
  }
}

TEST(SetCheck, finds_elements_of_nobody_of_another_set_and_of_the_future) {
  for (const char* element : {"nobody's", "other", "later"}) {
    SetRun run({.survives_power_loss = false});
    run.power_loss();
    run.add("other", "s2");
    run.read({element});
    run.add("later");
    EXPECT_THAT(run.verdict(), StartsWith("Never written: ")) << element;
  }
}

TEST(SetCheck, finds_a_node_that_skipped_a_write_even_if_reads_may_be_stale) {
  for (const bool skips : {true, false}) {
    SetRun run({.fresh_set_reads = false});
    run.add("a");
    run.add("b");
    run.read({"a", "b"}, 1, "final");
    run.read({skips ? "b" : "a"}, 3, "final");
    run.happen(evidence::Converged{});
    EXPECT_THAT(run.verdict(), StartsWith(skips ? "Lost write: in the end every node" : "pass"));
  }
}

TEST(SetCheck, does_not_judge_a_loss_without_a_final_read) {
  SetRun run;
  run.add("a");
  EXPECT_THAT(run.verdict(), StartsWith("unknown: no add was acknowledged before a read"));
  run.read({"a"});
  EXPECT_EQ(run.verdict(), "pass");
  EXPECT_THAT(run.result().saw, HasSubstr("1 add in 1 set had no final read"));
  run.read({});
  EXPECT_THAT(run.verdict(), StartsWith("Stale read or lost write: "));

  SetRun stale({.fresh_set_reads = false});
  stale.add("a");
  stale.read({}, 1, "final");
  EXPECT_THAT(stale.verdict(), StartsWith("unknown: reads may be stale"));
}

TEST(SetCheck, measures_a_loss_that_the_kind_documents) {
  for (const bool loses : {true, false}) {
    SetRun run({.survives_power_loss = false});
    run.add("a");
    run.add("b");
    run.power_loss();
    run.finish(loses ? std::vector<std::string>{"a"} : std::vector<std::string>{"a", "b"});
    EXPECT_EQ(run.verdict(), "pass");
    EXPECT_THAT(run.documented(),
                ElementsAre(loses ? "1 of 2 acknowledged writes lost, at 0.0 s, after the power "
                                    "loss of n2"
                                  : "0 of 2 acknowledged writes lost"));
  }
}

TEST(SetCheck, fails_for_a_loss_before_the_power_loss_or_long_after_it) {
  SetRun before({.survives_power_loss = false});
  before.add("a");
  before.read({});
  before.power_loss();
  before.finish({});
  EXPECT_THAT(before.verdict(), StartsWith("Lost write: "));

  // A later disturbance does not bring the excuse back.
  SetRun after({.survives_power_loss = false});
  after.power_loss();
  after.wait(1000);
  after.add("a");
  after.end_process(1, node::ProcessEnd::killed);
  after.elect(2);
  after.finish({});
  EXPECT_THAT(after.broken(), ElementsAre("set.lost_write"));
}

TEST(SetCheck, a_power_loss_can_take_writes_until_the_cluster_has_settled) {
  for (const bool is_cut_off : {true, false}) {
    SetRun run({.survives_power_loss = false});
    if (is_cut_off) run.begin_fault("partition");
    run.power_loss();
    run.wait(5000);
    run.add("a");
    if (is_cut_off) run.heal("partition");
    run.finish({});
    EXPECT_THAT(run.verdict(), StartsWith(is_cut_off ? "pass" : "Lost write: "));
  }
}

TEST(SetCheck, a_wrong_clock_keeps_no_loss_open_and_dates_no_failover) {
  SetRun power({.survives_power_loss = false});
  power.begin_fault("clock", node::SetClock{.rate = {999'000}});
  power.power_loss();
  power.wait(5000);
  power.add("a");
  power.finish({});
  EXPECT_THAT(power.broken(), ElementsAre("set.lost_write"));

  SetRun failover({.survives_failover = false});
  failover.elect(1);
  failover.begin_fault("clock", node::SetClock{.rate = {1'001'000}});
  failover.add("a");
  failover.read({});
  failover.wait(30'000);
  failover.elect(2);
  failover.finish({});
  EXPECT_THAT(failover.broken(), ElementsAre("set.lost_write"));
}

TEST(SetCheck, only_the_deposed_leader_may_lack_the_writes_of_its_successor) {
  for (const unsigned node : {1U, 3U}) {
    SetRun run({.survives_failover = false});
    run.elect(1);
    run.elect(2);
    run.wait(10'000);
    run.begin_add("a");
    run.answer("c1", {}, 2);
    run.read({}, node);
    run.finish({"a"});
    EXPECT_THAT(run.verdict(), StartsWith(node == 1 ? "pass" : "Stale read: "));
  }
}

TEST(SetCheck, a_permitted_loss_is_counted_beside_a_later_one_that_fails) {
  SetRun run({.survives_power_loss = false});
  run.add("a");
  run.power_loss();
  run.wait(1000);
  run.add("b");
  run.finish({});
  EXPECT_THAT(run.verdict(), AllOf(StartsWith("Lost write: "), HasSubstr(R"(acknowledged "b")")));
  EXPECT_THAT(run.documented(), ElementsAre(StartsWith("1 of 2 acknowledged writes lost")));
}

TEST(SetCheck, only_the_deposed_leader_loses_writes_long_after_a_failover) {
  for (const unsigned node : {1U, 2U}) {
    SetRun run({.survives_failover = false});
    run.elect(1);
    run.elect(2);
    run.wait(10'000);
    run.begin_add("a");
    run.answer("c1", {}, node);
    run.finish({});
    EXPECT_THAT(run.verdict(), StartsWith(node == 1 ? "pass" : "Lost write: "));
  }
}

TEST(SetCheck, a_node_that_stays_behind_while_the_finish_waits_has_lost_its_writes) {
  for (const bool catches_up : {true, false}) {
    SetRun run({.fresh_set_reads = false});
    run.add("a");
    run.read({}, 3, "final");
    run.wait(10'000);
    run.read({"a"}, 1, "final");
    run.read(catches_up ? std::vector<std::string>{"a"} : std::vector<std::string>{}, 3, "final");
    run.happen(evidence::Converged{});
    EXPECT_EQ(run.broken(), std::vector<std::string>(catches_up ? 0 : 1, "set.lost_on_node"));
  }
}

TEST(SetCheck, later_damage_excuses_no_earlier_loss) {
  for (const bool is_lost_first : {true, false}) {
    SetRun run;
    const auto damage = [&run](unsigned node) {
      run.end_process(node, node::ProcessEnd::damaged);
      run.report_disk(node, node::DiskEffect::damaged, "file had a bit flipped");
    };
    run.add("a");
    damage(1);
    if (is_lost_first) run.read({});
    damage(2);
    run.finish({});
    EXPECT_THAT(run.verdict(),
                StartsWith(is_lost_first ? "Lost write: " : "unknown: The files of a majority"));
  }
}

TEST(SetCheck, a_wipe_explains_a_loss_but_no_garbage) {
  for (const bool has_garbage : {true, false}) {
    SetRun run;
    run.add("a");
    run.end_process(1, node::ProcessEnd::wiped);
    run.finish(std::vector<std::string>(has_garbage ? 1 : 0, "garbage"));
    EXPECT_THAT(run.verdict(),
                StartsWith(has_garbage ? "Never written: " : "unknown: The scenario wiped n1"));
  }
}

TEST(SetCheck, an_element_about_a_full_disk_is_only_an_element) {
  SetRun run;
  run.add("disk full");
  run.finish({});
  EXPECT_THAT(run.broken(), ElementsAre("set.lost_write"));
}

TEST(SetCheck, cites_only_the_power_loss_that_can_have_taken_the_write) {
  SetRun run;
  const auto cut_power = [&run](unsigned node) {
    run.end_process(node, node::ProcessEnd::power_lost);
    run.report_disk(node, node::DiskEffect::lost, "write was removed");
  };
  cut_power(2);
  run.add("a");
  cut_power(3);
  run.read({});
  cut_power(1);
  run.finish({});
  EXPECT_THAT(run.verdict(), AllOf(HasSubstr("n3's write"), Not(HasSubstr("n2's write")),
                                   Not(HasSubstr("n1's write"))));
}

TEST(SetCheck, a_loss_excuses_no_element_that_a_fresh_read_has_had_since) {
  for (const bool is_fresh : {true, false}) {
    SetRun run({.fresh_set_reads = is_fresh, .survives_power_loss = false});
    run.add("a");
    run.power_loss();
    run.wait(5000);
    run.read({"a"});
    run.finish({});
    EXPECT_EQ(run.broken().empty(), !is_fresh);
  }
}

TEST(SetCheck, allows_for_a_failover_that_squall_noticed_late) {
  SetRun run({.survives_failover = false});
  run.elect(1);
  run.add("a");
  run.read({}, 2);
  run.wait(500);
  run.elect(2);
  run.finish({});
  EXPECT_EQ(run.verdict(), "pass");
  EXPECT_THAT(run.documented(), ElementsAre(HasSubstr("after the failover to n2")));
}

}  // namespace
}  // namespace workloads
