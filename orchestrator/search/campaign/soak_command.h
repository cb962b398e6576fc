// SPDX-License-Identifier: Apache-2.0
// Writes the options of a soak as a command line again.
#pragma once

#include <string>

#include "orchestrator/search/campaign/soak_loop.h"

namespace search {

// The options that decide the scenario of a seed and its cluster, each followed by a space.
std::string drawing_flags(const SoakOptions& options);
// Soaks with equal ids run equal scenarios on the same code.
std::string campaign_id(const SoakOptions& options, const Grammar& grammar);
// The command that repeats one seed.
std::string command_of_seed(const SoakOptions& options, const Grammar& grammar,
                            const Lineage& lineage);

}  // namespace search
