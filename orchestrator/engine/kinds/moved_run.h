// SPDX-License-Identifier: Apache-2.0
// Finds the files of a kept run on this machine, where they may have other paths.
#pragma once

#include "orchestrator/cluster/scheduled/moved_paths.h"
#include "orchestrator/evidence/provenance.h"

namespace engine {

// The folders of unchanged kinds, the unchanged files and the folders of programs that were
// elsewhere in the kept run.
cluster::MovedPaths paths_moved_since(const evidence::Provenance& kept,
                                      const evidence::Provenance& now);

// With each path as the nodes see it.
evidence::Provenance as_seen_by_nodes(evidence::Provenance provenance,
                                      const cluster::MovedPaths& moved);

}  // namespace engine
