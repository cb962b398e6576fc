// SPDX-License-Identifier: Apache-2.0
// Finds the faults that can have caused a failure.
#pragma once

#include <filesystem>
#include <set>
#include <string>
#include <vector>

#include "orchestrator/evidence/where.h"
#include "orchestrator/scenario/scenario.h"

namespace report {

struct BegunFaults {
  bool has(const scenario::FaultStep& step) const;

  std::set<std::string> names;
  std::set<std::string> ids;
};

// The faults that began before the last of the lines that prove a failure; all
// faults of the run if there are no lines. A fault that has ended counts too, since its damage may
// show much later. Faults that end processes are named by their effect: `blackout` is `kill`.
BegunFaults faults_before(const std::filesystem::path& folder,
                          const std::vector<evidence::Where>& lines);

}  // namespace report
