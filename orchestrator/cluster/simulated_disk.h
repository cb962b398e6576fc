// SPDX-License-Identifier: Apache-2.0
// The disk of a simulated node. It holds the log in the format of a real disk and syncs like the
// disk thread of squall-node: all waiting writes form one batch with one sync. A kill is a power
// failure: unsynced writes survive in part, as node::Loses::bytes describes.
#pragma once

#include <filesystem>
#include <optional>
#include <utility>
#include <vector>

#include "node/storage/memory_file.h"
#include "node/storage/wal.h"
#include "raft/raft.h"
#include "raft/random.h"

namespace cluster {

// The operations of one batch. SimulatedCluster turns them into a latency.
struct DiskWork {
  std::uint64_t bytes = 0;
  unsigned file_syncs = 0;
  unsigned directory_syncs = 0;  // after a file was created or renamed
};

class SimulatedDisk {
 public:
  explicit SimulatedDisk(const node::Owner& owner = {}, node::Disk disk = node::Disk())
      : owner_(owner), folder_(std::move(disk)) {}

  node::Disk& model() { return folder_.disk(); }
  const node::MemoryMedium& files() const { return folder_.medium(); }
  // A power loss interrupts the current batch at one of its syncs, chosen by `random`.
  void order(const node::DiskOrder& order, raft::Random& random);
  // The time that faults add to the current batch, or without one to the start of a process.
  raft::Duration delay();
  // The disk has halted within the last open() or complete().
  bool is_stuck() const { return folder_.has_overrun(); }
  // Carries out an ordered power loss or corruption.
  void process_ended() { folder_.process_ended(); }

  // Recovers the persisted state at the start of a process.
  node::Recovered open();
  // From the next open() on: see node::Wal.
  void rewrite_from(std::uint64_t bytes) { rewrite_from_ = bytes; }

  // Adds a write to the next batch.
  void submit(raft::Write write) { waiting_.push_back(std::move(write)); }
  // Begins a batch. Returns false if no write waits or the last batch is not complete.
  bool begin();
  // Completes the batch. The returned write and all earlier ones are durable. If the disk is
  // stuck there is none; call it again after the next order.
  std::optional<raft::WriteId> complete();
  bool syncing() const { return !batch_.empty(); }
  // The operations of the current batch, without the occasional rewrite of the log.
  const DiskWork& work() const { return work_; }

  // Makes all writes durable, at the orderly end of a process.
  void close();
  // Copies the files to a real folder. Throws HarnessError if that fails.
  void copy_to(const std::filesystem::path& folder);
  // The process ends but the machine keeps its power: completed batches survive, later writes are
  // lost.
  void abandon();
  // The machine loses power, during a batch or during recovery.
  void crash(raft::Random& random);
  // Erases all files, while no process runs.
  void wipe() { folder_.wipe(); }

 private:
  void write_batch();

  node::Owner owner_;
  std::uint64_t rewrite_from_ = node::kRewriteSize;
  node::MemoryDirectory folder_;
  std::optional<node::Wal> wal_;      // empty while no process runs
  std::vector<raft::Write> waiting_;  // for the next batch
  std::vector<raft::Write> batch_;
  bool written_ = false;  // batch_
  DiskWork work_;         // of batch_
};

// For the wipe of a program or server, which has a real folder. Throws HarnessError.
void remove_real_files(const std::filesystem::path& folder);

}  // namespace cluster
