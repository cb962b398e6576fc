// SPDX-License-Identifier: Apache-2.0
// Reads that bypass the log, and sessions that expire, as judged by exactly_once,
// acknowledged_writes_survive, no_stale_read and state_machine_safety.
#include <fmt/format.h>

#include "tests/unit/orchestrator/checks/healthy_run.h"

namespace checks {
namespace {

using testing::HasSubstr;

class ReadsThatBypassTheLog : public HealthyRunTest {
 protected:
  // c2/2 reads k1 and is answered from the state after `index`.
  void answer(const std::string& value, unsigned index) {
    run_.history("invoke c2/2 get k1");
    run_.history("ok c2/2 get k1", fmt::format("\"value\":\"{}\",\"log_index\":{},\"term\":1,"
                                               "\"node\":\"n2\"",
                                               value, index));
  }
};
class NoStaleRead : public HealthyRunTest {};

// The store keeps at most two sessions, so it forgets one of c1, c2 and c3.
class ExpiredSessions : public testing::Test {
 protected:
  ExpiredSessions() {
    run_.fault("run_started",
               "\"scenario\":\"s\",\"seed\":1,\"cluster\":\"processes\",\"nodes\":1");
    run_.node(1).start({{"n1"}}, 2).enter_term(1).vote("n1").persist().lead({"n1"});
  }
  // The client knows the log up to `since`.
  void invoke(const std::string& request, unsigned since = 0) {
    run_.history("invoke " + request + " put k1",
                 fmt::format("\"value\":\"v{}\",\"since\":{}", request, since));
    run_.history("info " + request + " put k1");
  }
  void apply(const std::string& entry) {
    const unsigned index = run_.node(1).log_index() + 1;
    run_.node(1).append({10 + index}).persist().commit(index, fmt::format("\"n1\":{}", index));
    run_.node(1).apply({entry});
  }
  CheckResult judge() {
    run_.fault("run_ended", "\"reason\":\"completed\"");
    return run_.check("exactly_once");
  }
  void expect_fail(const std::string& message) {
    const CheckResult result = judge();
    EXPECT_EQ(result.verdict, Verdict::fail);
    EXPECT_THAT(result.message, HasSubstr(message));
  }
  void forget_c1() {
    for (const char* request : {"c1/1", "c2/1", "c3/1"}) {
      invoke(request);
      apply(request);
    }
  }

