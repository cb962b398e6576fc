// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/grammar/generator.h"

#include <map>
#include <set>

#include <gtest/gtest.h>

#include "orchestrator/run/expected_time.h"
#include "orchestrator/scenario/writer.h"
#include "tests/kit/seed.h"
#include "tests/unit/orchestrator/scenario/texts.h"

namespace search {
namespace {

// Tier: all.
TEST(Generator, the_seeds_alone_decide_the_scenario) {
  EXPECT_TRUE(generate_scenario(7) == generate_scenario(7));
  EXPECT_FALSE(generate_scenario(7).steps == generate_scenario(8).steps);
}

// Tier: all.
TEST(Generator, its_scenarios_read_back_equal) {
  const std::uint64_t first = squall::seed_of_commit();
  for (std::uint64_t seed = first; seed < first + 300; ++seed) {
    scenario::expect_reads_back(generate_scenario(seed));
    if (HasFatalFailure()) FAIL() << "seed " << seed;
  }
}

// Tier: all.
TEST(Generator, a_variation_keeps_most_of_its_ancestor) {
  const scenario::Scenario ancestor = generate_scenario(7);
  int same_cluster = 0;
  int same_steps = 0;
  for (std::uint64_t seed = 10; seed < 50; ++seed) {
    const scenario::Scenario varied = generate(default_grammar(), {7, seed});
    EXPECT_EQ(varied.seed, seed);
    same_cluster += varied.cluster == ancestor.cluster;
    same_steps += varied.steps == ancestor.steps;
  }
  EXPECT_GT(same_cluster, 20);
  EXPECT_LT(same_steps, 5);
}

// Tier: all.
TEST(Generator, draws_every_fault_and_the_rare_settings) {
  std::string all;
  for (std::uint64_t seed = 1; seed <= 300; ++seed)
    all += scenario::write_scenario(generate_scenario(seed));
  for (const std::string& fault : default_grammar().faults) {
    const std::string word = fault == "membership" ? "remove:"
                             : fault == "transfer" ? "transfer:"
                                                   : "fault: " + fault;
    EXPECT_NE(all.find(word), all.npos) << word;
  }
  for (const char* word : {"profile: figure2", "noop_on_election: false", "reads: lease",
                           "node_settings:", "value_size: 5000", "kind: reply",
                           "through_proxy: true", "type: log_truncated"})
    EXPECT_NE(all.find(word), all.npos) << word;
}

// Tier: all.
TEST(Generator, values_have_at_most_the_verified_size_and_are_small_in_a_long_soak) {
  Grammar grammar = built_in_grammar("servers");
  std::erase_if(grammar.motifs, [](const Motif& one) { return one.name != "megabytes_behind"; });
  const auto max_size = [&](const Limits& limits) {
    const std::string text = scenario::write_scenario(generate(grammar, {1}, limits));
    constexpr std::string_view kKey = "value_size: ";
    int most = 0;
    for (auto at = text.find(kKey); at != text.npos; at = text.find(kKey, at + 1))
      most = std::max(most, std::stoi(text.substr(at + kKey.size(), 10)));
    return most;
  };
  Limits limits{.kind = "etcd"};
  EXPECT_EQ(max_size(limits), 16'000);
  limits.length = std::chrono::hours(1);
  EXPECT_EQ(max_size(limits), 0);
}

// Tier: all.
TEST(Generator, seeds_take_the_workloads_of_the_kind_in_turn) {
  const auto type_at = [](std::uint64_t seed, const Limits& limits) {
    return scenario::name_of(
        generate(built_in_grammar("servers"), {seed}, limits).workload.value().type);
  };
  std::set<std::string_view> types;
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    types.insert(type_at(seed, {.kind = "etcd"}));
    EXPECT_EQ(type_at(seed, {.kind = "etcd", .workloads = {"locks"}}), "locks");
  }
  EXPECT_EQ(types, (std::set<std::string_view>{"mixed", "set", "transactions", "locks", "watch"}));
  EXPECT_THROW(type_at(1, {.kind = "nats", .workloads = {"locks"}}), GrammarError);
}

// Tier: all.
TEST(Generator, draws_a_motif_only_where_it_applies) {
  std::map<std::string, std::string> drawn;
  for (const std::string workload : {"locks", "watch"}) {
    for (std::uint64_t seed = 1; seed <= 60; ++seed) {
      drawn[workload] += scenario::write_scenario(
          generate(built_in_grammar("servers"), {seed}, {.kind = "etcd", .workloads = {workload}}));
    }
  }
  EXPECT_NE(drawn["locks"].find("leader outlasts the leases"), std::string::npos);
  EXPECT_EQ(drawn["watch"].find("leader outlasts the leases"), std::string::npos);
  EXPECT_EQ(drawn["watch"].find("one process"), std::string::npos);
}

// Tier: all.
TEST(Generator, fills_a_day_with_a_valid_scenario_whatever_the_time_scale) {
  constexpr Duration kDay = std::chrono::hours(24);
  for (const char* name : {"default", "programs", "blackbox"}) {
    const scenario::Scenario drawn = generate(
        built_in_grammar(name), {1}, {.faults = {"kill"}, .length = kDay, .time_scale = 3});
    EXPECT_GE(run::expected_time(drawn), kDay) << name;
    EXPECT_LT(run::expected_time(drawn), kDay + std::chrono::minutes(2)) << name;
    EXPECT_TRUE(scenario_of(tree_of(drawn))) << name;
  }
}

// Tier: all.
TEST(Generator, gives_a_long_run_snapshots_and_bounded_values) {
  using Type = scenario::WorkloadSpec::Type;
  Grammar grammar = default_grammar();
  grammar.motifs.resize(1);
  for (std::uint64_t seed = 1; seed <= 12; ++seed) {
    const scenario::Scenario drawn = generate(grammar, {seed}, {.length = std::chrono::hours(1)});
    EXPECT_GT(drawn.cluster.settings.snapshot_threshold, 0U);
    EXPECT_GT(number_from(text_at(*tree_of(drawn).find("cluster"), "max_snapshot_bytes")), 2000U);
    EXPECT_NE(drawn.workload->type, Type::list_append);
    EXPECT_NE(drawn.workload->type, Type::unique_ids);
  }
}

// Tier: all.
TEST(Generator, keeps_within_the_limits) {
  const Limits limits{.faults = {"kill", "pause"},
                      .nodes = {1, 2, 7},
                      .rate = 500,
                      .length = std::chrono::seconds(10)};
  std::set<std::string> seen;
  for (std::uint64_t seed = 1; seed <= 15; ++seed) {
    const scenario::Scenario drawn = generate(default_grammar(), {seed}, limits);
    EXPECT_EQ(drawn.workload->rate, 500);
    EXPECT_GE(scenario::total_sleep(drawn.steps), *limits.length);
    seen.insert(std::to_string(drawn.cluster.nodes));
    Tree tree = tree_of(drawn);
    walk(tree, [&](Tree& value) {
      if (value.key == "fault") seen.insert(value.text);
      if (value.key == "add" || value.key == "transfer") seen.insert(value.key);
    });
  }
  EXPECT_EQ(seen, (std::set<std::string>{"1", "2", "7", "kill", "pause"}));
}

}  // namespace
}  // namespace search
