// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/liveness/degraded_periods.h"

#include <algorithm>

namespace checks {
namespace {

constexpr raft::Duration kConfirmationTime{1'000};

bool needs_write(const evidence::NodeEvent& event) {
  const auto* vote = std::get_if<evidence::VoteGranted>(&event.detail);
  return (vote != nullptr && !vote->pre_vote) ||
         std::holds_alternative<evidence::TermAdvanced>(event.detail) ||
         std::holds_alternative<evidence::EntriesAppended>(event.detail) ||
         std::holds_alternative<evidence::SnapshotTaken>(event.detail) ||
         std::holds_alternative<evidence::SnapshotInstalled>(event.detail);
}

}  // namespace

void DegradedPeriods::on_fault(const evidence::FaultEvent& event) {
  if (const auto* run = std::get_if<evidence::RunStarted>(&event.detail)) {
    is_on_processes_ = run->cluster != "simulated";
  } else if (const auto* fault = std::get_if<evidence::FaultStarted>(&event.detail)) {
    if (fault->rule && fault->cut().empty()) faults_.try_emplace(fault->id, event.at);
    // A clock jump ends a leadership before the node's confirmation of that fault arrives.
    if (fault->machine) over_.push_back({event.at - kConfirmationTime, event.at});
  } else if (const auto* ended = std::get_if<evidence::FaultEnded>(&event.detail)) {
    const auto began = faults_.extract(ended->id);
    if (!began.empty()) over_.push_back({began.mapped(), event.at});
  }
}

void DegradedPeriods::on_node(const evidence::NodeEvent& event) {
  if (is_on_processes_) return;
  Disk& disk = disks_[event.node];
  if (std::holds_alternative<evidence::Persisted>(event.detail)) {
    // Without a new decision, this write has waited for the one before.
    const raft::Time began = disk.dirty_since.value_or(disk.synced);
    if (event.at - began > kSlowWrite) over_.push_back({began, event.at});
    disk = {event.at, {}};
  } else if (std::holds_alternative<evidence::Started>(event.detail)) {
    if (disk.dirty_since) over_.push_back({*disk.dirty_since, event.at});
    disk = {event.at, {}};
  } else if (std::holds_alternative<evidence::Refused>(event.detail)) {
    over_.push_back({event.at, event.at});
  } else if (!disk.dirty_since && needs_write(event)) {
    disk.dirty_since = event.at;
  }
}

bool DegradedPeriods::occurs_between(raft::Time from, raft::Time to) const {
  for (const auto& [node, disk] : disks_) {
    if (disk.dirty_since.value_or(to) + kSlowWrite < to) return true;
  }
  const auto overlaps = [&](const Span& span) { return span.to >= from && span.from <= to; };
  return is_on_processes_ || std::ranges::any_of(over_, overlaps) ||
         std::ranges::any_of(faults_, [to](const auto& fault) { return fault.second <= to; });
}

}  // namespace checks
