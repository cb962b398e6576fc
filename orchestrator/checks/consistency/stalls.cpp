// SPDX-License-Identifier: Apache-2.0
// A `stalled` line excuses a missed deadline, so it must be possible. A process that was not
// running wrote no lines meanwhile, and in the simulator only a fault or a disk makes anybody late.
#include <optional>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "orchestrator/checks/consistency/comparison.h"

namespace checks {
namespace {

class StallComparison final : public Comparison {
 public:
  void on_fault(const evidence::FaultEvent& event) override {
    if (const auto* run = std::get_if<evidence::RunStarted>(&event.detail)) {
      simulated_ = run->cluster == "simulated";
    } else if (const auto* fault = std::get_if<evidence::FaultStarted>(&event.detail)) {
      if (fault->machine) disturbed_.insert(fault->targets.begin(), fault->targets.end());
    } else if (std::holds_alternative<evidence::RunEnded>(event.detail)) {
      ended_ = event.at;
    } else if (const auto* stalled = std::get_if<evidence::Stalled>(&event.detail)) {
      if (simulated_) contradiction(event.where, kVirtual);
      if (stalled->late_us >
          (stalled->span_us != 0 ? stalled->span_us : (event.at - last_fault_).count()))
        contradiction(event.where, kActive);
    }
    last_fault_ = event.at;
  }
  void on_network(const evidence::NetworkEvent& event) override {
    if (simulated_ && std::holds_alternative<evidence::Stalled>(event.detail))
      contradiction(event.where, kVirtual);
  }
  void on_node(const evidence::NodeEvent& event) override {
    Server& server = servers_[event.node];
    // A node goes on while it waits for its disk, and logs the wait right before `persisted`. A
    // crash may tear that line off.
    const bool of_disk = std::holds_alternative<evidence::Persisted>(event.detail) ||
                         std::holds_alternative<evidence::Started>(event.detail);
    const auto suspect = std::exchange(server.suspect, std::nullopt);
    if (suspect && !of_disk && !server.impossible) {
      server.impossible = suspect;
      server.impossible_at = server.stalled;
    }
    if (const auto* stalled = std::get_if<evidence::Stalled>(&event.detail)) {
      const bool was_active =
          raft::Duration(stalled->late_us) > event.at - server.on_time + replay::Lateness::kLimit;
      if (simulated_ || was_active) server.suspect = event.where;
      server.stalled = event.at;
    }
    if (event.at != server.stalled) server.on_time = event.at;
  }

 private:
  static constexpr const char* kVirtual = "nothing in this simulation can have caused the stall";
  static constexpr const char* kActive = "the process wrote other lines during the stall";
  static constexpr raft::Duration kToConfirm{1000};
  struct Server {
    raft::Time stalled{};                    // its last step with a stall
    raft::Time on_time{};                    // its last step without one
    std::optional<evidence::Where> suspect;  // the previous line, unless a disk explains it
    std::optional<evidence::Where> impossible;
    raft::Time impossible_at{};
  };

  void conclude() override {
    for (const auto& [node, server] : servers_) {
      // A fault is logged once its node confirms it, and the run may end before that.
      const bool is_at_the_end = server.impossible_at + kToConfirm >= ended_;
      if (server.impossible && !disturbed_.contains(node) && !is_at_the_end)
        contradiction(*server.impossible, simulated_ ? kVirtual : kActive);
    }
  }

  bool simulated_ = false;
  raft::Time last_fault_{};
  raft::Time ended_ = raft::Time::max();
  std::set<raft::NodeId> disturbed_;  // by a fault of their machines, at any time
  replay::ByNode<Server> servers_;
};

}  // namespace

std::unique_ptr<Comparison> compare_stalls() {
  return std::make_unique<StallComparison>();
}

}  // namespace checks
