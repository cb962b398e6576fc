// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/faults/standby.h"

#include "node/protocol/node_faults.h"
#include "orchestrator/run/faults/partitions.h"
#include "orchestrator/run/run_context.h"

namespace run {
namespace {

constexpr std::string_view kStandbyPrefix = "standby.";  // no id of a scenario has a dot

std::string standby_id(raft::NodeId node, std::string_view part) {
  return std::string(kStandbyPrefix) + node::node_name(node) + '.' + std::string(part);
}

}  // namespace

void begin_standby(raft::NodeId node, std::optional<raft::Duration> restart_after,
                   RunContext& context) {
  if (stands_by(node, context)) return;
  const std::string cut = standby_id(node, "cut");
  const auto links =
      cut_around({node}, context.view().size(), scenario::PartitionFault::Direction::both);
  context.faults().begin({cut,
                          std::string(proxy::Partition::kName),
                          {node},
                          proxy::Rule{cut, {.links = links}, proxy::Partition{}},
                          /*may_not_match=*/true},
                         {node}, restart_after);
  context.send(node, node::ResetConnections{});
  context.record(FaultStarted{standby_id(node, "reset"),
                              std::string(node::ConnectionReset::kName),
                              {node},
                              {},
                              /*may_not_match=*/true});
  context.faults().begin({.id = standby_id(node, "pause"),
                          .fault = std::string(node::Pause::kName),
                          .targets = {node},
                          .may_not_match = true,
                          .machine = node::Pause::begun()},
                         {}, restart_after);
}

void end_standby(raft::NodeId node, RunContext& context) {
  if (!stands_by(node, context)) return;
  // The peers have dialed it again meanwhile. What they have sent would not reach a new process.
  context.send(node, node::ResetConnections{});
  context.faults().heal(standby_id(node, "cut"));
  context.faults().heal(standby_id(node, "pause"));
}

bool stands_by(raft::NodeId node, const RunContext& context) {
  return context.faults().is_active(standby_id(node, "pause"));
}

bool is_of_standby(const std::string& fault_id) {
  return fault_id.starts_with(kStandbyPrefix);
}

}  // namespace run
