// SPDX-License-Identifier: Apache-2.0
// Chooses the disk faults that may have caused a violation. A run goes on for a moment after its
// violation, and some checks judge only at its end, so the latest faults may be too late for that.
#pragma once

#include <filesystem>
#include <vector>

#include "orchestrator/evidence/where.h"
#include "orchestrator/replay/disk_history.h"

namespace checks {

// The history of the disks up to the first of the lines that prove a violation. If they are client
// operations, a disk's history ends with its first loss between them: that loss took what the
// earlier operation had written, and a second one found nothing of it.
replay::DiskHistory disks_before(const std::filesystem::path& folder,
                                 const std::vector<evidence::Where>& proof);

}  // namespace checks
