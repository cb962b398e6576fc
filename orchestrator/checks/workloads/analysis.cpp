// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/workloads/analysis.h"

#include <algorithm>
#include <utility>

#include "orchestrator/checks/policy/policy.h"
#include "raft/assert.h"

namespace checks::workloads {
namespace {

Decision decision_on(std::string_view workload) {
  if (workload == "set") return decide_set;
  if (workload == "transactions") return decide_transactions;
  if (workload == "locks") return decide_locks;
  return workload == "watch" ? decide_watch : nullptr;
}

}  // namespace

Violation& Analysis::add(const Metric& metric, std::string account,
                         std::initializer_list<const Call*> proof) {
  RAFT_ASSERT(proof.size() > 0 && *proof.begin() != nullptr);
  const Call& wrong = **proof.begin();
  Violation violation{.broken = {*metric.rule},
                      .account = std::move(account),
                      .seen = wrong.ended.at,
                      .counted = metric.counted,
                      .subject_at = wrong.ended.at,
                      // A missing line may be a write, or the release of a lock.
                      .needs_whole_evidence = true};
  if (wrong.node != raft::NodeId{}) violation.nodes.push_back({wrong.node, wrong.ended.at});
  for (const Call* call : proof) {
    if (call != nullptr && std::ranges::count(violation.lines, call->ended.where()) == 0)
      violation.lines.push_back(call->ended.where());
  }
  return findings.violations.emplace_back(std::move(violation));
}

Picture picture_of(const Record& record) {
  const Decision decide = decision_on(record.workload);
  if (decide == nullptr || !record.unreadable.empty()) return {};
  return picture_of(decide(record, model_of(record.incidents.promises())), record.incidents);
}

Picture picture_of(Analysis analysis, const replay::Incidents& incidents) {
  const Weaknesses weaknesses(incidents);
  for (Picture::Shape& shape : analysis.picture.shapes) {
    for (const std::size_t place : shape.violations) {
      const bool is_excused =
          weaknesses.excuse_for(analysis.findings.violations[place]).has_value();
      shape.tone = std::max(shape.tone, is_excused ? Tone::documented : Tone::wrong);
    }
  }
  return std::move(analysis.picture);
}

}  // namespace checks::workloads
