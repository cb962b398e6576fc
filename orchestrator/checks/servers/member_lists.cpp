// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/servers/member_lists.h"

#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"

namespace checks::from_servers {
namespace {

const Rule kMembersDiffer{"convergence.members_differ", Rule::timing, "Membership (section 6)",
                          "members that have caught up name the same members.",
                          by::kWipe | by::kOwnDamage};

using MemberList = replay::Incidents::Report<evidence::NamedMembers>;

bool lists_member(const evidence::NamedMembers& list, raft::NodeId node) {
  return std::ranges::count(list.voters, node) + std::ranges::count(list.learners, node) > 0;
}

std::string text_of_list(const MemberList& list) {
  const auto& learners = list.detail.learners;
  return fmt::format(
      "{} names the voters {}{}", node::node_name(list.node),
      evidence::names_of_nodes(list.detail.voters),
      learners.empty() ? "" : " and the learners " + evidence::names_of_nodes(learners));
}

Violation difference_of(const MemberList& older, const MemberList& newer, replay::Interval time) {
  return {.broken = {kMembersDiffer},
          .account = fmt::format("{} But {}, and {}.", kMembersDiffer.with_source(),
                                 text_of_list(older), text_of_list(newer)),
          .lines = {older.where, newer.where},
          .seen = time.to,
          .nodes = {{older.node, older.at}},
          .late = Timing{time.from, (time.to - time.from) / 2}};
}

}  // namespace

void MemberLists::on_node(const evidence::NodeEvent& event) {
  if (const auto* named = std::get_if<evidence::NamedMembers>(&event.detail)) {
    latest_[event.node] = lists_.size();
    lists_.push_back({event.at, event.where, event.node, *named});
  } else if (const auto* sample = std::get_if<evidence::ReplicaSample>(&event.detail)) {
    samples_.push_back({event.at, event.node, sample->position});
    if (sample->confirms_members && latest_.contains(event.node))
      samples_.back().list = latest_[event.node];
  }
}

// A change of members need not move a replica's position, and a list is not read together with one.
// So the two servers run laps: a lap ends when both have passed the highest position that any
// server had reported at its start. After one lap each has applied all that the other had applied
// before. The further ones give a driver's cached list the time to follow.
std::optional<Violation> MemberLists::difference_in_step(const replay::Incidents& incidents) {
  constexpr unsigned kLaps = 3;
  constexpr std::chrono::seconds kCacheTime{2};
  struct Race {
    std::uint64_t goal = 0;
    unsigned laps = 0;
    raft::Time level_at{};  // the end of the first lap
    raft::Time lap_began{};
  };
  std::ranges::sort(samples_, {},
                    [](const Sample& one) { return std::tie(one.at, one.node, one.position); });
  std::map<std::pair<std::size_t, std::size_t>, Race> races;  // by the two lists
  std::map<raft::NodeId, const Sample*> newest;
  std::uint64_t highest = 0;
  const replay::Incidents::Fault* recovery = nullptr;
  for (const Sample& sample : samples_) {
    // A recovered cluster counts its positions anew.
    if (const auto* latest = incidents.recovery_before(sample.at);
        std::exchange(recovery, latest) != latest) {
      highest = 0;
      newest.clear();
    }
    highest = std::max(highest, sample.position);
    if (!sample.list) continue;
    newest[sample.node] = &sample;
    for (const auto& [peer, other] : newest) {
      const auto [one, two] = std::minmax({*sample.list, other->list.value()});
      if (lists_[one].detail == lists_[two].detail) continue;
      Race& race = races.try_emplace({one, two}, Race{highest}).first->second;
      if (std::min(sample.position, other->position) <= race.goal) continue;
      race.goal = highest;
      if (++race.laps == 1) race.level_at = sample.at;
      if (std::exchange(race.lap_began, sample.at) < race.level_at + kCacheTime ||
          race.laps < kLaps)
        continue;
      const auto [older, newer] = std::ranges::minmax(lists_[one], lists_[two], {}, &List::at);
      Violation found = difference_of(older, newer, {race.level_at, sample.at});
      found.account += fmt::format(" From {} to {}, both replicas passed the same positions.",
                                   incidents.clock(race.level_at), incidents.clock(sample.at));
      return found;
    }
  }
  return std::nullopt;
}

// A removed node may never learn of its removal, so only those count that the others name.
std::optional<Violation> final_difference_of_members(const replay::Replay& run,
                                                     const std::set<raft::NodeId>& answering,
                                                     raft::Time ended_at) {
  std::map<raft::NodeId, const MemberList*> latest;
  for (const MemberList& list : run.incidents().member_lists())
    if (list.at <= ended_at && answering.contains(list.node)) latest[list.node] = &list;
  std::erase_if(latest, [](const auto& one) { return one.second->detail.voters.empty(); });
  // A server that has forgotten a member is wrong as well, if most others still name that.
  const auto counts = [&](raft::NodeId member, const MemberList& other) {
    const auto names_it = [member](const auto& one) {
      return lists_member(one.second->detail, member);
    };
    return lists_member(other.detail, member) ||
           2 * std::ranges::count_if(latest, names_it) > std::ssize(latest);
  };
  for (const auto& [node, own] : latest) {
    for (const auto& [peer, newer] : latest) {
      const raft::Time since = std::max(newer->at, run.end().at());
      if (own->at <= newer->at && own->detail != newer->detail && counts(node, *newer) &&
          counts(peer, *own) && ended_at - since >= run.incidents().grace())
        return difference_of(*own, *newer, {since, ended_at});
    }
  }
  return std::nullopt;
}

}  // namespace checks::from_servers
