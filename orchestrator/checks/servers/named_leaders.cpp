// SPDX-License-Identifier: Apache-2.0
// Election Safety, by what the servers tell their drivers: all name the same leader for a term.
//
//   n1: "n2 leads term 3"   n3: "n3 leads term 4"   pass, even at the same moment
//   n1: "n2 leads term 3"   n3: "n3 leads term 3"   two_leaders, even an hour apart
//
// A `recover` step starts the terms anew. A report during one may be of either cluster, and is
// skipped.
#include "orchestrator/checks/servers/named_leaders.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <vector>

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"
#include "raft/assert.h"

namespace checks::from_servers {
namespace {

constexpr Metric kOneNamedLeader{&kTwoLeaders, {}, "terms with two leaders"};

}  // namespace

Findings NamedLeaders::findings(const replay::Incidents& incidents) {
  std::ranges::sort(reports_, {},
                    [](const Report& one) { return std::tuple(one.at, one.by, one.where.line); });
  Findings findings;
  // A recovered cluster may count its terms anew. Null: the term has its violation.
  std::map<std::pair<raft::Time, raft::Term>, const Report*> first;
  for (const Report& report : reports_) {
    const replay::Incidents::Fault* recovery = incidents.recovery_before(report.at);
    if (recovery != nullptr && report.at < recovery->to) continue;
    const raft::Time cluster_since = recovery != nullptr ? recovery->from : raft::Time{};
    const Report*& earlier = first.try_emplace({cluster_since, report.term}, &report).first->second;
    const bool has_violation = earlier == nullptr;
    if (has_violation || earlier->leader == report.leader) continue;
    findings.violations.push_back(conflict(*earlier, report, incidents));
    earlier = nullptr;
  }
  findings.applies = !first.empty();  // some versions of a server report no term
  findings.tallies = {{kOneNamedLeader, first.size()}};
  if (!first.empty()) {
    findings.saw = fmt::format("{} of leaders in {}", evidence::count(reports_.size(), "report"),
                               evidence::count(first.size(), "term"));
  }
  return findings;
}

Violation NamedLeaders::conflict(const Report& earlier, const Report& later,
                                 const replay::Incidents& incidents) {
  RAFT_ASSERT(earlier.term == later.term && earlier.at <= later.at);
  const auto said = [&incidents](const Report& one) {
    return fmt::format("{} named {} at {}", node::node_name(one.by), node::node_name(one.leader),
                       incidents.clock(one.at, 3));
  };
  return {
      .broken = {*kOneNamedLeader.rule},
      .account = fmt::format("Election Safety (Figure 3, section 5.2): at most one leader can "
                             "be elected in a given term. As the leader of term {}, {}, and {}.",
                             later.term.value, said(earlier), said(later)),
      .lines = {later.where, earlier.where},
      .seen = later.at,
      .nodes = {{later.leader, later.at}},
      .counted = kOneNamedLeader.counted,
      .subject_at = earlier.at,
      .missing = Write{earlier.at, earlier.leader}};  // a forgotten term or vote
}

}  // namespace checks::from_servers
