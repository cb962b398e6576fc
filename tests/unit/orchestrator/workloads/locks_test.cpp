// SPDX-License-Identifier: Apache-2.0
#include "tests/unit/orchestrator/workloads/written_run.h"

namespace workloads {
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

TEST(LocksCheck, a_wrong_clock_shortens_a_lease_by_the_time_that_it_gains) {
  using namespace std::chrono_literals;
  const std::pair<node::SetClock, bool> cases[] = {
      {{.rate = {2'000'000}}, true},       {{.rate = {1'500'000}}, false},
      {{.rate = {1'001'000}}, false},      {{.rate = {500'000}}, false},
      {{.rate = {}, .skew = 500ms}, true}, {{.rate = {}, .skew = 100ms}, false},
      {{.rate = {}, .jump = 1h}, false}};
  for (const auto& [clock, explains] : cases) {
    LockRun run;
    run.grant("c1", 1);
    run.begin_fault("clock", clock);
    run.wait(500);
    run.grant("c2", 2);
    EXPECT_THAT(run.verdict(), StartsWith(explains ? "pass" : "Lease ends early: "));
    EXPECT_EQ(run.documented().size(), explains ? 1 : 0);
  }
}

TEST(LocksCheck, a_clock_that_is_fast_at_another_time_excuses_nothing) {
  const node::SetClock fast{.rate = {10'000'000}, .skew = std::chrono::seconds(5)};
  LockRun run;
  run.begin_fault("clock", fast);
  run.heal("clock");
  run.grant("c1", 1);
  run.wait(500);
  run.grant("c2", 2);
  run.wait(200);
  run.begin_fault("clock", fast);
  EXPECT_THAT(run.broken(), ElementsAre("locks.lease_ends_early"));
}

TEST(LocksCheck, finds_a_release_without_an_effect) {
  for (const bool may_be_taken : {false, true}) {
    LockRun run;
    run.refuse_for(200);
    run.change_hands();
    run.succeed("c2", OpKind::release);
    if (may_be_taken) {
      run.ask("c3", OpKind::acquire);
      run.give_up("c3");
    }
    run.refuse_for(400);
    EXPECT_THAT(run.broken(), IsEmpty());
    run.refuse_for(400);
    EXPECT_EQ(run.broken(),
              std::vector<std::string>(may_be_taken ? 0 : 1, "locks.release_ignored"));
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
  EXPECT_THAT(run.verdict(), StartsWith(R"(unknown: the finish did not get "l1")"));
  run.refuse_for(1000);
  EXPECT_THAT(run.verdict(), StartsWith("Lease never ends: "));
}

TEST(LocksCheck, is_unknown_if_the_finish_gives_up_on_a_lock) {
  LockRun run;
  run.change_hands();
  run.refuse_for(500);
  run.ask("final", OpKind::acquire);
  run.give_up("final");
  EXPECT_THAT(run.verdict(), StartsWith(R"(unknown: the finish did not get "l1")"));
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
  EXPECT_THAT(run.verdict(), AllOf(StartsWith("unknown: "), HasSubstr("The machine stalled")));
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

TEST(LocksCheck, a_permitted_loss_explains_nothing_about_later_grants) {
  LockRun run({.survives_power_loss = false});
  run.grant("c1", 100);
  run.power_loss();
  run.wait(30'000);
  run.grant("c2", 5);
  run.succeed("c2", OpKind::release);
  EXPECT_THAT(run.broken(), IsEmpty());
  run.grant("c3", 4);
  EXPECT_THAT(run.broken(), ElementsAre("locks.token_goes_back"));
  run.grant("c4", 6);
  run.succeed("c3", OpKind::fenced_write);
  EXPECT_THAT(run.broken(), ElementsAre("locks.token_goes_back", "locks.outdated_token",
                                        "locks.lease_ends_early"));
}

}  // namespace
}  // namespace workloads
