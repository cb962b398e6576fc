// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/packets/flows.h"

#include <gtest/gtest.h>

namespace node {
namespace {

using namespace std::chrono_literals;

constexpr std::uint8_t kSyn = Segment::kSyn;
constexpr std::uint8_t kAck = Segment::kAck;
constexpr std::uint8_t kFin = Segment::kFin;

TEST(Packet, HasTheBytesAndChecksumsOfTcpInIpv4) {
  const std::string bytes = tcp_packet({{1}, {2}, 40000, 2380, Segment{7, 0, 9, kAck}}, "abc");
  const auto sum = [](std::string_view part, unsigned start) {
    for (std::size_t at = 0; at < part.size(); ++at)
      start += static_cast<unsigned char>(part[at]) * (at % 2 == 0 ? 256U : 1U);
    return start % 0xffff;
  };
  EXPECT_EQ(bytes.substr(12, 12), std::string("\x0a\x4d\0\1\x0a\x4d\0\2\x9c\x40\x09\x4c", 12));
  EXPECT_EQ(sum(bytes.substr(0, 20), 0), 0U);
  EXPECT_EQ(sum(bytes.substr(12), 6 + 23), 0U);
  const Packet packet = parse_packet(bytes).value();
  EXPECT_EQ(address_of(packet.dst), "10.77.0.2");
  EXPECT_EQ(packet.src_port, 40000);
  EXPECT_EQ(packet.dst_port, 2380);
  EXPECT_EQ(packet.tcp.value().end, 10U);
}

TEST(Packet, HasPortsOnlyInTheFirstFragmentOfTcpOrUdp) {
  std::string bytes = tcp_packet({{1}, {2}, 5, 6, Segment{}});
  for (std::size_t size = 0; size < bytes.size(); ++size)
    EXPECT_FALSE(parse_packet(bytes.substr(0, size)));
  bytes[9] = 17;
  EXPECT_EQ(parse_packet(bytes)->dst_port, 6);
  EXPECT_FALSE(parse_packet(bytes)->tcp);
  bytes[7] = 1;
  EXPECT_EQ(parse_packet(bytes)->src_port, 0);
  EXPECT_EQ(parse_packet(bytes)->dst_port, 0);
  bytes[7] = 0;
  bytes[9] = 1;
  EXPECT_EQ(parse_packet(bytes)->src_port, 0);
  EXPECT_EQ(parse_packet(bytes)->dst_port, 0);
  bytes[17] = 78;
  EXPECT_EQ(parse_packet(bytes)->dst, raft::NodeId{});
}

// n1 connects from port 40000 to port 2380 of n2. Its sequence numbers wrap around at once.
class FlowsTest : public testing::Test {
 protected:
  static constexpr std::uint32_t kOwn = 0xfffffffe;  // the first after the SYN
  static constexpr std::uint32_t kPeer = 500;

  std::string send(std::uint32_t seq, std::uint32_t ack, std::uint8_t flags,
                   std::string_view data = "") {
    std::string bytes = tcp_packet({{1}, {2}, 40000, 2380, Segment{seq, 0, ack, flags}}, data);
    return flows_.on_sent(*parse_packet(bytes), bytes, now_, added_) ? bytes : "";
  }
  bool receive(std::uint32_t seq, std::uint32_t ack, std::uint8_t flags, std::string_view data = "",
               std::uint32_t incarnation = 1) {
    const std::string bytes =
        tcp_packet({{2}, {1}, 2380, 40000, Segment{seq, 0, ack, flags}}, data);
    return flows_.on_received(*parse_packet(bytes), incarnation, now_, added_);
  }
  void connect() {
    send(kOwn - 1, 0, kSyn);
    receive(kPeer - 1, kOwn, kSyn | kAck);
    send(kOwn, kPeer, kAck);
  }
  Flows::Added repeated_after(raft::Duration time) {
    now_ += time;
    Flows::Added repeated;
    flows_.retransmit(now_, repeated);
    return repeated;
  }
  // The receivers and sequence numbers.
  using Resets = std::vector<std::pair<std::uint64_t, std::uint32_t>>;
  Resets resets() {
    Resets all;
    for (const std::string& bytes : std::exchange(added_, {})) {
      const Packet packet = parse_packet(bytes).value();
      EXPECT_TRUE(packet.tcp->has(Segment::kRst));
      EXPECT_EQ(packet.dst_port, packet.dst.value == 1 ? 40000 : 2380);
      all.emplace_back(packet.dst.value, packet.tcp->seq);
    }
    return all;
  }

