// SPDX-License-Identifier: Apache-2.0
// The few lines of a failed run that a maintainer of its server needs.
#pragma once

#include <filesystem>
#include <string>

#include "orchestrator/checks/verdict.h"

namespace search {

struct DecisiveLines {
  std::string events;  // the last faults, and the lines that prove the failure, with their times
  raft::NodeId node;   // the guilty one; NodeId{} if there is none
  std::string output;  // its last lines before the violation
};

DecisiveLines decisive_lines(const std::filesystem::path& folder,
                             const checks::CheckResult& failed);

}  // namespace search
