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

TEST(Meaning, a_step_declares_its_needs_and_a_text_declares_none) {
  const auto needs_of = [](const std::string& text) {
    Reading reading;
    std::vector<Step> steps;
    steps_value(steps).read(parse_yaml(text, "steps").root, reading);
    EXPECT_TRUE(reading.errors.empty()) << text;
    std::set<const Capability*> all;
    for (const Need& need : reading.needs)
      all.insert(need.capability);
    return all;
  };
  EXPECT_TRUE(needs_of("- transfer: n1").contains(&can::kTransfer));
  EXPECT_TRUE(needs_of("- serial: [cas: {key: x, from: a}]").contains(&can::kCas));
  EXPECT_THAT(needs_of("- restart: longest_log"), testing::ElementsAre(&can::kStore));
  EXPECT_THAT(needs_of("- {mark: longest_log, nodes: n1}\n- restart: longest_log"),
              testing::IsEmpty());
  EXPECT_THAT(needs_of("- {transfer: n1, if_supported: true}"), testing::IsEmpty());
}

}  // namespace
}  // namespace scenario
