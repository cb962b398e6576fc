// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/evidence/run_folder.h"

#include <atomic>
#include <fstream>
#include <iterator>
#include <thread>

#include <gtest/gtest.h>

#include "orchestrator/evidence/harness_error.h"
#include "tests/unit/orchestrator/cluster/temporary_folder.h"

namespace evidence {
namespace {

namespace fs = std::filesystem;
using cluster::TemporaryFolder;

constexpr std::chrono::microseconds kWall{1'795'230'113'000'000};  // 2026-11-21T03:01:53Z

class RunFolderTest : public testing::Test {
 protected:
  TemporaryFolder folder_;
  fs::path out_ = folder_.path();
};

TEST_F(RunFolderTest, is_named_by_scenario_time_and_seed) {
  const fs::path made = make_run_folder(out_, "First light / 2", 42, kWall);
  EXPECT_EQ(made, out_ / "First_light___2" / "20261121T030153Z-42");
  EXPECT_TRUE(fs::is_directory(made));
}

TEST_F(RunFolderTest, is_always_a_new_one) {
  const fs::path first = make_run_folder(out_, "a", 1, kWall);
  const fs::path second = make_run_folder(out_, "a", 1, kWall);
  EXPECT_NE(first, second);
  EXPECT_EQ(make_run_folder(out_, "a", 1, kWall).filename(), "20261121T030153Z-1-3");
}

TEST_F(RunFolderTest, stays_inside_the_output_folder_for_any_scenario_name) {
  EXPECT_EQ(make_run_folder(out_, "../../etc", 1, kWall).parent_path(), out_ / "______etc");
}

TEST_F(RunFolderTest, keeps_the_letters_of_any_script) {
  const auto named = [this](const std::string& scenario) {
    return make_run_folder(out_, scenario, 1, kWall).parent_path().filename().string();
  };
  EXPECT_EQ(named("Führer fällt aus, 日本"), "Führer_fällt_aus__日本");
  EXPECT_EQ(named("a\u202eb\u00a0c\n"), "a_b_c_");
  std::string longest;
  for (int i = 0; i < 100; ++i)
    longest += "𐍈";  // 4 bytes
  EXPECT_EQ(named(longest), longest.substr(0, 200));
}

// Tier: all.
TEST_F(RunFolderTest, is_created_while_another_run_removes_its_parent) {
  std::atomic<bool> over{false};
  std::uint64_t removed = 0;
  std::thread other([&] {
    std::error_code ignored;
    while (!over)
      removed += fs::remove(out_ / "a", ignored) ? 1U : 0U;
  });
  for (unsigned i = 0; i < 5000; ++i) {
    const fs::path made = make_run_folder(out_, "a", 1, kWall);
    EXPECT_EQ(made, out_ / "a" / "20261121T030153Z-1");
    fs::remove(made);
  }
  over = true;
  other.join();
  EXPECT_GT(removed, 0u);
}

TEST_F(RunFolderTest, throws_if_it_can_not_be_created) {
  fs::create_directory_symlink("nowhere", out_ / "a");
  EXPECT_THROW(make_run_folder(out_, "a", 1, kWall), HarnessError);
}

TEST_F(RunFolderTest, latest_points_at_the_last_one) {
  const fs::path first = make_run_folder(out_, "a", 1, kWall);
  const fs::path second = make_run_folder(out_, "b", 1, kWall);
  point_latest_at(out_, first);
  point_latest_at(out_, second);
  EXPECT_EQ(fs::read_symlink(out_ / "latest"), fs::path("b") / second.filename());
  EXPECT_EQ(std::distance(fs::directory_iterator(out_), {}), 3);
}

TEST_F(RunFolderTest, latest_never_replaces_a_folder) {
  const fs::path made = make_run_folder(out_, "a", 1, kWall);
  fs::create_directory(out_ / "latest");
  EXPECT_THROW(point_latest_at(out_, made), HarnessError);
  EXPECT_TRUE(fs::is_directory(out_ / "latest"));
}

}  // namespace
}  // namespace evidence