  RunFolder run_;
};

TEST_F(ReadsThatBypassTheLog, pass_with_the_value_at_their_index) {
  run_.node(2).serve("c2/2", "k1", 4);
  answer("c1.1 ", 4);
  for (const char* check :
       {"exactly_once", "acknowledged_writes_survive", "no_stale_read", "state_machine_safety"}) {
    expect_pass(check);
  }
  EXPECT_EQ(run_.check("exactly_once").saw, "3 commands, 0 retries, 2 answers");
  EXPECT_EQ(run_.check("no_stale_read").saw, "2 reads checked");
}

TEST_F(ReadsThatBypassTheLog, pass_with_an_older_value_if_the_newer_write_is_concurrent) {
  run_.history("invoke c2/2 get k1");
  run_.history("invoke c1/2 put k1", "\"value\":\"c1.2\"");
  run_.node(2).serve("c2/2", "k1", 4);
  commit_everywhere("c1/2");
  run_.history("ok c1/2 put k1", "\"log_index\":5,\"term\":1,\"node\":\"n1\"");
  run_.history("ok c2/2 get k1", "\"value\":\"c1.1 \",\"log_index\":4,\"term\":1,\"node\":\"n2\"");
  for (const char* check : {"exactly_once", "acknowledged_writes_survive"})
    expect_pass(check);
}

TEST_F(ReadsThatBypassTheLog, fail_with_a_value_that_is_not_in_the_log) {
  run_.node(2).serve("c2/2", "k1", 4);
  answer("c9.9 ", 4);
  expect_fail("exactly_once",
              HasSubstr("c2/2 (get of k1) returned \"c9.9 \" from the state after entry 4. "
                        "Executing the log up to there gives another value of 5 bytes"));
}

TEST_F(ReadsThatBypassTheLog, fail_if_no_node_served_them) {
  run_.node(2).serve("c2/2", "k1", 4);
  answer("c1.1 ", 3);
  expect_fail(
      "acknowledged_writes_survive",
      HasSubstr("acknowledged the read c2/2 at index 3, but the entry there is another one, and no "
                "node served the read from the state after it"));
}

TEST_F(ReadsThatBypassTheLog, fail_at_an_index_that_no_node_applied) {
  answer("c1.1 ", 9);
  expect_fail("acknowledged_writes_survive", HasSubstr("c2/2 at index 9, but no node ever"));
}

TEST_F(ReadsThatBypassTheLog, fail_before_their_read_index_is_applied) {
  run_.node(2).serve("c2/2", "k1", 5);
  expect_fail("state_machine_safety",
              HasSubstr("answered c2/2 from the state after entry 4, but the read index is 5"));
}

TEST_F(ReadsThatBypassTheLog, fail_from_a_state_that_the_node_does_not_have) {
  run_.node(2).line("read_served", fmt::format("\"client\":\"c2\",\"request\":2,\"key\":\"k1\","
                                               "\"read_index\":3,\"log_index\":3,\"digest\":\"{}\","
                                               "\"cause\":{{\"kind\":\"request\"}}",
                                               digest(13)));
  expect_fail("state_machine_safety", HasSubstr("had applied the entries up to 4"));
}

TEST_F(NoStaleRead, fails_if_a_read_misses_an_acknowledged_write) {
  run_.history("invoke c2/2 get k1");
  run_.history("ok c2/2 get k1", "\"value\":\"c1.1 \",\"log_index\":3,\"term\":1,\"node\":\"n2\"");
  expect_fail(
      "no_stale_read",
      HasSubstr("c2/2 was answered by n2 from the state after index 3, but probe/1 at index 4 had "
                "been acknowledged before c2/2 was invoked"));
}

TEST_F(NoStaleRead, passes_if_the_write_was_acknowledged_during_the_read) {
  run_.history("invoke c2/2 get k1").history("invoke c1/2 append k1", "\"value\":\"c1.2 \"");
  run_.history("ok c1/2 append k1", "\"log_index\":5,\"term\":1,\"node\":\"n1\"");
  run_.history("ok c2/2 get k1", "\"value\":\"c1.1 \",\"log_index\":4,\"term\":1,\"node\":\"n2\"");
  expect_pass("no_stale_read");
}

TEST_F(NoStaleRead, is_not_applicable_without_reads) {
  RunFolder run;
  run.fault("run_started", "\"scenario\":\"s\",\"seed\":1,\"cluster\":\"processes\",\"nodes\":1");
  run.fault("run_ended", "\"reason\":\"completed\"");
  EXPECT_EQ(run.check("no_stale_read").verdict, Verdict::not_applicable);
}

TEST_F(ExpiredSessions, refuse_a_retry) {
  forget_c1();
  apply("c1/1 expired");
  const CheckResult result = judge();
  EXPECT_EQ(result.verdict, Verdict::pass) << result.message;
  EXPECT_EQ(result.saw, "3 commands, 0 retries, 0 answers, 1 expired");
}

TEST_F(ExpiredSessions, are_replaced_by_a_new_one_if_the_client_knows_the_log) {
  forget_c1();
  invoke("c1/2", 1);
  apply("c1/2");  // c1's new session evicts c2's
  apply("c3/1 duplicate");
  apply("c2/1 expired");
  const CheckResult result = judge();
  EXPECT_EQ(result.verdict, Verdict::pass) << result.message;
}

TEST_F(ExpiredSessions, fail_if_the_session_still_exists) {
  forget_c1();
  invoke("c3/2");
  apply("c3/2 expired");
  expect_fail(
      "n1 refused c3/2 at index 4 as expired, but the client's session can't have been forgotten");
}

TEST_F(ExpiredSessions, fail_if_no_session_was_forgotten) {
  invoke("c1/1");
  apply("c1/1 expired");
  expect_fail("n1 refused c1/1 at index 1 as expired");
}

TEST_F(ExpiredSessions, fail_if_an_old_request_takes_effect) {
  forget_c1();
  invoke("c1/2");
  apply("c1/2");
  expect_fail("c1/2 took effect at index 4 on n1, although its session may have been forgotten");
}

TEST_F(ExpiredSessions, fail_if_a_retry_takes_effect_again) {
  forget_c1();
  apply("c1/1");
  expect_fail("c1/1 took effect at index 1 and again at index 4");
}

TEST_F(ExpiredSessions, fail_if_a_node_still_knows_the_session) {
  forget_c1();
  apply("c1/1 duplicate");
  expect_fail("n1 skipped c1/1 at index 4 as already executed");
}

// Some node kinds don't return a log index. Only `linearizable` judges their reads.
TEST_F(HealthyRunTest, exactly_once_ignores_reads_without_a_log_index) {
  run_.history("invoke c2/2 get k1");
  run_.history("ok c2/2 get k1", "\"value\":\"c1.1 \",\"node\":\"n1\"");
  expect_pass("exactly_once");
}

TEST_F(HealthyRunTest, state_machine_safety_fails_if_nodes_disagree_on_an_expired_session) {
  for (unsigned i = 1; i <= 2; ++i)
    run_.node(i).append({15}).persist().commit(5);
  run_.node(1).apply({"c1/1 expired"});
  run_.node(2).apply({"c1/1 duplicate"});
  expect_fail("state_machine_safety", HasSubstr("c1/1 as expired"));
}

}  // namespace
}  // namespace checks
