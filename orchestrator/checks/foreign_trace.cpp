// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/foreign_trace.h"

#include <fmt/format.h>

#include "orchestrator/catalog/check_traits.h"
#include "orchestrator/evidence/describe.h"

namespace checks {

void ForeignTrace::add(TracedState now) {
  nodes_.insert(now.node);
  TracedState& before = latest_.try_emplace(now.node, now).first->second;
  if (now.started) before = now;
  if (!now.voted_for && now.term == before.term) now.voted_for = before.voted_for;
  judge_election(before, now);
  if (now.commit_index) judge_commit(before, now);
  before = now;
}

void ForeignTrace::judge_election(const TracedState& before, const TracedState& now) {
  constexpr const char* kCheck = "election_safety";
  if (now.term < before.term) {
    violated(
        kTermFell,
        fmt::format("was in term {} before, but currentTerm increases monotonically (Figure 2)",
                    before.term),
        now, before);
  }
  if (now.term == before.term && !before.voted_for.value_or("").empty() &&
      now.voted_for != before.voted_for) {
    violated(
        kTwoVotes,
        fmt::format("takes back its vote for {}, but a server has one vote in a term (section 5.2)",
                    *before.voted_for),
        now, before);
  }
  judged_.try_emplace(kCheck);
  if (!now.leads) return;
  const TracedState& first = leaders_.try_emplace(now.term, now).first->second;
  judged_[kCheck] = leaders_.size();
  if (first.node != now.node) {
    violated(kTwoLeaders,
             fmt::format("leads, and so does node {}, but at most one leader can be elected in a "
                         "given term (Figure 3)",
                         first.node),
             now, first);
  }
}

void ForeignTrace::judge_commit(const TracedState& before, const TracedState& now) {
  constexpr const char* kCheck = "commit_safety";
  const std::uint64_t index = *now.commit_index;
  const bool advances = index > before.commit_index;
  judged_[kCheck] += advances ? 1 : 0;
  if (now.leads && !before.leads)
    inherited_[now.term] = std::min(before.last_index.value_or(0), now.last_index.value_or(0));
  if (index < before.commit_index) {
    violated(kCommitFell,
             fmt::format("lowers its commit index from {} to {} (Figure 2)", *before.commit_index,
                         index),
             now, before);
  }
  if (now.last_index && index > *now.last_index) {
    violated(
        kBeyondLog,
        fmt::format("commits entry {}, but its log ends at {} (Figure 2)", index, *now.last_index),
        now, before);
  }
  if (advances && before.leads && now.leads && now.term == before.term &&
      index <= inherited_[now.term]) {
    violated(kOldTermCommit,
             fmt::format("commits entry {} of an earlier term by counting its replicas (section "
                         "5.4.2, Figure 8)",
                         index),
             now, leaders_[now.term]);
  }
  if (now.last_index && index > committed_[now.term].commit_index) committed_[now.term] = now;
}

void ForeignTrace::judge_completeness() {
  constexpr const char* kCheck = "leader_completeness";
  if (committed_.empty()) return;
  judged_[kCheck] = leaders_.size();
  TracedState highest;
  auto earlier = committed_.begin();
  for (const auto& [term, leader] : leaders_) {
    for (; earlier != committed_.end() && earlier->first < term; ++earlier)
      if (earlier->second.commit_index > highest.commit_index) highest = earlier->second;
    if (leader.last_index >= highest.commit_index) continue;
    violated(
        kMissingEntry,
        fmt::format("leads without entry {}, which node {} had committed in term {} (Figure 3)",
                    *highest.commit_index, highest.node, highest.term),
        leader, highest);
  }
}

void ForeignTrace::violated(const Rule& rule, const std::string& text, const TracedState& now,
                            const TracedState& other) {
  violations_.try_emplace(std::string(rule.check()),
                          Violation{std::string(rule.id),
                                    fmt::format("Line {}: in term {}, node {} {}. Compare line {}.",
                                                now.line, now.term, now.node, text, other.line)});
}

Result ForeignTrace::finish(const std::string& doubt) {
  judge_completeness();
  Result result;
  result.numbers.peers = static_cast<unsigned>(nodes_.size());
  for (const std::string& name : checks::check_names()) {
    CheckResult& check =
        result.checks.emplace_back(CheckResult{name, Verdict::not_applicable, {}, {}, {}});
    if (!judged_.contains(name)) continue;
    check.saw = evidence::count(judged_[name], name == "commit_safety" ? "commit" : "leader");
    check.verdict = violations_.contains(name) ? Verdict::fail
                    : judged_[name] == 0       ? Verdict::unknown
                                               : Verdict::pass;
    if (check.verdict == Verdict::unknown) check.message = "saw nothing to check";
    if (check.verdict != Verdict::fail) continue;
    check.message = violations_.at(name).message;
    check.broken = {{violations_.at(name).rule}};
  }
  if (!doubt.empty()) result.checks.push_back({"evidence", Verdict::unknown, {}, doubt, {}});
  result.verdict = overall(result.checks);
  return result;
}

}  // namespace checks
