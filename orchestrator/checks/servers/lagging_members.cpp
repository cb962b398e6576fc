// SPDX-License-Identifier: Apache-2.0
// With a limit of 8 s, and n3 back at 10 s with entry 5, while the others have committed 20:
//
//   it acknowledges 20 at 11 s                               pass
//   it acknowledges one more entry each second               pass: it is slow, but catches up
//   it rejects every append until a new leader comes at 30 s member_behind
//   the same, but it is cut off again at 15 s                not judged: it had time left
#include "orchestrator/checks/servers/lagging_members.h"

#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/catalog/shared_rules.h"
#include "orchestrator/checks/liveness/obligations.h"
#include "raft/assert.h"

namespace checks::from_servers {

void LaggingMembers::on_step(const replay::wire::Step& step) {
  // Far below any limit. It bounds the memory of a long run.
  constexpr std::chrono::milliseconds kResolution{500};
  const raft::Time now = step.event.at;
  Member& member = members_[step.event.node];
  has_other_members_ = has_other_members_ || step.cluster.membership.has_changed_since_formed();

  Standstill& current = member.standstills.back();
  if (member.progress.on_message(step.message, step.wire.peer, step.wire.is_sent)) {
    current.to = now;
    if (current.to - current.from < kResolution) member.standstills.pop_back();
    member.standstills.push_back({{now}, member.progress.held(), step.event.where});
  } else {
    current.held = member.progress.held();
    if (step.wire.is_sent || current.where.line == 0) current.where = step.event.where;
  }
  if (!step.wire.is_sent && step.message.type == node::WireType::install_snapshot)
    member.standstills.back().gets_snapshot = true;
  note_obstacle(step, member);

  std::vector<Commit>& commits = member.commits;
  const std::uint64_t index = step.leading != nullptr ? step.leading->commit_index : 0;
  if (index <= (commits.empty() ? 0 : commits.back().index)) return;
  if (commits.size() > 1 && now - commits[commits.size() - 2].at < kResolution) commits.pop_back();
  commits.push_back({now, index});
}

void LaggingMembers::note_obstacle(const replay::wire::Step& step, Member& member) {
  if (member.memory == 0) member.memory = step.server.memory;
  // Its leader may rely on what it had acknowledged, and never send that again.
  const bool has_forgotten = member.memory != step.server.memory;
  const bool is_obscure = step.server.is_blind || !member.progress.is_known();
  if (!member.why_unknown.empty() || (!has_forgotten && !is_obscure)) return;
  member.unknown_from = member.standstills.back().from;
  member.why_unknown = is_obscure ? "the messages do not show what a node holds"
                                  : "a node had lost entries that it had acknowledged";
}

raft::Time LaggingMembers::passed_at(std::uint64_t index) const {
  raft::Time first = raft::Time::max();
  for (const auto& [node, member] : members_) {
    const auto beyond = std::ranges::upper_bound(member.commits, index, {}, &Commit::index);
    if (beyond != member.commits.end()) first = std::min(first, beyond->at);
  }
  return first;
}

std::vector<Violation> LaggingMembers::judge(const replay::Replay& run, Ledger& ledger) const {
  constexpr int kLimitsPerTransfer = 5;
  const replay::Incidents& incidents = run.incidents();
  const bool shows_acks = std::ranges::any_of(
      members_, [](const auto& one) { return one.second.progress.has_acknowledged(); });
  if (!shows_acks) return {};
  if (has_other_members_ || !can_rely_on(on::kFixedMembers, incidents.terms())) {
    ledger.suspend(kMemberBehind, {}, "only the finish knows who the members are after a change");
    return {};
  }
  const std::vector<Obligation> obligations = obligations_in(run);
  std::vector<Violation> found;
  for (const auto& [node, member] : members_) {
    if (!member.why_unknown.empty() && !run.offers(evidence::offer::kReplicas))
      ledger.suspend(kMemberBehind, member.unknown_from - incidents.start(), member.why_unknown);
    for (const Standstill& still : member.standstills) {
      const raft::Duration limit =
          incidents.recovery_limit() * (still.gets_snapshot ? kLimitsPerTransfer : 1);
      const raft::Time behind_from = std::max(still.from, passed_at(still.held));
      const raft::Time until = std::min({still.to, member.unknown_from, run.now()});
      if (behind_from >= until || until - behind_from <= limit) continue;
      const auto is_owed = [&, behind = node](const Obligation& owed) {
        return owed.is_promised && std::ranges::contains(owed.nodes, behind) &&
               std::min(until, owed.to) - std::max(behind_from, owed.from) > limit;
      };
      const auto owed = std::ranges::find_if(obligations, is_owed);
      if (owed == obligations.end()) continue;
      const replay::Interval time{std::max(behind_from, owed->from), std::min(until, owed->to)};
      RAFT_ASSERT(time.to - time.from > limit);
      found.push_back(
          {.broken = {kMemberBehind},
           .account = fmt::format("{} But from {} to {}, {} was healthy and connected, lacked "
                                  "committed entries, and acknowledged no new one.",
                                  kMemberBehind.with_source(), incidents.clock(time.from),
                                  incidents.clock(time.to), node::node_name(node)),
           .lines = {still.where},
           .seen = time.to,
           .nodes = {{node, time.to}},
           .late = Timing{time.from, time.to - time.from - limit}});
      break;
    }
  }
  return found;
}

}  // namespace checks::from_servers
