// SPDX-License-Identifier: Apache-2.0
// What the kinds of a scenario offer together.
#include <algorithm>

#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/kinds/raft_words.h"

namespace scenario {

using can::lists;

const NodeKind& kind_of(const NodeSettings& settings) {
  return settings.kind ? *settings.kind : default_kind();
}

bool has_clerks(const Scenario& scenario) {
  return scenario.cluster.settings.kind && scenario.cluster.settings.kind->has_clerks();
}

std::vector<const NodeKind*> kinds_of(const Scenario& scenario) {
  std::vector<const NodeKind*> kinds;
  const auto add = [&](const NodeSettings& settings) {
    const auto is_it = [&](const NodeKind* known) {
      return known->source == kind_of(settings).source;
    };
    if (std::none_of(kinds.begin(), kinds.end(), is_it)) kinds.push_back(&kind_of(settings));
  };
  add(scenario.cluster.settings);
  for (const auto& [node, settings] : scenario.cluster.node_settings)
    add(settings);
  for (const Step* step : all_steps(scenario.steps)) {
    const auto* set = std::get_if<SetStep>(&step->action);
    if (set != nullptr && !set->rate) add(set->settings);
  }
  return kinds;
}

bool offers(const Scenario& scenario, const Capability& capability) {
  return std::ranges::all_of(kinds_of(scenario),
                             [&](const NodeKind* kind) { return has(*kind, capability); });
}

std::uint64_t snapshot_threshold_of(const Scenario& scenario) {
  const unsigned fixed = kind_of(scenario.cluster.settings).server().fixed.snapshot_threshold;
  return fixed > 0 ? fixed : scenario.cluster.settings.snapshot_threshold;
}

bool may_get_wrong_clock(const Scenario& scenario, raft::NodeId node) {
  return std::ranges::any_of(all_steps(scenario.steps), [node](const Step* step) {
    if (controls_timers(*step)) return true;
    const auto* machine = fault_in<MachineFault>(*step);
    if (machine == nullptr || !std::holds_alternative<node::SetClock>(machine->effect))
      return false;
    const Target& target = machine->target;
    return target.kind != Target::Kind::nodes || std::ranges::contains(target.nodes, node);
  });
}

bool has_scheduled_kind(const Scenario& scenario) {
  return std::ranges::any_of(kinds_of(scenario),
                             [](const NodeKind* kind) { return is_scheduled(*kind); });
}

bool reports_roles(const NodeKind& kind) {
  return has(kind, can::kRoles) || has(kind, can::kLeader) || kind.server().spec.wire.uses_rpc();
}

bool has_roles_only_on_wire(const Scenario& scenario) {
  return kind_of(scenario.cluster.settings).has_wire() && offers(scenario, can::kWire) &&
         !offers(scenario, can::kLeader);
}

bool finds_leader_on_wire(const Scenario& scenario) {
  return has_roles_only_on_wire(scenario) &&
         (scenario.needs_wire || reports_roles(kind_of(scenario.cluster.settings))) &&
         first_configuration(scenario.cluster).voters.size() > 1;
}

bool knows_leader(const Scenario& scenario) {
  return offers(scenario, can::kRoles) || offers(scenario, can::kLeader) ||
         finds_leader_on_wire(scenario);
}

bool numbers_attempts(const Scenario& scenario) {
  return std::ranges::all_of(kinds_of(scenario), [](const NodeKind* kind) {
    return kind->speaks.has_message_ids && !has(*kind, can::kRetries);
  });
}

std::vector<std::string> offered_by(const Scenario& scenario) {
  constexpr std::pair<const char*, Capability> kEvidence[] = {
      {"roles", can::kRoles},   {"applied", can::kApplied}, {"commits", can::kCommits},
      {"causes", can::kCauses}, {"store", can::kStore},     {"sessions", can::kSessions},
      {"leader", can::kLeader}, {"creates", can::kCreates}, {"replicas", can::kReplicas},
      {"terms", can::kTerms},   {"wire", can::kWire}};
  std::vector<std::string> words;
  for (const auto& [word, capability] : kEvidence)
    if (offers(scenario, capability)) words.emplace_back(word);
  const auto sends_packets = [](const NodeKind* kind) { return kind->speaks.sends_packets; };
  if (std::ranges::all_of(kinds_of(scenario), sends_packets)) words.emplace_back("packets");
  return words;
}

// A scenario's demands, such as a write after two nodes are cut off, may hold at one size alone.
std::optional<unsigned> other_size_for(const YamlNode& file, const Scenario& scenario) {
  const unsigned size = size_for(kind_of(scenario.cluster.settings), scenario.cluster.nodes);
  const YamlNode* cluster = file.find("cluster");
  const bool states_size = cluster != nullptr && cluster->find("nodes") != nullptr;
  const bool is_allowed = !states_size || std::ranges::contains(scenario.other_sizes, size);
  return size != scenario.cluster.nodes && is_allowed ? std::optional(size) : std::nullopt;
}

bool stands_by_for_kills(const Scenario& scenario) {
  const NodeKind& kind = kind_of(scenario.cluster.settings);
  const auto is_of_restart = [](const std::string& point) { return point.contains("restart"); };
  const auto is_of_disk = [](const std::string& tag) {
    return lists({"crash", "disk", "persistence", "membership"}, tag);
  };
  const auto needs_new_process = [](const Step* step) {
    const auto* fault = std::get_if<FaultStep>(&step->action);
    const auto* kill = fault != nullptr ? std::get_if<KillFault>(&fault->fault) : nullptr;
    return kill != nullptr &&
           (kill->how.end != node::ProcessEnd::killed ||
            kill->address != KillFault::Address::same || !fault->process.empty());
  };
  return !kind.persists && kind.has_wire() && !scenario.points.empty() &&
         std::ranges::none_of(scenario.points, is_of_restart) &&
         std::ranges::none_of(scenario.tags, is_of_disk) &&
         std::ranges::none_of(all_steps(scenario.steps), needs_new_process);
}

}  // namespace scenario
