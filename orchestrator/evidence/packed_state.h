// SPDX-License-Identifier: Apache-2.0
// Compresses the folder of a finished run. Servers preallocate their logs, so most of a kept folder
// would be zeros. Sparse files would not help: tar, zip and cp fill the holes.
#pragma once

#include <cstdint>
#include <functional>

#include "orchestrator/evidence/run_folder.h"

namespace evidence {

inline constexpr std::uintmax_t kMinPackedBytes = std::uintmax_t{256} << 10;

// Replaces each large file in the nodes' work folders by FILE.zst, and lists these copies in
// packed.txt, for `zstd -d --filelist`. squall itself never reads the content of such a file.
//
// A file is removed only when its copy is complete and synced, so this process may be killed at any
// moment. A file that cannot be packed, for example on a full disk, stays as it is. So do the
// remaining ones once `is_stopped` returns true.
void pack_state(const RunFolder& folder, const std::function<bool()>& is_stopped);

}  // namespace evidence
