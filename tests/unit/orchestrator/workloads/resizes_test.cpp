// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/workloads/queue/resizes.h"

#include <gtest/gtest.h>

#include "node/protocol/requests.h"

namespace resizes_test {
namespace {

using node::OpKind;
using Phase = evidence::Operation::Phase;

raft::Time at(int second) {
  return raft::Time{} + std::chrono::seconds(second);
}

TEST(Resizes, concern_a_queue_unless_it_has_its_first_size_for_certain) {
  using node::QueueChange;
  workloads::queue::Resizes resizes;
  int second = 0;
  const auto is_resized_after = [&](QueueChange change, std::optional<Phase> outcome) {
    evidence::Operation event;
    event.at = at(second += 10);
    event.op = OpKind::administer;
    event.key = "q1";
    event.value = node::text_of(event.op, node::RequestFields{.count = 2, .change = change});
    resizes.on_operation(event);
    event.phase = outcome.value_or(Phase::invoke);
    if (outcome) resizes.on_operation(event);
    EXPECT_FALSE(resizes.concern("q2", {at(0), at(1000)}));
    return resizes.concern("q1", {at(second + 1), at(second + 2)});
  };
  EXPECT_FALSE(is_resized_after(QueueChange::purge, Phase::ok));
  EXPECT_FALSE(is_resized_after(QueueChange::scale, Phase::fail));
  EXPECT_TRUE(is_resized_after(QueueChange::remove_peer, Phase::ok));
  EXPECT_TRUE(is_resized_after(QueueChange::scale, Phase::fail));
  EXPECT_TRUE(is_resized_after(QueueChange::remove, Phase::fail));
  EXPECT_FALSE(is_resized_after(QueueChange::remove, Phase::ok));
  EXPECT_TRUE(is_resized_after(QueueChange::scale, std::nullopt));
  // A request without an answer may still resize the next queue of that name.
  EXPECT_TRUE(is_resized_after(QueueChange::scale, Phase::info));
  EXPECT_TRUE(is_resized_after(QueueChange::remove, Phase::ok));
}

}  // namespace
}  // namespace resizes_test