  Flows flows_{raft::NodeId{1}};
  Flows::Added added_;
  raft::Time now_{};
};

TEST_F(FlowsTest, RepeatsTheOldestSegmentUntilItIsAcknowledged) {
  connect();
  const std::string first = send(kOwn, kPeer, kAck, "abc");
  const std::string second = send(kOwn + 3, kPeer, kAck, "de");
  EXPECT_TRUE(repeated_after(199ms).empty());
  EXPECT_EQ(repeated_after(1ms), Flows::Added{first});
  EXPECT_TRUE(repeated_after(100ms).empty());
  EXPECT_EQ(repeated_after(60s), Flows::Added{first});
  receive(kPeer, kOwn + 3, kAck);
  EXPECT_EQ(repeated_after(200ms), Flows::Added{second});
  receive(kPeer, kOwn + 5, kAck);
  EXPECT_TRUE(repeated_after(200ms).empty());
}

TEST_F(FlowsTest, RepeatsTheSegmentsThatTheKernelHasMergedAsOne) {
  connect();
  send(kOwn, kPeer, kAck, "abc");
  send(kOwn + 3, kPeer, kAck, "de");
  const std::string merged = send(kOwn, kPeer, kAck, "abcde");
  EXPECT_EQ(repeated_after(200ms), Flows::Added{merged});
}

TEST_F(FlowsTest, RepeatsASynAsLongAsTheKernelDoes) {
  const std::string syn = send(kOwn - 1, 0, kSyn);
  for (const auto wait : {1s, 2s, 4s, 8s}) {
    EXPECT_EQ(repeated_after(wait), Flows::Added{syn});
    send(kOwn - 1, 0, kSyn);
  }
  EXPECT_TRUE(repeated_after(21s).empty());
  EXPECT_EQ(flows_.size(), 0U);
}

class FlowsAloneTest : public FlowsTest {
 protected:
  FlowsAloneTest() { flows_ = Flows(raft::NodeId{1}, KernelTimers::stopped); }

