// SPDX-License-Identifier: Apache-2.0
// The events of different evidence files have no defined order. Each check must reach the same
// verdict for every interleaving of the files, and must not report a failure in between that it
// later takes back.
#include <algorithm>
#include <functional>
#include <random>

#include <gtest/gtest.h>

#include "orchestrator/engine/run_scenario.h"
#include "orchestrator/evidence/reader.h"
#include "orchestrator/scenario/files.h"
#include "orchestrator/scenario/reader.h"
#include "tests/unit/orchestrator/cluster/temporary_folder.h"
#include "tests/unit/orchestrator/engine/bench.h"
#include "tests/unit/orchestrator/engine/needs_a_server.h"

namespace commands {
namespace {

namespace fs = std::filesystem;
using Delivery = std::function<void(evidence::Observer&)>;

// The events of each file, in order.
class Files final : public evidence::Observer {
 public:
  explicit Files(const fs::path& folder) {
    evidence::RunReader reader(folder);
    reader.read(*this);
    EXPECT_TRUE(reader.damage().found.empty());
  }
  void on_node(const evidence::NodeEvent& event) override {
    files_[event.where.file].push_back([event](Observer& o) { o.on_node(event); });
  }
  void on_operation(const evidence::Operation& event) override {
    files_[event.where.file].push_back([event](Observer& o) { o.on_operation(event); });
  }
  void on_fault(const evidence::FaultEvent& event) override {
    files_[event.where.file].push_back([event](Observer& o) { o.on_fault(event); });
  }
  void on_network(const evidence::NetworkEvent& event) override {
    files_[event.where.file].push_back([event](Observer& o) { o.on_network(event); });
  }

  // Interleaves random pieces of up to `longest` lines of the files.
  void interleave(std::uint64_t seed, std::size_t longest, evidence::Observer& observer) const {
    std::mt19937_64 random(seed);
    struct Rest {
      const std::vector<Delivery>* lines;
      std::size_t next = 0;
    };
    std::vector<Rest> rests;
    for (const auto& [number, lines] : files_)
      rests.push_back({&lines});
    while (!rests.empty()) {
      const std::size_t chosen = random() % rests.size();
      Rest& rest = rests[chosen];
      for (std::size_t n = 1 + random() % longest; n > 0 && rest.next < rest.lines->size(); --n)
        (*rest.lines)[rest.next++](observer);
      if (rest.next == rest.lines->size()) {
        rests.erase(rests.begin() + static_cast<std::ptrdiff_t>(chosen));
      }
    }
  }

 private:
  std::map<std::uint32_t, std::vector<Delivery>> files_;
};

std::vector<fs::path> scenarios() {
  std::vector<fs::path> paths;
  for (const char* folder : {"scenarios", "tests/scenarios/must_fail"}) {
    for (const auto& entry : fs::recursive_directory_iterator(fs::path(SQUALL_SOURCE_DIR) / folder))
      if (entry.path().extension() == ".yaml" && !scenario::is_grammar(entry) &&
          !needs_a_server(entry) && !has_parts(entry))
        paths.push_back(entry.path());
  }
  std::sort(paths.begin(), paths.end());
  return paths;
}

class AnyOrder : public testing::TestWithParam<fs::path> {};

TEST_P(AnyOrder, of_the_files_gives_the_same_verdicts) {
  auto read = scenario::read_scenario(GetParam());
  const cluster::TemporaryFolder folder;
  report::ConsoleLog silent({.prose = false, .colour = false, .json = false});
  const engine::FinishedRun run =
      engine::run_scenario(std::get<scenario::Scenario>(read),
                           {true, false, folder.path(), engine::Keep::always, "again"}, silent);
  ASSERT_EQ(run.error, "");

  const Files files(run.folder);
  Bench sequential;
  evidence::RunReader(run.folder).read(sequential);
  auto expected = sequential.finish();
  // The order decides which of several violations is found first.
  const auto first_words = [](std::map<std::string, std::string> verdicts) {
    for (auto& [name, verdict] : verdicts)
      if (verdict.starts_with("fail")) verdict = "fail";
    return verdicts;
  };
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    Bench bench;
    files.interleave(seed, seed == 1 ? 1000 : 3, bench);
    EXPECT_EQ(first_words(bench.finish()), first_words(expected)) << "interleaving " << seed;
  }
}

std::string name_of(const testing::TestParamInfo<fs::path>& path) {
  std::string name = path.param.lexically_relative(SQUALL_SOURCE_DIR).string();
  std::replace_if(
      name.begin(), name.end(), [](unsigned char c) { return std::isalnum(c) == 0; }, '_');
  return name;
}

// Tier: default.
INSTANTIATE_TEST_SUITE_P(Sample, AnyOrder,
                         testing::Values(SQUALL_SOURCE_DIR "/scenarios/first_light.yaml",
                                         SQUALL_SOURCE_DIR "/scenarios/faults/rolling_restart.yaml",
                                         SQUALL_SOURCE_DIR
                                         "/scenarios/snapshots/lagging_follower.yaml"),
                         name_of);
// Tier: all.
INSTANTIATE_TEST_SUITE_P(Checks, AnyOrder, testing::ValuesIn(scenarios()), name_of);

}  // namespace
}  // namespace commands
