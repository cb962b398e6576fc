// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/shrink/guided/guided_shrinker.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "orchestrator/scenario/writer.h"
#include "raft/random.h"

namespace search {
namespace {

using testing::HasSubstr;
using testing::Not;

constexpr const char* kSoaked = R"(version: 1
name: soak
seed: 5
scaled_by: 1
cluster: {kind: 'etcd:--backend-batch-limit=10 RANGES=past', nodes: 5}
workload: {clients: 4, rate: 20}
steps:
  - while_starting: [{fault: power_loss, target: n1, after: {nth: 3}}]
  - mark: begun
  - repeat:
      duration: 9s
      steps: [{sleep: 1s}]
      until: {acknowledged: {by: all, since: begun, at_least: 1}}
  - {name: one, fault: loss, percent: 17, duration: 1s}
  - sleep: 1s
  - {name: two, fault: pause, target: follower, duration: 1s}
  - {fault: kill, target: n2, restart_after: 0ms}
  - sleep: 2136ms
  - {name: three, fault: reset, target: all}
  - sleep: 1s
  - {name: four, fault: clock, target: all, rate: 2}
  - sleep: 1s
)";
constexpr std::size_t kKill = 6;
constexpr std::size_t kStepsBeforeViolation = 10;

// Shrinks kSoaked against an imagined server.
class GuidedShrinking : public testing::Test {
 protected:
  using Chance = std::function<double()>;  // that the scenario in `text_` fails

  GuidedShrinking() {
    clues_.steps.resize(kStepsBeforeViolation, {std::chrono::seconds(1)});
    clues_.steps[kKill].suspicion = suspected::kIsNamed;
  }

  bool has(const std::string& words) const { return text_.contains(words); }

  void shrink(const Chance& chance, void (GuidedShrinker::*how)() = &GuidedShrinker::shrink) {
    const scenario::Scenario failing = scenario_of(tree_from(kSoaked)).value();
    Tree tree = tree_from(kSoaked);
    walk(entry(tree, "steps"), [](Tree& step) { drop(step, "name"); });
    const auto fails = [&](const scenario::Scenario& tried) {
      text_ = scenario::write_scenario(tried);
      seed_ = tried.seed;
      raft::Random random(std::hash<std::string>{}(text_));
      return static_cast<double>(random.below(1000)) < 1000 * chance();
    };
    const auto try_each = [&](const std::vector<scenario::Scenario>& all, const auto& wants_more) {
      for (const scenario::Scenario& tried : all) {
        if (tries_.size() == max_runs_) throw std::runtime_error("the time is up");
        const bool has_failed = fails(tried);
        tries_.push_back(text_);
        if (!wants_more({has_failed, 0.01})) return;
      }
    };
    const auto time_used = [&] {
      return static_cast<double>(tries_.size()) / static_cast<double>(max_runs_);
    };
    GuidedShrinker shrinker(failing, tree, clues_, {try_each, time_used}, [&](const Tree& better) {
      result_ = better;
      EXPECT_TRUE(fails(scenario_of(better).value())) << text_;
    });
    try {
      (shrinker.*how)();
    } catch (const std::runtime_error&) {  // the best scenario so far is the result
    }
    text_ = scenario::write_scenario(scenario_of(result_).value());
  }

