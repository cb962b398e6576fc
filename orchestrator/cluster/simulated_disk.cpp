// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/cluster/simulated_disk.h"

#include <fstream>
#include <system_error>
#include <utility>

#include <fmt/format.h>

#include "node/storage/snapshot_file.h"
#include "orchestrator/evidence/harness_error.h"
#include "raft/assert.h"

namespace cluster {

node::Recovered SimulatedDisk::open() {
  node::Recovered recovered = node::recover(folder_, owner_);
  wal_.emplace(folder_, recovered, rewrite_from_);
  return recovered;
}

std::optional<raft::WriteId> SimulatedDisk::complete() {
  RAFT_ASSERT(syncing());
  const raft::WriteId done = batch_.back().id;
  write_batch();
  if (is_stuck()) return std::nullopt;
  batch_.clear();
  written_ = false;
  return done;
}

void SimulatedDisk::close() {
  while ((syncing() || begin()) && complete()) {
  }
  abandon();
}

void SimulatedDisk::abandon() {
  wal_.reset();
  waiting_.clear();
  batch_.clear();
  written_ = false;
}

void SimulatedDisk::crash(raft::Random& random) {
  const auto work = [this] {
    if (!wal_) {
      open();
    } else if (syncing()) {
      write_batch();
    }
  };
  folder_.crash_during(work, random);
  abandon();
}

void SimulatedDisk::order(const node::DiskOrder& order, raft::Random& random) {
  if (std::holds_alternative<node::PowerLoss>(order) && syncing())
    std::ignore = folder_.interrupt([this] { write_batch(); }, random);
  if (std::holds_alternative<node::HaltAt>(order)) folder_.accept_overrun();
  model().order(order);
}

raft::Duration SimulatedDisk::delay() {
  if (is_stuck()) return node::kHangs;
  if (written_ || model().is_healthy()) return {};
  raft::Duration total{};
  const auto add = [&](unsigned times, node::DiskCall call, std::string_view path) {
    for (unsigned i = 0; i < times && total != node::kHangs; ++i) {
      const raft::Duration one = model().delay(call, model().is_slow_by_file() ? path : "");
      total = one == node::kHangs ? one : total + one;
    }
  };
  const unsigned snapshots = syncing() ? work_.directory_syncs : 0;
  for (const node::DiskCall call : {node::DiskCall::write, node::DiskCall::sync}) {
    add(1, call, node::kWalFileName);
    add(snapshots, call, node::kNewSnapshotFileName);
  }
  // Only its rename gives a snapshot the name that a pattern is likely to have.
  if (model().is_slow_by_file()) add(snapshots, node::DiskCall::rename, node::kSnapshotFileName);
  add(syncing() ? snapshots : 1,
      model().is_slow_by_file() ? node::DiskCall::sync_folder : node::DiskCall::sync, ".");
  return total;
}

void SimulatedDisk::copy_to(const std::filesystem::path& folder) {
  std::error_code error;
  std::filesystem::create_directories(folder, error);
  for (const auto& [name, file] : folder_.medium().names) {
    const std::string bytes = folder_.medium().contents.at(file).read_all();
    // Space that the log has allocated in advance becomes a hole in the file.
    const std::size_t written = bytes.find_last_not_of('\0') + 1;
    std::ofstream out(folder / name, std::ios::binary | std::ios::trunc);
    out << std::string_view(bytes).substr(0, written);
    out.close();
    if (out) std::filesystem::resize_file(folder / name, bytes.size(), error);
    if (!out || error)
      throw evidence::HarnessError(fmt::format("cannot write {}", (folder / name).string()));
  }
}

bool SimulatedDisk::begin() {
  if (syncing() || waiting_.empty()) return false;
  std::swap(batch_, waiting_);
  work_ = {.bytes = 0, .file_syncs = 1, .directory_syncs = 0};
  for (const raft::Write& write : batch_) {
    for (const raft::Entry& entry : write.entries)
      work_.bytes += entry.command ? entry.command->size() : 0;
    if (!write.snapshot) continue;
    work_.bytes += write.snapshot->data->size();
    ++work_.file_syncs;
    ++work_.directory_syncs;
  }
  return true;
}

void SimulatedDisk::write_batch() {
  if (std::exchange(written_, true)) return;
  for (const raft::Write& write : batch_)
    wal_->append(write);
  wal_->sync();
}

void remove_real_files(const std::filesystem::path& folder) {
  std::error_code error;
  std::filesystem::remove_all(folder, error);
  if (error) throw evidence::HarnessError(fmt::format("cannot remove {}", folder.string()));
}

}  // namespace cluster
