// SPDX-License-Identifier: Apache-2.0
// A failure cites the events that matter, and no others.
#include <gtest/gtest.h>

#include "orchestrator/catalog/shared_rules.h"
#include "orchestrator/policy/causes.h"

namespace {

// Each event is on n1, and has its time in milliseconds as its line.
class CitedEvents : public testing::Test {
 protected:
  using Lines = std::vector<std::uint32_t>;

  template <class Detail>
  void log(std::uint32_t ms, const Detail& detail) {
    evidence::NodeEvent event;
    event.node = {1};
    event.where.line = ms;
    event.at = std::chrono::milliseconds(ms);
    event.detail = detail;
    wire_.on_node(event, std::is_same_v<Detail, evidence::LogSynced>);
  }

  void lose(std::uint32_t ms, node::DiskCall call) {
    evidence::DiskEvent disk;
    disk.node = {1};
    disk.report = {node::DiskEffect::lost, call, "wal", "lost"};
    evidence::FaultEvent event;
    event.where.line = ms;
    event.at = std::chrono::milliseconds(ms);
    event.detail = disk;
    disks_.on_fault(event);
  }

  Lines cited(int ms, raft::NodeId node = {1}, std::optional<int> acknowledged = {}) {
    checks::Violation violation{.broken = {checks::kUnmet},
                                .account = "",
                                .seen = std::chrono::milliseconds(ms),
                                .nodes = {{node}}};
    if (acknowledged) {
      violation.missing = checks::Write{};
      violation.acknowledged = std::chrono::milliseconds(*acknowledged);
    }
    Lines lines;
    for (const auto& event : checks::events_to_cite(violation, disks_, wire_, {}))
      lines.push_back(event.where.line);
    return lines;
  }

 private:
  replay::DiskHistory disks_;
  replay::wire::Milestones wire_;
};

TEST_F(CitedEvents, OnlyAFreshSnapshotOfAnInvolvedNode) {
  log(100, evidence::OnWire{false, {2}, 0, 0, {node::WireType::install_snapshot}});
  EXPECT_EQ(cited(135), Lines{100});
  EXPECT_EQ(cited(135, {3}), Lines{});
  EXPECT_EQ(cited(50), Lines{});
  EXPECT_EQ(cited(9000), Lines{});
}

TEST_F(CitedEvents, AnUndoneRenameInPlaceOfALostWrite) {
  lose(10, node::DiskCall::write);
  lose(11, node::DiskCall::rename);
  EXPECT_EQ(cited(20), Lines{11});
}

TEST_F(CitedEvents, NoLossOfLaterWritesThanTheMissingOne) {
  log(1, evidence::Started{});
  log(10, evidence::LogSynced{});
  log(20, evidence::LogSynced{});
  lose(30, node::DiskCall::write);
  EXPECT_EQ(cited(40, {1}, 15), Lines{30});
  EXPECT_EQ(cited(40, {1}, 5), Lines{});
}

}  // namespace
