// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/stall_meter.h"

#include <gtest/gtest.h>

namespace run {
namespace {

using namespace std::chrono_literals;

TEST(StallMeter, reports_a_long_delay_at_once) {
  EXPECT_EQ(StallMeter().on_wake(5s, 60ms).value().late_us, 60'000);
}

TEST(StallMeter, adds_up_the_short_delays_of_a_crowded_machine) {
  StallMeter meter;
  for (int i = 0; i < 9; ++i)
    EXPECT_FALSE(meter.on_wake(5s + i * 50ms, 10ms));
  const evidence::Stalled stall = meter.on_wake(5450ms, 10ms).value();
  EXPECT_EQ(stall.late_us, 100'000);
  EXPECT_EQ(stall.span_us, 460'000);
  EXPECT_FALSE(meter.on_wake(5500ms, 10ms));
}

TEST(StallMeter, ignores_tiny_and_rare_delays) {
  StallMeter meter;
  for (int i = 0; i < 10'000; ++i)
    EXPECT_FALSE(meter.on_wake(i * 2ms, i % 500 == 0 ? 20ms : 1ms));
}

}  // namespace
}  // namespace run
