// SPDX-License-Identifier: Apache-2.0
// A plain motif for each word of `--faults`. A grammar may lack a fault, or have it only beside
// others. The soak then injects it by these steps.
#pragma once

#include <string>
#include <string_view>

#include "orchestrator/search/grammar/grammar.h"

namespace search {

// Each of its motifs has the name of its fault. They use only the grammar's own rules.
const Grammar& plain_faults();

// Null if the word names no fault.
const Motif* plain_motif_of(std::string_view fault);

// Why a kind may be unable to take the fault: "it needs a kind that changes its members".
std::string need_of_fault(std::string_view fault);

}  // namespace search