  void advertise(std::uint32_t ack, std::uint16_t window) {
    const std::string bytes =
        tcp_packet({{2}, {1}, 2380, 40000, Segment{kPeer, 0, ack, kAck, window}});
    flows_.on_received(*parse_packet(bytes), 1, now_, added_);
  }
};

TEST_F(FlowsAloneTest, RepeatsASynInPlaceOfTheKernelAndThenGivesUp) {
  const std::string syn = send(kOwn - 1, 0, kSyn);
  EXPECT_EQ(send(kOwn - 1, 0, kSyn), "");
  for (int second = 1; second <= 130; ++second)
    ASSERT_EQ(repeated_after(1s).at(0), syn);
  const Packet last = parse_packet(repeated_after(1s).back()).value();
  EXPECT_TRUE(last.tcp->has(Segment::kRst));
  EXPECT_EQ(last.dst.value, 1U);
  EXPECT_EQ(last.tcp->ack, kOwn);
}

TEST_F(FlowsAloneTest, StopsRepeatingASynWhoseSocketIsClosed) {
  send(kOwn - 1, 0, kSyn);
  const Packet probe = parse_packet(repeated_after(3s).at(1)).value();
  EXPECT_EQ(probe.dst.value, 1U);
  EXPECT_EQ(probe.tcp->flags, 0);
  EXPECT_EQ(send(0, 0, Segment::kRst | kAck), "");
  EXPECT_TRUE(repeated_after(1s).empty());
}

TEST_F(FlowsAloneTest, EndsTheHandshakeOfTheKernelAndRepeatsItsAnswerForThePeer) {
  EXPECT_TRUE(receive(kPeer - 1, 0, kSyn));
  const std::string answer = send(kOwn - 1, kPeer, kSyn | kAck);
  const Packet last = parse_packet(added_.at(0)).value();
  EXPECT_EQ(last.dst.value, 1U);
  EXPECT_EQ(last.tcp->seq, kPeer);
  EXPECT_EQ(last.tcp->ack, kOwn);
  EXPECT_FALSE(receive(kPeer - 1, 0, kSyn));
  EXPECT_EQ(repeated_after(200ms), Flows::Added{answer});
  advertise(kOwn, 60000);
  EXPECT_TRUE(repeated_after(200ms).empty());
}

TEST_F(FlowsAloneTest, ResetsAConnectionThatALateCopyOfASynHasOpened) {
  for (const std::uint32_t old_ack : {kOwn - 9000, kOwn + 9000}) {
    flows_ = Flows({1}, KernelTimers::stopped);
    receive(kPeer - 1, 0, kSyn);
    send(kOwn - 1, kPeer, kSyn | kAck);
    added_.clear();
    EXPECT_FALSE(receive(kPeer + 200, old_ack, kAck));
    EXPECT_EQ(resets(), (Resets{{1, kPeer}}));
    EXPECT_TRUE(repeated_after(200ms).empty());
  }
}

TEST_F(FlowsAloneTest, RepeatsAllThatALongOutageHasLostOnceThePeerAnswers) {
  connect();
  const std::string first = send(kOwn, kPeer, kAck, "abc");
  const Flows::Added rest{send(kOwn + 3, kPeer, kAck, "de"), send(kOwn + 5, kPeer, kAck, "f")};
  EXPECT_EQ(repeated_after(1h), Flows::Added{first});
  receive(kPeer, kOwn + 3, kAck);
  EXPECT_EQ(std::exchange(added_, {}), rest);
  receive(kPeer, kOwn + 5, kAck);
  EXPECT_TRUE(added_.empty());
}

TEST_F(FlowsAloneTest, ProbesAClosedWindowUntilItOpens) {
  connect();
  advertise(kOwn, 0);
  const Segment probe = parse_packet(repeated_after(200ms).at(0)).value().tcp.value();
  EXPECT_EQ(probe.seq, kOwn - 1);
  EXPECT_EQ(probe.ack, kPeer);
  advertise(kOwn, 60000);
  EXPECT_TRUE(repeated_after(200ms).empty());
}

TEST_F(FlowsAloneTest, ProbesAnIdleConnectionSoThatARestartedPeerResetsIt) {
  connect();
  advertise(kOwn, 60000);
  EXPECT_TRUE(repeated_after(1s).empty());
  EXPECT_EQ(repeated_after(1s).size(), 1U);
  EXPECT_TRUE(repeated_after(1s).empty());
}

TEST_F(FlowsAloneTest, TakesNoAcknowledgementFromAProbeThatTheKernelDiscards) {
  connect();
  const std::string data = send(kOwn, kPeer, kAck, "abc");
  EXPECT_TRUE(receive(kPeer - 1, kOwn + 3, kAck));
  EXPECT_EQ(repeated_after(200ms), Flows::Added{data});
}

TEST_F(FlowsAloneTest, PassesOnAResetWhoseNumberTheKernelWouldRefuse) {
  connect();
  receive(kPeer, kOwn, kAck, "wxyz");
  receive(kPeer, 0, Segment::kRst);
  EXPECT_EQ(resets(), (Resets{{1, kPeer + 4}}));
}

TEST_F(FlowsAloneTest, ALateRefusalOfAnEarlierSynLeavesTheConnectionOpen) {
  connect();
  const std::string data = send(kOwn, kPeer, kAck, "abc");
  receive(0, kOwn, Segment::kRst | kAck);
  EXPECT_EQ(resets(), Resets{});
  EXPECT_EQ(repeated_after(200ms), Flows::Added{data});
}

TEST_F(FlowsTest, ForgetsAConnectionThatWasRefusedOrClosed) {
  send(kOwn - 1, 0, kSyn);
  receive(0, kOwn, Segment::kRst | kAck);
  EXPECT_EQ(flows_.size(), 0U);
  connect();
  send(kOwn, kPeer, kFin | kAck);
  EXPECT_EQ(flows_.size(), 1U);
  receive(kPeer, kOwn + 1, kFin | kAck);
  send(kOwn + 1, kPeer + 1, kAck);
  EXPECT_EQ(flows_.size(), 0U);
}

TEST_F(FlowsTest, ResetsBothEndsOfTheConnectionsWithThePort) {
  connect();
  send(kOwn, kPeer, kAck, "abc");
  receive(kPeer, kOwn, kAck, "wxyz");
  flows_.reset(2379, now_, added_);
  EXPECT_EQ(resets(), Resets{});
  flows_.reset(2380, now_, added_);
  EXPECT_EQ(resets(), (Resets{{2, kOwn + 3}, {1, kPeer + 4}}));
  EXPECT_TRUE(repeated_after(200ms).empty());
}

TEST_F(FlowsTest, ResetsAgainWithTheNumberThatTheKernelAsksFor) {
  connect();
  receive(kPeer, kOwn, kAck, "wxyz");
  flows_.reset(0, now_, added_);
  added_.clear();
  EXPECT_EQ(send(kOwn, kPeer + 2, kAck), "");
  EXPECT_EQ(resets(), (Resets{{1, kPeer + 2}}));
  EXPECT_NE(send(77, 0, kSyn), "");
}

TEST_F(FlowsTest, InVirtualTimeEqualAcksAreLimited) {
  flows_ = Flows({1}, KernelTimers::stopped);
  int passed = 0;
  for (int ack = 0; ack < 1000; ++ack)
    passed += send(kOwn, kPeer, kAck).empty() ? 0 : 1;
  EXPECT_EQ(passed, 64);
  flows_.retransmit(now_, added_);
  EXPECT_NE(send(kOwn, kPeer, kAck), "");
  for (std::uint32_t news = 1; news < 1000; ++news)
    ASSERT_NE(send(kOwn, kPeer + news, kAck), "");
}

TEST_F(FlowsTest, ANewIncarnationEndsTheConnectionsOfTheOldOne) {
  connect();
  const std::string other = tcp_packet({{2}, {1}, 50000, 2380, Segment{1, 0, 0, kSyn}});
  EXPECT_TRUE(flows_.on_received(*parse_packet(other), 2, now_, added_));
  EXPECT_EQ(resets(), (Resets{{1, kPeer}}));
  EXPECT_FALSE(receive(kPeer, kOwn, kAck, "late", 1));
}

TEST_F(FlowsTest, AnAttemptToConnectGoesOnWithANewIncarnation) {
  receive(9, 9, kAck);
  send(kOwn - 1, 0, kSyn);
  EXPECT_TRUE(receive(kPeer - 1, kOwn, kSyn | kAck, "", 2));
  EXPECT_NE(send(kOwn, kPeer, kAck), "");
  EXPECT_EQ(resets(), Resets{});
}

}  // namespace
}  // namespace node
