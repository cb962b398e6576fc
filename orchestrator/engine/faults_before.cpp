// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/faults_before.h"

#include <algorithm>
#include <optional>
#include <set>

#include "node/protocol/process_faults.h"
#include "orchestrator/evidence/look_up.h"

namespace commands {

std::vector<std::string> faults_before(const std::filesystem::path& folder,
                                       const std::vector<evidence::Where>& lines) {
  const raft::Time start = evidence::start_of(folder);
  std::optional<raft::Time> shown;
  for (const auto& [line, since_start] : evidence::times_of(folder, lines))
    shown = std::max(shown.value_or(start), start + since_start);
  std::set<std::string> names;
  const auto note = [&](const evidence::FaultEvent& event) {
    if (shown && event.at > *shown) return true;
    if (const auto* started = std::get_if<evidence::FaultStarted>(&event.detail)) {
      // Such a fault has its line only when the last of its processes has ended.
      if (node::process_fault(started->fault) == nullptr) names.insert(started->fault);
    } else if (const auto* killed = std::get_if<evidence::NodeKilled>(&event.detail)) {
      names.emplace(
          std::ranges::find(node::kProcessFaults, killed->how, &node::ProcessFault::end)->name);
    }
    return true;
  };
  evidence::each_event<evidence::FaultEvent>(folder, evidence::Where::kFaults, note);
  return {names.begin(), names.end()};
}

}  // namespace commands
