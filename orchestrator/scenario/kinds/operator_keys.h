// SPDX-License-Identifier: Apache-2.0
// The keys of a server's kind that describe an operator's work: maintenance actions, recoveries,
// and the output and files that must look right.
#pragma once

#include "orchestrator/scenario/form.h"

namespace scenario {

void operator_fields(Form& f, NodeKind& kind);

}  // namespace scenario
