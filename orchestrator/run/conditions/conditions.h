// SPDX-License-Identifier: Apache-2.0
// Evaluates the conditions of wait_for, expect and when against the view of the cluster.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "orchestrator/run/faults/partitions.h"
#include "orchestrator/run/interpreter_output.h"
#include "orchestrator/run/view.h"

namespace run {

class RunContext;

// A condition, and the state of the run when its step started.
struct BoundCondition {
  const scenario::Condition* condition = nullptr;
  std::map<const scenario::Target*, Nodes> nodes{};       // of its targets
  raft::Time since{};                                     // acknowledged: the start of the fault
  std::string since_fault{};                              // and its kind: "partition"
  std::map<raft::NodeId, std::uint64_t> events_before{};  // event: logged already
  std::vector<std::uint64_t> watches{};                   // message: the proxy's; empty: no link
  const RunContext* run = nullptr;
  raft::Time until = raft::Time::max();  // latency: later operations do not count
  std::optional<raft::Index> goal{};     // caught_up: known once the nodes have answered
};

struct ConditionResult {
  bool met = false;
  std::string observed;
  Expectation::About about = Expectation::About::time;
  std::optional<raft::NodeId> leader{};  // found by a leader condition, or by an event
  raft::Duration span{};                 // the time before now that was judged
  bool is_undecided = false;             // as in Expectation
  bool awaits_answers = false;           // they would decide it
  std::vector<std::uint32_t> history_lines{};  // as in Expectation
};

inline ConditionResult undecided(std::string observed) {
  return {
      .observed = std::move(observed), .about = Expectation::About::scenario, .is_undecided = true};
}

// Judges nodes only by their answers to status request number `request`; with kLatestReports by
// their latest reports, whether they were asked for them or not.
inline constexpr std::uint64_t kLatestReports = 0;
ConditionResult evaluate(const BoundCondition& bound, const ClusterView& view,
                         std::uint64_t request);

// Whether the condition can be judged without the status of any node.
bool is_local(const scenario::Condition& condition);
// Whether the condition can only become true if a quorum is connected.
bool needs_quorum(const scenario::Condition& condition);

// "n2 (cut) acknowledged nothing since the partition"
std::string describe(const BoundCondition& bound);

}  // namespace run
