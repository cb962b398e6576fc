// SPDX-License-Identifier: Apache-2.0
// The runs that a suite adds for a power loss in each disk context (sweep_points.h). Pure.
//
// A shipped scenario asks for them with the mark `loses_power` among its outermost steps. The steps
// before the mark are a tour of the storage code, and those after it test the marked node. Once
// the scenario has passed, it runs again for each context that no other tour has reached. The power
// loss then ends the tour, and the mark names its victim.
#pragma once

#include <deque>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "orchestrator/engine/suite/sweep_points.h"

namespace engine {

bool is_disk_tour(const scenario::Scenario& scenario, const std::string& path);
// Counts the steps before the mark, including nested ones.
std::size_t steps_of_tour(const scenario::Scenario& scenario);
scenario::Scenario tour_with_power_loss(scenario::Scenario tour, const SweepPoint& point);
// "tour: the log, n2 before sync 3 of *.log"
std::string name_with_power_loss(const std::string& name, const SweepPoint& point);

// Gives each task of a suite its run: a planned one, or one that a tour has added.
class RunQueue {
 public:
  struct Run {
    std::uint64_t planned = 0;  // its number among the planned runs, or that of its tour
    std::optional<SweepPoint> power_loss{};
  };

  // `planned` is 0 if those runs have no end.
  explicit RunQueue(std::uint64_t planned) : planned_(planned) {}

  // Nothing if no run is left for this task now. An answer with a run never changes.
  std::optional<Run> at(std::uint64_t task);
  // Returns the number of runs that it has added.
  std::size_t add(std::uint64_t tour, std::size_t variant,
                  const std::vector<DiskContext>& contexts);

 private:
  std::uint64_t planned_;
  std::uint64_t next_planned_ = 0;
  std::vector<Run> given_;
  std::deque<Run> waiting_;
  std::set<std::pair<std::size_t, std::string>> seen_;  // by variant
};

}  // namespace engine
