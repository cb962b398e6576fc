// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/workloads/analysis.h"

#include <algorithm>
#include <utility>

#include "orchestrator/policy/policy.h"
#include "orchestrator/workloads/workload.h"
#include "raft/assert.h"

namespace workloads {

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
    if (call != nullptr && !std::ranges::contains(violation.lines, call->ended.where()))
      violation.lines.push_back(call->ended.where());
  }
  return findings.violations.emplace_back(std::move(violation));
}

Picture picture_of(const Record& record) {
  const Descriptor* workload = named(record.workload);
  if (workload == nullptr || !record.unreadable.empty()) return {};
  return picture_of(
      implementation_of(*workload).check(record, checks::model_of(record.incidents.terms())),
      record.incidents);
}

Picture picture_of(Analysis analysis, const replay::Incidents& incidents) {
  const checks::Weaknesses weaknesses(incidents);
  for (Picture::Shape& shape : analysis.picture.shapes) {
    for (const std::size_t place : shape.violations) {
      const bool is_excused =
          weaknesses.excuse_for(analysis.findings.violations[place]).has_value();
      shape.severity =
          std::max(shape.severity, is_excused ? Severity::documented : Severity::wrong);
    }
  }
  return std::move(analysis.picture);
}

}  // namespace workloads
