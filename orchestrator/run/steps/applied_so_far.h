// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include "orchestrator/run/run_context.h"

namespace run {

// For a step that has timed out: "; highest applied index: 7 on n1 n2, 4 on n3; n3 is not
// connected". Empty if the kind does not report its applied entries.
std::string applied_so_far(RunContext& context);

}  // namespace run
