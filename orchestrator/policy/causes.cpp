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
  return std::ranges::count(violation.nodes, node, &Involved::node) > 0 ||
         std::ranges::count(violation.lines, evidence::file_of(node), &evidence::Where::file) > 0;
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

}  // namespace checks
