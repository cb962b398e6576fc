// SPDX-License-Identifier: Apache-2.0
// An old version brings its known bugs into a rolling upgrade. So a failure says whether each
// version has it alone.
#pragma once

#include "orchestrator/search/shrink/reruns.h"

namespace search {

// The scenario with this kind on every node, from its start to its end.
std::optional<scenario::Scenario> with_only_kind(const scenario::Scenario& scenario,
                                                 const std::string& source);

// Prints a sentence for each version, and returns them. It does nothing unless `found` has several
// kinds of one server.
std::string show_single_versions(const Reruns& reruns, const scenario::Scenario& found,
                                 const scenario::Scenario& shrunk);

}  // namespace search
