// SPDX-License-Identifier: Apache-2.0
// Puts the fields of the operations on sets, lists, locks and watches into a few words.
#pragma once

#include <string>

#include "orchestrator/evidence/events.h"

namespace report {

// Of an invocation: `token 17`, `append "c3.17" to "t2", read "t1"`. Of a success: `3 elements`,
// `read "t1" ["c1.2" "c3.5"]`. Empty if the line has nothing to add. The text is not yet printable.
// Precondition: the operation is not one of a register.
std::string fields_text(const evidence::Operation& event);

}  // namespace report
