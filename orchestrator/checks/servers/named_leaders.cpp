// SPDX-License-Identifier: Apache-2.0
// Election Safety from the leader and the term that a server reports together. Servers are polled,
// so a leader that lasts only a moment may go unseen.
#include <algorithm>
#include <map>
#include <tuple>
#include <vector>

#include <fmt/format.h>

#include "orchestrator/checks/servers/from_servers.h"
#include "orchestrator/evidence/describe.h"

namespace checks::from_servers {
namespace {

constexpr Metric kOneNamedLeader{&kTwoLeaders, {}, "terms with two leaders"};

class NamedLeaders final : public Check {
 public:
  void on_node(const evidence::NodeEvent& event) override {
    if (const auto* named = std::get_if<evidence::NamedLeader>(&event.detail))
      reports_.push_back({*named, event.node, event.at, event.where});
  }

 private:
  struct Report : evidence::NamedLeader {
    raft::NodeId by;
    raft::Time at{};
    evidence::Where where;
  };

  Conclusion conclude(const Ending& /*ending*/) override {
    std::ranges::sort(reports_, {},
                      [](const Report& one) { return std::tuple(one.at, one.by, one.where.line); });
    Findings findings;
    // A recovered cluster may count its terms anew. Null: the term has its violation.
    std::map<std::pair<raft::Time, raft::Term>, const Report*> first;
    for (const Report& report : reports_) {
      const replay::Incidents::Fault* recovery = run().incidents().recovery_before(report.at);
      if (recovery != nullptr && report.at < recovery->to) continue;
      const raft::Time history = recovery != nullptr ? recovery->from : raft::Time{};
      const Report*& earlier = first.try_emplace({history, report.term}, &report).first->second;
      if (earlier != nullptr && earlier->leader != report.leader)
        findings.violations.push_back(conflict(*std::exchange(earlier, nullptr), report));
    }
    findings.applies = !first.empty();  // some versions of a server report no term
    findings.tallies = {{kOneNamedLeader, first.size()}};
    if (!first.empty()) {
      findings.saw = fmt::format("{} of leaders in {}", evidence::count(reports_.size(), "report"),
                                 evidence::count(first.size(), "term"));
    }
    return findings;
  }

  Violation conflict(const Report& earlier, const Report& later) const {
    const auto said = [this](const Report& one) {
      return fmt::format("{} named {} at {}", node::node_name(one.by), node::node_name(one.leader),
                         run().incidents().clock(one.at, 3));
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

  std::vector<Report> reports_;
};

}  // namespace

std::unique_ptr<Check> election_safety() {
  return std::make_unique<NamedLeaders>();
}

}  // namespace checks::from_servers
