// SPDX-License-Identifier: Apache-2.0
// Measures what a node uses, from outside: its processes notice nothing.
#pragma once

#include "orchestrator/evidence/resources.h"
#include "orchestrator/inspect/inspector.h"

namespace inspect {

// Fills in the memory, descriptors, threads and disk use of the sample's node, where it can.
void measure_usage(const Inspector& inspector, evidence::ResourceSample& sample);

}  // namespace inspect
