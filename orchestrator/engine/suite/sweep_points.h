// SPDX-License-Identifier: Apache-2.0
// The points of a run at which the power may fail: before and after each disk syscall. `squall
// sweep` tries them all, and a suite one in each context.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "orchestrator/evidence/events.h"
#include "orchestrator/scenario/scenario.h"

namespace engine {

// Points that differ only in their node and their number.
struct PointClass {
  std::string file;  // with * in place of numbers
  node::DiskCall call = node::DiskCall::any;
  bool after = false;
  std::string role;        // of the node at its call: "leader", "follower", or "node" if unknown
  bool all_nodes = false;  // lose power; otherwise that node alone
  std::string action{};    // of the kind, if one was running on any node

  friend auto operator<=>(const PointClass&, const PointClass&) = default;
};

struct SweepPoint {
  PointClass type;
  raft::NodeId node;
  std::uint64_t nth = 0;  // of this node's calls of that type on that file
};

// A call together with the few calls before it on its node. It stands for one place in the storage
// code, which squall cannot see. Thousands of calls make a few dozen contexts.
struct DiskContext {
  std::string calls;
  SweepPoint point;  // before its last call, which has the most history to lose
};

// Collects the points of a run with `log_disk`, from its first step to its last one.
class SweepPoints final : public evidence::Observer {
 public:
  // Only the calls up to the end of so many steps count, nested ones included.
  explicit SweepPoints(std::size_t steps = SIZE_MAX) : steps_(steps) {}

  void on_fault(const evidence::FaultEvent& event) override;
  void on_node(const evidence::NodeEvent& event) override;

  // In the order of their classes.
  std::vector<SweepPoint> all() const;
  // The middle one of each class.
  std::vector<SweepPoint> sample() const;
  // The latest first.
  std::vector<DiskContext> contexts() const;

 private:
  struct Call {
    raft::Time at{};
    raft::NodeId node;
    node::DiskCall call = node::DiskCall::any;
    std::string file;
    std::string action;
  };

  std::string role_at(const Call& call) const;
  // Before each call, for its node alone, in the order of the calls.
  std::vector<SweepPoint> before_each_call() const;

  std::size_t steps_;
  bool knows_roles_ = false;
  bool in_steps_ = false;
  std::vector<Call> calls_;
  std::map<std::string, std::string> actions_;                // those that run, by id
  std::map<raft::NodeId, std::map<raft::Time, bool>> leads_;  // from this time on
};

inline constexpr const char* kSweepFault = "point-of-the-sweep";  // the id of its power loss

// The scenario's steps race against a power loss at the point. Then the run ends as every run does.
scenario::Scenario with_power_loss(scenario::Scenario scenario, const SweepPoint& point);

// "before sync wal"
std::string moment_text(const PointClass& type);

}  // namespace engine
