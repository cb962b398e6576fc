// SPDX-License-Identifier: Apache-2.0
// Formats measured amounts.
#pragma once

#include <string>

#include "orchestrator/policy/verdict.h"

namespace checks {

// "312 of 2,040 acknowledged writes lost, between 4.1 s and 6.0 s"
std::string text_of(const Amount& amount);

}  // namespace checks
