// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>
#include <squall_step.h>

#include "client.h"

namespace {

constexpr const char* kHasOne = R"({"status": "ok", "value": "1"})";

std::string leader() {
  return squall::step("wait_for: {leader: stable}").leader;
}

TEST(Store, KeepsAWriteAcrossAFailover) {
  ASSERT_EQ(ask(leader(), "put x 1"), kHasOne);
  const squall::StepResult killed = squall::step("{fault: kill, target: leader}");
  ASSERT_NE(leader(), killed.nodes.at(0));
  EXPECT_EQ(ask(leader(), "get x"), kHasOne);
}

// The node that the first test has killed is back by now.
TEST(Store, AcknowledgesNoWriteInAMinority) {
  const squall::StepResult cut = squall::step("{fault: partition, isolate: leader}");
  EXPECT_EQ(ask(cut.nodes.at(0), "put y 1"), R"({"status": "no_quorum"})");
}

}  // namespace
