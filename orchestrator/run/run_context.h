// SPDX-License-Identifier: Apache-2.0
// The state that the steps of a run share: the view of the cluster, the clients, the faults, the
// ids that steps have defined, and the output that the current call has produced so far.
#pragma once

#include <algorithm>
#include <list>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "node/protocol/server_spec.h"
#include "orchestrator/catalog/shared_rules.h"
#include "orchestrator/run/clients/clerks.h"
#include "orchestrator/run/clients/known_writes.h"
#include "orchestrator/run/clients/stuck_requests.h"
#include "orchestrator/run/clients/submissions.h"
#include "orchestrator/run/clients/unclear_replies.h"
#include "orchestrator/run/clients/workload.h"
#include "orchestrator/run/conditions/failed_operations.h"
#include "orchestrator/run/conditions/look_back.h"
#include "orchestrator/run/conditions/measurements.h"
#include "orchestrator/run/disturbances.h"
#include "orchestrator/run/faults/addresses.h"
#include "orchestrator/run/faults/faults.h"
#include "orchestrator/run/interpreter_output.h"
#include "orchestrator/run/joins.h"
#include "orchestrator/run/leader_guess.h"
#include "orchestrator/run/maintenance.h"
#include "orchestrator/run/replica_sampler.h"
#include "orchestrator/run/resolve.h"
#include "orchestrator/run/service_probe.h"
#include "orchestrator/run/step_random.h"
#include "orchestrator/run/tests/test_runner.h"
#include "orchestrator/run/wire_view.h"
#include "orchestrator/scenario/time_scale.h"

namespace run {

// The state of the run when the step with an id last ran.
struct Moment {
  raft::Time at{};
  raft::Term term{};                    // the highest one
  proxy::Sums totals{};                 // of a mark
  std::vector<std::string> commands{};  // of a `start`: the clients whose commands were accepted
};

// How a cluster of servers came to serve clients before the first step (steps/forming.h).
struct Formed {
  raft::Duration took{};  // from the start of the processes
  std::vector<raft::NodeId> serving{};
  bool is_presumed = false;  // the other nodes refused, and nothing showed that they follow
};

class RunContext {
 public:
  explicit RunContext(const scenario::Scenario& scenario);

  const scenario::Scenario& scenario() const { return scenario_; }
  ClusterView& view() { return view_; }
  const ClusterView& view() const { return view_; }
  Submissions& submissions() { return submissions_; }
  const Submissions& submissions() const { return submissions_; }
  Clerks& clerks() { return clerks_; }
  const Clerks& clerks() const { return clerks_; }
  Measurements& measurements() { return measurements_; }
  const Measurements& measurements() const { return measurements_; }
  FailedOperations& failed_operations() { return failed_operations_; }
  const FailedOperations& failed_operations() const { return failed_operations_; }
  // Null if the scenario has no workload.
  Workload* workload() { return workload_ ? &*workload_ : nullptr; }
  std::vector<evidence::Arrivals> unsent_operations() const {
    return workload_ ? workload_->unsent(now_) : std::vector<evidence::Arrivals>{};
  }
  // Null unless a kind describes its client.
  UnclearReplies* unclear_replies() { return unclear_replies_ ? &*unclear_replies_ : nullptr; }
  // Null unless the reads of the kinds may be stale.
  const KnownWrites* known_writes() const { return known_writes_ ? &*known_writes_ : nullptr; }
  const Disturbances& disturbances() const { return disturbances_; }
  Maintenance& maintenance() { return maintenance_; }
  // Null if the nodes log every step, so that their answers are not the only evidence.
  ServiceProbe* probe() { return probe_ ? &*probe_ : nullptr; }
  // Null unless the scenario speaks of Raft, and the nodes are servers.
  WireView* wire() { return relies_on_wire_ ? &*wire_ : nullptr; }
  const WireView* wire() const { return relies_on_wire_ ? &*wire_ : nullptr; }
  // The same, but also if the wire only aims faults. Then a guess stands in for it if need be.
  WireView* roles_on_wire() { return wire_ ? &*wire_ : nullptr; }
  // Null if the scenario has no tests.
  TestRunner* tests() { return tests_ ? &*tests_ : nullptr; }
  const TestRunner* tests() const { return tests_ ? &*tests_ : nullptr; }
  // Null unless the run compares the replicas of servers.
  ReplicaSampler* sampler() { return sampler_ ? &*sampler_ : nullptr; }
  raft::Time now() const { return now_; }
  raft::Time started_at() const { return measurements_.started_at(); }
  void set_now(raft::Time now) { now_ = now; }

