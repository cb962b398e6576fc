// SPDX-License-Identifier: Apache-2.0
#include <set>

#include <gtest/gtest.h>

#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/language.h"
#include "orchestrator/search/grammar/generator.h"

namespace search {
namespace {

std::set<std::string> words_drawn_by(const Grammar& grammar, std::uint64_t seeds,
                                     const Limits& limits = {}) {
  std::set<std::string> words;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    Tree tree = tree_of(generate(grammar, {seed}, limits));
    walk(entry(tree, "steps"), [&](Tree& value) {
      words.insert(value.key == "fault" ? "fault: " + value.text : value.key);
    });
  }
  return words;
}

// Tier: all.
TEST(ShippedGrammars, draw_every_fault_and_step_of_the_language) {
  // These judge a particular scenario, or only give its file a structure. `submit` is read as a
  // `start`. Only a scenario knows what a `recover` may lose, and which read must miss a `delete`.
  std::set<std::string> drawn = {"expect", "agree",   "attempts", "include",
                                 "submit", "recover", "delete"};
  drawn.merge(words_drawn_by(default_grammar(), 200));
  drawn.merge(words_drawn_by(built_in_grammar("servers"), 60, {.kind = "etcd:PEERS=names"}));
  scenario::Step any;
  scenario::Listing listing;
  scenario::step_value(any).list(listing);
  unsigned words = 0;
  for (const scenario::Word& word : listing.words) {
    if (word.map != "step actions" || word.fallback != "required") continue;
    ++words;
    EXPECT_TRUE(word.key == "fault" || drawn.contains(word.key)) << word.key;
  }
  for (const auto& [map, group] : listing.shared) {
    if (group != "every fault") continue;
    ++words;
    EXPECT_TRUE(drawn.contains(map)) << map;
  }
  EXPECT_GT(words, 50U);
}

TEST(Swarm, a_scenario_goes_without_some_faults) {
  const auto seeds_with_both = [](const std::string& swarm) {
    const Grammar grammar = read_grammar(scenario::parse_yaml(swarm + R"(
grammar: two
motif_count: 20
motifs:
  a: {steps: [{fault: loss, percent: 5}]}
  b: {steps: [{fault: pause, target: n1}]}
  c: {steps: [{sleep: 1ms}]}
)",
                                                              ""));
    unsigned both = 0;
    for (std::uint64_t seed = 1; seed <= 40; ++seed) {
      std::set<std::string> faults;
      collect_faults(tree_of(generate(grammar, {seed})), faults);
      both += faults.size() == 2 ? 1U : 0U;
    }
    return both;
  };
  EXPECT_EQ(seeds_with_both(""), 40U);
  EXPECT_NEAR(seeds_with_both("swarm: 50"), 10, 6);
  EXPECT_THROW(seeds_with_both("swarm: 100"), GrammarError);
}

TEST(Swarm, a_scenario_keeps_to_the_motifs_of_its_focus) {
  const auto with_focus = [](const std::string& focus) {
    return read_grammar(scenario::parse_yaml(focus + R"(
grammar: three
motif_count: 30
motifs:
  a: {steps: [{fault: loss, percent: 5}]}
  b: {steps: [{fault: pause, target: n1}]}
  c: {steps: [{fault: delay, latency: 1ms}]}
)",
                                             ""));
  };
  std::set<std::set<std::string>> pairs;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    std::set<std::string> faults;
    collect_faults(tree_of(generate(with_focus("focus: 2"), {seed})), faults);
    EXPECT_EQ(faults.size(), 2U);
    pairs.insert(faults);
    // The user's choice of faults wins over the focus.
    EXPECT_NO_THROW(generate(with_focus("focus: 1"), {seed}, {.faults = {"pause"}}));
  }
  EXPECT_EQ(pairs.size(), 3U);
  EXPECT_THROW(generate(with_focus("focus: 0"), {1}), GrammarError);
}

// Tier: all.
TEST(ShippedGrammars, draw_wrong_clocks_only_for_a_program_that_tolerates_them) {
  const auto draws_one = [](const char* grammar, const std::string& kind) {
    const Grammar read = built_in_grammar(grammar);
    for (std::uint64_t seed = 1; seed <= 60; ++seed) {
      if (scenario::may_get_wrong_clock(generate(read, {seed}, {.kind = kind}), raft::NodeId{1}))
        return true;
    }
    return false;
  };
  EXPECT_TRUE(draws_one("servers", "etcd"));
  EXPECT_FALSE(draws_one("servers", "redis-sentinel"));
  EXPECT_FALSE(draws_one("programs", "pysyncobj"));
}

}  // namespace
}  // namespace search
