// SPDX-License-Identifier: Apache-2.0
// The file "snapshot" holds the newest snapshot. A new one is written to "snapshot.new", synced,
// and renamed, so a crash never leaves a partial "snapshot". An invalid file is therefore corrupt.
//
// The file, all numbers little-endian:
//
//   offset size field
//        0    8 magic     "squallsn"
//        8    4 version   2
//       12    4 checksum  CRC-32C of all following bytes
//       16    8 node      owner of the snapshot (owner.h)
//       24    8 cluster
//       32    8 index     of the last entry that the snapshot covers
//       40    8 term      of that entry
//       48    4 length    of the configuration in bytes
//       52      configuration  as raft::encode() writes it
//               state          of the application, up to the end of the file
//
// Version 1 has no owner: `index` follows the checksum.
#pragma once

#include <optional>
#include <string_view>

#include "node/storage/file.h"
#include "node/storage/owner.h"
#include "raft/raft.h"

namespace node {

inline constexpr std::string_view kSnapshotFileName = "snapshot";
// A crash can leave a partial snapshot in this file.
inline constexpr std::string_view kNewSnapshotFileName = "snapshot.new";

// Returns once the snapshot is durable and has replaced the previous one. Throws DiskError.
void write_snapshot(Directory& directory, const Owner& owner, const raft::Snapshot& snapshot);

// Nothing if the folder has no snapshot. Throws DiskError, CorruptLog if the file is invalid,
// NewerVersion, or ForeignState if it has another owner.
std::optional<raft::Snapshot> read_snapshot(Directory& directory, const Owner& owner);

}  // namespace node
