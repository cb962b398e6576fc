// SPDX-License-Identifier: Apache-2.0
// The faults of a run, each from the request to its confirmed end. The proxy confirms a fault of
// the network, the nodes a fault of their machines, and the exits of processes a kill. A beginning
// or an end is recorded when all of them have confirmed it. So the evidence never says that n1 is
// fast again while it still works through the events of its slow time.
//
// Nobody confirms for a node that is down or paused: its machine has the fault, and its process
// learns of it when it runs again.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "orchestrator/run/faults/machine_faults.h"
#include "orchestrator/run/interpreter_output.h"

namespace run {

class RunContext;

// The messages of the selector. `resolved` has the nodes of its targets: first src, then dst.
proxy::Match match_of(const scenario::LinkSelector& link,
                      const std::vector<std::vector<raft::NodeId>>& resolved);

// Whether it is a kill or terminate of one process. Like that of a node, no `heal` undoes it.
bool ends_process(const FaultStarted& fault);

// A step in a loop may begin its fault again while that of an earlier round lasts. The later ones
// then have the ids `id.2`, `id.3` and so on. The id of the step refers to all.
bool is_round_of(std::string_view id, std::string_view id_of_step);

class Faults {
 public:
  using Nodes = std::vector<raft::NodeId>;

  explicit Faults(RunContext& run) : run_(run) {}

  // Begins a fault. One that is active under the same id ends first. `isolated` are the nodes that
  // a partition cuts off. The fault ends by itself `duration` after its confirmed beginning.
  // A fault with neither a rule nor a machine fault is a kill; its nodes must have got the signal.
  void begin(FaultStarted fault, Nodes isolated, std::optional<raft::Duration> duration,
             MachineFaults::Origin origin = MachineFaults::Origin::step);
  // The same for a fault that squall needs for a step such as `elect`. It lasts until it is healed.
  void begin_as_means(FaultStarted fault);
  // The id of an active fault on this node with which `fault` cannot combine; empty if there is
  // none. The fault `replaced` does not count.
  std::string conflict_with(const node::MachineFault& fault, raft::NodeId node,
                            const std::string& replaced) const;
  // The next phase of an active fault of the network: other links are cut under the same id.
  void go_on(FaultStarted fault, Nodes isolated);
  // Calls `act` at this time if the fault is still active and was not replaced. A later call for
  // the same fault replaces this one.
  void call_at(raft::Time at, const std::string& id, std::function<void(RunContext&)> act);
  // Returns false if the fault is not active.
  bool heal(const std::string& id);
  void heal_all();
  // Ends the partitions and machine faults of these nodes. Other nodes keep their part of a fault.
  void heal_nodes(const Nodes& nodes);
  // An active fault of machines affects these nodes from now on; for those that it affected before,
  // it is not interrupted. Returns false if it is not active.
  bool move_to(const std::string& id, Nodes nodes);
  // Ends the faults that keep single processes of this node down.
  void restart_processes(raft::NodeId node);
  // Whether a single process of this node is down, or has not been ready since it was.
  bool lacks_process(raft::NodeId node) const;
  bool is_starting_process(raft::NodeId node) const;
  bool is_active(const std::string& id) const { return active_.contains(id); }
  // Whether it is active, and will end by itself.
  bool is_timed(const std::string& id) const;
  // The ids of the active faults of a step.
  std::vector<std::string> rounds_of(const std::string& id_of_step) const;
  // When the last timed fault ends, at the earliest; nullopt if there is none.
  std::optional<raft::Time> last_end() const;
  bool freezes(raft::NodeId node) const;  // its timers
  // A fault drops every message on every link.
  bool loses_everything() const;
  // A fault may affect messages between the two nodes.
  bool disturbs(raft::NodeId one, raft::NodeId other) const;
  // Whether one `hold` names all these types of message on that link.
  bool holds_all(const std::vector<proxy::MessageName>& messages, raft::NodeId from,
                 raft::NodeId to) const;
  // Ends all faults of machines without recording it, so that the nodes can stop in order.
  void abandon();

  // True once no beginning or end of this fault waits for a confirmation; with an empty id, of any
  // fault.
  bool is_settled(const std::string& id) const;
  bool is_paused(raft::NodeId node) const { return machines_.is_paused(node); }
  node::SlowDisk slow_disk_of(raft::NodeId node) const {
    return machines_.in_force<node::SlowDisk>(node);
  }

  // `id` is that of a command to the proxy or of a change of a machine.
  void on_confirmed(std::uint64_t id);
  void on_failed_call(raft::NodeId node);  // of its disk
  // Returns the clock with which the process begins.
  node::SetClock on_starting(raft::NodeId node);
  void on_ready(raft::NodeId node);
  void on_exited(raft::NodeId node);

  // When the next fault changes or ends by itself, and the call that performs what is due.
  std::optional<raft::Time> wake_at() const;
  void run_due();

 private:
  struct Active {
    bool of_network = false;
    std::optional<raft::Duration> duration{};
    std::optional<raft::Time> ends_at{};
    std::optional<raft::Time> changes_at{};
    std::function<void(RunContext&)> change{};
    FaultStarted fault{};  // its current phase
    Nodes isolated{};      // by a partition
    bool freezes = false;
  };
  struct Confirmation {
    std::uint64_t id = 0;  // 0: only the exit of `node` confirms
    raft::NodeId node;     // none for the proxy; the exit of this node confirms as well
  };
  // A beginning or an end.
  struct Change {
    std::string id;  // of the fault
    Recorded event;
    std::vector<Confirmation> awaited;
  };

  bool is_freeze_of_server(const node::MachineFault& fault) const;
  // Begins one phase of the duty cycle of `cpu_percent`. The other phase follows after `length`.
  void throttle(const std::string& id, bool stopped, raft::Duration length);
  void reconnect(const Active& partition, const Nodes& nodes);
  void add_rule(FaultStarted fault, Nodes isolated, bool replaces = false);
  // `command` removes the fault's rule; 0 for a fault of machines.
  void end(const std::string& id, std::uint64_t command);
  bool has_clock_before_ready(raft::NodeId node) const;
  void update_machine(raft::NodeId node, std::vector<Confirmation>& awaited);
  void begin_for_process(FaultStarted fault, std::optional<raft::Duration> duration);
  // Sends the node the state that the active faults give to this process of it.
  void update_process(raft::NodeId node, const std::string& process,
                      std::vector<Confirmation>& awaited);
  // The fault of single processes no longer concerns these nodes.
  void release_processes(const std::string& id, const Nodes& nodes);
  void forget_processes(raft::NodeId node);  // of a node that has exited
  void add(Change change);
  template <class Confirmed>
  void confirm(Confirmed&& confirmed);
  void record_confirmed();

  RunContext& run_;
  MachineFaults machines_;
  std::map<std::string, Active> active_;            // by id
  std::map<std::uint64_t, raft::NodeId> starting_;  // single processes, by their confirmation
  std::vector<Change> changes_;  // not recorded yet, in the order of the requests
};

}  // namespace run
