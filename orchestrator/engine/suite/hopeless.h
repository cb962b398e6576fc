// SPDX-License-Identifier: Apache-2.0
// Decides that the rest of a suite would only cost time. Pure.
#pragma once

#include "orchestrator/engine/suite/suite_report.h"

namespace engine {

// Completes "The other runs were left out, because ...". Empty while they may show something.
std::string why_hopeless(const RunRecords& finished);

}  // namespace engine
