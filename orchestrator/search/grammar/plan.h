// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <vector>

#include "orchestrator/search/grammar/generator.h"

namespace search {

// The motifs of a scenario, each as the seed that draws it, and the seed for all the rest.
struct Plan {
  std::uint64_t frame = 0;
  std::vector<std::uint64_t> motifs;
  std::uint64_t turn = 0;  // consecutive seeds take the workloads in turn
};

// The first seed of `lineage` draws the plan, and each further one varies it.
Plan plan_of(const Grammar& grammar, const Lineage& lineage);

}  // namespace search
