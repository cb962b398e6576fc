// SPDX-License-Identifier: Apache-2.0
#include <set>

#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include "orchestrator/scenario/writer.h"
#include "orchestrator/search/grammar/draw.h"
#include "orchestrator/search/grammar/generator.h"

namespace search {
namespace {

// All values that the template takes in 200 draws, sorted.
std::string values_of(const std::string& pattern) {
  const Tree root =
      scenario::parse_yaml(
          "let: {T: 10ms, once: 1..2}\nrules: {each: 1..2, steps: [{a: 1}, {b: 2}]}\nit: " +
              pattern,
          "")
          .root;
  std::set<std::string> values;
  for (std::uint64_t seed = 0; seed < 200; ++seed) {
    Drawer drawer(*root.find("rules"), seed);
    drawer.let(*root.find("let"));
    values.insert(scenario::write_inline(drawer.draw(*root.find("it"))));
  }
  return fmt::format("{}", fmt::join(values, " "));
}

TEST(Template, ranges_include_both_ends) {
  EXPECT_EQ(values_of("3..5"), "3 4 5");
  EXPECT_EQ(values_of("1us..3us"), "1us 2us 3us");
  EXPECT_EQ(values_of("2.5T"), "25ms");
  EXPECT_EQ(values_of("1ms..0.35T"), "1ms 2ms 3ms");
  EXPECT_EQ(values_of("'3..5'"), "\"3..5\"");
}

TEST(Template, a_variable_is_drawn_once_and_a_rule_at_each_use) {
  EXPECT_EQ(values_of("[$once, $once]"), "[1, 1] [2, 2]");
  EXPECT_EQ(values_of("[$each, $each]"), "[1, 1] [1, 2] [2, 1] [2, 2]");
}

TEST(Template, choices_omit_merge_and_splice) {
  EXPECT_EQ(values_of("{a: {one_of: [~, {weight: 3, value: 1}]}}"), "{a: 1} {}");
  EXPECT_EQ(values_of("{with: $steps, b: 3}"), "{a: 1, b: 3}");
  EXPECT_EQ(values_of("[$steps, [n1, n2]]"), "[{a: 1}, {b: 2}, [n1, n2]]");
}

TEST(Template, picks_in_proportion_to_the_weights) {
  const Tree rules;
  Drawer drawer(rules, 1);
  std::array<int, 3> picked{};
  for (int i = 0; i < 4000; ++i)
    ++picked.at(drawer.pick({1, 0, 3}));
  EXPECT_NEAR(picked[0], 1000, 100);
  EXPECT_EQ(picked[1], 0);
}

TEST(GrammarFile, mistakes_are_reported_at_their_place) {
  const std::pair<std::string, std::string> cases[] = {
      {"motif: {}", "2:1: unknown key 'motif' in the grammar; did you mean 'motifs'?"},
      {"motifs: {}", "2:9: a grammar needs a motif"},
      {"motifs: {m: {weight: 1}}", "2:10: the motif 'm' needs 'steps'"},
      {"motifs: {m: {steps: [{sleep: 2s..1s}]}}", "2:30: expected an ascending range"},
      {"motifs: {m: {steps: [{sleep: 2T}]}}", "2:30: T needs a value"},
      {"motifs: {m: {steps: [{sleep: 1..5}]}}", "2:30: a duration needs a unit"},
      {"motifs: {m: {steps: {one_of: []}}}", "2:22: 'one_of' takes a list"},
      {"motifs: {m: {steps: $nod}}", "2:21: no variable or rule is named 'nod'"},
      {"rules: {a: [$a]}\nmotifs: {m: {steps: $a}}", "2:13: rules nest more than"},
      {"motifs: {m: {steps: {fault: kill, target: all}}}",
       "1:1: all faults of the grammar may end a majority"},
  };
  for (const auto& [text, start] : cases) {
    const auto mistake = mistake_in(scenario::parse_yaml("grammar: g\n" + text, "f"), "f");
    ASSERT_TRUE(mistake) << text;
    EXPECT_TRUE(mistake->text().starts_with("f:" + start)) << mistake->text();
  }
}

// Tier: all.
TEST(GrammarFile, the_shipped_ones_are_valid) {
  for (const char* name : {"gentle", "default", "brutal"}) {
    const std::string file = fmt::format("{}/scenarios/soak/{}.yaml", SQUALL_SOURCE_DIR, name);
    const auto mistake = mistake_in(scenario::parse_yaml_file(file), file);
    EXPECT_FALSE(mistake) << mistake->text();
  }
}

}  // namespace
}  // namespace search
