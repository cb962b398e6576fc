// SPDX-License-Identifier: Apache-2.0
// What the steps and conditions mean, shown on a simulated cluster of three nodes.
#include <fmt/format.h>
#include <gmock/gmock.h>

#include "tests/language/played.h"

namespace language {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

// Keys of the scenario may follow the steps.
Played play(const std::string& steps, const char* profile = "figure2") {
  return Played(scenario::read_scenario(
      fmt::format("version: 1\nname: x\ncluster: {{profile: {}}}\nsteps:\n{}", profile, steps),
      "x"));
}

void expect_pass(const Played& run) {
  EXPECT_EQ(run.failures + run.doubts, "");
}

TEST(Conditions, tell_a_true_statement_from_a_false_one) {
  constexpr std::string_view kTwoLeaders = R"(
- elect: n1
- put: {key: x, value: a}
- sleep: 100ms
- disconnect: n1
- mark: cut
- put: {client: bob, key: x, at: n1, wait: false, retry: false}
- elect: n2
- append: {key: x, value: b}
- start: {target: n2, as: taken}
- start: {target: n3, as: refused}
- sleep: 100ms)";
  constexpr std::pair<const char*, const char*> kStatements[] = {
      {"role: leader, of: n2", "role: leader, of: n3"},
      {"role: follower, of: n3, term: 2", "role: follower, of: n3, term: 1"},
      {"leader: two", "leader: none"},
      {"vote: {by: n3, for: n2}", "vote: {by: n3, for: n2, term: 1}"},
      {"vote: {by: n1, for: n2, granted: false}", "vote: {by: all, for: n2}"},
      {"current_term: {of: old_leader, at_most: 1}", "current_term: {at_most: 1}"},
      {"commit_index: {of: n2, at_least: 3}", "commit_index: {of: n1, at_least: 2}"},
      {"applied_index: {at_least: 1}", "applied_index: {at_least: 2}"},
      {"last_index: {at_least: 2}", "last_index: {at_least: 3}"},
      {"last_term: {of: n3, at_least: 2}", "last_term: {at_least: 2}"},
      {"log_entries: {at_most: 3}", "log_entries: {at_most: 2}"},
      {"log_bytes: {at_least: 50}", "log_bytes: {at_least: 500}"},
      {"state_bytes: {at_least: 50}", "state_bytes: {at_least: 500}"},
      {"snapshot_bytes: {at_most: 0}", "snapshot_bytes: {at_least: 1}"},
      {"value: {key: x, is: ab, of: connected}", "value: {key: x, is: ab}"},
      {"operation: {client: bob, is: open}", "operation: {client: bob, is: ok}"},
      {"operation: {client: bob, is: accepted, log_index: 2}", "operation: {is: failed}"},
      {"operation: {is: ok, log_index: 2}", "operation: {is: ok, log_index: 1}"},
      {"applied: {commands: taken, exactly: 2}", "applied: {commands: refused, at_least: 1}"},
      {"accepted: taken", "accepted: refused"},
      {"messages: {type: request_vote, since: cut, at_most: 1}",
       "messages: {type: request_vote, since: cut, counted: sent, at_most: 1}"},
      {"bytes: {kind: reply, at_least: 100}", "messages: {kind: reply, at_least: 100}"},
      {"elapsed: {since: taken, at_most: 200ms}", "elapsed: {since: cut, at_most: 200ms}"},
      {"latency: {percentile: 50, at_most: 50ms}", "latency: {at_most: 10us}"},
      {"gap: {since: cut, at_least: 100ms}", "gap: {at_most: 100ms}"},
      {"count: {of: [isolated, taken+1], at_least: 2}",
       "count: {of: {of: up, except: [n1, leader]}, at_least: 2}"},
      {"count: {of: down, at_most: 0}", "down: n1"},
      {"term_changed: cut", "term_changed: taken"},
      {"term_unchanged: taken", "term_unchanged: cut"},
  };
  for (const auto& [right, wrong] : kStatements) {
    SCOPED_TRACE(right);
    expect_pass(play(fmt::format("{}\n- expect: {{{}}}", kTwoLeaders, right)));
    EXPECT_THAT(play(fmt::format("{}\n- expect: {{{}}}", kTwoLeaders, wrong)).failures,
                StartsWith("expectations"));
  }
}

