// SPDX-License-Identifier: Apache-2.0
// The toy's plants prove each rule. These stories are about the limits of what a rule may demand.
#include "orchestrator/workloads/workload.h"
#include "raft/random.h"
#include "tests/unit/orchestrator/workloads/written_run.h"

namespace workloads {
namespace {

using node::QueueChange;

// The message "a" has position 1, and was delivered and acknowledged.
struct QueueRun : WrittenRun {
  explicit QueueRun(const node::Promises& promises = {}) : WrittenRun("queue", promises) {
    publish("a", 1);
    consume("a");
  }

  void publish(const std::string& id, std::int64_t position) {
    invoke("c1", OpKind::publish, "q1", {.id = id});
    answer("c1", {.position = position});
  }
  void begin_fetch(const char* client) {
    invoke(client, OpKind::fetch, "q1", {.ttl_ms = 100, .count = 1});
  }
  void fetch(const std::string& id, const char* client = "c2") {
    begin_fetch(client);
    answer(client, {.messages = {{id, id}}});
  }
  void consume(const std::string& id, bool confirmed = true, const char* client = "c2") {
    fetch(id, client);
    invoke(client, OpKind::ack, "q1", {.receipts = {id}});
    answer(client, {.confirmed = confirmed});
  }
  void change(QueueChange how, std::int64_t position = 0, Phase outcome = Phase::ok) {
    invoke("c3", OpKind::administer, "q1", {.change = how, .position = position});
    if (outcome == Phase::ok) answer("c3");
    if (outcome == Phase::fail) fail("c3");
    if (outcome == Phase::info) give_up("c3");
  }
  // The broken rules, or else the verdict.
  std::string drained(int milliseconds = 1500) {
    for (const int pause : {milliseconds, 0}) {
      begin_fetch("final");
      answer("final");
      wait(pause);
    }
    std::string outcome;
    for (const std::string& rule : broken())
      outcome += rule;
    return !outcome.empty() ? outcome : result().verdict == Verdict::pass ? "pass" : "unknown";
  }
};

TEST(QueueCheck, calls_a_message_lost_only_after_a_long_drain) {
  for (const int quiet : {300, 1500}) {
    QueueRun run;
    run.publish("b", 2);
    EXPECT_EQ(run.drained(quiet), quiet == 300 ? "unknown" : "queue.lost_message");
  }
}

TEST(QueueCheck, fails_a_message_that_was_cut_short) {
  for (const std::string value : {"b___", "b_"}) {
    QueueRun run;
    run.invoke("c1", OpKind::publish, "q1", {.id = "b", .size = 4});
    run.answer("c1");
    run.consume(value);
    EXPECT_EQ(run.drained(), value.size() == 4 ? "pass" : "queue.never_written");
  }
}

TEST(QueueCheck, lets_a_trim_remove_only_its_range) {
  for (const int first : {2, 3}) {
    QueueRun run;
    run.publish("b", 2);
    run.change(QueueChange::trim, first);
    EXPECT_EQ(run.drained(), first == 3 ? "pass" : "queue.lost_message");
  }
}

TEST(QueueCheck, lets_only_an_unanswered_purge_remove_later_messages) {
  using enum evidence::Operation::Phase;
  for (const auto outcome : {ok, evidence::Operation::Phase::fail, info}) {
    QueueRun run;
    run.change(QueueChange::purge, 0, outcome);
    run.publish("b", 2);
    EXPECT_EQ(run.drained(), outcome == info ? "pass" : "queue.lost_message");
  }
}

TEST(QueueCheck, lets_only_a_deleted_queue_reuse_its_positions) {
  for (const QueueChange how : {QueueChange::purge, QueueChange::remove}) {
    QueueRun run({.queues_keep_order = true});
    run.change(how);
    run.publish("b", 1);
    run.consume("b");
    EXPECT_EQ(run.drained(), how == QueueChange::remove ? "pass" : "queue.shared_position");
  }
}

TEST(QueueCheck, binds_the_server_only_by_a_confirmed_ack_before_the_fetch) {
  for (const bool confirmed : {false, true}) {
    for (const bool overlaps : {false, true}) {
      QueueRun run;
      run.publish("b", 2);
      if (overlaps) run.begin_fetch("c4");
      run.consume("b", confirmed);
      if (!overlaps) run.begin_fetch("c4");
      run.answer("c4", {.messages = {{"b", "again"}}});
      EXPECT_EQ(run.drained(), confirmed && !overlaps ? "queue.forgotten_ack" : "pass");
    }
  }
}

TEST(QueueCheck, lets_a_purge_spare_only_a_message_that_awaits_its_ack) {
  for (const bool is_held : {false, true}) {
    QueueRun run;
    run.publish("b", 2);
    if (is_held) run.fetch("b");
    run.change(QueueChange::purge);
    run.consume("b");
    EXPECT_EQ(run.drained(), is_held ? "pass" : "queue.resurrected");
  }
}

TEST(QueueCheck, lets_a_stale_fetch_lag_but_not_for_good) {
  for (const int lag : {10, 10'000}) {
    QueueRun run({.fresh_fetches = false});
    run.publish("b", 2);
    run.change(QueueChange::purge);
    run.wait(lag);
    run.fetch("b");
    EXPECT_EQ(run.drained(), lag == 10 ? "pass" : "queue.resurrected");
  }
}

TEST(QueueCheck, compares_the_members_with_a_confirmed_change_after_a_grace_period) {
  const auto outcome = [](std::int64_t count, unsigned late_answers) {
    QueueRun run;
    run.invoke("c3", OpKind::administer, "q1", {.count = count, .change = QueueChange::scale});
    run.answer("c3");
    for (const unsigned nodes : {3U, late_answers}) {
      for (unsigned node = 1; node <= nodes; ++node) {
        run.invoke("final", OpKind::inspect_queue, "q1");
        run.answer("final", {.members = {"n1", "n2", "n3"}}, node);
      }
      run.wait(10'000);
    }
    return run.drained();
  };
  EXPECT_EQ(outcome(3, 3), "pass");
  EXPECT_EQ(outcome(2, 3), "queue.members_differ");
  EXPECT_EQ(outcome(2, 2), "unknown");
}

TEST(QueueCheck, shows_that_it_has_not_compared_a_damaged_replica) {
  for (const bool is_damaged : {false, true}) {
    QueueRun run;
    if (is_damaged) run.end_process(3, node::ProcessEnd::damaged);
    for (const unsigned node : {1U, 2U, 3U, 1U, 2U, 3U}) {
      run.invoke("final", OpKind::inspect_queue, "q1");
      node::ReplyFields replica{.members = {"n1", "n2", "n3"}};
      replica.digest = node == 3 ? "b" : "a";
      run.answer("final", replica, node);
      run.wait(10'000);
    }
    EXPECT_EQ(run.drained(), is_damaged ? "pass" : "queue.replicas_differ");
    const auto is_excused = [](const checks::LedgerEntry& entry) {
      return entry.rule == "queue.replicas_differ" && !entry.allowed.empty();
    };
    EXPECT_EQ(std::ranges::any_of(run.result().ledger, is_excused), is_damaged);
  }
}

TEST(QueueCheck, demands_order_only_where_it_is_promised) {
  for (const bool is_promised : {false, true}) {
    QueueRun run({.queues_keep_order = is_promised});
    run.publish("b", 3);
    run.publish("c", 2);
    run.consume("b");
    run.consume("c");
    EXPECT_EQ(run.drained(), is_promised ? "queue.out_of_order" : "pass");
  }
}

TEST(QueueCheck, excuses_only_a_loss_that_the_permitted_fault_can_have_caused) {
  for (const bool is_before : {false, true}) {
    QueueRun run({.survives_power_loss = false});
    if (is_before) run.publish("b", 2);
    run.power_loss();
    run.wait(5000);
    if (!is_before) run.publish("b", 2);
    EXPECT_EQ(run.drained(), is_before ? "pass" : "queue.lost_message");
  }
}

TEST(QueueGenerator, NeverLeavesASingleReplica) {
  WorkloadSpec spec;
  spec.keys = 1;
  spec.mix = {0, 100, 0, 0};
  for (const QueueChange change : {QueueChange::scale, QueueChange::remove_peer})
    spec.administration.at(static_cast<std::size_t>(change)) = 30;
  const auto generator = implementation_of(*named("queue")).generator(spec, 3);
  raft::Random random(1);
  std::int64_t replicas = 3;
  int removals = 0;
  for (int id = 0; id < 300; ++id) {
    const node::Operation operation = generator->next(0, std::to_string(id), random).operation;
    evidence::Operation end;
    end.phase = evidence::Operation::Phase::ok;
    end.op = operation.kind;
    generator->on_end(0, operation, end);
    if (end.op != OpKind::administer) continue;
    const node::RequestFields asked = *node::request_fields(end.op, operation.value);
    if (asked.change == QueueChange::scale) replicas = asked.count;
    if (asked.change == QueueChange::add_peer) ++replicas;
    if (asked.change != QueueChange::remove_peer) continue;
    ++removals;
    ASSERT_GE(--replicas, 2);
  }
  EXPECT_GT(removals, 0);
}

}  // namespace
}  // namespace workloads
