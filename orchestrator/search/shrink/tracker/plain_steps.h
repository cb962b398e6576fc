// SPDX-License-Identifier: Apache-2.0
// The steps of a scenario as instructions for somebody who does not know squall.
#pragma once

#include <string>

#include "orchestrator/search/grammar/tree.h"

namespace search {

// A numbered list in Markdown, from the start of the cluster on.
std::string plain_steps(const scenario::Scenario& scenario);

}  // namespace search