TEST(Blocks, parallel_lasts_as_long_as_its_longest_step) {
  EXPECT_NEAR(play("- parallel: [{sleep: 1s}, {serial: [{sleep: 1s}, {sleep: 1s}]}]").seconds, 2,
              0.1);
}

TEST(Blocks, a_loop_that_takes_no_time_starves_no_parallel_step) {
  expect_pass(play(R"(
- parallel:
    - repeat: {until: {down: n1}, steps: [{heal: all}]}
    - {fault: kill, target: n1}
time_limit: 2s)"));
}

TEST(Blocks, repeat_ends_at_its_first_limit) {
  const auto rounds = [](const char* limits) {
    return play(fmt::format("- repeat: {{{}, steps: [{{sleep: 10ms}}]}}", limits)).steps("sleep");
  };
  EXPECT_EQ(rounds("times: 3, duration: 1s"), 3);
  EXPECT_EQ(rounds("times: 9, duration: 35ms"), 4);
  EXPECT_EQ(rounds("until: {elapsed: {at_least: 45ms}}"), 5);
  EXPECT_NEAR(rounds("times: {min: 6, max: 8}"), 7, 1);
}

TEST(Blocks, until_asks_the_nodes_at_most_every_20_ms) {
  EXPECT_NEAR(play("- repeat: {until: {role: leader, of: n1, term: 9}, duration: 100ms, "
                   "steps: [{name: round, heal: all}]}")
                  .steps("round"),
              7, 1);
}

TEST(Blocks, draws_follow_their_weights_and_the_seed_and_are_logged) {
  const std::string steps = R"(
- repeat:
    times: 500
    steps:
      - {chance: 20, name: rare, heal: all}
      - choose: [{name: light, heal: all}, {weight: 4, heal: all}]
      - sleep: {min: 2ms, max: 6ms})";
  const Played run = play(steps);
  EXPECT_NEAR(run.steps("rare"), 100, 30);
  EXPECT_NEAR(run.steps("light"), 100, 30);
  EXPECT_NEAR(run.seconds, 2, 0.15);
  EXPECT_EQ(run.decisions.size(), 1500U);
  EXPECT_EQ(run.decisions, play(steps).decisions);
  EXPECT_NE(run.decisions, play(steps + "\nseed: 2").decisions);
}

TEST(Blocks, attempts_forgive_all_failures_but_the_last) {
  const std::string rest = ", interval: 1s, steps: [{expect: {elapsed: {at_least: 2s}}}]}";
  expect_pass(play("- {attempts: 3" + rest));
  EXPECT_THAT(play("- {attempts: 2" + rest).failures, HasSubstr("(attempt 2 of 2)"));
}

TEST(Blocks, only_if_and_unless_skip_steps) {
  const Played run = play(R"(
- {fault: kill, target: n2}
- for_each: all
  steps:
    - {only_if: {down: node}, name: dead, sleep: 1ms}
    - {unless: {down: node}, name: alive, sleep: 1ms})");
  EXPECT_EQ(run.steps("dead"), 1);
  EXPECT_EQ(run.steps("alive"), 2);
}

TEST(Elect, makes_each_node_the_leader_in_one_election_under_load) {
  for (const char* profile : {"figure2", "default"}) {
    expect_pass(play(R"(
- for_each: all
  steps: [{elect: node}, {sleep: 500ms}, {expect: {leader: stable, is: node}}]
- expect: {term_at_most: 3}
workload: {})",
                     profile));
  }
}

