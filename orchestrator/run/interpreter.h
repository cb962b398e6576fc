// SPDX-License-Identifier: Apache-2.0
// Runs a scenario as a state machine: events of the cluster go in, actions for the cluster come
// out. The interpreter starts the nodes, performs the steps in order while the clients work, and
// ends the run. It never blocks and reads no clock, so it drives real processes and simulated nodes
// alike.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "orchestrator/cluster/cluster.h"
#include "orchestrator/run/conditions/thresholds.h"
#include "orchestrator/run/faults/frozen_voters.h"
#include "orchestrator/run/interpreter_output.h"
#include "orchestrator/run/polled_roles.h"
#include "orchestrator/run/resource_sampler.h"
#include "orchestrator/run/run_context.h"
#include "orchestrator/run/steps/running_step.h"

namespace run {

class Interpreter {
 public:
  // `scenario` must outlive the interpreter.
  Interpreter(const scenario::Scenario& scenario, Origin origin);

  // Call once, before any other member function.
  Output start(raft::Time now);
  // `now` must never decrease. Throws evidence::HarnessError if the environment failed: a node did
  // not become ready, or the proxy refused a rule.
  Output on_event(const cluster::Event& event, raft::Time now);
  // Ends the run early.
  Output stop(RunEnded::Reason reason, raft::Time now);
  // Gives up the remaining steps, so that the next event begins the finish. Returns false if the
  // steps have not begun, or the run is over.
  bool skip_to_finish(raft::Time now);

  // For a Player. While the run is kept open, it waits after its last step instead of finishing.
  void keep_open(bool open);
  // Since when it waits; nullopt while a step runs.
  std::optional<raft::Time> idle_since() const { return idle_since_; }
  // Whether the step restarts nodes that are up, or heals a fault that has ended.
  bool is_moot(const scenario::Step& step);
  // The steps begin with the next event. Precondition: the run is idle; `steps` outlives it.
  void add_steps(const std::vector<scenario::Step>& steps);

  // When to call on_event with DeadlineReached if no other event occurs first.
  std::optional<raft::Time> wake_at() const;
  // True once the cluster can be shut down.
  bool finished() const { return phase_ == Phase::over; }

  // The time that the scenario's time_limit does not count: its limit until the cluster has formed.
  raft::Duration time_to_form() const;
  // When the run has used up its time_limit. The time for the user's tests does not count either.
  raft::Time time_is_up_at() const;

  const ClusterView& view() const { return context_.view(); }
  // The outcomes of the workload's operations so far.
  Counts counts();
  std::vector<std::uint64_t> random_offsets() { return context_.random_offsets(); }
  void reseed(std::uint64_t seed) { context_.reseed(seed); }
  // The runner feeds it, and the thresholds judge its samples.
  ResourceSampler& resources() { return resources_; }

 private:
  // A run with the step `while_starting` is `striking` first. One with tests is `preparing` while
  // their first command runs. If nodes join the first one, `joining` follows the boot of each.
  enum class Phase : std::uint8_t {
    striking,
    booting,
    joining,
    forming,
    preparing,
    stepping,
    draining,  // the thresholds on latency wait for the last operations
    finishing,
    over
  };

  // Returns false if the event is not of the client host.
  bool on_client_host_event(const cluster::Event& event);
  void on_node_message(const cluster::NodeMessage& event);
  void on_status(const node::Status& status);
  void on_polled_status(const node::Status& polled);
  void on_wire_message(const cluster::NodeMessage& event, const node::WireSeen& seen);
  void on_node_exited(const cluster::NodeExited& event);
  void on_network_report(const cluster::NetworkReport& event);
  void on_ready(raft::NodeId node, const node::Ready& ready);
  void on_client_reply(raft::NodeId node, const node::ClientReply& reply);
  void record_unclear_replies(bool is_end);

  void advance();
  // These return false if they wait for an event.
  bool advance_phase();
  bool advance_strike();
  bool advance_boot();
  bool advance_joining();
  Running await_cluster(raft::NodeId last);
  node::Starts starts() const;
  bool advance_forming();
  bool advance_preparing();
  bool advance_step();
  bool awaits_timed_faults();
  void begin_stepping();
  void check_invariants();
  void check_readiness() const;
  // Records it, and ends the run if it is not met.
  void conclude(const StepResult& outcome);
  void end(RunEnded::Reason reason);

  const scenario::Scenario& scenario_;
  Origin origin_;
  RunContext context_;
  FrozenVoters frozen_voters_;
  ResourceSampler resources_;
  std::optional<PolledRoles> polled_roles_;  // of servers
  raft::Time started_at_{};
  raft::Duration ready_timeout_;
  std::optional<raft::Duration> forming_limit_;
  Phase phase_ = Phase::booting;
  std::size_t early_steps_ = 0;                      // those before the cluster has formed
  raft::NodeId joined_{};                            // the last node of the cluster so far
  bool going_ = false;                               // the nodes have got their first `go`
  std::map<raft::NodeId, std::uint32_t> was_ready_;  // the latest such incarnation
  bool open_ = false;
  bool finishes_at_once_ = false;  // even while a fault with a duration lasts
  bool has_missed_premise_ = false;
  TimeThresholds thresholds_;
  std::optional<raft::Time> idle_since_;
  std::map<raft::NodeId, raft::Time> starting_;  // start times of the nodes that are not ready yet
  raft::Time next_steps_at_{};                   // no step begins or ends before
  Running running_;  // the forming, the sequence of all steps, then the finish
};

}  // namespace run
