// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/why/faults_before.h"

#include <algorithm>
#include <optional>
#include <set>

#include "node/protocol/process_faults.h"
#include "orchestrator/evidence/look_up.h"

namespace report {
namespace {

std::string name_of_effect(node::ProcessEnd end) {
  return std::string(std::ranges::find(node::kProcessFaults, end, &node::ProcessFault::end)->name);
}

}  // namespace

bool BegunFaults::has(const scenario::FaultStep& step) const {
  const auto* kill = std::get_if<scenario::KillFault>(&step.fault);
  return ids.contains(step.id) ||
         (kill != nullptr && names.contains(name_of_effect(kill->how.end)));
}

BegunFaults faults_before(const std::filesystem::path& folder,
                          const std::vector<evidence::Where>& lines) {
  const raft::Time start = evidence::start_of(folder);
  std::optional<raft::Time> shown;
  for (const auto& [line, since_start] : evidence::times_of(folder, lines))
    shown = std::max(shown.value_or(start), start + since_start);
  BegunFaults begun;
  const auto note = [&](const evidence::FaultEvent& event) {
    if (shown && event.at > *shown) return true;
    if (const auto* started = std::get_if<evidence::FaultStarted>(&event.detail)) {
      begun.ids.insert(started->id);
      // Such a fault has its line only when the last of its processes has ended.
      if (node::process_fault(started->fault) == nullptr) begun.names.insert(started->fault);
    } else if (const auto* killed = std::get_if<evidence::NodeKilled>(&event.detail)) {
      begun.names.insert(name_of_effect(killed->how));
    }
    return true;
  };
  evidence::each_event<evidence::FaultEvent>(folder, evidence::Where::kFaults, note);
  return begun;
}

}  // namespace report
