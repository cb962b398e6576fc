// SPDX-License-Identifier: Apache-2.0
// The part of ProcessCluster that gives each node a supervisor for its disk.
#include <sys/resource.h>

#include "orchestrator/cluster/process_cluster.h"
#include "orchestrator/scenario/kinds/kinds.h"

namespace cluster {

void ProcessCluster::supervise_disks(bool steps_may_follow) {
  scenario::DiskNeeds needs = scenario::disk_needs_of(scenario_);
  if (steps_may_follow && why_no_supervisor().empty()) needs = {true, true};
  if (!needs.changes) return;
  if (!why_no_supervisor().empty()) throw evidence::HarnessError(why_no_supervisor());
  // Each supervisor holds a descriptor for every file with unsynced changes.
  if (rlimit files{}; ::getrlimit(RLIMIT_NOFILE, &files) == 0) {
    files.rlim_cur =
        std::min(files.rlim_max, std::max<rlim_t>(files.rlim_cur, 1024 + 512 * nodes_.size()));
    ::setrlimit(RLIMIT_NOFILE, &files);
  }
  for (Node& node : nodes_) {
    const auto& kind = scenario::kind_of(scenario::settings_of(scenario_.cluster, node.id));
    std::filesystem::path folder = folder_.node_state(node.id);
    if (kind.speaks.has_own_files) folder /= node::kWorkFolder;
    node.disk = std::make_unique<Supervisor>(
        SupervisorSettings{folder, disk_seed(scenario_, node.id), scenario_.log_disk, needs.reads});
  }
}

void ProcessCluster::order_disk(NodeId id, const node::DiskOrder& order) {
  Node& node = node_at(id);
  if (!node.disk) throw evidence::HarnessError(why_no_supervisor());
  node.disk->order(order);
}

void ProcessCluster::read_disk_reports() {
  for (Node& node : nodes_) {
    if (!node.disk) continue;
    for (node::DiskReport& report : node.disk->pop_reports())
      add(DiskNews{node.id, std::move(report)});
  }
}

void ProcessCluster::settle_disk(Node& node) {
  if (!node.disk || node.process) return;
  node.disk->process_ended();
  read_disk_reports();
}

void ProcessCluster::write_back() {
  for (Node& node : nodes_) {
    if (node.disk) node.disk->write_back();
  }
}

void ProcessCluster::heal_disks() {
  for (Node& node : nodes_) {
    if (!node.disk) continue;
    node.disk->order(node::HaltAt{});
    node.disk->process_stopping();
  }
}

}  // namespace cluster
