// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>

#include "tests/unit/orchestrator/checks/healthy_run.h"

namespace checks {
namespace {

using testing::HasSubstr;

class Linearizable : public HealthyRunTest {
 protected:
  Linearizable& read(const std::string& value, unsigned index) {
    run_.history("invoke c2/2 get k1");
    run_.history("ok c2/2 get k1", fmt::format("\"value\":\"{}\",\"log_index\":{},\"term\":1,"
                                               "\"node\":\"n2\"",
                                               value, index));
    return *this;
  }
};

TEST_F(Linearizable, passes_by_the_order_of_the_log) {
  read("c1.1 ", 4);
  expect_pass("linearizable");
  EXPECT_EQ(run_.check("linearizable").saw, "4 operations on 2 keys; proven: 2 by the log's order");
}

TEST_F(Linearizable, fails_for_a_stale_read_and_draws_it) {
  read("", 1);
  expect_fail(
      "linearizable",
      AllOf(HasSubstr("Herlihy and Wing"), HasSubstr(R"(The operations on "k1" violate this: )"),
            HasSubstr("|--append \"c1.1 \"--|"), HasSubstr("|--read \"\"--|")));
}

TEST_F(Linearizable, fails_for_a_value_that_no_client_wrote) {
  read("c9.9 ", 4);
  expect_fail("linearizable", HasSubstr("|--read \"c9.9 \"--|"));
}

// The client got no answer, but the entry is in the log and was read.
TEST_F(Linearizable, takes_an_unknown_outcome_from_the_log) {
  run_.history("invoke c1/2 append k1", "\"value\":\"c1.2 \"");
  commit_everywhere("c1/2");
  run_.history("info c1/2 append k1");
  read("c1.1 c1.2 ", 5);
  expect_pass("linearizable");
  EXPECT_THAT(run_.check("linearizable").saw,
              HasSubstr("5 operations on 2 keys; proven: 2 by the"));
}

TEST_F(Linearizable, fails_if_a_failed_write_is_read) {
  run_.history("invoke c1/2 append k1", "\"value\":\"c1.2 \"");
  run_.history("fail c1/2 append k1");
  read("c1.1 c1.2 ", 4);
  expect_fail("linearizable", HasSubstr("|--read \"c1.1 c1.2 \"--|"));
}

// c1/2 finishes before c2/2 begins, but the log has c2/2 first. No client reads the key.
TEST_F(Linearizable, fails_if_only_the_log_has_the_wrong_order) {
  run_.history("invoke c1/2 append k2", "\"value\":\"c1.2 \"");
  run_.history("ok c1/2 append k2", "\"log_index\":6,\"term\":1,\"node\":\"n1\"");
  run_.history("invoke c2/2 put k2", "\"value\":\"c2.2 \"");
  run_.history("ok c2/2 put k2", "\"log_index\":5,\"term\":1,\"node\":\"n1\"");
  commit_everywhere("c2/2");
  commit_everywhere("c1/2");
  expect_fail("linearizable", AllOf(HasSubstr(R"(The clients' answers for "k2" are linearizable)"),
                                    HasSubstr("returned before line")));
  expect_fail("no_stale_read",
              HasSubstr("c2/2 was answered by n1 as the entry at index 5, but c1/2 "
                        "at index 6 had been acknowledged before c2/2 was invoked"));
}

TEST_F(Linearizable, is_unknown_if_evidence_is_missing) {
  read("c1.1 ", 4);
  run_.history_bytes("{\"torn\n");
  const CheckResult result = run_.check("linearizable");
  EXPECT_EQ(result.verdict, Verdict::unknown);
  EXPECT_EQ(result.message, "the evidence is incomplete");
}

TEST_F(Linearizable, names_a_violation_that_missing_evidence_may_explain) {
  read("c9.9 ", 4);
  run_.history_bytes("{\"torn\n");
  const CheckResult result = run_.check("linearizable");
  EXPECT_EQ(result.verdict, Verdict::unknown);
  EXPECT_THAT(
      result.message,
      testing::AllOf(testing::StartsWith("The evidence is incomplete. That may explain this"),
                     HasSubstr(R"(The operations on "k1" violate this)")));
}

TEST_F(Linearizable, is_not_applicable_without_operations) {
  RunFolder run;
  run.fault("run_started", "\"scenario\":\"s\",\"seed\":1,\"cluster\":\"processes\",\"nodes\":1");
  run.fault("run_ended", "\"reason\":\"completed\"");
  EXPECT_EQ(run.check("linearizable").verdict, Verdict::not_applicable);
}

}  // namespace
}  // namespace checks
