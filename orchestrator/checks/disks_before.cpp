// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/disks_before.h"

#include <algorithm>
#include <optional>
#include <set>

#include "orchestrator/evidence/look_up.h"

namespace checks {
namespace {

struct ProofTimes {
  raft::Time wrong_step = raft::Time::max();
  std::optional<raft::Time> operation_before;  // the latest one
};

ProofTimes proof_times(const std::filesystem::path& folder,
                       const std::vector<evidence::Where>& proof) {
  const auto times = evidence::times_of(folder, proof);
  if (proof.empty() || !times.contains(proof.front())) return {};
  const raft::Time start = evidence::start_of(folder);
  ProofTimes found{start + times.at(proof.front()), std::nullopt};
  for (const auto& [where, time] : times) {
    const bool is_earlier_operation = where.file == evidence::Where::kHistory &&
                                      where.file == proof.front().file && where < proof.front();
    if (is_earlier_operation) found.operation_before = start + time;
  }
  return found;
}

}  // namespace

replay::DiskHistory disks_before(const std::filesystem::path& folder,
                                 const std::vector<evidence::Where>& proof) {
  const ProofTimes times = proof_times(folder, proof);
  replay::DiskHistory disks;
  std::set<raft::NodeId> have_lost;  // data, since the earlier operation
  std::set<raft::NodeId> complete;
  const auto note = [&](const evidence::FaultEvent& event) {
    // Only the end of a process is recorded before its effects, so the history is cut there.
    if (const auto* killed = std::get_if<evidence::NodeKilled>(&event.detail)) {
      if (event.at > times.wrong_step) return false;
      if (have_lost.contains(killed->node)) complete.insert(killed->node);
    } else if (const auto* disk = std::get_if<evidence::DiskEvent>(&event.detail)) {
      if (complete.contains(disk->node)) return true;
      const bool is_between = times.operation_before && event.at >= *times.operation_before;
      if (is_between && disk->report.effect == node::DiskEffect::lost) have_lost.insert(disk->node);
    }
    disks.on_fault(event);
    return true;
  };
  evidence::each_event<evidence::FaultEvent>(folder, evidence::Where::kFaults, note);
  return disks;
}

}  // namespace checks
