// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/slow_seeds.h"

#include <gtest/gtest.h>

namespace search {
namespace {

using namespace std::chrono_literals;

TEST(SeedTimeouts, a_seed_is_slow_beside_the_others) {
  SeedTimeouts patience(std::nullopt);
  EXPECT_EQ(patience.status_of({9s}, std::nullopt), SeedStatus::in_time);
  EXPECT_EQ(patience.status_of({9999s}, std::nullopt), SeedStatus::slow);
  patience.on_finished(20s);
  EXPECT_EQ(patience.status_of({50s}, std::nullopt), SeedStatus::in_time);
}

TEST(SeedTimeouts, a_seed_ends_after_the_grace) {
  const SeedTimeouts patience(std::nullopt);
  EXPECT_EQ(patience.status_of({70s, 20s}, 29s), SeedStatus::slow);
  EXPECT_EQ(patience.status_of({70s, 20s}, 30s), SeedStatus::overdue);
}

TEST(SeedTimeouts, a_long_scenario_gets_its_time_unless_the_user_names_a_grace) {
  const RunningSeed seed{100s, 90s, false};
  EXPECT_EQ(SeedTimeouts(std::nullopt).status_of(seed, 99s), SeedStatus::in_time);
  EXPECT_EQ(SeedTimeouts(99s).status_of(seed, 99s), SeedStatus::overdue);
}

}  // namespace
}  // namespace search
