// SPDX-License-Identifier: Apache-2.0
// Chooses the grammar of a soak, and checks that it fits the options.
#pragma once

#include <string>

#include "orchestrator/search/grammar/generator.h"

namespace search {

// Reads the file or, if its name is empty, takes the built-in grammar for the kind. Throws
// GrammarError.
Grammar soak_grammar(const std::string& file, const Limits& limits);

// What a long run leaves out and why, as lines; empty for a short one.
std::string long_run_text(const Grammar& grammar, const Limits& limits);

}  // namespace search
