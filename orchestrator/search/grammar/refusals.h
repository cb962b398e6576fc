// SPDX-License-Identifier: Apache-2.0
// What the reader of scenarios refuses in a drawn tree.
#pragma once

#include "orchestrator/scenario/reader.h"
#include "orchestrator/search/grammar/tree.h"

namespace search {

// Removes the steps and settings that the reader refuses. Returns false if it finds none.
bool drop_refused(Tree& root);

// The errors of the keys other than `steps`.
scenario::Errors errors_in_settings(Tree root);

}  // namespace search
