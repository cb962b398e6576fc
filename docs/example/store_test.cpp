// SPDX-License-Identifier: Apache-2.0
#include <optional>

#include <gtest/gtest.h>
#include <squall_step.h>

#include "client.h"

namespace {

constexpr const char* kHasOne = R"({"status": "ok", "value": "1"})";

std::string leader() {
  return squall::step("wait_for: {leader: stable}").leader;
}

// On a busy machine, a node may give up on a healthy peer. A client then asks again.
std::optional<std::string> ask_leader(const std::string& request) {
  std::optional<std::string> reply;
  for (int attempt = 0; attempt < 20; ++attempt) {
    reply = ask(leader(), request);
    if (reply && !reply->contains("no_quorum") && !reply->contains("not_leader")) break;
  }
  return reply;
}

TEST(Store, KeepsAWriteAcrossAFailover) {
  ASSERT_EQ(ask_leader("put x 1"), kHasOne);
  const squall::StepResult killed = squall::step("{fault: kill, target: leader}");
  ASSERT_NE(leader(), killed.nodes.at(0));
  EXPECT_EQ(ask_leader("get x"), kHasOne);
}

// The node that the first test has killed is back by now.
TEST(Store, AcknowledgesNoWriteInAMinority) {
  const squall::StepResult cut = squall::step("{fault: partition, isolate: leader}");
  EXPECT_EQ(ask(cut.nodes.at(0), "put y 1"), R"({"status": "no_quorum"})");
}

}  // namespace
