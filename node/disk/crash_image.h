// SPDX-License-Identifier: Apache-2.0
// The crash image: the files that a power loss leaves. `kill -9` loses no written data, because the
// page cache survives it. docs/reference/disks.md says which images are possible.
#pragma once

#include <cstdint>
#include <vector>

#include "node/disk/faults.h"
#include "node/disk/undo_log.h"
#include "raft/random.h"

namespace node {

// Undoes all unsynced changes, and repeats those that the seed lets survive. Returns the losses.
std::vector<DiskReport> make_crash_image(Medium& medium, const UndoLog::Unsynced& unsynced,
                                         PowerLoss how, std::uint64_t seed);

// The content that a power loss leaves in one file. The surviving bytes stay where they are, so
// the work needs no memory for them.
struct FileLoss {
  std::uint64_t writes = 0;   // that were not synced
  std::uint64_t written = 0;  // their bytes
  std::uint64_t kept = 0;     // of those bytes
  bool lost_size = false;     // a resize was undone
};

// `how.loses` is not `random`.
FileLoss make_file_image(Medium& medium, FileId file, const UnsyncedFile& unsynced, PowerLoss how,
                         raft::Random& random);

}  // namespace node
