// SPDX-License-Identifier: Apache-2.0
// If its kind promises so, a leader that no quorum can reach steps down (CheckQuorum). With a limit
// of 5 s, and a leader that is cut off at 10 s:
//
//   the cut heals at 13 s, and it still leads     not judged: it had time left
//   the cut heals at 20 s, it resigns at 12 s     pass
//   the cut heals at 20 s, it resigns at 16 s     leader_stays
//   the cut heals at 20 s, its status hangs       unknown, unless it asks for votes by 15 s
#include "orchestrator/checks/servers/resignations.h"

#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/catalog/shared_rules.h"
#include "orchestrator/checks/liveness/obligations.h"
#include "raft/assert.h"

namespace checks::from_servers {

void Resignations::on_node(const evidence::NodeEvent& event) {
  const auto* change = std::get_if<evidence::RoleChanged>(&event.detail);
  const auto* wire = std::get_if<evidence::OnWire>(&event.detail);
  const bool campaigns = wire != nullptr && wire->is_sent && wire->message.group.empty() &&
                         (wire->message.type == node::WireType::request_vote ||
                          wire->message.type == node::WireType::pre_vote);
  const bool has_started = std::holds_alternative<evidence::Started>(event.detail);
  if (change == nullptr && !campaigns && !has_started) return;
  std::vector<Claim>& claims = claims_[event.node];
  if (!claims.empty()) {
    Claim& last = claims.back();
    // A request for a vote may leave after its election is won, so it ends no answered claim.
    if (!campaigns) last.to = std::min(last.to, event.at);
    const bool is_unanswered = change != nullptr && change->reason == "unanswered";
    if (!is_unanswered && last.to <= event.at)
      last.may_last_until = std::min(last.may_last_until, event.at);
  }
  if (change != nullptr && event.role == raft::Role::leader)
    claims.push_back({{event.at}, event.where});
}

Findings Resignations::judge(const replay::Replay& run, Ledger& ledger) const {
  const replay::Incidents& incidents = run.incidents();
  if (!ledger.admits(kLeaderStays, incidents.terms())) return {};
  ledger.list(kLeaderStays);
  // No message shows a resignation, so the rule does not apply to a kind without a status.
  if (!incidents.reports_leader()) return {};
  if (incidents.circumstances().members_may_change && incidents.member_lists().empty())
    ledger.suspend(kLeaderStays, {}, "the voters were not known");
  // A leader resigns within two election timeouts, but its driver's status may be cached.
  const raft::Duration limit = incidents.service_grace() / 2;
  Findings findings;
  std::vector<Violation>& found = findings.violations;
  // An isolation ends when its node exits or is paused.
  for (const Isolation& isolation : isolations_in(run)) {
    if (!claims_.contains(isolation.node)) continue;
    for (const Claim& claim : claims_.at(isolation.node)) {
      const raft::Time from = std::max(claim.from, isolation.from);
      const raft::Time to = std::min(claim.to, isolation.to);
      const bool led_in_isolation = to > from;
      const bool had_to_resign = led_in_isolation && isolation.to - from > limit;
      const bool has_stayed = to - from > limit;
      const bool may_have_stayed = std::min(claim.may_last_until, isolation.to) - from > limit;
      if (may_have_stayed && !has_stayed) {
        findings.unknown = fmt::format(
            "{} led, and no quorum had reached it since {}. From {} on it did not answer `status`, "
            "so nothing shows that it resigned, as `leader_resigns` promises",
            node::node_name(isolation.node), incidents.clock(from), incidents.clock(claim.to));
        continue;
      }
      if (had_to_resign) ledger.count(kLeaderStays);
      if (!has_stayed) continue;
      RAFT_ASSERT(had_to_resign);
      found.push_back({.broken = {kLeaderStays},
                       .account = fmt::format(
                           "{} But {} still led at {}, and no quorum had reached it since {}.",
                           kLeaderStays.with_source(), node::node_name(isolation.node),
                           incidents.clock(to), incidents.clock(from)),
                       .lines = {claim.where},
                       .seen = to,
                       .nodes = {{isolation.node, to}},
                       .late = Timing{from, to - from - limit}});
    }
  }
  return findings;
}

}  // namespace checks::from_servers
