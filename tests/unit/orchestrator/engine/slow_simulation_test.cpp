// SPDX-License-Identifier: Apache-2.0
// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/monitor/slow_simulation.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace engine {
namespace {

using std::chrono::seconds;

TEST(SlowSimulation, is_told_with_growing_pauses_while_virtual_time_crawls) {
  SlowSimulation slow;
  EXPECT_FALSE(slow.is_due(seconds(9), {}));
  EXPECT_TRUE(slow.is_due(seconds(10), {}));
  EXPECT_FALSE(slow.is_due(seconds(19), {}));
  EXPECT_FALSE(slow.is_due(seconds(20), seconds(5)));
  EXPECT_TRUE(slow.is_due(seconds(60), seconds(5)));
  EXPECT_THAT(SlowSimulation::text(seconds(10), {}, {raft::NodeId{2}}), testing::HasSubstr("n2"));
}

}  // namespace
}  // namespace engine
