// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/judge.h"

#include <gmock/gmock.h>

#include "orchestrator/checks/check.h"
#include "tests/unit/orchestrator/checks/run_folder.h"

namespace checks {
namespace {

using testing::ElementsAre;
using testing::ElementsAreArray;

std::vector<std::string> names_in(const Result& result) {
  std::vector<std::string> names;
  for (const CheckResult& check : result.checks)
    names.push_back(check.name);
  return names;
}

TEST(Judge, passes_a_healthy_run_in_every_check) {
  RunFolder run;
  tell_healthy_run(run);
  const Result result = run.judge();
  EXPECT_EQ(result.verdict, Verdict::pass);
  EXPECT_THAT(names_in(result), ElementsAreArray(checks_of_scripts()));
}

TEST(Judge, reports_the_numbers_and_the_command_that_repeats_the_run) {
  RunFolder run;
  tell_healthy_run(run);
  const Result result = run.judge();
  EXPECT_EQ(result.scenario, "healthy");
  EXPECT_EQ(result.seed, 7u);
  EXPECT_EQ(result.cluster, "processes");
  EXPECT_EQ(result.numbers.peers, 3u);
  EXPECT_EQ(result.numbers.messages, 20u);
  EXPECT_EQ(result.numbers.bytes, 900u);
  EXPECT_EQ(result.numbers.committed, 4u);
  EXPECT_GT(result.numbers.seconds, 0.01);
  EXPECT_EQ(result.run_again, "./squall run 'a b.yaml' --seed 7");
  EXPECT_EQ(result.commit, "0123456789ab-dirty");
}

TEST(Judge, gives_unknown_if_a_file_is_missing) {
  for (const char* file : {"network.jsonl", "history.jsonl", "nodes/n2.jsonl"}) {
    RunFolder run;
    tell_healthy_run(run);
    std::filesystem::remove(run.write() / file);
    EXPECT_EQ(judge(run.write_nothing()).verdict, Verdict::unknown) << file;
  }
}

TEST(Judge, gives_unknown_if_the_outcome_of_an_operation_is_missing) {
  RunFolder run;
  tell_healthy_run(run);
  run.history("invoke c1/8 append k1", "\"value\":\"c1.8 \"");
  EXPECT_EQ(run.judge().verdict, Verdict::unknown);
}

TEST(Judge, accuses_nobody_of_a_violation_that_lost_lines_could_explain) {
  struct MissesALine final : Check {
    MissesALine() { attach(nothing); }
    replay::Replay nothing;
    Conclusion conclude(const Ending&) override {
      violated({kTwoVotes}, "n1 never voted", {});
      return having_seen("1 vote");
    }
  };
  EXPECT_EQ(MissesALine().finish("votes", {}).verdict, Verdict::fail);
  const CheckResult doubted = MissesALine().finish("votes", {false, "n1 has no log"});
  EXPECT_EQ(doubted.verdict, Verdict::unknown);
  EXPECT_THAT(doubted.message, testing::StartsWith("n1 has no log"));
}

TEST(Judge, uses_the_checks_named_by_the_run_started_line) {
  RunFolder run;
  run.fault("run_started",
            "\"scenario\":\"s\",\"seed\":1,\"cluster\":\"simulated\",\"nodes\":1,"
            "\"checks\":[\"no_crash\"]");
  run.fault("node_started", "\"node\":\"n1\",\"inc\":1,\"pid\":1");
  run.node(1).start(1);
  run.fault("run_ended", "\"reason\":\"completed\"");
  const Result result = run.judge();
  EXPECT_THAT(names_in(result), ElementsAre("no_crash"));
  EXPECT_EQ(result.verdict, Verdict::pass);
  EXPECT_EQ(result.run_again, "");
}

TEST(Judge, skips_the_checks_of_traces_for_nodes_that_write_none) {
  RunFolder run;
  run.fault("run_started",
            "\"scenario\":\"s\",\"seed\":1,\"cluster\":\"processes\",\"nodes\":1,"
            "\"kind\":\"etcd\",\"checks\":[\"conformance\",\"log_matching\",\"no_crash\"]");
  run.fault("node_started", "\"node\":\"n1\",\"inc\":1");
  run.fault("node_ready", "\"node\":\"n1\",\"inc\":1");
  run.fault("node_exited", "\"node\":\"n1\",\"inc\":1,\"expected\":true,\"exit_code\":0");
  run.fault("run_ended", "\"reason\":\"completed\"");
  EXPECT_EQ(run.judge().verdict, Verdict::pass);
  EXPECT_EQ(run.check("conformance").verdict, Verdict::not_applicable);
  EXPECT_EQ(run.check("log_matching").verdict, Verdict::not_applicable);
  EXPECT_EQ(run.check("no_crash").verdict, Verdict::pass);
}

TEST(Judge, gives_unknown_if_a_squall_node_did_not_log_its_raft_settings) {
  RunFolder run;
  run.fault("run_started",
            "\"scenario\":\"s\",\"seed\":1,\"cluster\":\"processes\",\"nodes\":1,"
            "\"kind\":\"squall-node\",\"checks\":[\"no_crash\"]");
  run.fault("node_started", "\"node\":\"n1\",\"inc\":1");
  run.node(1).start(1);
  run.fault("run_ended", "\"reason\":\"completed\"");
  EXPECT_EQ(run.judge().verdict, Verdict::unknown);
  EXPECT_EQ(run.check("evidence").message, "n1 did not log its Raft settings");
}

TEST(Judge, gives_unknown_if_no_check_applies) {
  RunFolder run;
  run.fault("run_started",
            "\"scenario\":\"s\",\"seed\":1,\"cluster\":\"processes\",\"nodes\":1,"
            "\"checks\":[\"convergence\"]");
  run.fault("expectation",
            "\"number\":1,\"text\":\"a\",\"met\":true,\"observed\":\"\","
            "\"about\":\"time\"");
  run.fault("finishing", "\"converge\":false").fault("run_ended", "\"reason\":\"completed\"");
  EXPECT_EQ(run.judge().verdict, Verdict::unknown);
}

TEST(Judge, gives_unknown_for_a_run_that_reached_its_time_limit) {
  RunFolder run;
  run.fault("run_started",
            "\"scenario\":\"s\",\"seed\":1,\"cluster\":\"processes\",\"nodes\":1,"
            "\"checks\":[\"no_crash\"]");
  run.fault("node_started", "\"node\":\"n1\",\"inc\":1");
  run.node(1).start(1);
  run.fault("run_ended", "\"reason\":\"time_limit\"");
  EXPECT_EQ(run.judge().verdict, Verdict::unknown);
  EXPECT_EQ(run.check("evidence").message, "the run was cut short: time_limit");
  EXPECT_EQ(run.check("no_crash").verdict, Verdict::pass);
}

TEST(Judge, gives_unknown_for_a_check_that_does_not_exist) {
  RunFolder run;
  run.fault("run_started",
            "\"scenario\":\"s\",\"seed\":1,\"cluster\":\"processes\",\"nodes\":1,"
            "\"checks\":[\"world_peace\"]");
  run.fault("run_ended", "\"reason\":\"completed\"");
  EXPECT_EQ(run.judge().verdict, Verdict::unknown);
  EXPECT_EQ(run.check("checks").message, "there is no check 'world_peace'");
}

TEST(Overall, is_the_worst_verdict) {
  const auto of = [](std::vector<Verdict> verdicts) {
    std::vector<CheckResult> results;
    for (const Verdict verdict : verdicts)
      results.push_back({"", verdict, "", "", {}});
    return overall(results);
  };
  using enum Verdict;
  EXPECT_EQ(of({pass, not_applicable}), pass);
  EXPECT_EQ(of({pass, unknown}), unknown);
  EXPECT_EQ(of({unknown, fail, pass}), fail);
  EXPECT_EQ(of({not_applicable}), unknown);
  EXPECT_EQ(of({}), unknown);
}

// The orchestrator stops a run at the first violation, so checks must report it before finish().
TEST(Checks, fail_as_soon_as_they_see_a_violation) {
  replay::Replay replay;
  auto checks = *make_checks({"election_safety"}, replay);
  Check& check = *checks[0].check;
  evidence::NodeEvent event;
  event.node = {1};
  event.term = {3};
  event.role = raft::Role::leader;
  event.detail = evidence::RoleChanged{raft::Role::candidate, "votes", {{1}, {2}}, {}, {}, 0};
  replay.on_node(event);
  check.on_node(event);
  EXPECT_FALSE(check.failed());
  event.node = {2};
  replay.on_node(event);
  check.on_node(event);
  EXPECT_TRUE(check.failed());
}

}  // namespace
}  // namespace checks
