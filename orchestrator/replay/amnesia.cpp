// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/replay/amnesia.h"

#include <algorithm>
#include <map>
#include <set>
#include <vector>

#include "orchestrator/replay/surroundings.h"

namespace replay {
namespace {

bool is_counted_on(raft::NodeId node, const Surroundings& now) {
  const auto includes = [node](const evidence::Configuration& configuration) {
    return std::ranges::count(configuration.members(), node) > 0;
  };
  return includes(now.committed()->configuration) ||
         std::ranges::any_of(now.servers(), [&](const auto& other) {
           const Uses& uses = other.second.uses;
           return other.first != node && uses.campaigns && includes(uses.configuration);
         });
}

// The configuration that was committed at a wipe.
struct Forgotten {
  Wipe wipe;
  raft::Index index;
  std::set<raft::NodeId> kept_by;  // these refuse their votes to a node that lacks it
};

Forgotten forgotten_by(const Wipe& wipe, const Surroundings& now) {
  Forgotten forgotten{wipe, now.committed()->index, {}};
  for (const auto& [node, server] : now.servers()) {
    if (node != wipe.node && server.uses.index == forgotten.index &&
        server.uses.configuration == now.committed()->configuration)
      forgotten.kept_by.insert(node);
  }
  return forgotten;
}

// A wiped node that catches up passes through old configurations, and has forgotten that it helped
// to replace them. So one of them can elect a leader again.
std::optional<Wipe> reviver_of(const Uses& leader,
                               const std::map<raft::NodeId, Forgotten>& forgotten) {
  for (const auto& [node, newer] : forgotten) {
    std::vector<raft::NodeId> unaware = leader.configuration.members();
    if (leader.index >= newer.index || std::ranges::count(unaware, node) == 0) continue;
    for (const raft::NodeId keeper : newer.kept_by)
      std::erase(unaware, keeper);
    if (evidence::is_quorum(leader.configuration, unaware)) return newer.wipe;
  }
  return std::nullopt;
}

}  // namespace

std::optional<Wipe> first_amnesiac(const Course& course) {
  std::vector<raft::NodeId> wiped;
  std::map<raft::NodeId, Forgotten> forgotten;
  for (Surroundings now(course); now.next() != nullptr; now.step()) {
    if (const auto* uses = std::get_if<Uses>(&now.next()->detail)) {
      for (auto& [node, newer] : forgotten) {
        if (uses->index < newer.index) newer.kept_by.erase(uses->node);
      }
    }
    const auto* role = std::get_if<Leads>(&now.next()->detail);
    if (role && role->leads && now.servers().contains(role->node)) {
      if (const auto wipe = reviver_of(now.servers().at(role->node).uses, forgotten)) return wipe;
    }
    const auto* fault = std::get_if<const evidence::FaultEvent*>(&now.next()->detail);
    const auto* killed = fault ? std::get_if<evidence::NodeKilled>(&(*fault)->detail) : nullptr;
    if (!killed || killed->how != node::ProcessEnd::wiped) continue;
    if (std::ranges::count(wiped, killed->node) == 0) wiped.push_back(killed->node);
    const Wipe wipe{killed->node, (*fault)->at, (*fault)->where};
    // Without the nodes' logs the members are unknown. A wiped node uses the first configuration.
    if (!now.committed() || is_counted_on(killed->node, now) ||
        evidence::is_quorum(now.first_configuration(), wiped)) {
      return wipe;
    }
    forgotten[killed->node] = forgotten_by(wipe, now);
  }
  return std::nullopt;
}

}  // namespace replay
