// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/catalog/rule_status.h"

#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "orchestrator/catalog/shared_rules.h"
#include "orchestrator/policy/ledger.h"

namespace checks {
namespace {

TEST(RuleStatus, the_strongest_promises_leave_out_only_what_a_kind_must_offer) {
  for (const Rule* rule : all_rules()) {
    const RuleStatus status = status_of(*rule, {});
    EXPECT_TRUE(status.is_checked() || status.is_optional) << rule->id;
  }
}

TEST(RuleStatus, a_rule_that_is_not_checked_has_a_reason_and_its_evidence) {
  node::Terms weakest{.promises = {.fresh_reads = false,
                                   .fresh_set_reads = false,
                                   .survives_power_loss = false,
                                   .survives_failover = false,
                                   .writes_once = false,
                                   .events = node::Delivery::at_most_once,
                                   .departs_from = {std::string(kReadQuorum.id)}},
                      .experiments = {.harmless = {std::string(kMatchIndex.id)}}};
  for (const Rule* rule : all_rules()) {
    const RuleStatus status = status_of(*rule, weakest);
    EXPECT_EQ(status.is_checked(), status.reason.empty()) << rule->id;
    EXPECT_EQ(status.is_checked(), status.evidence.empty()) << rule->id;
    EXPECT_EQ(status.is_waived_by(RuleStatus::kind), !status.waiver.empty()) << rule->id;
    EXPECT_TRUE(status.is_checked() || !rule->is_of_invented_data()) << rule->id;
  }
  EXPECT_EQ(status_of(kEarlyAck, weakest).evidence, "survives_power_loss");
  EXPECT_EQ(status_of(kReadQuorum, weakest).waiver, "departure");
  EXPECT_TRUE(status_of(kMatchIndex, weakest).is_left_to_experiment());
  EXPECT_TRUE(status_of(kTwoLeaders, weakest).is_checked());
}

TEST(RuleStatus, an_undecided_experiment_waives_nothing) {
  node::Terms terms{.experiments = {.undecided = {std::string(kMatchIndex.id)}}};
  EXPECT_TRUE(status_of(kMatchIndex, terms).is_checked());
  EXPECT_TRUE(status_of(kMatchIndex, terms).may_be_misread());
  terms.promises.departs_from = terms.experiments.undecided;
  EXPECT_FALSE(status_of(kMatchIndex, terms).may_be_misread());
}

TEST(RuleStatus, runs_with_a_power_loss_take_over_only_the_violations_about_syncs) {
  const node::Terms terms{.experiments = {.leaves_syncs_to_other_runs = true}};
  EXPECT_TRUE(status_of(kEarlyReply, terms).is_checked());
  EXPECT_TRUE(
      status_of(kEarlyReply, terms, kBeforeLeadersSync).is_waived_by(RuleStatus::experiment));
}

TEST(RuleStatus, the_ledger_names_a_rule_that_a_weaker_promise_rules_out) {
  Ledger ledger;
  EXPECT_TRUE(ledger.admits(kEarlyAck, {}));
  EXPECT_FALSE(ledger.admits(kLeaderStays, {}));
  EXPECT_THAT(suspension_notes(ledger.entries()), testing::IsEmpty());
  EXPECT_FALSE(ledger.admits(kEarlyAck, {.promises = {.survives_power_loss = false}}));
  EXPECT_THAT(suspension_notes(ledger.entries()),
              testing::ElementsAre(testing::EndsWith(std::string(kEarlyAck.id))));
}

}  // namespace
}  // namespace checks
