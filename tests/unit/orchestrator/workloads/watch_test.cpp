// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/clients/from_clients.h"
#include "tests/unit/orchestrator/workloads/written_run.h"

namespace workloads {
namespace {

using node::Delivery;
using Events = std::vector<node::WatchEvent>;

// It begins with the acknowledged writes a, b and c.
struct WatchRun : WrittenRun {
  explicit WatchRun(const node::Promises& promises = {}) : WrittenRun("watch", promises) {
    for (const char* value : {"a", "b", "c"}) {
      begin_write(value);
      answer("c1");
    }
  }

  void begin_write(const std::string& value) { invoke("c1", OpKind::put, "w1", {.value = value}); }
  void get(const Events& found, std::int64_t stream = 1, const std::string& client = "c2") {
    invoke(client, OpKind::watch, "w1", {.stream = stream, .wait_ms = 100});
    answer(client, {.events = found});
  }
  void get_nothing_for(int milliseconds) {
    for (int waited = 0; waited < milliseconds; waited += 100) {
      wait(100);
      get({});
    }
  }
};

TEST(WatchCheck, lets_a_wiped_disk_renumber_a_delete_but_not_invent_one) {
  const auto verdict = [](bool is_wiped, bool is_deleted) {
    WatchRun run;
    if (is_wiped) run.end_process(2, node::ProcessEnd::wiped);
    if (is_deleted) {
      run.invoke("c1", OpKind::remove, "w1");
      run.answer("c1", {.revision = 11});
    }
    run.get({{2, "a"}, {5, "b"}, {9, "c"}, {10, "", node::WatchEvent::Type::deletion}});
    return run.result().verdict;
  };
  EXPECT_EQ(verdict(true, true), Verdict::unknown);
  EXPECT_EQ(verdict(false, true), Verdict::fail);
  EXPECT_EQ(verdict(true, false), Verdict::fail);
}

TEST(WatchCheck, names_each_wrong_sequence) {
  const std::pair<Events, const char*> cases[] = {
      {{{2, "a"}, {5, "b"}, {9, "c"}}, "pass"},
      {{{2, "a"}}, "pass"},
      {{}, "unknown: no watcher got an event"},
      {{{2, "a"}, {9, "c"}}, "Missing event: "},
      {{{5, "b"}}, "Missing event: "},
      {{{2, "a"}, {2, "a"}}, "Repeated event: a watcher"},
      {{{2, "a"}, {3, "a"}}, "Repeated event: a write"},
      {{{5, "b"}, {2, "a"}}, "Event out of order: "},
      {{{2, "b"}, {5, "a"}}, "Event out of order: "},
      {{{2, "x"}}, "Never written: "}};
  for (const auto& [events, verdict] : cases) {
    WatchRun run;
    run.get(events);
    EXPECT_THAT(run.verdict(), StartsWith(verdict));
  }
}

TEST(WatchCheck, says_whether_it_happened_across_a_reconnection) {
  for (const node::WatchEvent& second : Events{{1, "a"}, {3, "c"}}) {
    for (const std::int64_t stream : {1, 2}) {
      WatchRun run;
      run.get({{1, "a"}});
      run.get({second}, stream);
      EXPECT_THAT(run.verdict(), testing::EndsWith(stream == 1 ? "on the same stream."
                                                               : "across a reconnection."));
    }
  }
}

TEST(WatchCheck, needs_an_unanswered_write_only_if_another_watcher_got_it) {
  WatchRun run;
  run.begin_write("open");
  run.give_up("c1");
  run.begin_write("d");
  run.answer("c1");
  run.get({{1, "a"}, {2, "b"}, {3, "c"}, {5, "d"}});
  EXPECT_EQ(run.verdict(), "pass");
  WatchRun late = run;
  late.get({{6, "open"}});
  EXPECT_EQ(late.verdict(), "pass");
  run.get({{1, "a"}, {2, "b"}, {3, "c"}, {4, "open"}}, 1, "c3");
  EXPECT_THAT(run.verdict(),
              AllOf(StartsWith("Missing event: "), HasSubstr("c2 went from revision 3 to 5")));
}

TEST(WatchCheck, needs_unique_values_only_on_watched_keys) {
  for (const std::string key : {"w1", "other"}) {
    WatchRun run;
    for (int round = 0; round < 2; ++round) {
      run.invoke("c1", OpKind::put, key, {.value = "same"});
      run.answer("c1");
    }
    run.get({{1, "a"}, {3, "c"}});
    EXPECT_THAT(run.verdict(), HasSubstr(key == "w1" ? "for the second time" : "Missing event: "));
  }
}

TEST(WatchCheck, a_put_hides_a_power_loss_unless_its_key_is_watched) {
  for (const bool is_watched : {true, false}) {
    WatchRun run;
    std::get<evidence::RunStarted>(std::get<0>(run.events.front()).detail).kind = "etcd";
    run.power_loss();
    run.begin_write("d");
    run.answer("c1");
    run.invoke("c2", OpKind::watch, is_watched ? "w1" : "w2", {.stream = 1, .wait_ms = 100});
    run.answer("c2");
    run.invoke("c2", OpKind::get, "w1");
    run.answer("c2");
    run.happen(evidence::Finishing{});
    replay::Replay replay;
    replay.on_fault(std::get<0>(run.events.front()));
    const auto check = from_clients::service_met_faults();
    check->attach(replay);
    run.tell(*check);
    const std::string gap = check->finish("service", {}).message;
    EXPECT_EQ(!gap.contains("still had its write"), is_watched) << gap;
  }
}

TEST(WatchCheck, finds_watchers_that_disagree) {
  for (const node::WatchEvent& other : Events{{2, "a"}, {1, "b"}}) {
    WatchRun run;
    run.get({{1, "a"}});
    run.get({other}, 1, "c3");
    EXPECT_THAT(run.verdict(), StartsWith("Watchers disagree: "));
  }
}

TEST(WatchCheck, finds_the_event_of_a_failed_write_unless_writes_may_repeat) {
  for (const bool once : {true, false}) {
    WatchRun run({.writes_once = once});
    run.begin_write("d");
    run.fail("c1");
    run.get({{1, "a"}, {2, "b"}, {3, "c"}, {4, "d"}});
    EXPECT_THAT(run.verdict(), StartsWith(once ? "Event of a failed write: " : "pass"));
  }
}

TEST(WatchCheck, finds_a_last_event_that_never_comes_in_a_calm_cluster) {
  WatchRun run;
  run.get({{1, "a"}, {2, "b"}});
  run.begin_fault("pause");
  run.get_nothing_for(2000);
  run.heal("pause");
  run.get_nothing_for(800);
  EXPECT_EQ(run.verdict(), "pass");
  EXPECT_THAT(run.result().saw, HasSubstr("1 watcher had no time to get the last write"));
  run.get_nothing_for(500);
  EXPECT_THAT(run.verdict(), AllOf(StartsWith("Missing event: "), HasSubstr("c2 never got it")));
  run.happen(evidence::Stalled{400'000});
  run.get({});
  EXPECT_THAT(run.verdict(), AllOf(StartsWith("unknown: "), HasSubstr("The machine stalled")));
  run.get_nothing_for(1000);
  EXPECT_THAT(run.verdict(), StartsWith("Missing event: "));
}

TEST(WatchCheck, is_unknown_if_only_errors_keep_a_watcher_from_the_last_write) {
  for (const bool had_an_answer : {true, false}) {
    WatchRun run;
    if (had_an_answer) run.get({{1, "a"}}, 1, "c3");
    run.invoke("final", OpKind::put, "w1", {.value = "d"});
    run.answer("final");
    run.get({{1, "a"}, {2, "b"}, {3, "c"}, {4, "d"}});
    run.invoke("c3", OpKind::watch, "w1", {.stream = 2});
    run.fail("c3");
    EXPECT_THAT(run.verdict(), StartsWith(R"(unknown: c3 never got the last write to "w1")"));
  }
}

TEST(WatchCheck, expects_nothing_from_before_the_start_of_a_watcher) {
  WatchRun run;
  run.invoke("c2", OpKind::watch, "w1", {.stream = 1, .after = 2});
  run.answer("c2", {.events = {{3, "c"}}});
  EXPECT_EQ(run.verdict(), "pass");
}

TEST(WatchCheck, measures_only_what_the_promised_delivery_allows) {
  for (const Delivery delivery : {Delivery::at_least_once, Delivery::at_most_once}) {
    for (const bool repeats : {true, false}) {
      WatchRun run({.events = delivery});
      run.get({{1, "a"}});
      run.get(repeats ? Events{{2, "b"}, {1, "a"}, {2, "b"}, {3, "c"}} : Events{{3, "c"}}, 2);
      const bool is_allowed = repeats == (delivery == Delivery::at_least_once);
      EXPECT_EQ(run.verdict() == "pass", is_allowed) << run.verdict();
      if (!is_allowed) continue;
      EXPECT_THAT(run.documented(), ElementsAre(StartsWith(repeats ? "2 of 5 events repeated"
                                                                   : "1 of 3 events missing")));
    }
  }
}

TEST(WatchCheck, a_revision_may_be_used_again_after_an_allowed_loss) {
  for (const bool survives : {false, true}) {
    WatchRun run({.survives_power_loss = survives});
    run.get({{1, "a"}, {2, "b"}, {3, "c"}});
    run.wait(100);
    run.power_loss();
    run.begin_write("d");
    run.answer("c1");
    run.get({{1, "a"}, {2, "d"}}, 1, "c3");
    EXPECT_THAT(run.verdict(), StartsWith(survives ? "Watchers disagree: " : "pass"));
  }
}

TEST(WatchCheck, measures_what_follows_an_allowed_loss) {
  for (const bool is_early : {false, true}) {
    WatchRun run({.survives_power_loss = false});
    if (!is_early) run.power_loss();
    run.get({{1, "a"}, {2, "c"}});
    run.power_loss();
    EXPECT_THAT(run.verdict(), StartsWith(is_early ? "Missing event: " : "pass"));
  }
}

TEST(WatchCheck, a_permitted_loss_explains_no_repeated_event_and_no_later_gap) {
  WatchRun run({.survives_power_loss = false});
  run.get({{1, "a"}, {2, "b"}, {3, "c"}});
  run.power_loss();
  run.wait(1000);
  for (const char* value : {"d", "e", "f"}) {
    run.begin_write(value);
    run.answer("c1");
  }
  WatchRun repeats = run;
  repeats.get({{3, "c"}});
  EXPECT_THAT(repeats.broken(), ElementsAre("watch.repeated_event"));
  WatchRun writes_again = run;
  writes_again.get({{4, "c"}});
  EXPECT_THAT(writes_again.broken(), ElementsAre("watch.repeated_write"));
  run.get({{4, "d"}, {6, "f"}});
  EXPECT_THAT(run.broken(), ElementsAre("watch.missing_event"));
}

TEST(WatchCheck, a_watch_that_may_merge_events_must_still_fire) {
  for (const bool comes_back : {false, true}) {
    WatchRun run({.events = Delivery::at_most_once});
    run.get({{3, "c"}});
    run.begin_write("d");
    run.answer("c1");
    run.get_nothing_for(500);
    EXPECT_EQ(run.verdict(), "pass");
    run.get_nothing_for(1000);
    run.begin_write("e");
    run.answer("c1");
    if (comes_back) run.get({{5, "e"}}, 2);
    EXPECT_THAT(run.broken(), ElementsAre("watch.silent"));
  }
}

TEST(WatchCheck, the_event_of_a_concurrent_write_may_stand_for_the_last_one) {
  WatchRun run({.events = Delivery::at_most_once});
  run.get({{3, "c"}});
  run.begin_write("d");
  run.invoke("c3", OpKind::put, "w1", {.value = "e"});
  run.answer("c3");
  run.answer("c1");
  run.get({{5, "d"}});
  run.get_nothing_for(2000);
  EXPECT_EQ(run.verdict(), "pass");
}

TEST(WatchCheck, a_repeated_event_points_at_its_node_and_at_no_fault_elsewhere) {
  WatchRun run;
  run.end_process(3, node::ProcessEnd::power_lost);
  run.report_disk(3, node::DiskEffect::lost, "write was removed");
  run.get({{1, "a"}});
  run.wait(3000);
  run.get({{1, "a"}});
  const CheckResult result = run.result();
  EXPECT_THAT(result.message, Not(HasSubstr("n3")));
  ASSERT_EQ(result.involved.size(), 1);
  EXPECT_EQ(result.involved[0].at, std::get<evidence::Operation>(run.events.back()).at);
}

}  // namespace
}  // namespace workloads
