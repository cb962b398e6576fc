// SPDX-License-Identifier: Apache-2.0
// suite.html. It has the style of a run's page, and needs its scripts only to search and filter,
// and for the theme. Pure.
#pragma once

#include <chrono>
#include <string>

#include "orchestrator/engine/suite/page/background.h"

namespace engine {

struct RunMetadata {
  std::string setting;  // "simulated" or "on processes"
  std::string commit;
  std::chrono::system_clock::time_point began{};
  double seconds = 0;  // of wall time
};

std::string summary_page(const SuiteSummary& summary, const suite_page::Background& background,
                         const RunMetadata& metadata);

}  // namespace engine
