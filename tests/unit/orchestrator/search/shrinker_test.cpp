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

TEST(Shrinker, frees_the_failure_of_a_server_from_its_seed_in_few_runs) {
  const char* lucky =
      "version: 1\nname: x\nscaled_by: 1\ncluster: {kind: etcd}\n"
      "steps: [{sleep: 7ms}, {fault: kill, target: n2}]";
  for (const char* cure : {"target: leader", "times: 4", "type: disk_call", "sleep: 21ms"}) {
    unsigned runs = 0;
    const auto is_cured = [cure](const scenario::Scenario& s) {
      return scenario::write_scenario(s).find(cure) != std::string::npos;
    };
    Shrinker shrinker(*scenario_of(scenario::parse_yaml(lucky, "").root), nullptr);
    shrinker.raise_frequency_in_few_runs(
        [&](const scenario::Scenario& s, unsigned seeds, unsigned) {
          runs += seeds;
          return std::vector<std::uint64_t>(is_cured(s) ? seeds : 1, s.seed);
        });
    EXPECT_TRUE(is_cured(shrinker.best())) << cure;
    EXPECT_LE(runs, 80U) << cure;
  }
}

TEST(Shrinker, repeats_the_steps_after_a_strike_at_the_start) {
  const char* lucky = R"(version: 1
name: x
steps:
  - while_starting: [{fault: kill, target: n1, restart_after: 0ms}]
  - {fault: kill, target: n2})";
  const auto repeats = [](const scenario::Scenario& s) {
    return scenario::write_scenario(s).find("times: 4") != std::string::npos;
  };
  Shrinker shrinker(scenario_of(scenario::parse_yaml(lucky, "").root).value(), nullptr);
  shrinker.raise_frequency_in_few_runs([&](const scenario::Scenario& s, unsigned seeds, unsigned) {
    return std::vector<std::uint64_t>(repeats(s) ? seeds : 1, s.seed);
  });
  EXPECT_TRUE(repeats(shrinker.best()));
  EXPECT_TRUE(scenario::runs_while_starting(shrinker.best().steps.at(0)));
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
  shrinker.begin_with_faults();
  shrinker.shrink();
  EXPECT_FALSE(shrinker.best().workload);
}

TEST(Shrinker, brings_back_a_step_that_only_a_lucky_seed_can_spare) {
  const auto has = [](const scenario::Scenario& s, const char* words) {
    return scenario::write_scenario(s).find(words) != std::string::npos;
  };
  const char* text =
      "version: 1\nname: x\nsteps: [{sleep: 7ms}, {fault: kill, target: n2}, {sleep: 9ms}]";
  Shrinker shrinker(*scenario_of(scenario::parse_yaml(text, "").root),
                    [&](const scenario::Scenario& s, unsigned) {
                      return has(s, "fault: kill") ? std::optional(s.seed) : std::nullopt;
                    });
  shrinker.begin_with_faults();
  shrinker.shrink();
  ASSERT_EQ(shrinker.best().steps.size(), 1U);
  shrinker.raise_frequency_in_few_runs([&](const scenario::Scenario& s, unsigned seeds, unsigned) {
    return std::vector<std::uint64_t>(has(s, "sleep: 7ms") ? seeds : 1, s.seed);
  });
  EXPECT_TRUE(has(shrinker.best(), "sleep: 7ms"));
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

TEST(Shrinker, removes_the_faults_first_if_runs_are_few) {
  std::string text = "version: 1\nname: many\nsteps:\n";
  for (int fault = 1; fault <= 9; ++fault)
    text += "  - {fault: loss, percent: " + std::to_string(fault) + "7}\n  - sleep: 1s\n";
  int runs = 0;
  const auto find = [&runs](const scenario::Scenario& s, unsigned) {
    if (++runs > 6) throw std::runtime_error("the time is up");
    const bool fails = scenario::write_scenario(s).find("percent: 57") != std::string::npos;
    return fails ? std::optional(s.seed) : std::nullopt;
  };
  Shrinker shrinker(*scenario_of(scenario::parse_yaml(text, "").root), find);
  shrinker.begin_with_faults();
  EXPECT_THROW(shrinker.shrink(), std::runtime_error);
  EXPECT_EQ(fault_steps(shrinker.tree()), 1U);
  EXPECT_EQ(scenario::total_sleep(shrinker.best().steps), std::chrono::seconds(9));
}

TEST(Shrinker, tries_each_motif_alone_if_runs_are_few) {
  std::string text = "version: 1\nname: many\nsteps:\n  - sleep: 2s\n";
  for (int motif = 1; motif <= 4; ++motif) {
    text += "  - {name: m, sleep: 1s}\n  - {fault: loss, percent: " + std::to_string(motif) +
            "7}\n  - {fault: kill, target: n1}\n  - sleep: 10s\n";
  }
  int runs = 0;
  const auto find = [&runs](const scenario::Scenario& s, unsigned) {
    if (++runs > 3) throw std::runtime_error("the time is up");
    const bool fails = scenario::write_scenario(s).find("percent: 37") != std::string::npos;
    return fails ? std::optional(s.seed) : std::nullopt;
  };
  Shrinker shrinker(*scenario_of(scenario::parse_yaml(text, "").root), find);
  shrinker.begin_with_faults();
  EXPECT_THROW(shrinker.shrink(), std::runtime_error);
  EXPECT_EQ(fault_steps(shrinker.tree()), 2U);
  EXPECT_EQ(scenario::total_sleep(shrinker.best().steps), std::chrono::seconds(13));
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