TEST(Elect, does_not_accuse_a_cluster_that_refuses_a_node_with_a_short_log) {
  const Played run = play(R"(
- disconnect: n3
- agree: {nodes: 2}
- sleep: 100ms
- {fault: loss, percent: 100, messages: [append_entries]}
- heal: n3
- elect: n3)");
  EXPECT_EQ(run.failures, "");
  EXPECT_THAT(run.doubts, HasSubstr("it cannot win"));
}

TEST(Heal, by_node_leaves_the_fault_to_the_other_nodes) {
  for (const char* fault : {"partition, isolate", "pause, target"}) {
    expect_pass(play(fmt::format("- {{fault: {}: [n1, n2]}}", fault) + R"(
- sleep: 500ms
- heal: n1
- agree: {nodes: 2}
- sleep: 500ms
- expect: {applied: {log_index: 1, exactly: 2}})"));
  }
}

TEST(Set, changes_a_node_from_its_next_start_and_the_rate_at_once) {
  expect_pass(play(R"(
- set: {target: n1, snapshot_threshold: 5}
- sleep: 1s
- expect: {last_index: {at_most: 4}}
- set: {rate: 100}
- wait_for: {applied_index: {at_least: 20}, timeout: 1s}
- expect: {snapshot_bytes: {at_most: 0}}
- {fault: kill, target: all, restart_after: 0ms}
- wait_for: {snapshot_bytes: {of: n1, at_least: 1}}
- expect: {snapshot_bytes: {of: n2, at_most: 0}}
workload: {rate: 0.1})"));
}

TEST(Clerks, a_retry_takes_effect_twice_only_without_a_session) {
  constexpr std::string_view kSteps = R"(
- elect: n1
- {{fault: hold, messages: [append_entries_reply]}}
- append: {{key: x, value: a, wait: false, session: {}}}
- resend: {{at: n1}}
- sleep: 10ms
- heal: all
- wait_for: {{operation: {{is: ok}}}}
- get: {{key: x, value: {}}})";
  expect_pass(play(fmt::format(kSteps, true, "a")));
  expect_pass(play(fmt::format(kSteps, false, "aa")));
  EXPECT_THAT(play(fmt::format(kSteps, true, "aa")).failures, HasSubstr("n1 answered 'a'"));
}

TEST(Clerks, ask_only_the_nodes_that_the_step_names) {
  expect_pass(play(R"(
- elect: n1
- put: {key: x, at: followers, timeout: 10s, may_fail: true}
- expect: {operation: {is: failed}}
- cas: {key: x, from: "", to: a, swapped: true}
- cas: {key: x, from: "", to: b, swapped: false}
- submit: 3
- wait_for: {applied: {log_index: 5, at_least: 3}})"));
}

TEST(Thresholds, fail_the_run_if_they_are_missed) {
  const std::string head =
      "- sleep: 1s\n- {fault: kill, target: leader}\n- sleep: 1s\nworkload: {}\nthresholds:\n  ";
  expect_pass(play(head + R"(election_duration: [p(95) < 1s, min > 50ms, count >= 2, count <= 2]
  latency: [med < 20ms, max > 100ms]
  throughput: [rate > 30]
  availability_gap: [max < 1s])"));
  for (const char* missed : {"election_duration: [avg < 50ms]", "latency: [p(99.9) < 20ms]",
                             "throughput: [rate > 150]", "availability_gap: [max < 100ms]"}) {
    EXPECT_THAT(play(head + missed).failures, StartsWith("expectations")) << missed;
  }
}

TEST(Workloads, of_each_type_pass_on_an_unreliable_network) {
  for (const char* type :
       {"register", "append", "cas", "counter", "bank", "unique_ids", "list_append"}) {
    const Played run = play(fmt::format(R"(
- {{fault: unreliable}}
- {{clients: finish, timeout: 60s}}
workload: {{type: {}, keys: 2, operations: 30, through_proxy: true, give_up_after: 600ms}})",
                                        type));
    expect_pass(run);
    EXPECT_EQ(run.tally.operations, 120U) << type;
  }
}

}  // namespace
}  // namespace language
