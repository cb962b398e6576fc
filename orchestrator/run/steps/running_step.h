// SPDX-License-Identifier: Apache-2.0
// A step in progress. The interpreter calls advance() after every event, and when wake_at() is due,
// until the step is over. No step blocks.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include "orchestrator/run/run_context.h"

namespace run {

// The result of a step that can fail. Steps that cannot fail have none.
struct StepResult {
  bool met = true;
  std::string text;  // the expectation
  std::string observed;
  Expectation::About about = Expectation::About::time;
  // Without a quorum nobody can meet the expectation, for example that a node leads.
  bool needs_quorum = false;
  raft::Duration span{};                 // the time before now that the expectation judges
  const scenario::Step* step = nullptr;  // the innermost one, once a failure has left it
  std::string identity{};                // as in Expectation
  bool is_unsupported = false;  // the nodes have answered that they cannot do what the step asks
  bool is_unpromised = false;   // unsupported because of the kind's promises
  bool is_premise = false;
  bool is_undecided = false;                   // as in Expectation
  std::vector<std::uint32_t> history_lines{};  // likewise
};
// The scenario asks for something that cannot happen now, for example to kill a node that is down.
// This says nothing about the system under test.
inline StepResult impossible(std::string text, std::string observed) {
  return {false, std::move(text), std::move(observed), Expectation::About::scenario};
}

// A step that has missed what the wire may have failed to show says nothing about the cluster.
StepResult excused_by_wire(StepResult outcome, RunContext& context);
// Returns whether the outcome is a premise that the run has not reached.
bool record_outcome(const StepResult& outcome, RunContext& context);

class RunningStep {
 public:
  RunningStep() = default;
  RunningStep(const RunningStep&) = delete;
  RunningStep& operator=(const RunningStep&) = delete;
  virtual ~RunningStep() = default;

  // Returns true when the step is over; `outcome` is final then.
  virtual bool advance(RunContext& context) = 0;
  virtual std::optional<raft::Time> wake_at() const { return std::nullopt; }

  // Called for every reply to a client, whether the step or the workload sent the request.
  virtual void on_reply(raft::NodeId, const node::ClientReply&, RunContext&) {}
  // A leader's answer to ChangeMembers or TransferLeadership.
  virtual void on_answer(raft::NodeId, const node::Answer&, RunContext&) {}
  // The run ends during this step, or a parallel step has failed. Operations of the step's own
  // clients end as `info`.
  virtual void give_up(RunContext&) {}
  // The step is not over, but it has won its `race`: it is ending processes, which would make the
  // other steps fail.
  virtual bool is_decided() const { return false; }

  std::optional<StepResult> outcome;
};

using Running = std::unique_ptr<RunningStep>;

// One overload for each kind of step; `number` is the step's number in the file.
Running begin(const scenario::FaultStep& step, int number, RunContext& context);
Running begin(const scenario::RestartStep& step, int number, RunContext& context);
Running begin(const scenario::HealStep& step, int number, RunContext& context);
Running begin(const scenario::ReleaseStep& step, int number, RunContext& context);
Running begin(const scenario::SleepStep& step, int number, RunContext& context);
Running begin(const scenario::WaitForStep& step, int number, RunContext& context);
Running begin(const scenario::ExpectStep& step, int number, RunContext& context);
Running begin(const scenario::AgreeStep& step, int number, RunContext& context);
Running begin(const scenario::StartStep& step, int number, RunContext& context);
Running begin(const scenario::MembersStep& step, int number, RunContext& context);
Running begin(const scenario::TransferStep& step, int number, RunContext& context);
Running begin(const scenario::RepeatStep& step, int number, RunContext& context);
Running begin(const scenario::BlockStep& step, int number, RunContext& context);
Running begin(const scenario::AttemptsStep& step, int number, RunContext& context);
Running begin(const scenario::ForEachStep& step, int number, RunContext& context);
Running begin(const scenario::MarkStep& step, int number, RunContext& context);
Running begin(const scenario::ElectStep& step, int number, RunContext& context);
Running begin(const scenario::DisconnectStep& step, int number, RunContext& context);
Running begin(const scenario::SetStep& step, int number, RunContext& context);
Running begin(const scenario::OperationStep& step, int number, RunContext& context);
Running begin(const scenario::ResendStep& step, int number, RunContext& context);
Running begin(const scenario::ClientsStep& step, int number, RunContext& context);
Running begin(const scenario::RunStep& step, int number, RunContext& context);
Running begin(const scenario::RecoverStep& step, int number, RunContext& context);

// Runs the steps one after the other, and records their outcomes, except for a failure: it ends
// the sequence and becomes its outcome.
Running begin_steps(std::span<const scenario::Step> steps);
// Ends when all have ended, or when one has failed.
Running begin_together(std::vector<Running> steps);
// A step without an outcome that only waits. `is_over` is asked after every event and at `wake_at`.
Running wait_until(std::function<bool(RunContext&)> is_over,
                   std::optional<raft::Time> wake_at = {});
// A step that is over already.
Running ended_with(std::optional<StepResult> outcome = {});
// Waits for a leader if the target needs one, resolves it, and runs the step that `then` returns.
Running begin_with_nodes(
    const scenario::Target& target, int number,
    std::function<Running(const std::vector<raft::NodeId>&, RunContext&)> then);
// Judges the condition once. `number` is 0 if its step has not begun: no target is recorded then.
Running begin_look(const scenario::Condition& condition, int number, RunContext& context);
// Waits until every beginning and end of a fault is confirmed.
Running begin_settling(RunContext& context);

// Waits until the step with this `when` may begin.
Running begin_when(const scenario::WaitForStep& when, int number, RunContext& context);

// The end of every scenario, after its last step: heal and restart everything, let the clients end,
// commit a probe, read every key, and wait until all members have the same state.
Running begin_finish(RunContext& context);

// Starts those of `nodes` that are down, and ends when all are ready.
Running begin_restart(const std::vector<raft::NodeId>& nodes, RunContext& context);

// How long a step waits until the proxy and the nodes have confirmed a fault or its end.
inline constexpr scenario::Duration kConfirmPatience{10'000'000};
// How long a step waits for the answers to a status request.
inline constexpr scenario::Duration kAnswerPatience{1'000'000};
// The pause between two status requests while a step waits for a condition.
inline constexpr scenario::Duration kLookInterval{20'000};

// Samples the servers' replicas until they are level, and runs the kind's final check. It is over
// at once for a kind that offers neither.
Running begin_final_inspection(RunContext& context);

// How long the cluster may take to serve clients; nullopt if its runs do not wait for that.
std::optional<raft::Duration> forming_limit(const scenario::Scenario& scenario);

// Sets RunContext::formed if its outcome is met. The nodes were `started` then.
// It concerns the members up to `last`, which have started.
Running begin_forming(raft::Time started, raft::Duration limit, raft::NodeId last,
                      RunContext& context);

// Ends with the present stage of the user's tests. It has no outcome: their check judges them.
Running await_tests();

// For servers without a driver, in place of the forming and of the final requests. They have an
// outcome only if the commands of the kind do not succeed in time.
Running begin_quiet_start(raft::Duration limit, RunContext& context);
Running begin_quiet_finish(RunContext& context);

// For a step that has timed out: "; highest applied index: 7 on n1 n2, 4 on n3; n3 is not
// connected". Empty if the kind does not report its applied entries.
std::string applied_so_far(RunContext& context);

}  // namespace run
