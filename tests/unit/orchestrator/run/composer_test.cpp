// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/tests/composer.h"

#include <algorithm>
#include <map>

#include <gtest/gtest.h>

namespace run {
namespace {

using scenario::TestRole;

std::vector<scenario::TestCommand> template_with_each_role() {
  std::vector<scenario::TestCommand> commands;
  for (const char* name :
       {"first_a", "first_b", "parallel_driver_a", "parallel_driver_b", "serial_driver_a",
        "singleton_driver_a", "anytime_a", "eventually_a", "finally_a"})
    commands.push_back({{std::string("/t/") + name}});
  return commands;
}

// Plays the stages of one run, in which each command takes a random time.
class ComposedRun {
 public:
  explicit ComposedRun(std::uint64_t seed) : composer_(commands_, seed), random_(seed) {
    composer_.begin_first();
    play_until(raft::Time::max());
    composer_.begin_drivers();
    play_until(now_ + std::chrono::seconds(seed % 20));
    composer_.wind_down();
    play_until(raft::Time::max());
    composer_.begin_last();
    play_until(raft::Time::max());
  }

  std::vector<std::string> started;
  std::set<std::pair<TestRole, TestRole>> overlaps;

 private:
  void play_until(raft::Time end) {
    for (; now_ < end && !composer_.is_idle(); now_ += std::chrono::milliseconds(50)) {
      for (auto one = running_.begin(); one != running_.end() && one->first <= now_;
           one = running_.erase(one))
        composer_.on_ended(one->second);
      while (const auto next = composer_.start_next(now_)) {
        for (const auto& [due, other] : running_)
          overlaps.insert(std::minmax(commands_[other].role(), commands_[*next].role()));
        running_.emplace(now_ + std::chrono::milliseconds(random_.below(2000)), *next);
        started.push_back(commands_[*next].name());
      }
    }
  }

  std::vector<scenario::TestCommand> commands_ = template_with_each_role();
  Composer composer_;
  raft::Random random_;
  raft::Time now_{};
  std::multimap<raft::Time, std::size_t> running_;
};

TEST(Composer, OnlyParallelDriversAndAnytimeCommandsOverlap) {
  std::set<std::pair<TestRole, TestRole>> seen;
  for (std::uint64_t seed = 0; seed < 100; ++seed)
    seen.merge(ComposedRun(seed).overlaps);
  const std::set<std::pair<TestRole, TestRole>> allowed{
      {TestRole::parallel_driver, TestRole::parallel_driver},
      {TestRole::parallel_driver, TestRole::anytime},
      {TestRole::serial_driver, TestRole::anytime},
      {TestRole::singleton_driver, TestRole::anytime}};
  EXPECT_EQ(seen, allowed);
}

TEST(Composer, ARunHasOneFirstCommandAndEitherASingletonOrAllOtherDrivers) {
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    const std::vector<std::string> started = ComposedRun(seed).started;
    const auto runs = [&started](const char* name) { return std::ranges::count(started, name); };
    EXPECT_TRUE(started.front().starts_with("first_"));
    EXPECT_EQ(runs("first_a") + runs("first_b"), 1);
    EXPECT_LE(runs("singleton_driver_a"), 1);
    for (const char* other : {"parallel_driver_a", "parallel_driver_b", "serial_driver_a"})
      EXPECT_EQ(runs(other) > 0, runs("singleton_driver_a") == 0) << other << ", seed " << seed;
    EXPECT_GE(runs("anytime_a"), 1);
    EXPECT_EQ(std::vector(started.end() - 2, started.end()),
              (std::vector<std::string>{"finally_a", "eventually_a"}));
  }
}

TEST(Composer, ConsecutiveSeedsRunEveryPairWithinEachTemplate) {
  std::vector<scenario::TestCommand> commands;
  for (const char* file : {"/a/first_x", "/a/first_y", "/a/singleton_driver_x",
                           "/a/singleton_driver_y", "/b/first_x", "/b/serial_driver_x"})
    commands.push_back({{"SQUALL_TEMPLATE=t", file}});
  using Pairs = std::set<std::pair<std::size_t, std::size_t>>;
  Pairs pairs;
  for (std::uint64_t seed = 7; seed < 7 + Composer(commands, 0).turns(); ++seed) {
    Composer composer(commands, seed);
    composer.begin_first();
    const std::size_t first = composer.start_next({}).value();
    composer.on_ended(first);
    composer.begin_drivers();
    pairs.emplace(first, composer.start_next({}).value());
  }
  EXPECT_EQ(pairs, (Pairs{{0, 2}, {0, 3}, {1, 2}, {1, 3}, {4, 5}}));
}

TEST(Composer, TheScriptOfAnInterpreterGivesTheRole) {
  const scenario::TestCommand command{{"A=/b", "python3", "-u", "/t/finally_count.py"}};
  EXPECT_EQ(command.name(), "finally_count.py");
  EXPECT_EQ(command.role(), TestRole::finally);
  EXPECT_EQ((scenario::TestCommand{{"/t/check", "/t/first_file"}}.role()), TestRole::plain);
}

}  // namespace
}  // namespace run
