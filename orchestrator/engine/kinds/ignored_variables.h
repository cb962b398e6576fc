// SPDX-License-Identifier: Apache-2.0
// Guesses which exported variables the user meant for a kind that does not inherit them.
#pragma once

#include <string>
#include <vector>

#include "node/hosts/program/environment.h"
#include "orchestrator/scenario/kinds/kind.h"

namespace engine {

// Those under `warns_about` and `options`. Without `warns_about`, also those that are named after
// the kind or its program, and those that its file or its scripts read.
std::vector<std::string> ignored_variables(const scenario::NodeKind& kind,
                                           const node::Variables& exported);

}  // namespace engine
