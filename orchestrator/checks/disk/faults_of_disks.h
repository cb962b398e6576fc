// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <string_view>

#include "orchestrator/checks/check.h"

namespace checks {

// Every fault of a disk had an effect, and every power loss met written files and could see all
// writes. Otherwise the verdict is unknown, unless the scenario allows it by `may_not_match`.
std::unique_ptr<Check> disk_faults_took_effect();

// Whether a program's message names the error of a disk without room.
bool tells_of_a_full_disk(std::string_view text);

// Makes a failure unknown if the supervisor or the machine's own disk may have caused it.
void doubt_failure(CheckResult& result, const replay::DiskHistory& disks);

// Adds the disk faults that came before a violation, for the nodes that it names or else for any.
void name_disk_causes(CheckResult& failure, const replay::DiskHistory& disks);

}  // namespace checks
