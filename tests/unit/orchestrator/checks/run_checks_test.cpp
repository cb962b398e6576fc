// SPDX-License-Identifier: Apache-2.0
// The checks convergence, no_crash, no_impossible_message, expectations and faults_took_effect.
#include <fmt/format.h>
#include <gmock/gmock.h>

#include "tests/unit/orchestrator/checks/run_folder.h"

namespace checks {
namespace {

using testing::AllOf;
using testing::HasSubstr;

class RunChecks : public testing::Test {
 protected:
  void expect(Verdict verdict, const std::string& check,
              const testing::Matcher<std::string>& message) {
    const CheckResult result = run_.check(check);
    EXPECT_EQ(result.verdict, verdict);
    EXPECT_THAT(result.message, message);
  }
  // Three nodes apply a no-op and the probe.
  void apply_probe() {
    run_.fault("run_started",
               "\"scenario\":\"s\",\"seed\":1,\"cluster\":\"processes\",\"nodes\":3");
    for (unsigned i = 1; i <= 3; ++i) {
      run_.node(i).start().enter_term(1).append({11, 12}).persist().commit(2).apply(
          {"noop", "probe/1"});
    }
    run_.fault("finishing", "\"converge\":true").fault("probe", "\"log_index\":2");
  }
  void end(const std::string& converged) {
    run_.fault("converged", converged);
    run_.fault("run_ended", "\"reason\":\"completed\"");
  }

