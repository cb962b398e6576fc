// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/suite/hopeless.h"

#include <algorithm>

#include <fmt/format.h>

namespace engine {

std::string why_hopeless(const RunRecords& finished) {
  constexpr std::size_t kTriesToForm = 4;
  // Another variant of a comparison may do better.
  if (finished.empty() || !finished.back().varied.empty()) return {};
  const auto has_not_begun = [](const RunRecord& run) {
    return !run.figures.has_begun && run.exit_code() != kPass && !run.system.empty();
  };
  if (finished.size() == kTriesToForm && std::ranges::all_of(finished, has_not_begun))
    return fmt::format(
        "no cluster formed in the first {}. `squall kinds --verify` looks for the cause.",
        kTriesToForm);
  const auto spins = [](const RunRecord& run) { return run.figures.was_too_slow; };
  if (spins(finished.back()) && std::ranges::count_if(finished, spins) > 1)
    return "two runs were cut for their real time. Does a node retry without a pause?";
  return {};
}

}  // namespace engine