  // A time limit of the interpreter itself, stretched like those of the scenario.
  raft::Duration scaled(raft::Duration limit) const {
    return limit * scenario::factor_of_limits(scenario_);
  }

  // How long a step whose target depends on the leader waits for one.
  raft::Duration leader_patience() const {
    return std::max(scaled(std::chrono::seconds(5)), scenario::least_timeout(scenario_.cluster));
  }

  // The node has not done within `waited` what the rule demands. The checks judge that.
  void record_overdue(const checks::Rule& rule, raft::NodeId node, raft::Duration waited,
                      const std::string& observed);

  Formed formed;
  bool has_restarts() const {
    return std::ranges::any_of(view_.all(), [this](raft::NodeId node) {
      return view_.at(node).incarnation > 1 || restart_at_.contains(node) ||
             restart_after_.contains(node);
    });
  }
  // A server that was slow to serve after its first start may be as slow after each other one.
  raft::Duration with_start_up(raft::Duration limit) const {
    return limit + 2 * std::chrono::floor<std::chrono::seconds>(formed.took);
  }
  raft::Duration finish_timeout() const { return with_start_up(scenario_.finish.timeout); }

  // Gives the next numbers to these steps and to all inside them.
  void number_steps(const std::vector<scenario::Step>& steps);
  int number_of(const scenario::Step* step) const { return step ? numbers_.at(step) : 0; }
  // The step that began last; null before the first and after the last one.
  const scenario::Step* latest_step = nullptr;
  // So many more steps may begin before the cluster and signals get their turn.
  unsigned turns_left = 0;
  // The cluster is shutting down, and its proxy takes no more commands.
  bool is_over = false;

  void record(RunEvent event);
  void send(raft::NodeId node, node::ToNode message);
  // Calls `act` with a ClientOutput, then sends the requests and records the history in it.
  template <class Act>
  void with_clients(Act&& act) {
    ClientOutput out;
    act(out);
    append(std::move(out));
  }

  // Ends the open operations of the workload, of clerks and of submissions.
  void give_up_clients();

  // The node's next start uses these settings, which must outlive the run.
  void configure(raft::NodeId node, const scenario::NodeSettings& settings) {
    settings_[node] = &settings;
  }
  // Of a server. It holds for the node's next starts, until one of them is ready.
  void start_next_as(raft::NodeId node, node::StartAs as) { starts_as_[node] = {std::move(as)}; }
  // start() ignores a node that is up. A node that is
  // started while its old process ends starts as soon as that has exited.
  void start(raft::NodeId node);
  void start_client_host() { out_.actions.emplace_back(StartNode{node::kClientHost, 1}); }
  // The node starts again `restart_after` its exit, unless it was started by then. An earlier
  // `restart_after` that lasts longer stays in force.
  void kill(raft::NodeId node, std::optional<raft::Duration> restart_after, node::ProcessEnd how,
            bool keeps_machine_up = true);
  // `may_not_match` concerns the effects of a PowerLoss or a CorruptFile.
  void order_disk(raft::NodeId node, const node::DiskOrder& order, bool may_not_match = false);
  // Calls `change` and tells the hosts, unless the scenario leaves all addresses as they are.
  void change_addresses(const std::function<void(Addresses&)>& change);
  void write_back() { out_.actions.emplace_back(WriteBack{}); }
  void on_disk_report(raft::NodeId node, const node::DiskReport& report);
  Joins& joins() { return joins_; }
  LookBack& look_back() { return look_back_; }
  void on_ready(raft::NodeId node);
  void on_exited(raft::NodeId node);

  Faults& faults() { return faults_; }
  const Faults& faults() const { return faults_; }

  // Faults that end and nodes that start by themselves do so while other steps run.
  void run_due();
  std::optional<raft::Time> wake_at() const;
  // When the last of them does; nullopt if there is none. The time may still move back a little.
  std::optional<raft::Time> end_of_timed_faults() const;

  // Sends a command to the proxy and returns its id. It is in effect once the proxy has confirmed
  // it.
  std::uint64_t command(proxy::Request request);
  bool is_in_effect(std::uint64_t command) const { return last_in_effect_ >= command; }
  void on_in_effect(std::uint64_t command) { last_in_effect_ = command; }
  // An id for a request, unique in the run.
  std::uint64_t new_id() { return ++last_id_; }

  // Asks the proxy for its message counts. The view has them once it has answered.
  void request_network_totals();

  void on_network_totals(const proxy::Totals& totals);

