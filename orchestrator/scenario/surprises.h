// SPDX-License-Identifier: Apache-2.0
// Warnings about valid words that probably do not mean what their author expects.
#pragma once

#include <string>

#include "orchestrator/scenario/expand.h"
#include "orchestrator/scenario/scenario.h"

namespace scenario {

// `scenario` was read from this file, and fitted to its kinds. The file is read again, because only
// it shows which spelling the author chose.
Errors surprises_in(const std::string& file, const Overrides& overrides, const Scenario& scenario);

}  // namespace scenario
