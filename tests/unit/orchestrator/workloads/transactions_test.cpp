// SPDX-License-Identifier: Apache-2.0
#include "tests/unit/orchestrator/workloads/written_run.h"

namespace workloads {
namespace {

using node::Isolation;
using Steps = std::vector<node::TxnStep>;

node::TxnStep reads(const std::string& key, std::vector<std::string> list = {}) {
  return {false, key, {}, std::move(list)};
}
node::TxnStep appends(const std::string& key, const std::string& element) {
  return {true, key, element, {}};
}

struct ListRun : WrittenRun {
  explicit ListRun(const node::Promises& promises = {}) : WrittenRun("transactions", promises) {}

  void begin(const std::string& client, const Steps& steps) {
    invoke(client, OpKind::txn, "", {.txn = steps});
  }
  void commit(const Steps& steps, const std::string& client = "c1") {
    begin(client, steps);
    answer(client, {.txn = steps});
  }
  // On a list of its own.
  void finish() {
    commit({appends("z", "last")});
    commit({reads("z", {"last"})}, "final");
    happen(evidence::Converged{});
  }
  void commit_together(const std::vector<Steps>& all) {
    for (std::size_t i = 0; i < all.size(); ++i)
      begin("c" + std::to_string(i + 1), all[i]);
    for (std::size_t i = 0; i < all.size(); ++i)
      answer("c" + std::to_string(i + 1), {.txn = all[i]});
  }
};

// The levels up to `weakest` fail, and the others measure the cycle.
void expect_cycle(const char* name, Isolation weakest, void (*write)(ListRun&)) {
  for (const Isolation level : {Isolation::strict_serializable, Isolation::serializable,
                                Isolation::snapshot_isolation, Isolation::read_committed}) {
    SCOPED_TRACE(static_cast<int>(level));
    ListRun run({.isolation = level});
    write(run);
    run.finish();
    if (level <= weakest) {
      EXPECT_THAT(run.verdict(), StartsWith("Cycle: "));
    } else {
      EXPECT_EQ(run.verdict(), "pass");
      EXPECT_THAT(run.documented(), ElementsAre(HasSubstr("transactions in cycles that")));
    }
    if (level == weakest) {
      EXPECT_THAT(run.verdict(), HasSubstr(name));
    }
    EXPECT_GE(run.picture().arrows.size(), 2);
  }
}

TEST(TransactionsCheck, only_strict_serializability_forbids_a_stale_read) {
  expect_cycle("G-single in real time", Isolation::strict_serializable, [](ListRun& run) {
    run.commit({appends("x", "a")});
    run.commit({reads("x")});
    run.commit({reads("x", {"a"})});
  });
}

TEST(TransactionsCheck, snapshot_isolation_allows_a_write_skew) {
  expect_cycle("G2", Isolation::serializable, [](ListRun& run) {
    run.commit_together({{reads("x"), appends("y", "a")}, {reads("y"), appends("x", "b")}});
    run.commit({reads("x", {"b"}), reads("y", {"a"})});
  });
}

TEST(TransactionsCheck, snapshot_isolation_forbids_a_lost_update) {
  expect_cycle("G-single", Isolation::snapshot_isolation, [](ListRun& run) {
    run.commit_together({{reads("x"), appends("x", "a")}, {reads("x"), appends("x", "b")}});
    run.commit({reads("x", {"a", "b"})});
  });
}

TEST(TransactionsCheck, snapshot_isolation_forbids_a_long_fork) {
  expect_cycle("G-nonadjacent", Isolation::snapshot_isolation, [](ListRun& run) {
    run.commit_together({{appends("x", "a")},
                         {appends("y", "b")},
                         {reads("x", {"a"}), reads("y")},
                         {reads("x"), reads("y", {"b"})}});
  });
}

TEST(TransactionsCheck, every_level_forbids_a_circular_flow) {
  expect_cycle(
      "c1/1 before c2/1: it appended a to key x", Isolation::read_committed, [](ListRun& run) {
        run.commit_together(
            {{appends("x", "a"), reads("y", {"b"})}, {appends("y", "b"), reads("x", {"a"})}});
      });
}

TEST(TransactionsCheck, only_read_committed_lets_a_second_read_differ) {
  for (const Isolation level : {Isolation::snapshot_isolation, Isolation::read_committed}) {
    ListRun run({.isolation = level});
    run.commit_together({{reads("x"), reads("x", {"a"})}, {appends("x", "a")}});
    run.finish();
    EXPECT_THAT(run.verdict(),
                StartsWith(level == Isolation::read_committed ? "pass" : "Internal inconsistency"));
  }
}

TEST(TransactionsCheck, names_what_a_single_read_shows) {
  const std::pair<std::vector<std::string>, const char*> cases[] = {
      {{"a", "b"}, "pass"},
      {{"a", "b", "open"}, "pass"},
      {{"a"}, "Intermediate read: "},
      {{"a", "b", "aborted"}, "Aborted read: "},
      {{"a", "b", "a", "b"}, "Duplicated append: "},
      {{"a", "b", "garbage"}, "Never written: "}};
  for (const auto& [list, verdict] : cases) {
    ListRun run;
    run.commit({appends("x", "a"), appends("x", "b")});
    run.begin("c2", {appends("x", "aborted")});
    run.refuse("c2");
    run.begin("c2", {appends("x", "open")});
    run.give_up("c2");
    run.commit({reads("x", list)});
    EXPECT_THAT(run.verdict(), StartsWith(verdict));
  }
}

TEST(TransactionsCheck, counts_lost_appends_unless_the_final_read_may_be_stale) {
  const auto verdict = [](Isolation level, bool has_waited) {
    ListRun run({.isolation = level});
    run.commit({appends("x", "a")});
    run.commit({appends("x", "b")});
    run.commit({reads("x", {"a"})}, "final");
    if (has_waited) run.happen(evidence::Converged{});
    return run.verdict();
  };
  EXPECT_THAT(verdict(Isolation::strict_serializable, false),
              AllOf(StartsWith("Lost append: "), HasSubstr("1 of 2 committed appends lost")));
  EXPECT_THAT(verdict(Isolation::serializable, false), StartsWith("unknown: reads may be stale"));
  EXPECT_THAT(verdict(Isolation::serializable, true), StartsWith("Lost append: "));
}

TEST(TransactionsCheck, measures_anomalies_only_after_an_allowed_loss) {
  for (const bool is_early : {false, true}) {
    ListRun run({.survives_power_loss = false});
    run.commit({appends("x", "a")});
    run.commit({reads("x", {"a"})});
    if (is_early) run.commit({reads("x")});
    run.power_loss();
    run.commit({appends("x", "b")});
    run.commit({reads("x", {"b"})}, "final");
    EXPECT_THAT(run.verdict(), StartsWith(is_early ? "Cycle: " : "pass"));
    EXPECT_THAT(run.documented().at(0), StartsWith("1 of 2 committed appends lost"));
    EXPECT_THAT(run.documented().at(1), StartsWith("1 of"));
  }
}

TEST(TransactionsCheck, a_permitted_loss_explains_no_read_that_is_wrong_by_itself) {
  const std::pair<std::vector<std::string>, const char*> cases[] = {
      {{"b", "c", "aborted"}, "transactions.aborted_read"},
      {{"b", "c", "garbage"}, "transactions.never_written"},
      {{"b", "c", "b", "c"}, "transactions.duplicated_append"},
      {{"b"}, "transactions.intermediate_read"}};
  for (const auto& [list, rule] : cases) {
    ListRun run({.survives_power_loss = false});
    run.commit({appends("x", "a")});
    run.commit({reads("x", {"a"})});
    run.power_loss();
    run.commit({appends("x", "b"), appends("x", "c")});
    run.begin("c2", {appends("x", "aborted")});
    run.refuse("c2");
    run.commit({reads("x", list)});
    EXPECT_THAT(run.broken(), ElementsAre(rule));
  }
}

TEST(TransactionsCheck, what_a_loss_has_spared_is_still_serializable) {
  ListRun run({.survives_power_loss = false});
  run.commit({appends("x", "lost")});
  run.commit({reads("x", {"lost"})});
  run.power_loss();
  run.commit_together({{reads("x"), appends("x", "a")}, {reads("x"), appends("x", "b")}});
  run.commit({reads("x", {"a", "b"})}, "final");
  EXPECT_THAT(run.broken(), ElementsAre("transactions.cycle"));
}

TEST(TransactionsCheck, a_permitted_loss_hides_no_later_stale_read) {
  for (const bool is_later : {true, false}) {
    ListRun run({.survives_power_loss = false});
    run.commit({appends("x", "a")});
    run.power_loss();
    run.commit({reads("x")});
    run.wait(1000);
    run.commit({appends("x", "b")});
    if (is_later) run.commit({reads("x", {"a"})});
    run.commit({reads("x", {"a", "b"})}, "final");
    EXPECT_EQ(run.broken(),
              std::vector<std::string>(is_later ? 1 : 0, "transactions.real_time_cycle"));
  }
}

TEST(TransactionsCheck, a_wipe_excuses_only_a_cycle_that_shows_after_it) {
  for (const bool is_before : {true, false}) {
    ListRun run;
    run.commit({appends("x", "a")});
    if (is_before) run.commit({reads("x")});
    run.end_process(1, node::ProcessEnd::wiped);
    run.commit({reads("x")});
    run.finish();
    EXPECT_THAT(run.verdict(), StartsWith(is_before ? "Cycle: " : "unknown: The scenario wiped"));
  }
}

TEST(TransactionsCheck, a_node_that_stays_behind_while_the_finish_waits_has_lost_its_appends) {
  ListRun run({.isolation = Isolation::serializable});
  run.commit({appends("x", "a")});
  for (const unsigned node : {1U, 2U, 1U, 2U}) {
    const Steps steps{node == 1 ? reads("x", {"a"}) : reads("x")};
    run.begin("final", steps);
    run.answer("final", {.txn = steps}, node);
  }
  run.happen(evidence::Converged{});
  EXPECT_THAT(run.broken(), ElementsAre("transactions.lost_on_node"));
}

TEST(TransactionsCheck, judges_the_others_if_transactions_may_repeat) {
  for (const bool is_stale : {false, true}) {
    ListRun run({.writes_once = false});
    run.commit({reads("x", {"a"}), appends("x", "a")});
    run.commit({appends("x", "b")});
    if (is_stale) run.commit({reads("x", {"a", "a"})});
    run.commit({reads("x", {"a", "a", "b"})}, "final");
    EXPECT_THAT(run.verdict(), StartsWith(is_stale ? "Cycle: " : "pass"));
    EXPECT_THAT(run.documented(), ElementsAre(HasSubstr("took effect again")));
  }
}

TEST(TransactionsCheck, is_unknown_if_no_read_saw_another_transaction) {
  ListRun run;
  run.commit({reads("y")});
  run.commit({appends("x", "a"), reads("x", {"a"})});
  EXPECT_THAT(run.verdict(), StartsWith("unknown: no committed transaction read"));
}

TEST(TransactionsCheck, a_loss_excuses_no_append_that_was_read_since) {
  for (const bool is_read_since : {true, false}) {
    ListRun run({.survives_power_loss = false});
    run.commit({appends("x", "a")});
    run.power_loss();
    run.wait(5000);
    if (is_read_since) run.commit({reads("x", {"a"})});
    run.commit({reads("x")}, "final");
    run.finish();
    EXPECT_EQ(std::ranges::count(run.broken(), "transactions.lost_append"), is_read_since ? 1 : 0);
  }
}

}  // namespace
}  // namespace workloads
