// SPDX-License-Identifier: Apache-2.0
// The table of a comparison, and above it a plot of each of its figures. Pure.
#pragma once

#include "orchestrator/engine/suite/comparison.h"
#include "orchestrator/engine/suite/page/markup.h"

namespace engine::suite_page {

// The least of 1, 2, 4, 6, 8 and 10 times a power of ten that is not below `largest`; 1 for 0.
double end_of_axis(double largest);

Section side_by_side(const Comparison& comparison);

}  // namespace engine::suite_page
