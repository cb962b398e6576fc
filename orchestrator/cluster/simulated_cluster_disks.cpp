// SPDX-License-Identifier: Apache-2.0
// The part of SimulatedCluster that times the work of the disks.
#include "orchestrator/cluster/simulated_cluster.h"

namespace cluster {
namespace {

// As measured with real processes on one machine: fdatasync, and a rename with its fsync.
constexpr LatencyRange kSyncLatency{raft::Duration(150), raft::Duration(300)};
constexpr LatencyRange kDirectoryLatency{raft::Duration(200), raft::Duration(500)};
constexpr std::uint64_t kDiskBytesPerMicrosecond = 500;

}  // namespace

void SimulatedCluster::order_disk(NodeId id, const node::DiskOrder& order) {
  Node& node = node_at(id);
  if (node.supervisor) {
    node.supervisor->order(order);
    return nudge(node);
  }
  node.disk.order(order, random_);
  review_disk_delay(node);
}

void SimulatedCluster::write_back() {
  for (Node& node : nodes_) {
    if (node.supervisor) node.supervisor->disk().write_back();
  }
}

void SimulatedCluster::open_disk(Node& node) {
  if (std::exchange(node.ended, {}) == node::ProcessEnd::wiped) {
    node.disk.wipe();
    if (memory_ == nullptr) remove_real_files(folder_.node_state(node.id));
    if (node.supervisor) node.supervisor->wipe();
  }
  node.disk_model().process_started();
}

void SimulatedCluster::settle_disk(Node& node) {
  node.supervisor ? node.supervisor->process_ended() : node.disk.process_ended();
  report_disk(node);
}

void SimulatedCluster::hurry_disk(Node& node) {
  node.supervisor ? node.supervisor->process_stopping() : node.disk.model().process_stopping();
}

void SimulatedCluster::nudge(Node& node) {
  if (!node.supervisor || !node.server) return;
  node.wake_at = node.clock(now_).mono;
  schedule_wake(node);
}

// A paused process starts no sync; a sync that has begun completes.
void SimulatedCluster::begin_sync(Node& node) {
  if (node.paused || !node.disk.begin()) return;
  schedule(now_ + disk_latency(node.disk.work()), SyncDone{node.id, node.incarnation});
}

void SimulatedCluster::on_sync_done(const SyncDone& done) {
  Node* node = running(done.node, done.incarnation);
  if (node == nullptr || waits_for_disk(*node)) return;
  std::optional<raft::WriteId> up_to;
  if (!run_in_process(*node, [&] { up_to = node->disk.complete(); })) return;
  report_disk(*node);
  if (!up_to) {
    node->disk_ready_at = Time::max();
    return;
  }
  begin_sync(*node);
  if (node->is_free()) return step(*node, node::Written{*up_to});
  node->inbox.written = up_to;
  schedule_turn(*node);
}

bool SimulatedCluster::waits_for_disk(Node& node) {
  if (std::exchange(node.disk_ready_at, std::nullopt)) return false;  // it has waited
  const raft::Duration delay = node.disk.delay();
  if (delay == raft::Duration::zero()) return false;
  report_disk(node);
  node.disk_ready_at = delay == node::kHangs ? Time::max() : now_ + delay;
  if (delay != node::kHangs) schedule(*node.disk_ready_at, DiskReady{node.id});
  return true;
}

void SimulatedCluster::on_disk_ready(const DiskReady& ready) {
  Node& node = node_at(ready.node);
  if (node.disk_ready_at != now_) return;  // the fault has changed, or the process has ended
  if (node.server) return on_sync_done({node.id, node.incarnation});
  if (node.paused) node.disk_ready_at.reset();
  on_boot({node.id, node.incarnation});
}

void SimulatedCluster::review_disk_delay(Node& node) {
  if (!std::exchange(node.disk_ready_at, std::nullopt)) return;
  if (node.server) return schedule(now_, SyncDone{node.id, node.incarnation});
  schedule(now_, Boot{node.id, node.incarnation});
}

void SimulatedCluster::report_disk(Node& node) {
  if (!node.disk_model().has_reports()) return;
  for (node::DiskReport& report : node.disk_model().pop_reports())
    events_.emplace_back(now_, DiskNews{node.id, std::move(report)});
}

raft::Duration SimulatedCluster::disk_latency(const DiskWork& work) {
  raft::Duration latency{static_cast<std::int64_t>(work.bytes / kDiskBytesPerMicrosecond)};
  for (unsigned i = 0; i < work.file_syncs; ++i)
    latency += draw(kSyncLatency);
  for (unsigned i = 0; i < work.directory_syncs; ++i)
    latency += draw(kDirectoryLatency);
  return latency;
}

}  // namespace cluster
