// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/packets/connect_attempts.h"

#include <gtest/gtest.h>

#include "node/hosts/server/packets/packet.h"

namespace node {
namespace {

std::string from_n1_to_n2(std::uint32_t seq, std::uint8_t flags) {
  return tcp_packet({{1}, {2}, 40000, 2380, Segment{.seq = seq, .flags = flags}});
}

TEST(ConnectAttempts, ForwardEachSynOnce) {
  ConnectAttempts attempts;
  EXPECT_TRUE(attempts.on_sent(from_n1_to_n2(7, Segment::kSyn)));
  EXPECT_TRUE(attempts.on_sent(from_n1_to_n2(0, Segment::kRst)));
  EXPECT_FALSE(attempts.on_sent(from_n1_to_n2(7, Segment::kSyn)));
  EXPECT_TRUE(attempts.on_sent(from_n1_to_n2(900, Segment::kSyn)));
}

TEST(ConnectAttempts, AreRefusedByANewOwnerUntilTheyHaveSucceeded) {
  ConnectAttempts attempts;
  attempts.on_sent(from_n1_to_n2(7, Segment::kSyn));
  const Segment reset{.ack = 8, .flags = Segment::kRst | Segment::kAck};
  EXPECT_EQ(attempts.refusals(ip_of({2}), ip_of({1})),
            std::vector{tcp_packet({{2}, {1}, 2380, 40000, reset})});
  EXPECT_TRUE(attempts.refusals(ip_of({3}), ip_of({1})).empty());
  attempts.on_sent(from_n1_to_n2(8, Segment::kAck));
  EXPECT_TRUE(attempts.refusals(ip_of({2}), ip_of({1})).empty());
}

}  // namespace
}  // namespace node
