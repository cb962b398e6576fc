// SPDX-License-Identifier: Apache-2.0
// Chooses the faults that a failure cites: only those that can have caused its violation. A run
// goes on after a violation, and most faults have nothing to do with it.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "orchestrator/policy/violation.h"
#include "orchestrator/replay/replay.h"
#include "orchestrator/replay/wire/milestones.h"

namespace checks {

// The faults active between the affected operation and the proof.
std::vector<const replay::Incidents::Fault*> faults_during(const Violation& violation,
                                                           const replay::Incidents& incidents);

// The same as a sentence after a space, which begins with `title`. Empty if there are none.
std::string text_of_faults(std::string_view title, const Violation& violation,
                           const replay::Incidents& incidents);

// At most one harm for each disk, in the order of the nodes.
std::vector<replay::DiskHistory::Harm> disk_causes(const Violation& violation,
                                                   const replay::DiskHistory& disks);

// What a failure cites besides its proof: a snapshot that one of its nodes had just got, and what
// the disks have lost.
std::vector<replay::DiskHistory::Effect> events_to_cite(const Violation& violation,
                                                        const replay::DiskHistory& disks,
                                                        const replay::wire::Milestones& wire,
                                                        const replay::Incidents& incidents);

}  // namespace checks
