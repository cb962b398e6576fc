// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/campaign.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "orchestrator/search/campaign/failure.h"
#include "orchestrator/search/campaign/soak_reports.h"

namespace search {
namespace {

TEST(Signature, is_found_in_a_comment) {
  const std::string signature = "no_crash.crashed: panic: " + std::string(200, 'x');
  EXPECT_EQ(find_signature(signature_comment(signature) + "version: 1\n"), signature);
  EXPECT_EQ(find_signature("# Breaks the check liveness at commit a.\nversion: 1\n"), "");
}

TEST(FailureRate, is_found_in_a_comment) {
  for (const Rate& rate : {Rate{7, 20, true}, Rate{0, 3, false}})
    EXPECT_TRUE(find_rate("# It fails in time.\n# It " + rate_text(rate) + ".\n") == rate);
  EXPECT_TRUE(find_rate("# fails in 1 of 9 simulated runs\n" + rate_comment({2, 3, false})) ==
              (Rate{2, 3, false}));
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

TEST(Campaign, sums_documented_behaviour_and_workloads_over_its_shards) {
  std::array<Campaign, 2> shards;
  const std::array<std::uint64_t, 4> lost = {0, 700, 700, 12};
  for (std::uint64_t seed = 0; seed < lost.size(); ++seed) {
    Trial trial;
    trial.verdict = TrialVerdict::pass;
    trial.workload = seed == 0 ? "locks" : "set";
    trial.documented = {
        {"writes lost", lost[seed], 1000, lost[seed] > 0 ? 1U : 0U, lost[seed], seed}};
    shards[seed % 2].add({seed}, *trial_from(to_json(trial)));
  }
  Campaign all;
  for (const Campaign& shard : shards)
    all.merge(*campaign_from(to_json(shard)));
  const std::string markdown = search::soak_markdown({all, "title"});
  EXPECT_THAT(
      markdown,
      testing::HasSubstr(
          "- seeds by workload: locks 1, set 3\n"
          "- documented: 1,412 of 4,000 writes lost, in 3 of 4 seeds; the most in seed 1\n"));
}

TEST(Campaign, reads_a_file_without_the_newer_fields) {
  auto campaign = campaign_from(
      R"({"campaign":"a","commit":"b","shard":1,"shards":1,"finished":true,"seeds":2,"seconds":1,)"
      R"("activity":{},"groups":[{"verdict":"fail","signature":"c: x","check":"c","count":1,)"
      R"("seeds":[2],"reason":"c: X.","folder":"","run_again":""}],"coverage":{},"corpus":{},)"
      R"("planned":2})");
  ASSERT_TRUE(campaign);
  EXPECT_THAT(search::soak_junit({*campaign, "title"}), testing::HasSubstr("c: X.\nseeds: 2"));
}

TEST(Campaign, the_reports_stay_small_and_count_every_seed) {
  Campaign campaign;
  search::SoakOutcome outcome{campaign, "title"};
  for (std::uint64_t seed = 1; seed <= 2000; ++seed) {
    Trial trial = trial_for(seed);
    trial.signatures = {std::to_string(seed)};
    trial.message = std::string(5000, '`');
    outcome.seeds.add(search::record_of(seed, trial, ""), campaign.add({seed}, trial));
  }
  const std::string junit = search::soak_junit(outcome);
  EXPECT_THAT(junit, testing::HasSubstr(R"(tests="1201" failures="200")"));
  EXPECT_THAT(junit, testing::HasSubstr("800 seeds passed"));
  EXPECT_LT(search::soak_markdown(outcome).size(), 1U << 20);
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

TEST(Campaign, is_judged_by_the_list_of_its_reader) {
  const checks::BrokenRule leaders{"election_safety.two_leaders"};
  const checks::BrokenRule entries{"state_machine_safety.entries_differ"};
  Campaign campaign;
  Trial trial;
  trial.verdict = TrialVerdict::fail;
  trial.signatures = {leaders.rule};
  trial.broken = {leaders};
  campaign.add({1}, trial);
  trial.broken = {leaders, entries};
  campaign.add({2}, trial);
  auto stored = campaign_from(to_json(campaign));
  ASSERT_TRUE(stored);
  engine::KnownFailures known;
  ASSERT_TRUE(known.add_rule(leaders.rule));
  stored->mark_known(known);
  EXPECT_EQ(stored->known_failures(), 0U);
  ASSERT_TRUE(known.add_rule(entries.rule));
  stored->mark_known(known);
  EXPECT_EQ(stored->known_failures(), 2U);
  stored->mark_known({});
  EXPECT_EQ(stored->known_failures(), 0U);
}

TEST(Trial, keeps_its_rules_and_stuck_nodes_between_processes) {
  Trial trial;
  trial.broken = {{"no_crash.crashed", "panic: \"x\""}};
  trial.stuck = {{"a.go:1", "b.go:2"}, {"c.go:3"}};
  const auto passed_on = trial_from(to_json(trial));
  ASSERT_TRUE(passed_on);
  EXPECT_EQ(passed_on->broken, trial.broken);
  EXPECT_EQ(passed_on->stuck, trial.stuck);
}

}  // namespace
}  // namespace search
