// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/replay/amnesia.h"

#include <algorithm>
#include <iterator>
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

using MemberList = Incidents::Report<evidence::NamedMembers>;

// The latest list of each server.
std::map<raft::NodeId, const MemberList*> lists_at(raft::Time time, const Incidents& incidents) {
  std::map<raft::NodeId, const MemberList*> latest;
  for (const MemberList& list : incidents.member_lists())
    if (list.at <= time && !list.detail.voters.empty()) latest[list.node] = &list;
  return latest;
}

// How many of the new voters may lack the change, because they still name the node as a voter.
std::size_t unaware_among(const std::vector<raft::NodeId>& voters, raft::NodeId node,
                          const std::map<raft::NodeId, const MemberList*>& lists) {
  return static_cast<std::size_t>(std::ranges::count_if(voters, [&](raft::NodeId voter) {
    return !lists.contains(voter) || std::ranges::contains(lists.at(voter)->detail.voters, node);
  }));
}

bool was_removed_for_good(const Wipe& wipe, const Incidents& incidents) {
  const auto& elections = incidents.elections();
  const auto next = std::ranges::upper_bound(elections, wipe.at, {}, &Incidents::Election::at);
  const auto lists = lists_at(wipe.at, incidents);
  if (next == elections.begin() || !lists.contains(std::prev(next)->winner)) return false;
  const auto& [voters, learners] = lists.at(std::prev(next)->winner)->detail;
  if (std::ranges::contains(voters, wipe.node) || std::ranges::contains(learners, wipe.node))
    return false;
  // Without a later election, nobody has asked for the votes that the node has forgotten.
  if (next == elections.end()) return true;

  std::size_t unaware = voters.size();
  for (const MemberList& list : incidents.member_lists()) {
    if (list.at <= next->at && list.at >= lists.at(std::prev(next)->winner)->at)
      unaware = std::min(unaware, unaware_among(voters, wipe.node, lists_at(list.at, incidents)));
  }
  const bool is_committed = 2 * unaware < voters.size();
  // The nodes that have left, and those that lack the change, must be no old quorum together.
  const auto can_elect = [&](const MemberList& old) {
    const std::vector<raft::NodeId>& earlier = old.detail.voters;
    const auto gone = static_cast<std::size_t>(std::ranges::count_if(
        earlier, [&](raft::NodeId one) { return !std::ranges::contains(voters, one); }));
    return old.at <= wipe.at && std::ranges::contains(earlier, wipe.node) &&
           2 * (gone + unaware) > earlier.size();
  };
  return is_committed && std::ranges::none_of(incidents.member_lists(), can_elect);
}

}  // namespace

std::optional<Wipe> first_amnesiac(const Incidents& incidents) {
  for (const Incidents::Outage& outage : incidents.outages()) {
    const Wipe wipe{outage.node, outage.from, outage.where};
    if (outage.how == node::ProcessEnd::wiped && !was_removed_for_good(wipe, incidents))
      return wipe;
  }
  return std::nullopt;
}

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
