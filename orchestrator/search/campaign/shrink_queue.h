// SPDX-License-Identifier: Apache-2.0
// The failures that a soak shrinks once its seeds have run: one for each of its first few groups.
#pragma once

#include <utility>
#include <vector>

#include "orchestrator/search/campaign/campaign.h"
#include "orchestrator/search/campaign/soak_loop.h"

namespace search {

class ShrinkQueue {
 public:
  explicit ShrinkQueue(const SoakOptions& options) : options_(options) {}

  void add(const scenario::Scenario& scenario, Trial trial, const Group& group);
  // For a group of a resumed soak, unless its folder has the shrunk scenario.
  void add_unfinished(const Group& group, report::ConsoleLog& console);
  bool is_run_too_long() const;
  const std::vector<std::pair<scenario::Scenario, Trial>>& failures() const { return failures_; }

 private:
  bool takes(const std::string& folder) const;

  const SoakOptions& options_;
  std::vector<std::pair<scenario::Scenario, Trial>> failures_;
};

}  // namespace search
