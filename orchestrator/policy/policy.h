// SPDX-License-Identifier: Apache-2.0
// Decides whether a documented weakness, or a problem outside the system under test, can have
// caused a violation.
//
// The problem. Not every violation is a bug. A server may document that a failover loses writes, a
// scenario may wipe a disk that Raft counts on, and the machine may stall. Failing such a run
// accuses a correct system. But each allowance is also a place where a real bug can hide.
//
// The approach. A check reports only facts (violation.h): the rule, the time, the nodes, and the
// write that is missing. The policy then looks for an excuse, which is a claim of cause. The rule
// must permit that excuse (rule.h), and the cause must be able to reach this violation. For
// example, a power loss can explain a missing write from just before it, but not a write from long
// after it, and never a value that nobody wrote. There are three outcomes:
// - The behaviour is documented, or is a proper reaction to the fault. The violation is counted,
//   and the run can pass. Policy::excuse_for() tries these excuses first.
// - The harness or the scenario can have caused it. The verdict is unknown, with the reason.
// - No excuse claims it. The run fails.
//
// The policy decides after the last event, because the line that reports a cause may be read later
// than its effect. While the cluster runs, ends_the_run() only says whether it is safe to stop.
//
// What was rejected.
// - Turning a check off for a weak kind, or after a fault. A server that may lose writes in a
//   failover could then lose them at any time.
// - Letting each check make its own allowances. Several checks see the same lost write, and would
//   disagree on whether it is permitted.
// - Passing a run that the harness has disturbed. The violation may still be real.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "orchestrator/policy/losses.h"
#include "orchestrator/policy/violation.h"
#include "orchestrator/replay/amnesia.h"
#include "orchestrator/replay/replay.h"

namespace checks {

struct Ending {
  // No line of the evidence is missing. Only then may a check conclude that something did not
  // happen because no line reports it.
  bool whole = true;
  // Why any violation may be an error of the evidence; empty if it can't be one.
  std::string doubt{};
};

struct Excuse {
  std::string_view id;
  std::string fault{};  // "the power loss of n2"; empty if it needs none
  evidence::Where where{};
  // Empty: the behaviour is documented, and the run passes. Otherwise the verdict is unknown, and
  // this sentence says why.
  std::string doubt{};
  bool is_loss = false;

  bool is_documented() const { return doubt.empty(); }
};

// The part of the policy that the kind's promises decide.
class Weaknesses {
 public:
  explicit Weaknesses(const replay::Incidents& incidents,
                      const replay::wire::Leaderships* leaderships = nullptr);
  std::optional<Excuse> excuse_for(const Violation& violation) const;

 private:
  bool has_outlived(const Violation& violation, const PermittedLoss& loss) const;
  std::optional<Excuse> permitted_loss(const Violation& violation) const;
  std::optional<Excuse> explaining_fault(const Violation& violation) const;
  std::optional<Excuse> fast_clock(const Violation& violation) const;

  const replay::Incidents& incidents_;
  const replay::wire::Leaderships* leaderships_;
  std::vector<PermittedLoss> losses_;
};

// Whether the promises excuse some violations of the rule, given the right faults.
bool may_be_documented(const Rule& rule, const node::Terms& terms);

// Whether the run may be stopped for the violation: no later evidence can let it pass, and no stall
// has invalidated it so far.
bool ends_the_run(const Violation& violation, const replay::Replay& run);

class Policy {
 public:
  // `run` has received all events.
  Policy(const replay::Replay& run, Ending ending);
  // nullopt: the violation fails the run.
  std::optional<Excuse> excuse_for(const Violation& violation) const;

 private:
  std::optional<Excuse> unsound_evidence(const Violation& violation) const;
  bool has_lost_what_it_acknowledged(const Violation& violation) const;
  std::optional<Excuse> stop_on_disk_fault(const Violation& violation) const;
  std::optional<replay::Wipe> wipe_before(raft::Time seen) const;
  std::optional<Excuse> lost_storage(const Violation& violation) const;
  std::optional<Excuse> harness_problem(const Violation& violation) const;

  const replay::Replay& run_;
  Ending ending_;
  Weaknesses weaknesses_;
  std::optional<replay::Wipe> wipe_;
};

}  // namespace checks
