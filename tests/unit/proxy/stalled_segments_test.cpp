// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include "proxy/rules.h"

namespace proxy {
namespace {

Envelope tcp_segment(std::uint32_t seq, std::optional<MessageType> ends = {},
                     std::uint16_t port = 9) {
  Envelope packet{.src = Address{1},
                  .src_incarnation = Incarnation{1},
                  .dst = Address{2},
                  .id = 1,
                  .ports = {port, 2380},
                  .carried = {.seq = seq, .size = 100}};
  if (ends) packet.carried.add({.type = *ends, .kind = MessageKind::request, .term = 4});
  return packet;
}

TEST(StalledSegments, a_held_message_is_not_overtaken_by_its_retransmit) {
  RuleSet rules(1, 3);
  const Selection one_vote{.messages = {MessageName::request_vote}, .term = 4, .next = 1};
  ASSERT_TRUE(rules.add({"h", {.selection = one_vote}, Hold{}}));
  const auto holds = [&rules](const Envelope& packet) {
    return !rules.judge(packet, 100, {}).empty();
  };
  constexpr std::uint32_t kSeq = UINT32_MAX - 10;
  EXPECT_FALSE(holds(tcp_segment(kSeq - 100, MessageType::append_entries)));
  EXPECT_TRUE(holds(tcp_segment(kSeq, MessageType::request_vote)));
  EXPECT_FALSE(holds(tcp_segment(kSeq + 100, MessageType::request_vote)));
  for (const std::uint32_t seq : {kSeq - 99, kSeq, kSeq + 99})
    EXPECT_TRUE(holds(tcp_segment(seq)));
  EXPECT_FALSE(holds(tcp_segment(kSeq - 100)));
  EXPECT_FALSE(holds(tcp_segment(kSeq, {}, 10)));
}

TEST(StalledSegments, the_envelope_tells_the_proxy_what_a_segment_carries) {
  const Envelope packet = tcp_segment(77, MessageType::read_index);
  EXPECT_EQ(std::get<Envelope>(decode_envelope(encode(packet, "x"))), packet);
}

}  // namespace
}  // namespace proxy
