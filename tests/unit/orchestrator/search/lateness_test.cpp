// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/lateness.h"

#include <gtest/gtest.h>

namespace search {
namespace {

using namespace std::chrono_literals;

TEST(SeedPatience, a_seed_is_slow_beside_the_others) {
  SeedPatience patience(std::nullopt);
  EXPECT_EQ(patience.lateness_of({9s}, std::nullopt), Lateness::in_time);
  EXPECT_EQ(patience.lateness_of({9999s}, std::nullopt), Lateness::slow);
  patience.on_finished(20s);
  EXPECT_EQ(patience.lateness_of({50s}, std::nullopt), Lateness::in_time);
}

TEST(SeedPatience, a_seed_ends_after_the_grace) {
  const SeedPatience patience(std::nullopt);
  EXPECT_EQ(patience.lateness_of({70s, 20s}, 29s), Lateness::slow);
  EXPECT_EQ(patience.lateness_of({70s, 20s}, 30s), Lateness::overdue);
}

TEST(SeedPatience, a_long_scenario_gets_its_time_unless_the_user_names_a_grace) {
  const RunningSeed seed{100s, 90s, false};
  EXPECT_EQ(SeedPatience(std::nullopt).lateness_of(seed, 99s), Lateness::in_time);
  EXPECT_EQ(SeedPatience(99s).lateness_of(seed, 99s), Lateness::overdue);
}

}  // namespace
}  // namespace search
