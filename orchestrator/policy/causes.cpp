// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/policy/causes.h"

#include <algorithm>
#include <map>

#include <fmt/format.h>

namespace checks {
namespace {

constexpr std::size_t kMaxFaultsNamed = 3;

using Harm = replay::DiskHistory::Harm;

bool concerns_node(const Violation& violation, raft::NodeId node) {
  return std::ranges::contains(violation.nodes, node, &Involved::node) ||
         std::ranges::contains(violation.lines, evidence::file_of(node), &evidence::Where::file);
}

// A power loss loses only what was written before it.
bool has_taken_write(const Harm& harm, const Violation& violation) {
  return harm.effect == node::DiskEffect::lost && violation.missing &&
         harm.at >= violation.missing->began;
}

// Damaged data may be replicated. A node that has forgotten entries can also make the logs of
// others contradict each other.
bool reaches_other_nodes(const Harm& harm, const Violation& violation) {
  const auto is_of_node = [](evidence::Where line) { return line.file > evidence::Where::kNodes; };
  if (harm.is_damage() || std::ranges::any_of(violation.lines, is_of_node)) return true;
  return violation.missing && harm.effect != node::DiskEffect::lost;
}

// A bug in the installation of a snapshot usually shows at once.
const replay::wire::Milestones::Snapshot* fresh_snapshot(const Violation& violation,
                                                         const replay::wire::Milestones& wire) {
  constexpr std::chrono::seconds kFresh{2};
  const replay::wire::Milestones::Snapshot* latest = nullptr;
  for (const auto& one : wire.snapshots()) {
    const bool is_fresh = one.at <= violation.seen && violation.seen - one.at < kFresh;
    if (is_fresh && concerns_node(violation, one.node) && (!latest || latest->at < one.at))
      latest = &one;
  }
  return latest;
}

}  // namespace

std::vector<const replay::Incidents::Fault*> faults_during(const Violation& violation,
                                                           const replay::Incidents& incidents) {
  std::vector<const replay::Incidents::Fault*> found;
  for (const replay::Incidents::Fault& fault : incidents.faults()) {
    if (fault.from <= violation.seen && fault.to >= std::min(violation.subject_at, violation.seen))
      found.push_back(&fault);
  }
  return found;
}

std::string text_of_faults(std::string_view title, const Violation& violation,
                           const replay::Incidents& incidents) {
  const auto faults = faults_during(violation, incidents);
  std::string text;
  // The latest ones are closest to the violation.
  const std::size_t skipped = faults.size() - std::min(faults.size(), kMaxFaultsNamed);
  for (std::size_t i = skipped; i < faults.size(); ++i) {
    const replay::Incidents::Fault& fault = *faults[i];
    text += fmt::format("{} {}{}{} {} {}", text.empty() ? fmt::format(" {}:", title) : ",",
                        fault.name, fault.targets.empty() ? "" : " of ", fault.targets,
                        fault.lasts ? "from" : "at", incidents.clock(fault.from));
    if (fault.lasts && fault.to != raft::Time::max()) text += " to " + incidents.clock(fault.to);
  }
  if (skipped > 0) text += fmt::format(" and {} before them", skipped);
  return text.empty() ? text : text + '.';
}

std::vector<Harm> disk_causes(const Violation& violation, const replay::DiskHistory& disks) {
  if (violation.is_of_one_step) return {};
  std::map<raft::NodeId, const Harm*> direct;
  std::map<raft::NodeId, const Harm*> indirect;
  for (const Harm& harm : disks.harms()) {
    if (!harm.is_before(violation.seen)) continue;
    if (harm.effect == node::DiskEffect::lost && violation.misses_only_that &&
        !has_taken_write(harm, violation))
      continue;
    // A second power loss finds nothing left of the write.
    const auto chosen = direct.find(harm.node);
    if (chosen != direct.end() && has_taken_write(*chosen->second, violation)) continue;
    // The first write that fails may leave half a record. Those after it change nothing.
    const bool repeats_chosen = chosen != direct.end() && harm.effect == node::DiskEffect::full &&
                                chosen->second->effect == harm.effect &&
                                chosen->second->round == harm.round;
    if (repeats_chosen) continue;
    if (has_taken_write(harm, violation) || concerns_node(violation, harm.node)) {
      direct[harm.node] = &harm;
    } else if (reaches_other_nodes(harm, violation)) {
      indirect[harm.node] = &harm;
    }
  }
  std::vector<Harm> causes;
  for (const auto& [node, harm] : direct.empty() ? indirect : direct)
    causes.push_back(*harm);
  return causes;
}

std::vector<replay::DiskHistory::Effect> events_to_cite(const Violation& violation,
                                                        const replay::DiskHistory& disks,
                                                        const replay::wire::Milestones& wire,
                                                        const replay::Incidents& incidents) {
  constexpr std::size_t kMaxDiskCauses = 2;
  std::vector<replay::DiskHistory::Effect> events;
  for (const Harm& harm : disk_causes(violation, disks)) {
    // Most power losses remove some write. It matters only if it can be the one that is missing.
    const bool is_of_later_writes =
        harm.effect == node::DiskEffect::lost && harm.call == node::DiskCall::write &&
        violation.acknowledged && *violation.acknowledged < wire.durable_until(harm.node, harm.at);
    if (harm.undone_rename) events.push_back(*harm.undone_rename);
    if (!is_of_later_writes && (violation.missing || !harm.undone_rename))
      events.push_back({harm.sentence, harm.where, harm.at});
  }
  events.resize(std::min(events.size(), kMaxDiskCauses));
  if (const auto* snapshot = fresh_snapshot(violation, wire)) {
    events.push_back(
        {fmt::format("{} had just got a snapshot from {}, at {}", node::node_name(snapshot->node),
                     node::node_name(snapshot->sender), incidents.clock(snapshot->at)),
         snapshot->where, snapshot->at});
  }
  return events;
}

}  // namespace checks
