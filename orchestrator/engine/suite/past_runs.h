// SPDX-License-Identifier: Apache-2.0
// SPDX-License-Identifier: Apache-2.0
// Keeps each scenario's last run in ~/.cache/squall/suites. It decides only the order of a suite,
// so it outlives a rebuild of the server or of squall, and a lost file does no harm.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "orchestrator/engine/suite/order.h"

namespace engine {

class PastRuns {
 public:
  PastRuns(const std::vector<ScenarioFile>& files, bool simulate);

  std::optional<PastRun> of(const ScenarioFile& file) const;
  // An interrupted run leaves the earlier one in place.
  void store(const std::vector<ScenarioFile>& files, const RunRecords& runs) const;

 private:
  using ByScenario = std::map<std::string, PastRun>;

  std::string use_of(const ScenarioFile& file) const;
  static ByScenario load(const std::string& use);

  bool simulate_;
  std::map<std::string, ByScenario> by_use_;
};

}  // namespace engine
