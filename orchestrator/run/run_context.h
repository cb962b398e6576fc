// SPDX-License-Identifier: Apache-2.0
// The state that the steps of a run share: the view of the cluster, the clients, the faults, the
// ids that steps have defined, and the output that the current call has produced so far.
#pragma once

#include <map>
#include <string>
#include <utility>

#include "orchestrator/run/faults.h"
#include "orchestrator/run/interpreter_output.h"
#include "orchestrator/run/resolve.h"
#include "orchestrator/run/submissions.h"
#include "orchestrator/run/workload.h"

namespace run {

class RunContext {
 public:
  explicit RunContext(const scenario::Scenario& scenario);

  const scenario::Scenario& scenario() const { return scenario_; }
  ClusterView& view() { return view_; }
  const ClusterView& view() const { return view_; }
  Submissions& submissions() { return submissions_; }
  // Null if the scenario has no workload.
  Workload* workload() { return workload_ ? &*workload_ : nullptr; }
  raft::Time now() const { return now_; }
  void set_now(raft::Time now) { now_ = now; }

  void record(RunEvent event);
  void send(raft::NodeId node, node::ToNode message);
  // Calls `act` with a ClientOutput, then sends the requests and records the history in it.
  template <class Act>
  void with_clients(Act&& act) {
    ClientOutput out;
    act(out);
    append(std::move(out));
  }

  // start() ignores a node that is up. A node that is
  // started while its old process ends starts as soon as that has exited.
  void start(raft::NodeId node);
  // The node starts again `restart_after` its exit, unless it was started by then.
  void kill(raft::NodeId node, std::optional<raft::Duration> restart_after, node::ProcessEnd how);
  void on_ready(raft::NodeId node);
  void on_exited(raft::NodeId node);

  Faults& faults() { return faults_; }
  const Faults& faults() const { return faults_; }

  // Faults that end and nodes that start by themselves do so while other steps run.
  void run_due();
  std::optional<raft::Time> wake_at() const;

  // Sends a command to the proxy and returns its id. It is in effect once the proxy has confirmed
  // it.
  std::uint64_t command(proxy::Request request);
  bool is_in_effect(std::uint64_t command) const { return last_in_effect_ >= command; }
  void on_in_effect(std::uint64_t command) { last_in_effect_ = command; }
  // An id for a request, unique in the run.
  std::uint64_t new_id() { return ++last_id_; }

  // Asks the proxy for its message counts. The view has them once it has answered.
  void request_network_totals();

  // Asks every node that is ready and not paused for its status. The returned id marks the answers.
  std::uint64_t request_status();
  // True once every node that was asked, and is still up, has answered.
  bool all_answered(std::uint64_t request) const;

  // The source of all random choices of nodes.
  raft::Random& random() { return random_; }
  // Later targets and client operations come from this seed.
  void reseed(std::uint64_t seed);
  // Resolves a target of step number `step` and records the result.
  std::vector<raft::NodeId> resolve(const scenario::Target& target, int step);
  // Saves the nodes that step `id` resolved to, and the time.
  void remember(const std::string& id, std::vector<raft::NodeId> nodes);
  std::optional<raft::Time> fired_at(const std::string& id) const;
  // "partition" for the id of a partition; empty if no fault has started under this id.
  std::string fault_kind(const std::string& id) const;

  std::optional<raft::Time> clients_wake_at() const;
  Output release_output() { return std::exchange(out_, {}); }

 private:
  void append(ClientOutput out);

  const scenario::Scenario& scenario_;
  std::optional<node::Watch> watch_;  // sent to each process when it is ready
  raft::Time now_{};
  ClusterView view_;
  raft::Random random_;
  Submissions submissions_;
  std::optional<Workload> workload_;
  Remembered remembered_;
  std::map<std::string, raft::Time> fired_at_;
  std::map<std::string, std::string> fault_kinds_;  // by fault id
  // A node has at most one restart ahead. It is forgotten when the node starts for another reason.
  std::map<raft::NodeId, raft::Duration>
      restart_after_;                              // its exit; of nodes that are about to exit
  std::map<raft::NodeId, raft::Time> restart_at_;  // of nodes that are down
  Faults faults_{*this};
  std::uint64_t last_status_request_ = 0;
  std::vector<raft::NodeId> asked_;  // the receivers of the last status request
  std::uint64_t last_id_ = 0;
  std::uint64_t last_in_effect_ = 0;  // the proxy confirms commands in their order
  Output out_;
};

}  // namespace run
