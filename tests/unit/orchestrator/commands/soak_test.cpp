// SPDX-License-Identifier: Apache-2.0
// The commands soak, merge, shrink and confirm, with simulated clusters.
#include "orchestrator/commands/soak.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "orchestrator/commands/confirm.h"
#include "orchestrator/commands/merge.h"
#include "orchestrator/commands/shrink.h"
#include "orchestrator/evidence/run_folder.h"
#include "orchestrator/search/campaign/trials.h"
#include "tests/unit/orchestrator/cluster/temporary_folder.h"

namespace commands {
namespace {

using testing::HasSubstr;

class Soaking : public testing::Test {
 protected:
  Soaking() {
    options_.grammar = SQUALL_SOURCE_DIR "/tests/scenarios/late_clock_grammar.yaml";
    options_.simulate = options_.json = options_.no_shrink = options_.keep_going = true;
    options_.seeds = 12;
    options_.confirm = 0;
    options_.keep = engine::Keep::never;
    options_.out = folder_.path() / "runs";
  }
  int captured(const std::function<int()>& command) {
    testing::internal::CaptureStderr();
    testing::internal::CaptureStdout();
    const int code = command();
    prose_ = testing::internal::GetCapturedStderr();
    json_ = testing::internal::GetCapturedStdout();
    return code;
  }
  int go() {
    return captured([&] { return soak(options_); });
  }
  int merged() {
    return captured([&] { return merge({{options_.out}, {}, true, true}); });
  }
  std::string summary() const { return json_.substr(json_.find(R"({"event":"summary")")); }
  std::ptrdiff_t folders() const {
    return std::distance(std::filesystem::directory_iterator(options_.out / "soak"), {});
  }

  cluster::TemporaryFolder folder_;
  search::SoakOptions options_;
  std::string prose_;
  std::string json_;
};

// Tier: default.
TEST_F(Soaking, prints_the_totals_and_the_coverage) {
  options_.grammar.clear();
  options_.coverage = folder_.path() / "coverage.json";
  ASSERT_TRUE(parse_seeds("5..6", options_));
  EXPECT_EQ(go(), engine::kPass);
  EXPECT_THAT(json_, HasSubstr(R"("seed":6,)"));
  EXPECT_THAT(prose_, HasSubstr("2 passed, 0 failed"));
  EXPECT_THAT(prose_, testing::EndsWith("\nPASS\n"));
  EXPECT_LE(std::ranges::count(prose_, '\n'), 12);
  EXPECT_THAT(*engine::text_of_file(options_.coverage), HasSubstr(R"("transition: timed_out":2)"));
}

// Tier: default.
TEST_F(Soaking, refuses_bad_options) {
  for (const char* text : {"", "0", "-1", "5..4", "1..", "0/2", "3/2", "1/"})
    EXPECT_FALSE(parse_seeds(text, options_) || parse_shard(text, options_)) << text;
  options_.limits.faults = {"kil"};
  EXPECT_EQ(go(), engine::kUsage);
  EXPECT_THAT(prose_, HasSubstr("did you mean 'kill'?"));
}

// Tier: default.
TEST_F(Soaking, ends_at_the_largest_seed) {
  options_.seed = UINT64_MAX - 1;
  go();
  EXPECT_THAT(summary(), HasSubstr(R"("seeds":2,)"));
}

// Tier: default.
TEST_F(Soaking, stops_at_a_harness_error) {
  evidence::write_file(options_.out, "no folder");
  options_.limits.length = std::chrono::seconds(5);
  EXPECT_EQ(go(), engine::kHarnessError);
  EXPECT_THAT(prose_, HasSubstr("--simulate --length 5s --seed 1 --seeds 1"));
}

// Tier: default.
TEST_F(Soaking, stops_at_the_first_failure_and_keeps_only_its_folder) {
  options_.keep_going = false;
  options_.keep = engine::Keep::failed;
  options_.jobs = 8;
  EXPECT_EQ(go(), engine::kFail);
  EXPECT_THAT(prose_, HasSubstr(" 1 failed"));
  EXPECT_EQ(folders(), 1);
  EXPECT_TRUE(std::filesystem::exists(options_.out / "latest/result.json"));
}

// Tier: default.
TEST_F(Soaking, shows_alike_failures_once_and_keeps_few_of_them) {
  options_.keep = engine::Keep::failed;
  options_.limits.checks = {"no_stale_read"};
  options_.limits.faults = {"delay", "clock", "partition"};
  EXPECT_EQ(go(), engine::kFail);
  EXPECT_THAT(prose_, testing::ContainsRegex("fail +no_stale_read +1[0-2]  "));
  EXPECT_EQ(prose_.find("reproduce it"), prose_.rfind("reproduce it"));
  EXPECT_EQ(folders(), 3);
}

// Tier: default.
TEST_F(Soaking, gives_the_same_results_with_more_jobs_and_after_a_resume) {
  options_.guided = true;
  options_.jobs = 1;
  options_.seeds = 24;
  go();
  const std::string whole = json_;
  options_.jobs = 5;
  options_.seeds = 18;
  go();
  const std::string start = json_.substr(0, json_.size() - summary().size());
  options_.seeds = 24;
  options_.resume = true;
  go();
  EXPECT_EQ(start + json_, whole);
}

// Tier: default.
TEST_F(Soaking, merged_shards_equal_the_whole) {
  go();
  const std::string whole = summary();
  std::filesystem::remove_all(options_.out);
  for (options_.shard = {1, 3}; options_.shard.index <= 3; ++options_.shard.index)
    go();
  EXPECT_EQ(merged(), engine::kFail);
  EXPECT_EQ(summary(), whole);
}

// Tier: default.
TEST_F(Soaking, merge_passes_only_all_shards_of_one_campaign) {
  options_.limits.faults = {"kill", "duplicate"};
  options_.seeds = 2;
  options_.shard = {2, 2};
  go();
  EXPECT_EQ(merged(), engine::kUnknown);
  EXPECT_THAT(prose_, HasSubstr("missing or unfinished: shard 1"));
  options_.shard = {1, 2};
  go();
  EXPECT_EQ(merged(), engine::kPass);
  options_.commit = "another";
  go();
  EXPECT_EQ(merged(), engine::kUsage);
}

// Tier: all.
TEST_F(Soaking, shrinks_a_failure_to_its_two_faults_and_confirms_the_fix) {
  options_.keep_going = options_.no_shrink = false;
  options_.keep = engine::Keep::failed;
  ASSERT_EQ(go(), engine::kFail);
  EXPECT_THAT(json_, HasSubstr(R"("faults":2,"steps")"));
  EXPECT_THAT(prose_, HasSubstr("The point of no return"));
  ConfirmOptions again{options_, std::filesystem::canonical(options_.out / "latest/shrunk.yaml"),
                       ""};
  std::string text = *engine::text_of_file(again.file);
  EXPECT_THAT(text, HasSubstr("The partition fault hits n"));
  EXPECT_EQ(captured([&] { return confirm(again); }), engine::kFail);
  text.replace(text.find("reads: lease"), 12, "reads: read_index");
  evidence::write_file(again.file, text);
  EXPECT_EQ(captured([&] { return confirm(again); }), engine::kPass) << prose_;
  EXPECT_EQ(captured([&] { return shrink({options_, again.file}); }), engine::kUnknown);
}

}  // namespace
}  // namespace commands