  Clues clues_;
  std::size_t max_runs_ = 100;
  std::vector<std::string> tries_;
  std::string text_;
  std::uint64_t seed_ = 0;
  Tree result_;
};

TEST_F(GuidedShrinking, tries_the_named_fault_first_and_nothing_after_the_violation) {
  max_runs_ = 1;
  shrink([&] { return has("fault: kill") ? 1 : 0; });
  EXPECT_EQ(fault_steps(result_), 2U);
  EXPECT_TRUE(has("times: 4"));
  EXPECT_TRUE(has("sleep: 2100ms"));
  EXPECT_FALSE(has("until"));
}

TEST_F(GuidedShrinking, restarts_the_nodes_in_each_round_if_the_finish_showed_a_crash) {
  max_runs_ = 1;
  clues_.needs_final_restart = true;
  shrink([] { return 1; });
  EXPECT_EQ(fault_steps(result_), 3U);
  EXPECT_THAT(scenario::write_inline(result_), HasSubstr("{fault: kill, target: all"));
}

// Tier: all.
TEST_F(GuidedShrinking, keeps_only_what_a_certain_failure_needs) {
  shrink([&] { return has("fault: kill") && has("RANGES=past") ? 1 : 0; });
  EXPECT_EQ(scenario::write_inline(*result_.find("steps")),
            "[{fault: kill, target: n2, restart_after: 0ms}]");
  EXPECT_EQ(scenario::write_inline(*result_.find("cluster")),
            "{kind: \"etcd:RANGES=past\", nodes: 3}");
  EXPECT_EQ(result_.find("workload"), nullptr);
  EXPECT_THAT(tries_, testing::Each(Not(HasSubstr("fault: clock"))));
}

TEST(GuidedEdits, repeat_a_failure_that_came_before_the_first_step) {
  const scenario::Scenario failing = scenario_of(tree_from(kSoaked)).value();
  EXPECT_THAT(repeated({tree_from("{version: 1}"), {}}, failing).steps, testing::IsEmpty());
}

TEST(GuidedEdits, remove_all_requests_of_a_motif_in_one_try) {
  Draft draft{tree_from("{version: 1}"), {}};
  for (const char* step : {"{get: k1}", "{fault: kill, target: n1}", "{wait_for: {leader: one}}",
                           "{parallel: [{get: k1}, {heal: all}]}"})
    draft.steps.push_back({tree_from(step), {}, 2});
  Draft first = edits_of_other_steps(draft).at(0).draft;
  tidy(first);
  EXPECT_EQ(scenario::write_inline(*first.tree().find("steps")),
            "[{fault: kill, target: n1}, {heal: all}]");
}

using LongGuidedShrinking = GuidedShrinking;

// Tier: all.
TEST_F(LongGuidedShrinking, finds_a_cause_that_no_clue_points_at) {
  shrink([&] { return has("fault: loss") ? 1 : 0; });
  EXPECT_EQ(fault_steps(result_), 1U);
}

// Tier: all.
TEST_F(LongGuidedShrinking, never_repeats_the_strike_at_the_start) {
  shrink(
      [&] { return has("fault: power_loss") && has("fault: kill") && has("fault: loss") ? 1 : 0; });
  EXPECT_EQ(fault_steps(result_), 3U);
  EXPECT_TRUE(scenario::runs_while_starting(scenario_of(result_).value().steps.at(0)));
}

// Tier: all.
TEST_F(LongGuidedShrinking, frees_the_failure_from_its_seed) {
  for (const char* cure :
       {"nodes: leader", "rate: 60", "times: 12", "type: disk_call", "fault: delay"}) {
    tries_.clear();
    shrink([&] { return has("fault: kill") && (has(cure) || seed_ == 5) ? 1 : 0; });
    EXPECT_TRUE(has(cure)) << cure << '\n' << text_;
  }
}

// Tier: all.
TEST_F(LongGuidedShrinking, keeps_a_step_that_only_a_lucky_seed_can_spare) {
  shrink([&] { return has("fault: kill") && (has("fault: pause") || seed_ == 5) ? 1 : 0; });
  EXPECT_TRUE(has("fault: pause"));
}

// Tier: all.
TEST_F(LongGuidedShrinking, adds_no_pressure_to_an_expectation) {
  shrink([&] { return has("fault: kill") && seed_ == 5 ? 1 : 0; },
         &GuidedShrinker::shrink_without_amplifying);
  EXPECT_EQ(fault_steps(result_), 1U);
  EXPECT_THAT(tries_, testing::Each(Not(HasSubstr("times: 4"))));
}

// Tier: all.
TEST_F(LongGuidedShrinking, a_step_keeps_its_random_numbers) {
  clues_.random_offsets = {0, 0, 0, 0, 7, 7, 8, 8, 8, 8, 8};
  shrink([&] { return has("random_offset: 7") && has("fault: pause") && seed_ == 5 ? 1 : 0; });
  EXPECT_EQ(scenario::write_inline(*result_.find("steps")),
            "[{fault: pause, target: follower, duration: 1s, random_offset: 7}]");
}

}  // namespace
}  // namespace search
