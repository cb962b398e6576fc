// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/replay/disk_history.h"

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"

namespace replay {

void DiskHistory::on_fault(const evidence::FaultEvent& event) {
  note_difference(event);
  if (const auto* disk = std::get_if<evidence::DiskEvent>(&event.detail)) {
    on_report(*disk, event.where);
  } else if (const auto* fault = std::get_if<evidence::FaultStarted>(&event.detail)) {
    const auto* failing =
        fault->machine ? std::get_if<node::FailingDisk>(&*fault->machine) : nullptr;
    was_filled_ = was_filled_ || (failing != nullptr && failing->claims_no_room());
  } else if (const auto* exited = std::get_if<evidence::NodeExited>(&event.detail)) {
    if (excuses(exited->node, exited->disk)) disks_[exited->node].stopped = true;
  } else if (const auto* started = std::get_if<evidence::NodeStarted>(&event.detail)) {
    if (disks_.contains(started->node)) disks_[started->node].stopped = false;
  } else if (const auto* killed = std::get_if<evidence::NodeKilled>(&event.detail)) {
    if (!disks_.contains(killed->node)) return;
    ++disks_[killed->node].round;
    if (killed->how == node::ProcessEnd::wiped) disks_[killed->node].damaged = false;
  }
}

// Most programs only probe for a call that the supervisor refuses, and go on without it. One that
// needs the call ends soon after the first refusal.
void DiskHistory::note_difference(const evidence::FaultEvent& event) {
  constexpr std::chrono::seconds kSoon{2};
  if (difference_) return;
  if (const auto* report = std::get_if<evidence::DiskEvent>(&event.detail)) {
    const node::DiskEffect effect = report->report.effect;
    if (effect == node::DiskEffect::differed) difference_ = {report->sentence(), event.where};
    if (effect != node::DiskEffect::refused) return;
    Disk& disk = disks_[report->node];
    disk.refusals.try_emplace(report->report.text,
                              Refusal{{report->sentence(), event.where}, event.at, disk.round});
  }
  const auto* exited = std::get_if<evidence::NodeExited>(&event.detail);
  if (exited == nullptr || exited->expected || excuses(exited->node, exited->disk)) return;
  const Disk& disk = of(exited->node);
  for (const auto& [text, refusal] : disk.refusals) {
    if (refusal.round == disk.round && event.at - refusal.at < kSoon) difference_ = refusal.effect;
  }
}

void DiskHistory::on_report(const evidence::DiskEvent& event, evidence::Where where) {
  using node::DiskEffect;
  const DiskEffect effect = event.report.effect;
  Disk& disk = disks_[event.node];
  const bool failed = effect == DiskEffect::failed || effect == DiskEffect::full;
  const bool damaged = effect == DiskEffect::damaged || effect == DiskEffect::torn;
  const bool lost = effect == DiskEffect::lost;
  disk.disturbed = disk.disturbed || failed || effect == DiskEffect::delayed;
  disk.damaged = disk.damaged || damaged;
  was_filled_ = was_filled_ || effect == DiskEffect::full;
  disk.has_stale_loss = disk.has_stale_loss || (lost && event.report.call == node::DiskCall::sync);
  if (effect == DiskEffect::torn && torn_.empty()) torn_ = event.sentence();
  // A power loss reports the loss of data first, and that says the most.
  if (!failed && !damaged && !(lost && (!disk.harm || disk.harmed_in != disk.round))) return;
  disk.harm = {event.sentence(), where};
  disk.harmed_in = disk.round;
}

const DiskHistory::Disk& DiskHistory::of(raft::NodeId node) const {
  static const Disk kUnharmed;
  const auto found = disks_.find(node);
  return found == disks_.end() ? kUnharmed : found->second;
}

bool DiskHistory::excuses(raft::NodeId node, node::DiskExcuse excuse) const {
  const Disk& disk = of(node);
  if (excuse == node::DiskExcuse::error) return disk.disturbed;
  return excuse == node::DiskExcuse::damage && (disk.damaged || disk.has_stale_loss);
}

std::string DiskHistory::fatal_damage(std::size_t members) const {
  if (!torn_.empty()) return torn_ + ", and no log can distinguish that from a torn tail";
  std::vector<raft::NodeId> damaged;
  for (const auto& [node, disk] : disks_) {
    if (disk.damaged) damaged.push_back(node);
  }
  if (damaged.empty() || 2 * damaged.size() <= members) return {};
  return fmt::format("The files of a majority were damaged, {}, and Raft promises nothing then",
                     evidence::names_of_nodes(damaged));
}

std::vector<std::pair<raft::NodeId, DiskHistory::Effect>> DiskHistory::last_harms() const {
  std::vector<std::pair<raft::NodeId, Effect>> all;
  for (const auto& [node, disk] : disks_) {
    if (disk.harm) all.emplace_back(node, *disk.harm);
  }
  return all;
}

}  // namespace replay
