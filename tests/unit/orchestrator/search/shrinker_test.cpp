// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/shrink/shrinker.h"

#include <gtest/gtest.h>

#include "orchestrator/scenario/writer.h"

namespace search {
namespace {

constexpr const char* kLarge = R"(version: 1
name: large
seed: 3
cluster: {nodes: 7, pre_vote: false, max_in_flight: 2}
workload: {clients: 9}
finish: {timeout: 33s}
steps:
  - {fault: loss, percent: 17}
  - repeat: {times: 4, steps: [{sleep: 20ms}, {fault: kill, target: n2, restart_after: 77ms}]}
  - {fault: pause, target: n1}
  - sleep: 4731ms
)";

// The imagined bug needs a kill, half a second, no PreVote, and a seed that suits the scenario.
std::optional<std::uint64_t> imagined_bug(const scenario::Scenario& s, unsigned seeds) {
  const bool provoked = scenario::write_scenario(s).find("fault: kill") != std::string::npos &&
                        scenario::total_sleep(s.steps) >= std::chrono::milliseconds(500) &&
                        !s.cluster.settings.raft.pre_vote;
  for (std::uint64_t seed = s.seed; provoked && seed < s.seed + seeds; ++seed) {
    if (s.steps.size() > 2 || seed == 9) return seed;
  }
  return std::nullopt;
}

TEST(Shrinker, keeps_only_the_causes_and_the_criteria) {
  Shrinker shrinker(*scenario_of(scenario::parse_yaml(kLarge, "").root), imagined_bug);
  shrinker.shrink();
  EXPECT_EQ(scenario::write_yaml(shrinker.tree()), R"(version: 1
name: large
seed: 9
cluster: {nodes: 2, pre_vote: false}
steps:
  - {fault: kill, target: n2}
  - sleep: 500ms
finish: {timeout: 33s}
)");
  EXPECT_TRUE(scenario_of(shrinker.tree()) == shrinker.best());
}

TEST(Shrinker, ties_a_lucky_fault_to_its_event) {
  const auto find_all = [](const scenario::Scenario& s, unsigned seeds, unsigned) {
    const std::string text = scenario::write_scenario(s);
    const auto has = [&text](const char* words) { return text.find(words) != std::string::npos; };
    const bool is_lucky = has("sleep: 731ms") && has("fault: kill");
    const bool is_tied = has("type: snapshot_taken") && has("target: actor");
    return std::vector<std::uint64_t>(is_tied ? seeds : is_lucky ? 1 : 0, s.seed);
  };
  const char* lucky = "version: 1\nname: x\nsteps: [{sleep: 731ms}, {fault: kill, target: n2}]";
  Shrinker shrinker(*scenario_of(scenario::parse_yaml(lucky, "").root),
                    [&](const scenario::Scenario& s, unsigned) {
                      return find_all(s, 1, 0).empty() ? std::nullopt : std::optional(s.seed);
                    });
  shrinker.prefer_frequent_failures(find_all);
  shrinker.shrink();
  ASSERT_EQ(shrinker.best().steps.size(), 1U);
  EXPECT_EQ(find_all(shrinker.best(), 9, 0).size(), 9U);
}

TEST(Shrinker, never_waits_for_a_workload_that_it_has_removed) {
  const char* text = R"(version: 1
name: x
workload: {clients: 2}
steps:
  - mark: begun
  - repeat:
      duration: 9s
      steps: [{sleep: 1s}]
      until: {acknowledged: {by: all, since: begun, at_least: 1}}
  - {fault: kill, target: n1})";
  Shrinker shrinker(*scenario_of(scenario::parse_yaml(text, "").root),
                    [](const scenario::Scenario& s, unsigned) {
                      const std::string tried = scenario::write_scenario(s);
                      EXPECT_TRUE(s.workload || tried.find("until") == std::string::npos) << tried;
                      return std::optional(s.seed);
                    });
  shrinker.shrink();
  EXPECT_FALSE(shrinker.best().workload);
}

TEST(Shrinker, keeps_only_the_thresholds_that_the_failure_needs) {
  const char* text =
      "version: 1\nname: x\nsteps: [{sleep: 1s}]\n"
      "cluster: {kind: 'etcd:--backend-batch-interval=1s --backend-batch-limit=10'}";
  Shrinker shrinker(
      *scenario_of(scenario::parse_yaml(text, "").root), [](const scenario::Scenario& s, unsigned) {
        const bool fails = scenario::write_scenario(s).find("limit=10") != std::string::npos;
        return fails ? std::optional(s.seed) : std::nullopt;
      });
  shrinker.shrink();
  EXPECT_EQ(text_at(*shrinker.tree().find("cluster"), "kind"), "etcd:--backend-batch-limit=10");
}

TEST(Shrinker, drops_the_settings_that_the_kind_ignores_with_its_first_run) {
  const char* text =
      "version: 1\nname: x\ncluster: {kind: etcd, heartbeat_interval: 7ms}\nsteps: [{sleep: 1s}]";
  int runs = 0;
  Shrinker shrinker(*scenario_of(scenario::parse_yaml(text, "").root),
                    [&](const scenario::Scenario& s, unsigned) {
                      if (++runs > 1) throw std::runtime_error("the time is up");
                      return std::optional(s.seed);
                    });
  EXPECT_THROW(shrinker.shrink(), std::runtime_error);
  EXPECT_EQ(shrinker.tree().find("cluster")->find("heartbeat_interval"), nullptr);
  EXPECT_EQ(shrinker.tree().find("log_network"), nullptr);
}

// The imagined bug needs a kill of the leader, and n2 leads with every third seed.
TEST(Shrinker, frees_a_scenario_from_its_seed) {
  const auto all = [](const scenario::Scenario& s, unsigned seeds, unsigned) {
    const std::string text = scenario::write_scenario(s);
    const auto kills = [&](const char* who) {
      const std::size_t kill = text.find("fault: kill");
      return kill != text.npos && text.find(who, kill) < text.find('}', kill);
    };
    std::vector<std::uint64_t> failing;
    for (std::uint64_t seed = s.seed; seed < s.seed + seeds; ++seed) {
      if (kills("target: leader") || (kills("n2") && seed % 3 == 0)) failing.push_back(seed);
    }
    return failing;
  };
  const auto first = [&](const scenario::Scenario& s, unsigned seeds) {
    const std::vector<std::uint64_t> failing = all(s, seeds, 0);
    return failing.empty() ? std::nullopt : std::optional(failing.front());
  };
  Shrinker shrinker(*scenario_of(scenario::parse_yaml(kLarge, "").root), first);
  shrinker.prefer_frequent_failures(all);
  shrinker.shrink();
  EXPECT_EQ(scenario::write_inline(*shrinker.tree().find("steps")),
            "[{fault: kill, target: leader}]");
}

}  // namespace
}  // namespace search
