// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/replay/disk_history.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"
#include "orchestrator/replay/incidents.h"

namespace replay {

void DiskHistory::on_fault(const evidence::FaultEvent& event) {
  note_difference(event);
  if (const auto* disk = std::get_if<evidence::DiskEvent>(&event.detail)) {
    on_report(*disk, event);
  } else if (const auto* exited = std::get_if<evidence::NodeExited>(&event.detail)) {
    if (excuses(*exited, event.at)) disks_[exited->node].stopped = true;
    disks_[exited->node].refuses_files =
        !exited->expected && exited->disk == node::DiskExcuse::damage;
  } else if (const auto* started = std::get_if<evidence::NodeStarted>(&event.detail)) {
    if (disks_.contains(started->node)) disks_[started->node].stopped = false;
  } else if (const auto* killed = std::get_if<evidence::NodeKilled>(&event.detail)) {
    Disk& hit = disks_[killed->node];
    ++hit.round;
    hit.killed_at = event.at;
    if (killed->how != node::ProcessEnd::wiped) return;
    hit.damage.reset();
    wipes_.emplace_back(killed->node, event.at);
  }
}

// Most programs only probe for a syscall that the supervisor refuses, and go on without it. One
// that needs the syscall exits soon after the first refusal.
void DiskHistory::note_difference(const evidence::FaultEvent& event) {
  constexpr std::chrono::seconds kSoon{2};
  if (const auto* report = std::get_if<evidence::DiskEvent>(&event.detail)) {
    const node::DiskEffect effect = report->report.effect;
    if (effect == node::DiskEffect::differed)
      differences_.push_back({{report->sentence(), event.where, event.at},
                              report->node,
                              !report->report.file.empty()});
    if (node::breaks_determinism(effect) && why_not_deterministic_.empty())
      why_not_deterministic_ = report->sentence();
    if (effect != node::DiskEffect::refused) return;
    Disk& disk = disks_[report->node];
    disk.refusals.try_emplace(report->report.text,
                              Refusal{{report->sentence(), event.where, event.at}, disk.round});
  }
  const auto* exited = std::get_if<evidence::NodeExited>(&event.detail);
  if (exited == nullptr || exited->expected || excuses(*exited, event.at)) return;
  const Disk& disk = of(exited->node);
  for (const auto& [text, refusal] : disk.refusals) {
    if (refusal.round == disk.round && event.at - refusal.effect.at < kSoon)
      differences_.push_back({refusal.effect, exited->node});
  }
}

void DiskHistory::on_report(const evidence::DiskEvent& report, const evidence::FaultEvent& event) {
  using node::DiskEffect;
  const DiskEffect effect = report.report.effect;
  Disk& disk = disks_[report.node];
  const bool failed = effect == DiskEffect::failed || effect == DiskEffect::full;
  const bool lost = effect == DiskEffect::lost;
  Harm harm{{report.sentence(), event.where, event.at},
            report.node,
            effect,
            report.report.call,
            disk.round};
  // These come with the end of the process, which is logged before its effects.
  if (lost || harm.is_damage()) harm.at = std::min(harm.at, disk.killed_at);
  if ((failed || effect == DiskEffect::delayed) &&
      (disk.disturbances.empty() || disk.disturbed_in != disk.round)) {
    disk.disturbances.push_back(harm);
    disk.disturbed_in = disk.round;
  }
  if (harm.is_damage() && !disk.damage) disk.damage = harm;
  if (lost && report.report.call == node::DiskCall::sync && !disk.stale_loss)
    disk.stale_loss = harm;
  if (failed && report.report.call == node::DiskCall::sync && !disk.first_failed_sync) {
    disk.first_failed_sync = event.at;
    has_failed_sync_ = true;
  }
  if (lost && report.report.call == node::DiskCall::rename && disk.harmed_in == disk.round) {
    const auto is_own = [&report](const Harm& one) { return one.node == report.node; };
    Harm& first = *std::find_if(harms_.rbegin(), harms_.rend(), is_own);
    if (first.effect == effect && !first.undone_rename)
      first.undone_rename = Effect{harm.sentence, harm.where, harm.at};
  }
  // A power loss reports the loss of data first, and that says the most.
  if (!failed && !harm.is_damage() && !(lost && disk.harmed_in != disk.round)) return;
  disk.harmed_in = disk.round;
  harms_.push_back(std::move(harm));
}

bool DiskHistory::Harm::is_before(raft::Time time) const {
  const bool is_logged_late = effect != node::DiskEffect::lost && !is_damage();
  return at - (is_logged_late ? Incidents::kLogDelay : raft::Duration{}) <= time;
}

const DiskHistory::Disk& DiskHistory::of(raft::NodeId node) const {
  static const Disk kUnharmed;
  const auto found = disks_.find(node);
  return found == disks_.end() ? kUnharmed : found->second;
}

std::optional<DiskHistory::Effect> DiskHistory::reason_to_stop(raft::NodeId node,
                                                               node::DiskExcuse excuse,
                                                               raft::Time by) const {
  const Disk& disk = of(node);
  std::optional<Effect> latest;
  const auto consider = [&](const Effect& effect) {
    if (effect.at <= by) latest = effect;
  };
  if (excuse == node::DiskExcuse::error) std::ranges::for_each(disk.disturbances, consider);
  if (excuse != node::DiskExcuse::damage) return latest;
  for (const Harm& harm : harms_)
    if (harm.node == node && harm.is_damage() && !was_wiped(harm, by)) consider(harm);
  if (!latest && disk.stale_loss) consider(*disk.stale_loss);
  return latest;
}

std::optional<std::pair<raft::Time, raft::Time>> DiskHistory::time_in_cache_alone(
    raft::NodeId node) const {
  const Disk& disk = of(node);
  if (!disk.first_failed_sync || !disk.stale_loss) return std::nullopt;
  return std::pair(*disk.first_failed_sync, disk.stale_loss->at);
}

std::set<raft::NodeId> DiskHistory::with_data_in_cache_alone() const {
  std::set<raft::NodeId> nodes;
  for (const auto& [node, disk] : disks_) {
    if (disk.first_failed_sync && !disk.stale_loss) nodes.insert(node);
  }
  return nodes;
}

void DiskHistory::on_operation(const evidence::Operation& operation) {
  using Phase = evidence::Operation::Phase;
  const bool writes = operation.op == node::OpKind::put || operation.op == node::OpKind::append;
  if (!has_failed_sync_ || !writes) return;
  if (operation.phase == Phase::invoke) open_writes_[operation.client] = with_data_in_cache_alone();
  if (operation.phase != Phase::ok) return;
  std::set<raft::NodeId> nodes = std::exchange(open_writes_[operation.client], {});
  std::erase_if(nodes, [this](raft::NodeId node) { return of(node).stale_loss.has_value(); });
  acknowledged_writes_.insert(std::move(nodes));
}

bool DiskHistory::has_write_during_failed_syncs_of(const std::vector<raft::NodeId>& nodes) const {
  return std::ranges::any_of(acknowledged_writes_, [&nodes](const std::set<raft::NodeId>& then) {
    return std::ranges::includes(then, nodes);
  });
}

std::vector<raft::NodeId> DiskHistory::stopped_on_lost_cache() const {
  std::vector<raft::NodeId> nodes;
  for (const auto& [node, disk] : disks_) {
    if (disk.refuses_files && !disk.damage && time_in_cache_alone(node)) nodes.push_back(node);
  }
  return nodes;
}

bool DiskHistory::was_wiped(raft::NodeId node, raft::Time after, raft::Time by) const {
  return std::ranges::any_of(wipes_, [&](const auto& wipe) {
    return wipe.first == node && after < wipe.second && wipe.second <= by;
  });
}

std::optional<DiskHistory::Effect> DiskHistory::fatal_damage(std::size_t members, raft::Time by,
                                                             raft::Time since) const {
  std::map<raft::NodeId, const Harm*> damaged;
  for (const Harm& harm : harms_) {
    if (!harm.is_damage() || !harm.is_before(by) || was_wiped(harm, since)) continue;
    if (harm.effect == node::DiskEffect::torn) {
      return Effect{harm.sentence + ", and no log can distinguish that from a torn tail",
                    harm.where, harm.at};
    }
    damaged[harm.node] = &harm;
    std::erase_if(damaged, [&](const auto& one) { return was_wiped(*one.second, harm.at); });
    if (2 * damaged.size() <= members) continue;
    std::vector<raft::NodeId> nodes;
    nodes.reserve(damaged.size());
    for (const auto& [node, latest] : damaged)
      nodes.push_back(node);
    return Effect{
        fmt::format("The files of a majority were damaged, {}, and Raft guarantees nothing then",
                    evidence::names_of_nodes(nodes)),
        harm.where, harm.at};
  }
  return std::nullopt;
}

}  // namespace replay
