// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/replay/connectivity.h"

#include <gtest/gtest.h>

namespace checks {
namespace {

using namespace std::chrono_literals;

constexpr raft::Time kNever = replay::Connectivity::kNever;
const raft::NodeId n1{1};
const raft::NodeId n2{2};
const raft::NodeId n3{3};

proxy::Address address(raft::NodeId node) {
  return static_cast<proxy::Address>(node.value);
}

class ConnectivityTest : public testing::Test {
 protected:
  ConnectivityTest() {
    for (const raft::NodeId node : {n1, n2, n3})
      at(0s, evidence::NodeStarted{node, 1});
    for (const raft::NodeId node : {n1, n2, n3})
      at(1s, evidence::NodeReady{node, 1, 0});
  }
  template <class Event>
  void at(raft::Time time, Event detail) {
    evidence::FaultEvent event;
    event.at = time;
    event.detail = std::move(detail);
    network_.on_fault(event);
  }
  static evidence::FaultStarted on_links(const std::string& id, const proxy::Fault& fault,
                                         proxy::Match match) {
    return {id, "link", {}, proxy::Rule{id, std::move(match), fault}};
  }
  static evidence::FaultStarted on_machine(const std::string& type, raft::NodeId node,
                                           double rate = 1) {
    const squall::Rate ppm{static_cast<std::uint64_t>(rate * 1e6)};
    std::optional<node::MachineFault> fault;
    if (type == "clock") fault = node::SetClock{ppm, {}};
    return {"m", type, {node}, {}, false, fault};
  }

  replay::Connectivity network_{10ms};
};

TEST_F(ConnectivityTest, a_link_is_steady_as_soon_as_its_hold_ends) {
  at(2s, on_links("h", proxy::Hold{}, {}));
  EXPECT_EQ(network_.steady_since(n1, n2), kNever);
  at(3s, evidence::FaultEnded{"h"});
  EXPECT_EQ(network_.steady_since(n1, n2), 3s);
}

TEST_F(ConnectivityTest, nodes_run_once_all_are_ready) {
  replay::Connectivity network;
  evidence::FaultEvent event;
  for (const raft::NodeId node : {n1, n2}) {
    event.detail = evidence::NodeStarted{node, 1};
    network.on_fault(event);
  }
  event.detail = evidence::NodeReady{n1, 1, 0};
  network.on_fault(event);
  EXPECT_FALSE(network.runs(n1));
  event.detail = evidence::NodeReady{n2, 1, 0};
  network.on_fault(event);
  EXPECT_TRUE(network.runs(n1));
}

TEST_F(ConnectivityTest, a_partition_cuts_one_direction) {
  at(5s, on_links("p", proxy::Partition{}, {{}, {}, {{address(n1), address(n2)}}}));
  EXPECT_FALSE(network_.passes(n1, n2));
  EXPECT_TRUE(network_.passes(n2, n1));
  EXPECT_EQ(network_.passed_until(n1, n2), 5s);
  EXPECT_EQ(network_.passed_until(n2, n1), kNever);
  EXPECT_EQ(network_.steady_since(n1, n2), kNever);
  at(7s, evidence::FaultEnded{"p"});
  EXPECT_TRUE(network_.passes(n1, n2));
  EXPECT_EQ(network_.steady_since(n1, n2), 7s);
}

TEST_F(ConnectivityTest, overlapping_partitions_end_with_the_last_one) {
  const proxy::Match link{{}, {}, {{address(n1), address(n2)}}};
  at(5s, on_links("p", proxy::Partition{}, link));
  at(6s, on_links("q", proxy::Partition{}, link));
  at(7s, evidence::FaultEnded{"p"});
  EXPECT_FALSE(network_.passes(n1, n2));
  at(8s, evidence::FaultEnded{"q"});
  EXPECT_EQ(network_.steady_since(n1, n2), 8s);
}

TEST_F(ConnectivityTest, a_delay_ends_when_the_last_message_has_arrived) {
  at(5s, on_links("d", proxy::Delay{200ms, 50ms}, {{address(n1)}, {}, {}, {}}));
  EXPECT_EQ(network_.steady_since(n2, n1), kNever);
  EXPECT_EQ(network_.steady_since(n2, n3), 0s);
  EXPECT_TRUE(network_.passes(n1, n2));
  EXPECT_EQ(network_.arrives_by(n1, n2, 6s), 6s + 250ms);
  at(7s, evidence::FaultEnded{"d"});
  EXPECT_EQ(network_.steady_since(n2, n1), 7s + 250ms);
  EXPECT_EQ(network_.arrives_by(n1, n2, 7s), 7s + 250ms);
  EXPECT_EQ(network_.arrives_by(n1, n2, 8s), 8s);
}

TEST_F(ConnectivityTest, short_delays_and_rare_losses_leave_the_network_steady) {
  at(5s, on_links("d", proxy::Delay{8ms, 1ms}, {}));
  at(5s, on_links("l", proxy::Loss{4}, {}));
  EXPECT_EQ(network_.steady_since(n1, n2), 0s);
  at(6s, on_links("m", proxy::Loss{4}, {}));
  EXPECT_EQ(network_.steady_since(n1, n2), kNever);
}

TEST_F(ConnectivityTest, a_pause_ends_with_the_process) {
  at(5s, on_machine("pause", n1));
  EXPECT_FALSE(network_.runs(n1));
  EXPECT_EQ(network_.passed_until(n1, n2), 5s);
  at(6s, evidence::NodeKilled{n1, 1});
  at(7s, evidence::NodeStarted{n1, 2});
  at(8s, evidence::NodeReady{n1, 2, 0});
  EXPECT_TRUE(network_.runs(n1));
  EXPECT_EQ(network_.steady_since(n1), 8s);
}

TEST_F(ConnectivityTest, a_slow_processor_outlives_the_process) {
  at(5s, on_machine("slow", n1));
  at(6s, evidence::NodeKilled{n1, 1});
  at(7s, evidence::NodeStarted{n1, 2});
  at(8s, evidence::NodeReady{n1, 2, 0});
  EXPECT_TRUE(network_.runs(n1));
  EXPECT_EQ(network_.steady_since(n1), kNever);
  at(9s, evidence::FaultEnded{"m"});
  EXPECT_EQ(network_.steady_since(n1), 9s);
}

TEST_F(ConnectivityTest, ignores_the_end_of_an_earlier_process) {
  at(5s, evidence::NodeKilled{n1, 1});
  at(5s, evidence::NodeStarted{n1, 2});
  at(6s, evidence::NodeReady{n1, 2, 0});
  at(7s, evidence::NodeExited{n1, 1, true, -1, 9, ""});
  EXPECT_TRUE(network_.runs(n1));
}

TEST_F(ConnectivityTest, a_clock_may_be_a_little_wrong) {
  at(5s, on_machine("clock", n1, 1.05));
  EXPECT_EQ(network_.steady_since(n1), 1s);
  at(6s, on_machine("clock", n1, 1.5));
  EXPECT_EQ(network_.steady_since(n1), kNever);
  EXPECT_EQ(network_.right_clock_since(n1), kNever);
  at(7s, evidence::FaultEnded{"m"});
  EXPECT_EQ(network_.right_clock_since(n1), 7s);
}

}  // namespace
}  // namespace checks
