// SPDX-License-Identifier: Apache-2.0
// Servers that have applied the same entries name the same members.
//
// A membership change need not move a replica's position, and a driver does not read the list and
// the position together. So two lists may differ for a while, but not across three checkpoints. A
// checkpoint is the highest position of any server, and the next one is set when both are past it.
//
//   time  n1 names n1 n2 n3   n2 names n1 n2
//   0 s   position 10         position 8      the checkpoint is 10
//   1 s   position 14         position 12     first: each has applied what the other had at 0 s
//   3 s   position 20         position 20     second: a cached list has had its 2 s to expire
//   4 s   position 25         position 24     third: members_differ
//
// Had n2 stayed at position 8, it would only be lagging. At the end of a run nobody may lag, so
// there a difference counts once it has lasted for the grace period.
#include "orchestrator/checks/servers/member_lists.h"

#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"
#include "raft/assert.h"

namespace checks::from_servers {
namespace {

const Rule kMembersDiffer{"convergence.members_differ", Rule::timing, "Membership (section 6)",
                          "members that have caught up name the same members.",
                          by::kWipe | by::kOwnDamage};

using MemberList = replay::Incidents::Report<evidence::NamedMembers>;

bool lists_member(const evidence::NamedMembers& list, raft::NodeId node) {
  return std::ranges::contains(list.voters, node) || std::ranges::contains(list.learners, node);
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

// The checkpoints that two servers have passed while their lists differed.
class Checkpoints {
 public:
  explicit Checkpoints(std::uint64_t first) : next_(first) {}

  bool is_passed_by(std::uint64_t position) const { return position > next_; }

  void pass(raft::Time now, std::uint64_t highest_position) {
    RAFT_ASSERT(highest_position > next_);
    RAFT_ASSERT(passed_.empty() || passed_.back() <= now);
    passed_.push_back(now);
    next_ = highest_position;
  }

  bool prove_difference() const {
    constexpr std::size_t kMinCheckpoints = 3;
    constexpr std::chrono::seconds kCacheTime{2};
    if (passed_.size() < kMinCheckpoints) return false;
    // Both servers have confirmed their lists since the last checkpoint was set.
    const raft::Time last_set_at = passed_[passed_.size() - 2];
    return last_set_at >= first_passed_at() + kCacheTime;
  }

  raft::Time first_passed_at() const { return passed_.at(0); }

 private:
  std::uint64_t next_;
  std::vector<raft::Time> passed_;
};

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

std::optional<Violation> MemberLists::difference_in_step(const replay::Incidents& incidents) {
  std::ranges::sort(samples_, {},
                    [](const Sample& one) { return std::tie(one.at, one.node, one.position); });
  std::map<std::pair<std::size_t, std::size_t>, Checkpoints> by_lists;
  std::map<raft::NodeId, const Sample*> newest;
  std::uint64_t highest = 0;
  const replay::Incidents::Fault* recovery = nullptr;
  for (const Sample& sample : samples_) {
    // A recovered cluster counts its positions anew.
    if (const auto* latest = incidents.recovery_before(sample.at); latest != recovery) {
      recovery = latest;
      highest = 0;
      newest.clear();
    }
    highest = std::max(highest, sample.position);
    if (!sample.list) continue;
    newest[sample.node] = &sample;
    for (const auto& [peer, other] : newest) {
      const auto [one, two] = std::minmax({*sample.list, other->list.value()});
      if (lists_[one].detail == lists_[two].detail) continue;
      Checkpoints& checkpoints = by_lists.try_emplace({one, two}, highest).first->second;
      if (!checkpoints.is_passed_by(std::min(sample.position, other->position))) continue;
      checkpoints.pass(sample.at, highest);
      if (!checkpoints.prove_difference()) continue;
      const raft::Time since = checkpoints.first_passed_at();
      const auto [older, newer] = std::ranges::minmax(lists_[one], lists_[two], {}, &List::at);
      Violation found = difference_of(older, newer, {since, sample.at});
      found.account += fmt::format(" From {} to {}, both replicas passed the same positions.",
                                   incidents.clock(since), incidents.clock(sample.at));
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
      const bool is_outdated = own->at <= newer->at && own->detail != newer->detail;
      const bool are_both_members = counts(node, *newer) && counts(peer, *own);
      const bool had_time = ended_at - since >= run.incidents().grace();
      if (is_outdated && are_both_members && had_time)
        return difference_of(*own, *newer, {since, ended_at});
    }
  }
  return std::nullopt;
}

}  // namespace checks::from_servers
