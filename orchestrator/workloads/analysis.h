// SPDX-License-Identifier: Apache-2.0
// What the check of a workload returns: all violations of its rules, and a picture.
#pragma once

#include <initializer_list>
#include <string>

#include "orchestrator/policy/model.h"
#include "orchestrator/policy/violation.h"
#include "orchestrator/workloads/picture.h"
#include "orchestrator/workloads/record.h"

namespace workloads {

namespace by = checks::by;
using checks::Epoch, checks::Findings, checks::Metric, checks::Model, checks::Rule, checks::Timing,
    checks::Violation;

struct Analysis {
  Findings findings;
  Picture picture;

  // The first of `proof` is the wrong answer; null ones are ignored. The reference is valid until
  // the next call.
  Violation& add(const Metric& metric, std::string account,
                 std::initializer_list<const Call*> proof);
  // The index of the latest violation, for Picture::Shape::violations.
  std::size_t latest() const { return findings.violations.size() - 1; }
};

// With the tones that the kind's promises give.
Picture picture_of(Analysis analysis, const replay::Incidents& incidents);
// Empty if the workload has no check of its own.
Picture picture_of(const Record& record);

// A node still lacked a write when the finish stopped waiting for it. `first` and `last` are its
// first and last final reads. Only a stall of a good part of that time can explain it.
inline Timing wait_between(const Call& first, const Call& last) {
  return {first.began.at, (last.ended.at - first.began.at) / 2};
}

}  // namespace workloads
