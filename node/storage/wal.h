// SPDX-License-Identifier: Apache-2.0
// The write-ahead log: everything that Raft persists ("currentTerm, votedFor, log[]", Figure 2)
// except snapshots, in one file named "wal". Each record is one raft::Write. Recovery replays the
// records in order.
//
// The file; all numbers are little-endian:
//
//   offset size field
//        0    8 magic     "squallwl"
//        8    4 version   2
//       12    4 checksum  CRC-32C of the 12 bytes before and the 16 after
//       16    8 node      owner of the log (owner.h)
//       24    8 cluster
//       32      records, each at a multiple of 8, then zeros to the end of the file
//
// In version 1 the records begin at offset 16: there is no owner, and the checksum covers the 12
// bytes before it. A node appends to such a file as it is, until it rewrites the file.
//
// A record takes effect completely or not at all. So term and vote change together, and one step of
// Raft is one atomic step on disk:
//
//        0    4 checksum  CRC-32C of all following bytes of the record, padding included
//        4    4 length    of the body in bytes; 1 to kMaxBody
//        8    8 position  offset of this record in the file
//       16    8 durable   the file was synced up to this offset before this record was written
//       24      body, then zeros up to a multiple of 8
//
// `contents` says which of the parts below the body has, in this order:
//
//             1 contents  sum of: 1 hard state, 2 truncation, 4 entries, 8 base
//   hard state:
//             8 term
//             8 voted_for     0: no vote
//   base:                 the log begins after this index (section 7)
//             8 index
//             8 term
//             1 discard_log   1: remove all entries, 0: remove the entries up to index
//   truncation:
//             8 truncate_from
//   entries:
//             8 first_index   must be the last index so far + 1
//             4 count
//               and for each entry
//             8 term
//             1 kind          0 command, 1 no-op, 2 configuration
//             4 length        of the command; a no-op has neither length nor command
//               command
//
// The end of the log. The file grows in steps that are filled with zeros, so that most syncs
// need not write a new file size. The log therefore ends at a length of 0, or at the first invalid
// record (length, position or checksum): a crash can cut a write at any byte, and a power failure
// can lose any page of an unsynced write. `durable` distinguishes these torn writes from
// corruption. Example: the record at offset 160 is invalid, and a valid record further on has
// durable=200. Then offset 160 was synced once, and the node may have made promises that rely on
// it. Recovery refuses the file. Damage to the last synced batch cannot be detected this way and
// counts as a torn write.
//
// Compaction. A snapshot (snapshot_file.h) becomes durable before the record that shortens the log
// is written. A crash between the two leaves a log that overlaps the snapshot; Raft reconciles them
// ("a server could crash between persisting a snapshot and persisting the updated Raft state",
// students' guide). When a large file's log was shortened, Wal writes the remaining log to a new
// file and renames it into place.
#pragma once

#include <cstdint>
#include <memory>
#include <stdexcept>
#include <string>

#include "node/storage/file.h"
#include "node/storage/owner.h"
#include "node/storage/versions.h"
#include "raft/raft.h"

namespace node {

inline constexpr std::string_view kWalFileName = "wal";

// Data that was durable is damaged. A crash does not cause this.
class CorruptLog : public std::runtime_error {
 public:
  CorruptLog(const std::string& file, std::uint64_t offset, const std::string& detail);
  std::uint64_t offset() const { return offset_; }  // bytes from the start of the file

 private:
  std::uint64_t offset_;
};

struct Recovered {
  Owner owner;
  raft::Restored restored;
  std::uint64_t wal_bytes = 0;   // offset after the last valid record; 0: no log exists
  std::uint64_t torn_bytes = 0;  // bytes after wal_bytes, from writes that a crash cut short
  std::uint64_t records = 0;     // number of valid records
  // The bytes before wal_bytes of which no later record says that they were synced.
  std::string last_batch;
};

// Reads log and snapshot without changing them. Throws DiskError, CorruptLog, NewerVersion, or
// ForeignState if they have another owner.
Recovered recover(Directory& directory, const Owner& owner = {});

// The size in bytes from which a compacted log is rewritten. It is smaller for a node that takes
// snapshots often, so that a short test meets rewrites too.
inline constexpr std::uint64_t kRewriteSize = 4 << 20;
std::uint64_t rewrite_size_for(std::uint64_t snapshot_threshold);

class Wal {
 public:
  // Opens the log for appending after recover(): creates a missing file, cuts off torn bytes, and
  // writes and syncs the last batch again. A killed process may have left it unsynced, and after a
  // failed sync Linux shows data that no later sync brings to the disk. `recovered` must be the
  // result of recover(directory); its `restored` is not used. `rewrite_from` is the minimum file
  // size in bytes for a rewrite after compaction.
  //
  // All members throw DiskError. The object must not be used after an error.
  Wal(Directory& directory, const Recovered& recovered, std::uint64_t rewrite_from = kRewriteSize);

  // Adds a write to the batch that the next sync() writes. If the write has a snapshot, append()
  // first syncs the batch so far: the snapshot must not be on disk without the writes before it.
  void append(const raft::Write& write);
  // Writes the batch and returns once it is durable.
  void sync();

 private:
  void prepare_file();
  void sync_batch();
  void rewrite();

  Directory& directory_;
  const Owner owner_;
  std::unique_ptr<File> file_;
  const std::uint64_t rewrite_from_;
  std::uint64_t end_ = 0;                   // offset after the last durable record
  std::uint64_t rewritten_size_ = 0;        // end_ after the last rewrite
  std::uint64_t allocated_ = 0;             // the file's size
  std::string batch_;                       // records to write at end_
  std::optional<raft::Snapshot> snapshot_;  // the snapshot of the batch's first write
  bool compacted_ = false;                  // the batch removes entries at the log's beginning
};

}  // namespace node