  RunFolder run_;
};

using Convergence = RunChecks;
using NoCrash = RunChecks;
using Expectations = RunChecks;
using FaultsTookEffect = RunChecks;

const std::string kAgreed = fmt::format("\"log_index\":2,\"digest\":\"{}\"", digest(12));

TEST_F(Convergence, passes_if_all_nodes_stop_in_the_same_state) {
  tell_healthy_run(run_);
  expect(Verdict::pass, "convergence", "");
  EXPECT_EQ(run_.check("convergence").saw, "3 nodes at 4, 3 states compared");
}

TEST_F(Convergence, fails_if_the_nodes_do_not_converge_in_time) {
  apply_probe();
  run_.fault("not_converged", "\"observed\":\"n3 has applied up to 1\"");
  run_.fault("run_ended", "\"reason\":\"completed\"");
  expect(Verdict::fail, "convergence", HasSubstr("did not converge: n3 has applied up to 1"));
}

TEST_F(Convergence, is_unknown_if_a_process_ran_late) {
  apply_probe();
  run_.network("stalled", "\"late_us\":250000").fault("stalled", "\"late_us\":100000");
  run_.fault("not_converged", "\"observed\":\"n3 has applied up to 1\"");
  run_.fault("run_ended", "\"reason\":\"completed\"");
  expect(Verdict::unknown, "convergence",
         HasSubstr("the network ran 250 ms too late. That may explain this"));
}

TEST_F(Convergence, is_unknown_if_the_members_were_still_catching_up) {
  apply_probe();
  run_.fault("not_converged", "\"observed\":\"n3 has applied up to 1\",\"catching_up\":true");
  run_.fault("run_ended", "\"reason\":\"completed\"");
  expect(Verdict::unknown, "convergence", HasSubstr("they were still catching up"));
}

TEST_F(Convergence, is_unknown_if_the_run_ended_earlier) {
  apply_probe();
  run_.fault("run_ended", "\"reason\":\"interrupted\"");
  expect(Verdict::unknown, "convergence", HasSubstr("ended before the nodes converged"));
}

TEST_F(Convergence, is_not_applicable_if_the_scenario_ends_without_it) {
  run_.fault("run_started", "\"scenario\":\"s\",\"seed\":1,\"cluster\":\"processes\",\"nodes\":3");
  run_.fault("finishing", "\"converge\":false").fault("run_ended", "\"reason\":\"completed\"");
  expect(Verdict::not_applicable, "convergence", "");
}

TEST_F(Convergence, fails_for_a_node_without_the_probe) {
  apply_probe();
  run_.node(1).stop();
  run_.node(2).stop();
  run_.node(3).start().commit(1).apply({"noop"}).stop();
  end(kAgreed);
  expect(Verdict::fail, "convergence",
         AllOf(HasSubstr("section 5.3"),
               HasSubstr("n3 stopped after applying entry 1, but entry 2 was committed"),
               HasSubstr("the probe is entry 2")));
}

TEST_F(Convergence, fails_for_a_node_with_another_log_than_it_reported) {
  apply_probe();
  run_.node(1).stop();
  run_.node(2).stop();
  run_.node(3).stop();
  end(fmt::format("\"log_index\":2,\"digest\":\"{}\"", digest(99)));
  expect(Verdict::fail, "convergence", HasSubstr("n1 logged the digest"));
}

TEST_F(Convergence, fails_for_a_node_in_another_state) {
  apply_probe();
  run_.node(1).stop();
  run_.node(2).stop(78);
  run_.node(3).stop();
  end(kAgreed);
  expect(Verdict::fail, "convergence",
         HasSubstr("n1 and n2 both stopped after entry 2, but with different states"));
}

TEST_F(Convergence, compares_only_states_after_the_same_entry) {
  apply_probe();
  run_.node(1).stop();
  run_.node(2).stop();
  run_.node(3).append({13}).persist().commit(3).apply({"noop"}).stop(78);
  end(kAgreed);
  expect(Verdict::pass, "convergence", "");
  EXPECT_THAT(run_.check("convergence").saw, HasSubstr("2 states compared"));
}

TEST_F(Convergence, is_unknown_if_a_node_did_not_stop_when_asked_to) {
  apply_probe();
  run_.node(1).stop();
  run_.node(2).stop();
  end(kAgreed);
  expect(Verdict::unknown, "convergence", HasSubstr("n3 did not stop when asked to"));
}

TEST_F(NoCrash, passes_for_nodes_that_the_orchestrator_killed) {
  tell_healthy_run(run_);
  expect(Verdict::pass, "no_crash", "");
  EXPECT_EQ(run_.check("no_crash").saw, "4 starts, 4 ends, none unexpected");
}

TEST_F(NoCrash, is_unknown_if_somebody_else_ended_a_node) {
  tell_healthy_run(run_);
  run_.fault("node_exited",
             "\"node\":\"n2\",\"inc\":1,\"expected\":false,\"exit_code\":-1,"
             "\"signal\":9,\"reason\":\"Out of memory\"");
  expect(Verdict::unknown, "no_crash",
         HasSubstr("n2 (incarnation 1) was ended by its environment, with SIGKILL: Out of memory"));
  EXPECT_EQ(run_.check("no_crash").saw, "4 starts, 5 ends, 1 unexpected");
}

TEST_F(NoCrash, fails_for_a_node_that_does_not_stop) {
  tell_healthy_run(run_);
  run_.fault("node_exited",
             "\"node\":\"n2\",\"inc\":1,\"expected\":false,\"exit_code\":-1,"
             "\"signal\":9,\"reason\":\"\",\"hung\":true");
  expect(Verdict::fail, "no_crash", HasSubstr("n2 (incarnation 1) did not stop when asked to"));
}

TEST_F(RunChecks, no_impossible_message_fails_for_a_refused_message) {
  tell_healthy_run(run_);
  expect(Verdict::pass, "no_impossible_message", "");
  run_.node(2).line("refused", R"("reason":"a second leader in one term")");
  expect(Verdict::fail, "no_impossible_message",
         HasSubstr("n2 refused a message that no correct node sends: a second leader"));
}

TEST_F(NoCrash, fails_for_a_failed_assertion) {
  tell_healthy_run(run_);
  run_.fault("node_exited",
             "\"node\":\"n2\",\"inc\":1,\"expected\":false,\"exit_code\":null,\"signal\":6,"
             "\"reason\":\"raft.cpp:7: assertion failed: match <= last\"");
  expect(Verdict::fail, "no_crash",
         AllOf(HasSubstr("n2 (incarnation 1) ended unexpectedly, with SIGABRT"),
               HasSubstr("SIGABRT"), HasSubstr("assertion failed: match <= last")));
}

TEST_F(NoCrash, fails_for_a_crash_while_stopping) {
  tell_healthy_run(run_);
  run_.fault("node_exited",
             "\"node\":\"n2\",\"inc\":1,\"expected\":true,\"exit_code\":null,"
             "\"signal\":11,\"reason\":\"\"");
  expect(Verdict::fail, "no_crash", HasSubstr("ended while it was being stopped, with SIGSEGV"));
}

TEST_F(NoCrash, fails_for_an_exit_that_was_not_requested) {
  tell_healthy_run(run_);
  run_.fault("node_exited",
             "\"node\":\"n2\",\"inc\":1,\"expected\":false,\"exit_code\":1,"
             "\"signal\":null,\"reason\":\"\"");
  expect(Verdict::fail, "no_crash", HasSubstr("ended unexpectedly, with exit code 1"));
}

TEST_F(NoCrash, is_unknown_if_the_environment_failed) {
  tell_healthy_run(run_);
  run_.fault("node_exited",
             "\"node\":\"n2\",\"inc\":1,\"expected\":false,\"exit_code\":3,"
             "\"signal\":null,\"reason\":\"disk full\"");
  expect(Verdict::unknown, "no_crash",
         HasSubstr("n2 (incarnation 1) was ended by its environment, with exit code 3: disk full"));
}

TEST_F(Expectations, pass_if_all_are_met) {
  tell_healthy_run(run_);
  run_.fault("expectation",
             "\"number\":1,\"text\":\"a leader\",\"met\":true,\"observed\":\"n1\","
             "\"about\":\"time\"");
  expect(Verdict::pass, "expectations", "");
  EXPECT_EQ(run_.check("expectations").saw, "1 expectation checked");
}

TEST_F(Expectations, fail_the_run_if_one_about_safety_is_not_met) {
  tell_healthy_run(run_);
  run_.fault("expectation",
             "\"number\":1,\"text\":\"no leader\",\"met\":false,\"observed\":\"n1 leads term 1\","
             "\"about\":\"safety\"");
  expect(Verdict::fail, "expectations", "Expected: no leader. Observed: n1 leads term 1");
  EXPECT_EQ(run_.judge().verdict, Verdict::fail);
}

TEST_F(Expectations, fail_the_run_if_one_about_time_is_not_met) {
  tell_healthy_run(run_);
  run_.node(2).line("stalled", "\"late_us\":60000");
  run_.fault("expectation",
             "\"number\":1,\"text\":\"a leader\",\"met\":false,\"observed\":\"none\","
             "\"about\":\"time\"");
  run_.pass(700);
  run_.node(2).line("stalled", "\"late_us\":600000");  // it began after the expectation: no excuse
  expect(Verdict::fail, "expectations", "Expected: a leader. Observed: none");
}

TEST_F(Expectations, are_unknown_if_one_about_time_failed_and_a_process_ran_late) {
  tell_healthy_run(run_);
  run_.node(2).line("stalled", "\"late_us\":160000");
  run_.fault("expectation",
             "\"number\":1,\"text\":\"a leader\",\"met\":false,\"observed\":\"none\","
             "\"about\":\"time\"");
  expect(Verdict::unknown, "expectations",
         HasSubstr("The machine stalled: n2 ran 160 ms too late"));
  run_.fault("expectation",
             "\"number\":2,\"text\":\"one leader\",\"met\":false,\"observed\":\"two\","
             "\"about\":\"safety\"");
  expect(Verdict::fail, "expectations", "Expected: one leader. Observed: two");
}

TEST_F(Expectations, are_unknown_if_a_step_was_impossible) {
  tell_healthy_run(run_);
  run_.fault("expectation",
             "\"number\":1,\"text\":\"n1 is up\",\"met\":false,\"observed\":\"it is down\","
             "\"about\":\"scenario\"");
  expect(Verdict::unknown, "expectations",
         "The scenario could not go on. Expected: n1 is up. Observed: it is down.");
}

TEST_F(Expectations, say_why_a_node_refuses_its_files_after_a_failed_sync) {
  tell_healthy_run(run_);
  run_.fault("disk", R"("node":"n2","effect":"failed","call":"sync","file":"wal","text":"EIO")");
  run_.fault("node_exited", R"("node":"n2","inc":1,"expected":false,"exit_code":1,"signal":0,)"
                            R"("reason":"corrupt","disk":"damage")");
  run_.fault("expectation",
             R"("number":1,"text":"n2 is up","met":false,"observed":"no","about":"scenario")");
  expect(Verdict::unknown, "expectations", testing::Not(HasSubstr("page cache")));
  run_.fault("disk", R"("node":"n2","effect":"lost","call":"sync","file":"wal","text":"gone")");
  run_.fault("node_exited", R"("node":"n2","inc":2,"expected":false,"exit_code":1,"signal":0,)"
                            R"("reason":"corrupt","disk":"damage")");
  expect(Verdict::unknown, "expectations", HasSubstr("page cache"));
}

TEST_F(FaultsTookEffect, passes_if_each_fault_met_a_message) {
  tell_healthy_run(run_);
  run_.network("rule_added", "\"rule\":\"cut\"");
  run_.network("rule_total", "\"rule\":\"cut\",\"matched\":4,\"affected\":2");
  expect(Verdict::pass, "faults_took_effect", "");
  EXPECT_EQ(run_.judge().verdict, Verdict::pass);
}

TEST_F(FaultsTookEffect, is_unknown_if_a_fault_met_no_message) {
  tell_healthy_run(run_);
  run_.fault("fault_started", "\"id\":\"cut\",\"fault\":\"partition\",\"targets\":[\"n1\"]");
  run_.network("rule_added", "\"rule\":\"cut\"");
  run_.network("rule_total", "\"rule\":\"cut\",\"matched\":0,\"affected\":0");
  expect(Verdict::unknown, "faults_took_effect", HasSubstr("'cut' met no message"));
  EXPECT_EQ(run_.judge().verdict, Verdict::unknown);
}

TEST_F(FaultsTookEffect, passes_without_a_message_if_the_scenario_allows_it) {
  tell_healthy_run(run_);
  run_.fault("fault_started",
             "\"id\":\"cut\",\"fault\":\"loss\",\"targets\":[],\"may_not_match\":true");
  run_.network("rule_total", "\"rule\":\"cut\",\"matched\":0,\"affected\":0");
  expect(Verdict::pass, "faults_took_effect", "");
}

TEST_F(FaultsTookEffect, is_unknown_without_a_total_of_the_fault) {
  tell_healthy_run(run_);
  run_.network("rule_added", "\"rule\":\"cut\"");
  expect(Verdict::unknown, "faults_took_effect", HasSubstr("no rule_total of the fault 'cut'"));
}

}  // namespace
}  // namespace checks
