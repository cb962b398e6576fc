// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/replay/amnesia.h"

#include <algorithm>
#include <map>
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

// A wiped node that catches up passes through old configurations, and has forgotten that it helped
// to replace them. So one of them can elect a leader again. `forgotten` has, for each wiped node,
// the index of the configuration that was committed at its wipe.
std::optional<raft::NodeId> reviver_of(const Uses& leader,
                                       const std::map<raft::NodeId, raft::Index>& forgotten) {
  for (const auto& [node, committed] : forgotten) {
    if (leader.index < committed && std::ranges::count(leader.configuration.members(), node) > 0)
      return node;
  }
  return std::nullopt;
}

}  // namespace

std::optional<raft::NodeId> first_amnesiac(const Course& course) {
  std::vector<raft::NodeId> wiped;
  std::map<raft::NodeId, raft::Index> forgotten;
  for (Surroundings now(course); now.next() != nullptr; now.step()) {
    const auto* role = std::get_if<Leads>(&now.next()->detail);
    if (role && role->leads && now.servers().contains(role->node)) {
      if (const auto node = reviver_of(now.servers().at(role->node).uses, forgotten)) return node;
    }
    const auto* fault = std::get_if<const evidence::FaultEvent*>(&now.next()->detail);
    const auto* killed = fault ? std::get_if<evidence::NodeKilled>(&(*fault)->detail) : nullptr;
    if (!killed || killed->how != node::ProcessEnd::wiped) continue;
    if (std::ranges::count(wiped, killed->node) == 0) wiped.push_back(killed->node);
    // Without the nodes' logs the members are unknown. A wiped node uses the first configuration.
    if (!now.committed() || is_counted_on(killed->node, now) ||
        evidence::is_quorum(now.configurations().front().configuration, wiped)) {
      return killed->node;
    }
    forgotten[killed->node] = now.committed()->index;
  }
  return std::nullopt;
}

}  // namespace replay
