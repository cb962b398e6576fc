// SPDX-License-Identifier: Apache-2.0
// The meanings of words agree with the words that the language has.
#include "orchestrator/scenario/meaning.h"

#include <set>

#include <gmock/gmock.h>

#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/language.h"
#include "tests/unit/orchestrator/scenario/texts.h"

namespace scenario {
namespace {

using squall::KeyRole;

TEST(Meaning, every_fault_has_traits_an_example_and_a_duration_if_it_lasts) {
  const Listing listing = all_words();
  const std::string page = text_of(SQUALL_SOURCE_DIR "/docs/reference/faults.md");
  unsigned faults = 0;
  for (const auto& [map, group] : listing.shared) {
    if (group != "every fault") continue;
    ++faults;
    EXPECT_NE(page.find("### " + map + "\n\n```yaml"), page.npos) << map;
    const auto traits = traits_of_fault(map.substr(map.find(' ') + 1));
    ASSERT_TRUE(traits) << map;
    const auto [first, last] = listing.shared.equal_range(map);
    const auto is_lasting = [](const auto& shared) { return shared.second == "a lasting fault"; };
    EXPECT_EQ(std::any_of(first, last, is_lasting), traits->lasts()) << map;
  }
  EXPECT_GE(faults, 29U);
  EXPECT_FALSE(traits_of_fault("earthquake"));
}

TEST(Meaning, a_fault_of_the_disk_needs_a_disk_and_persistence) {
  for (const char* name : {"power_loss", "corrupt_file", "slow_disk", "disk_error", "disk_full"}) {
    const squall::FaultTraits traits = traits_of_fault(name).value();
    EXPECT_TRUE(traits.touches_disk()) << name;
    EXPECT_TRUE(traits.needs(squall::FaultNeed::own_disk)) << name;
    EXPECT_TRUE(traits.needs(squall::FaultNeed::persistence)) << name;
  }
  EXPECT_FALSE(traits_of_fault("wipe")->needs(squall::FaultNeed::own_disk));
}

// A shrinker that changed one of them could make a correct system fail.
TEST(Meaning, the_keys_that_judge_a_run_are_criteria_and_no_amounts) {
  for (const char* key :
       {"version",       "name",       "seed",     "finish", "checks",          "thresholds",
        "time_limit",    "time_scale", "timeout",  "kind",   "max_clock_drift", "may_fail",
        "may_not_match", "expect",     "wait_for", "needs",  "scaled_by",       "agree",
        "put",           "get",        "append",   "cas",    "only_if",         "unless"}) {
    EXPECT_TRUE(has_role(key, KeyRole::criterion)) << key;
    EXPECT_FALSE(is_amount_key(key)) << key;
  }
}

TEST(Meaning, amounts_and_aims_come_from_maps_and_from_parameters) {
  for (const char* key : {"nodes", "keys", "value_size", "after", "percent", "jitter", "interval",
                          "stall", "per_event"})
    EXPECT_TRUE(is_amount_key(key) && !has_role(key, KeyRole::pressure)) << key;
  for (const char* key :
       {"clients", "rate", "times", "count", "sleep", "duration", "latency", "restart_after"})
    EXPECT_TRUE(is_amount_key(key) && has_role(key, KeyRole::pressure)) << key;
  for (const char* key :
       {"target", "isolate", "groups", "links", "src", "dst", "by", "nodes", "disconnect"})
    EXPECT_TRUE(is_aim_key(key)) << key;
  EXPECT_FALSE(is_amount_key("election_timeout") || is_aim_key("file"));
}

TEST(Meaning, the_needs_of_kinds_name_only_keys_of_the_language) {
  std::set<std::string, std::less<>> keys;
  for (const Word& word : all_words().words)
    keys.insert(word.key);
  for (std::string_view word : words_with_needs()) {
    word = word.substr(0, word.find('='));
    if (word.empty()) continue;  // a value under any key
    EXPECT_TRUE(keys.contains(word.substr(0, word.find('.')))) << word;
    EXPECT_TRUE(keys.contains(word.substr(word.find('.') + 1))) << word;
  }
}

}  // namespace
}  // namespace scenario
