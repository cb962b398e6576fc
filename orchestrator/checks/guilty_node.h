// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <filesystem>

#include "orchestrator/policy/verdict.h"

namespace checks {

// The node to look at first after a failure of the run in `folder`; NodeId{} if the failure names
// none.
raft::NodeId guilty_node(const std::filesystem::path& folder, const CheckResult& failed);

}  // namespace checks