  // Asks every node that is ready and not paused for its status. The returned id marks the answers.
  // With `is_fresh`, the host of a server first asks its driver, and does not repeat an old answer.
  std::uint64_t request_status(const std::string& key = {}, bool is_fresh = false);
  // True once every node that was asked, and is still up, has answered.
  bool all_answered(std::uint64_t request) const;

  // The source of all random choices of steps.
  raft::Random& random() { return random_.source(); }
  // Call it before the step's first choice.
  void begin_draws(const scenario::Step& step);
  // The offset at which each top-level step has begun to draw, and then the present one.
  std::vector<std::uint64_t> random_offsets();
  // Later targets and client operations come from this seed.
  void reseed(std::uint64_t seed);
  // Resolves a target of step number `step` and records the result.
  std::vector<raft::NodeId> resolve(const scenario::Target& target, int step);
  // Saves the nodes that step `id` resolved to, and the time.
  void remember(const std::string& id, std::vector<raft::NodeId> nodes);
  // The nodes of a target that is not random. Records nothing.
  std::vector<raft::NodeId> peek(const scenario::Target& target) const;
  // Saves this moment under the id. The empty id is the moment of the first step.
  Moment& mark(const std::string& id) { return moments_[id] = {now_, view_.term()}; }
  // Null if no step with this id has run.
  const Moment* moment(const std::string& id) const;
  // "partition" for the id of a partition; empty if no fault has started under this id.
  std::string fault_kind(const std::string& id) const;

  std::optional<raft::Time> clients_wake_at() const;
  Output release_output() { return std::exchange(out_, {}); }

 private:
  void append(ClientOutput out);
  void on_cluster_changed();
  static std::unique_ptr<Addresses> addresses_for(const scenario::Scenario& scenario);
  bool refuse_for_absent_node(const Request& request);
  void note_write(const Request& request);
  void look_for_lost_writes();
  const scenario::NodeSettings* settings_for_start(raft::NodeId node);
  void sample_replicas();
  bool must_guess_leader() const;
  void set_machine_up(raft::NodeId node, bool is_up);

  struct SpecialStart {
    node::StartAs as;
    bool has_begun = false;
  };

  const scenario::Scenario& scenario_;
  const bool has_clerks_;             // to find that out walks all steps
  std::optional<node::Watch> watch_;  // sent to each process when it is ready
  raft::Time now_{};
  ClusterView view_;
  StepRandom random_;
  std::vector<std::uint64_t> random_offsets_;
  Submissions submissions_;
  std::optional<Workload> workload_;
  std::optional<KnownWrites> known_writes_;
  std::optional<UnclearReplies> unclear_replies_;
  Remembered remembered_;
  Disturbances disturbances_;
  StuckRequests stuck_requests_;
  Clerks clerks_{scenario_};
  Measurements measurements_{scenario_};
  FailedOperations failed_operations_{scenario_};
  std::map<std::string, Moment> moments_;
  std::map<const scenario::Step*, int> numbers_;
  std::map<raft::NodeId, const scenario::NodeSettings*> settings_;
  std::map<raft::NodeId, SpecialStart> starts_as_;
  std::list<scenario::NodeSettings> special_settings_;
  std::map<std::string, std::string> fault_kinds_;  // by fault id
  // A node has at most one restart ahead. It is forgotten when the node starts for another reason.
  std::map<raft::NodeId, raft::Duration>
      restart_after_;                              // its exit; of nodes that are about to exit
  std::map<raft::NodeId, raft::Time> restart_at_;  // of nodes that are down
  Joins joins_{*this};
  LookBack look_back_;
  std::set<raft::NodeId> disk_may_not_match_;
  std::unique_ptr<Addresses> addresses_ = addresses_for(scenario_);
  Faults faults_{*this};
  Maintenance maintenance_{*this};
  std::optional<TestRunner> tests_;
  std::optional<ServiceProbe> probe_;
  std::optional<WireView> wire_;
  bool relies_on_wire_ = false;
  std::optional<ReplicaSampler> sampler_;
  std::optional<LeaderGuess> guess_;        // if the kinds report no roles
  std::set<std::uint64_t> guess_commands_;  // that ask for its totals
  std::optional<raft::Time> wire_due_;      // by which the wire must have shown a message
  std::uint64_t last_status_request_ = 0;
  std::vector<raft::NodeId> asked_;  // the receivers of the last status request
  std::uint64_t last_id_ = 0;
  std::uint64_t last_in_effect_ = 0;  // the proxy confirms commands in their order
  Output out_;
};

}  // namespace run
