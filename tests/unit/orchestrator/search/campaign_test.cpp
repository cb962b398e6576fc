// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/campaign.h"

#include <gtest/gtest.h>

#include "orchestrator/search/campaign/failure.h"

namespace search {
namespace {

TEST(Signature, ignores_nodes_numbers_and_values_but_not_the_rule) {
  const std::string one = signature_of("c", "Rule: n1 and n2 lack 1 entry, \"abc\".");
  EXPECT_EQ(one, signature_of("c", "Rule: n5 lacks 17 entries, \"x\"."));
  EXPECT_NE(one, signature_of("c", "Rule: n5 repeats 17 entries."));
  EXPECT_NE(one, signature_of("d", "Rule: n5 lacks 17 entries."));
}

TEST(FailureRate, is_found_in_a_comment) {
  for (const Rate& rate : {Rate{7, 20, true}, Rate{0, 3, false}})
    EXPECT_TRUE(find_rate("# It fails in time.\n# It " + rate_text(rate) + ".\n") == rate);
  EXPECT_FALSE(find_rate("fails in 4 of 3 simulated runs"));
}

TEST(FailureRate, a_small_sample_needs_more_clean_runs) {
  EXPECT_EQ(clean_runs_needed({100'000, 1'000'000}), 44U);  // 0.9^44 < 0.01 < 0.9^43
  EXPECT_GT(clean_runs_needed({2, 20}), 60U);
  EXPECT_EQ(clean_runs_needed({20, 20}), 2U);
}

Trial trial_for(std::uint64_t seed) {
  Trial trial;
  trial.verdict = seed % 10 == 0 ? TrialVerdict::fail : TrialVerdict::pass;
  trial.signatures = {seed % 20 == 0 ? "even" : "odd"};
  trial.points = {std::to_string(seed / 2 % 100)};
  return trial;
}

TEST(Campaign, stays_small_and_reads_back) {
  Campaign campaign;
  for (std::uint64_t seed = 1; seed <= 10'000; ++seed)
    campaign.add({seed}, trial_for(seed));
  ASSERT_EQ(campaign.groups.size(), 2U);
  EXPECT_EQ(campaign.groups[0].seeds, (Lineage{10, 30, 50, 70, 90}));
  EXPECT_EQ(campaign.count(TrialVerdict::fail), 1000U);
  const std::string json = to_json(campaign);
  EXPECT_LT(json.size(), 3000U);
  EXPECT_EQ(to_json(*campaign_from(json)), json);
  EXPECT_FALSE(campaign_from(json.substr(0, json.size() / 2)));
  EXPECT_FALSE(campaign_from(R"({"campaign":"x","groups":[1],"corpus":{"a":3}})"));
}

TEST(Campaign, guides_alike_however_many_seeds_are_still_running) {
  Campaign campaign;
  std::map<std::uint64_t, Lineage> early;
  int varied = 0;
  for (std::uint64_t place = 0; place < 300; ++place) {
    const std::uint64_t ahead = place + Campaign::kLag - 1;
    early[ahead] = campaign.guide(ahead, ahead);
    const Lineage lineage = campaign.guide(place, place);
    EXPECT_EQ(early.try_emplace(place, lineage).first->second, lineage);
    if (lineage.size() > 1) {
      ++varied;
      EXPECT_TRUE(campaign.corpus.contains(lineage.end()[-2]));
    }
    campaign.add(lineage, trial_for(place));
  }
  EXPECT_NEAR(varied, 140, 30);
}

}  // namespace
}  // namespace search
