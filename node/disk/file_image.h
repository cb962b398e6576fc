// SPDX-License-Identifier: Apache-2.0
// The content that a power loss leaves in one file. The surviving bytes stay where they are, so
// the work needs no memory for them.
#pragma once

#include <cstdint>

#include "node/disk/faults.h"
#include "node/disk/undo_log.h"
#include "raft/random.h"

namespace node {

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
