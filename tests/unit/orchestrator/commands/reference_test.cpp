// SPDX-License-Identifier: Apache-2.0
// The reference lists exactly the keys that the reader accepts, with their values and defaults.
#include "orchestrator/scenario/reference.h"

#include <array>
#include <set>
#include <sstream>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "orchestrator/catalog/check_traits.h"
#include "orchestrator/checks/check.h"
#include "orchestrator/scenario/language.h"
#include "tests/unit/orchestrator/commands/pages.h"
#include "tests/unit/orchestrator/scenario/texts.h"

namespace scenario {
namespace {

constexpr std::array kPages = {"docs/reference/scenario-keys.md", "docs/reference/steps.md",
                               "docs/reference/conditions.md", "docs/reference/faults.md"};

std::string reference() {
  std::string text;
  for (const std::string page : kPages)
    text += text_of(SQUALL_SOURCE_DIR "/" + page);
  return text;
}

// reference_of() has added this section, because the text lacks it.
bool is_added(const Section& section) {
  return section.heading.starts_with('\n');
}

// A section that no page has goes to the end of the faults or of the steps.
std::string regenerated(const std::string& page) {
  Reference sections = reference_of(text_of(SQUALL_SOURCE_DIR "/" + page));
  std::erase_if(sections, is_added);
  for (const Section& section : reference_of(reference())) {
    const char* home = section.title.starts_with("fault: ") ? "docs/reference/faults.md"
                                                            : "docs/reference/steps.md";
    if (is_added(section) && page == home) sections.push_back(section);
  }
  return page_of(sections);
}

std::multiset<std::string> titles_of(std::string_view text) {
  std::multiset<std::string> titles;
  for (const Section& section : reference_of(text))
    titles.insert(section.title);
  return titles;
}

TEST(Reference, lists_every_key_with_its_values_and_default) {
  for (const std::string page : kPages)
    expect_up_to_date(page, regenerated(page));
}

TEST(Reference, is_built_in_with_each_section_once) {
  const std::multiset<std::string> titles = titles_of(reference());
  EXPECT_EQ(titles_of(built_in_page()), titles);
  for (const std::string& title : titles)
    EXPECT_EQ(titles.count(title), 1U) << title;
}

TEST(Reference, has_its_schema_shipped) {
  expect_up_to_date("docs/scenario.schema.json", schema_of(reference_of(reference())));
}

TEST(Reference, takes_only_the_meanings_from_the_page) {
  const std::string page =
      page_of(reference_of("### finish\n| key | value | default | |\n| `timeout` | x | `1s` | kept "
                           "|\n| `gone` | | | |\n"));
  EXPECT_THAT(page,
              testing::HasSubstr("| `converge` | true or false | `true` | |\n"
                                 "| `timeout` | a duration from 1ms to 1h | `10s` | kept |\n"));
  EXPECT_EQ(page.find("`gone`"), page.npos);
}

TEST(Explain, shows_an_example_of_every_step_fault_and_condition_within_80_columns) {
  std::set<std::string> words;
  for (const Word& word : all_words().words) {
    if (word.map == "step actions" || word.map == "conditions") words.insert(word.key);
  }
  for (const auto& [map, group] : all_words().shared) {
    if (map.starts_with("fault: ")) words.insert(map.substr(7));
  }
  ASSERT_GT(words.size(), 80U);
  const std::string list = explained("");
  for (const std::string& word : words) {
    EXPECT_THAT(list, testing::HasSubstr(word));
    std::istringstream lines(explained(word));
    EXPECT_THAT(lines.str(), testing::ContainsRegex("\n    +- ")) << word;
    for (std::string line; std::getline(lines, line);)
      EXPECT_LE(line.size(), 80U) << line;
  }
}

TEST(Explain, prints_defaults_and_suggests_words) {
  EXPECT_THAT(explained("partition"),
              testing::HasSubstr("direction: one of both, to, from; default both"));
  EXPECT_THAT(explained("partiton", 4), testing::HasSubstr("did you mean 'partition'?"));
}

TEST(Explain, finds_sections_on_other_pages_and_prints_no_introduction) {
  EXPECT_THAT(explained("include"), testing::HasSubstr("variables for the included steps"));
  EXPECT_THAT(explained("wait_for"), testing::HasSubstr("saves the leader that was found"));
  EXPECT_EQ(built_in_page().find("\n# "), std::string_view::npos);
}

TEST(Reference, lists_every_check) {
  const std::string text = reference();
  for (const std::string& name : checks::check_names()) {
    EXPECT_NE(text.find(fmt::format("`{}`", name)), text.npos) << name;
  }
}

// An example is a whole scenario, one of its top-level keys, or a list of steps, which may refer to
// a leader `first` and a partition `cut`.
std::string scenario_from(const std::string& example) {
  if (example.starts_with("version:")) return example;
  if (!example.starts_with("- ")) return with_lines(example);
  std::string steps =
      "  - wait_for: {leader: one, as: first}\n  - {fault: partition, id: cut, isolate: first}\n";
  std::istringstream lines(example);
  for (std::string line; std::getline(lines, line);)
    steps += "  " + line + '\n';
  return with_steps(steps) + "workload: {}\n";
}

TEST(Reference, has_valid_examples) {
  const std::string text = text_of(SQUALL_SOURCE_DIR "/docs/scenarios.md") + reference();
  const std::string opening = "```yaml\n";
  int examples = 0;
  for (std::size_t at = text.find(opening); at != text.npos; at = text.find(opening, at + 1)) {
    const std::size_t start = at + opening.size();
    const std::string example = text.substr(start, text.find("```", start) - start);
    // Examples may include the parts of the lab.
    const ReadResult read =
        read_scenario(scenario_from(example), SQUALL_SOURCE_DIR "/scenarios/lab/example.yaml");
    if (const auto* errors = std::get_if<Errors>(&read)) {
      ADD_FAILURE() << errors->front().message << " in\n" << example;
    }
    ++examples;
  }
  EXPECT_GT(examples, 15);
}

TEST(Shipped, scenarios_start_with_a_comment) {
  const auto files = shipped_files();
  ASSERT_GE(files.size(), 12U);
  for (const auto& file : files) {
    const std::string text = text_of(file);
    EXPECT_TRUE(std::holds_alternative<Scenario>(read_scenario(file))) << file;
    int comments = 0;
    std::istringstream lines(text);
    for (std::string line; std::getline(lines, line) && line.starts_with("# ");) {
      ++comments;
    }
    EXPECT_TRUE(comments >= 2 && comments <= 5)
        << file << " starts with " << comments << " lines of comment";
  }
}

}  // namespace
}  // namespace scenario
