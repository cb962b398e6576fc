// SPDX-License-Identifier: Apache-2.0
// Reading a damaged file gives either a scenario or errors with valid positions.
#include <algorithm>

#include <gtest/gtest.h>

#include "orchestrator/scenario/writer.h"
#include "raft/random.h"
#include "tests/kit/seed.h"
#include "tests/language/random_scenario.h"
#include "tests/unit/orchestrator/scenario/texts.h"

namespace scenario {
namespace {

std::vector<std::size_t> line_lengths(std::string_view text) {
  std::vector<std::size_t> lengths{0};
  for (const char c : text) {
    if (c == '\n') {
      lengths.push_back(0);
    } else {
      ++lengths.back();
    }
  }
  return lengths;
}

void expect_good_errors(const Errors& errors, const std::string& text) {
  ASSERT_FALSE(errors.empty());
  ASSERT_LE(errors.size(), kMaxErrors);
  ASSERT_TRUE(std::is_sorted(errors.begin(), errors.end(),
                             [](const Error& a, const Error& b) { return a.at < b.at; }));
  const std::vector<std::size_t> lengths = line_lengths(text);
  for (const Error& error : errors) {
    const auto line = static_cast<std::size_t>(error.at.line);
    ASSERT_GE(error.at.line, 1) << error.text();
    ASSERT_LE(line, lengths.size()) << error.text();
    ASSERT_GE(error.at.column, 1) << error.text();
    ASSERT_LE(static_cast<std::size_t>(error.at.column), lengths[line - 1] + 1) << error.text();
    ASSERT_FALSE(error.message.empty());
    // The longest message lists all words of `needs`, and quotes the wrong one.
    ASSERT_LT(error.message.size(), 600U) << error.text();
    const bool one_line = std::none_of(error.message.begin(), error.message.end(), [](char c) {
      return static_cast<unsigned char>(c) < 0x20U;
    });
    ASSERT_TRUE(one_line) << error.text();
  }
}

struct Counts {
  int scenarios = 0;
  int errors = 0;
};

// Damage may leave a valid file. The scenario that it gives must then read back equal.
void expect_scenario_or_good_errors(const std::string& text, Counts& counts) {
  const ReadResult result = read_scenario(text, "x.yaml");
  if (const auto* errors = std::get_if<Errors>(&result)) {
    ++counts.errors;
    return expect_good_errors(*errors, text);
  }
  ++counts.scenarios;
  const auto& scenario = std::get<Scenario>(result);
  const ReadResult again = read_scenario(write_scenario(scenario), "x.yaml");
  ASSERT_TRUE(std::holds_alternative<Scenario>(again)) << std::get<Errors>(again).front().text();
  ASSERT_TRUE(std::get<Scenario>(again) == scenario);
}

// Tier: all.
TEST(DamagedFiles, give_a_scenario_or_errors_when_truncated_anywhere) {
  Counts counts;
  for (const auto& file : shipped_files()) {
    const std::string text = text_of(file);
    if (text.find("\ninclude:") != text.npos) continue;  // it is not valid as a text alone
    for (std::size_t length = 0; length < text.size(); ++length) {
      expect_scenario_or_good_errors(text.substr(0, length), counts);
      if (HasFatalFailure()) FAIL() << file << " cut at " << length;
    }
  }
  EXPECT_GT(counts.scenarios, 0);
  EXPECT_GT(counts.errors, 0);
}

// One to four random deletions, insertions, copies and replacements.
std::string damaged(std::string text, raft::Random& random) {
  constexpr std::string_view kPieces[] = {
      "\"",   "'",    "[",   "]",   "{",   "}",     ":",  ": ",    "- ",          "#",
      "\n",   "  ",   "&a ", "*a",  "!",   "!!x ",  "|",  ">",     "%",           "@",
      "`",    ",",    "\t",  "? ",  "~",   "---\n", "0",  "0x",    "1e9",         "-1",
      "null", "\xff", "<<",  "é",   "\\x", "\r\n",  "+1", "n9",    "leader",      "ms",
      ".",    "yes",  "x",   "all", "cut", "{a",    "a}", "...\n", "\xef\xbb\xbf"};
  for (std::uint64_t changes = random.between(1, 4); changes > 0; --changes) {
    const std::size_t size = text.size();
    if (size == 0) break;
    const auto at = static_cast<std::size_t>(random.below(size));
    const auto length = static_cast<std::size_t>(random.below(12));
    switch (random.below(5)) {
      case 0:
        text.erase(at, length);
        break;
      case 1:
        text.insert(at, kPieces[random.below(std::size(kPieces))]);
        break;
      case 2:
        text[at] = static_cast<char>(random.below(256));
        break;
      case 3:
        text.insert(static_cast<std::size_t>(random.below(size)), text.substr(at, 40));
        break;
      default:
        text.replace(at, length, kPieces[random.below(std::size(kPieces))]);
    }
  }
  return text;
}

// Tier: all.
TEST(DamagedFiles, give_a_scenario_or_errors_after_random_changes) {
  raft::Random random(squall::seed_of_commit());
  Counts counts;
  for (const auto& file : shipped_files()) {
    const std::string text = text_of(file);
    if (text.find("\ninclude:") != text.npos) continue;  // it is not valid as a text alone
    for (int i = 0; i < 300; ++i) {
      const std::string changed = damaged(text, random);
      expect_scenario_or_good_errors(changed, counts);
      if (HasFatalFailure()) FAIL() << file << " as\n" << changed;
    }
  }
  EXPECT_GT(counts.scenarios, 100);
  EXPECT_GT(counts.errors, 100);
}

void damage_random_scenarios(std::uint64_t first, std::uint64_t seeds) {
  raft::Random random(first + 1);
  Counts counts;
  for (std::uint64_t seed = first; seed < first + seeds; ++seed) {
    const std::string text = write_scenario(random_scenario(seed));
    // Few damaged texts stay valid, and drawing a scenario costs more than damaging it.
    for (int i = 0; i < 5; ++i) {
      const std::string changed = damaged(text, random);
      expect_scenario_or_good_errors(changed, counts);
      if (testing::Test::HasFatalFailure()) FAIL() << changed;
    }
  }
  EXPECT_GT(counts.scenarios, static_cast<int>(seeds / 150));
  EXPECT_GT(counts.errors, static_cast<int>(seeds / 15));
}

// Tier: all.
TEST(DamagedFiles, give_a_scenario_or_errors_when_every_key_is_used) {
  damage_random_scenarios(squall::seed_of_commit(), 1500);
}

// Tier: default.
TEST(DamagedFiles, give_a_scenario_or_errors_when_every_key_is_used_in_a_sample) {
  damage_random_scenarios(1, 100);
}

}  // namespace
}  // namespace scenario
