// SPDX-License-Identifier: Apache-2.0
// The keys of a kind file about the machine on which its programs run: the variables that they
// inherit, and their version. docs/reference/kinds.md explains them.
#pragma once

#include "orchestrator/scenario/form.h"

namespace scenario {

void environment_fields(Form& f, NodeKind& kind);

}  // namespace scenario
