// SPDX-License-Identifier: Apache-2.0
#include "tests/unit/orchestrator/workloads/written_run.h"

namespace checks::workloads {
namespace {

// Each client is one owner. A lease lasts a second.
struct LockRun : WrittenRun {
  explicit LockRun(const node::Promises& promises = {}) : WrittenRun("locks", promises) {}

  void ask(const std::string& client, OpKind op) {
    invoke(client, op, "l1", {.owner = client, .ttl_ms = 1000});
  }
  void grant(const std::string& client, std::int64_t token) {
    ask(client, OpKind::acquire);
    answer(client, {.token = token});
  }
  void succeed(const std::string& client, OpKind op) {
    ask(client, op);
    answer(client);
  }
  void refuse_for(int milliseconds, int pause = 100) {
    for (int waited = 0; waited < milliseconds; waited += pause) {
      wait(pause);
      ask("final", OpKind::acquire);
      refuse("final");
    }
  }
  void change_hands() {
    grant("c1", 1);
    succeed("c1", OpKind::release);
    grant("c2", 2);
  }
};

TEST(LocksCheck, needs_a_second_grant) {
  LockRun run;
  run.grant("c1", 1);
  EXPECT_THAT(run.verdict(), StartsWith("unknown: no lock was granted twice"));
}

TEST(LocksCheck, counts_a_lease_from_its_call_and_allows_a_tenth_less) {
  for (const int wait : {300, 450}) {
    LockRun run;
    run.ask("c1", OpKind::acquire);
    run.wait(500);
    run.answer("c1", {.token = 1});
    run.wait(wait);
    run.grant("c2", 2);
    EXPECT_THAT(run.verdict(), StartsWith(wait == 300 ? "Lease ends early: " : "pass"));
  }
}

TEST(LocksCheck, trusts_the_granted_time_and_only_answered_renewals) {
  LockRun shorter;
  shorter.ask("c1", OpKind::acquire);
  shorter.answer("c1", {.token = 1, .ttl_ms = 200});
  shorter.wait(300);
  shorter.grant("c2", 2);
  EXPECT_EQ(shorter.verdict(), "pass");

  for (const bool is_answered : {true, false}) {
    LockRun run;
    run.grant("c1", 1);
    run.wait(800);
    run.ask("c1", OpKind::renew);
    is_answered ? run.answer("c1") : run.give_up("c1");
    run.wait(400);
    run.grant("c2", 2);
    EXPECT_THAT(run.verdict(), StartsWith(is_answered ? "Lease ends early: " : "pass"));
  }
}

TEST(LocksCheck, frees_a_lock_with_the_call_of_its_release) {
  LockRun run;
  run.grant("c1", 1);
  run.ask("c1", OpKind::release);
  run.grant("c2", 2);
  run.give_up("c1");
  EXPECT_EQ(run.verdict(), "pass");
}

TEST(LocksCheck, allows_a_slow_answer_for_a_lease_that_is_long_over) {
  LockRun run;
  run.ask("c1", OpKind::acquire);
  run.wait(1500);
  run.grant("c2", 2);
  run.answer("c1", {.token = 1});
  EXPECT_EQ(run.verdict(), "pass");
}

TEST(LocksCheck, takes_a_refusal_within_the_lease_as_its_end) {
  for (const OpKind op : {OpKind::renew, OpKind::fenced_write}) {
    for (const int wait : {100, 1000}) {
      LockRun run;
      run.change_hands();
      run.wait(wait);
      run.ask("c2", op);
      run.refuse("c2");
      EXPECT_THAT(run.verdict(), StartsWith(wait == 100 ? "Lease ends early: " : "pass"));
    }
  }
}

TEST(LocksCheck, excuses_a_fast_clock_but_no_jump_of_the_wall_clock) {
  for (const bool jumps : {true, false}) {
    LockRun run;
    run.grant("c1", 1);
    run.begin_fault(
        "clock", jumps ? node::SetClock{{}, std::chrono::hours(1)} : node::SetClock{{2'000'000}});
    run.grant("c2", 2);
    EXPECT_THAT(run.verdict(), StartsWith(jumps ? "Lease ends early: " : "pass"));
  }
}

TEST(LocksCheck, finds_tokens_that_go_back_or_repeat) {
  for (const std::int64_t token : {1, 2, 7}) {
    LockRun run;
    run.change_hands();
    run.wait(1000);
    run.grant("c3", token);
    EXPECT_THAT(run.verdict(), StartsWith(token == 7 ? "pass" : "Token goes back: "));
  }
}

TEST(LocksCheck, finds_a_write_that_began_after_a_later_grant) {
  for (const bool began_after : {true, false}) {
    LockRun run;
    run.grant("c1", 1);
    run.wait(1500);
    if (!began_after) run.ask("c1", OpKind::fenced_write);
    run.grant("c2", 2);
    if (began_after) run.ask("c1", OpKind::fenced_write);
    run.answer("c1");
    EXPECT_THAT(run.verdict(), StartsWith(began_after ? "Outdated token: " : "pass"));
  }
}

TEST(LocksCheck, finds_a_lease_that_never_ends_also_with_a_wrong_wall_clock) {
  LockRun run;
  run.change_hands();
  run.begin_fault("clock", node::SetClock{{}, -std::chrono::hours(1)});
  run.refuse_for(2500);
  EXPECT_THAT(run.verdict(), StartsWith("unknown: the finish did not get l1"));
  run.refuse_for(1000);
  EXPECT_THAT(run.verdict(), StartsWith("Lease never ends: "));
}

TEST(LocksCheck, is_unknown_if_the_finish_gives_up_on_a_lock) {
  LockRun run;
  run.change_hands();
  run.refuse_for(500);
  run.ask("final", OpKind::acquire);
  run.give_up("final");
  EXPECT_THAT(run.verdict(), StartsWith("unknown: the finish did not get l1"));
}

TEST(LocksCheck, cannot_tell_that_a_lease_never_ends_if_a_refused_acquire_may_take_effect) {
  LockRun run({.writes_once = false});
  run.change_hands();
  run.refuse_for(5000);
  EXPECT_THAT(run.verdict(), AllOf(StartsWith("unknown: "), HasSubstr("a refused acquire")));
}

TEST(LocksCheck, waits_anew_after_all_that_may_have_renewed_the_lease) {
  using Renewal = void (*)(LockRun&);
  const Renewal renewals[] = {
      [](LockRun& run) { run.elect(2); },
      [](LockRun& run) { run.begin_fault("pause"); },
      [](LockRun& run) { run.power_loss(); },
      [](LockRun& run) { run.wait(600); },
      [](LockRun& run) { run.ask("c3", OpKind::acquire); },
      [](LockRun& run) {
        run.ask("c2", OpKind::renew);
        run.give_up("c2");
      },
  };
  for (const Renewal renewal : renewals) {
    LockRun run;
    run.change_hands();
    run.refuse_for(2000);
    renewal(run);
    run.refuse_for(2000);
    run.grant("final", 3);
    EXPECT_EQ(run.verdict(), "pass");
  }
}

TEST(LocksCheck, waits_longer_on_a_machine_that_stalled) {
  LockRun run;
  run.change_hands();
  run.refuse_for(2000);
  run.happen(evidence::Stalled{400'000});
  run.refuse_for(1500);
  EXPECT_THAT(run.verdict(), AllOf(StartsWith("unknown: "), HasSubstr("the machine stalled")));
  run.refuse_for(500);
  EXPECT_THAT(run.verdict(), StartsWith("Lease never ends: "));
}

TEST(LocksCheck, measures_what_follows_an_allowed_loss) {
  LockRun run({.survives_power_loss = false});
  run.change_hands();
  run.power_loss();
  run.grant("c3", 2);
  EXPECT_EQ(run.verdict(), "pass");
  EXPECT_THAT(run.documented(), ElementsAre(StartsWith("1 of 3 grants with an old or repeated"),
                                            StartsWith("1 of 3 leases ended early")));
}

}  // namespace
}  // namespace checks::workloads
