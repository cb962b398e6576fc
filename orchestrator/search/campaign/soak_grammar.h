// SPDX-License-Identifier: Apache-2.0
// Chooses the grammar of a soak, and checks that it fits the options.
#pragma once

#include <string>
#include <vector>

#include "orchestrator/search/grammar/generator.h"

namespace search {

// Reads the file or, if its name is empty, takes the built-in grammar for the kind. Throws
// GrammarError.
Grammar soak_grammar(const std::string& file, const Limits& limits,
                     const std::vector<std::string>& overrides = {});

// What a soak of this file would refuse, with these values of --set and --kind.
std::optional<scenario::Error> mistake_in_soak(const std::string& file,
                                               std::vector<std::string> overrides);

struct NamedFaults {
  std::vector<std::string> drawn{};
  std::vector<std::string> warnings{};  // one for each of the others
};
// Sorts the words of --faults. Throws GrammarError if the soak can inject none of them.
NamedFaults named_faults(const Grammar& grammar, const Limits& limits);

// What a long run leaves out and why, as lines; empty for a short one.
std::string long_run_text(const Grammar& grammar, const Limits& limits);

}  // namespace search
