// SPDX-License-Identifier: Apache-2.0
// The combinations of each file with `parts` as a grid. A file may have eight dimensions, so no
// two of them can be the axes: each part has a row, and each combination a column.
//
//   how     killed      o o . .        A part that a bug needs has all the failures in its row.
//           cut_off     . . o x
//   misses  a_write     o . o .
//           a_snapshot  . o . x        Pure.
#pragma once

#include "orchestrator/engine/suite/page/scenario_list.h"

namespace engine::suite_page {

Section combination_grids(const SuiteSummary& summary, const std::vector<CombinedFile>& files,
                          const ScenarioList& list);

}  // namespace engine::suite_page
