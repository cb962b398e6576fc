// SPDX-License-Identifier: Apache-2.0
// The crash image: the files that a power loss leaves. `kill -9` loses no written data, because the
// page cache survives it. docs/reference/disks.md says which images are possible.
#pragma once

#include <cstdint>
#include <vector>

#include "node/disk/faults.h"
#include "node/disk/undo_log.h"

namespace node {

// Undoes all unsynced changes, and repeats those that the seed lets survive. Returns the losses.
std::vector<DiskReport> make_crash_image(Medium& medium, const UndoLog::Unsynced& unsynced,
                                         PowerLoss how, std::uint64_t seed);

}  // namespace node
