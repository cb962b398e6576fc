// SPDX-License-Identifier: Apache-2.0
// The run's state, rebuilt from its evidence once for all checks: the nodes' logs, configurations
// and disks, the sequence of committed commands, who could lead when, how late the machine ran, and
// how the run ended.
// The judge feeds each event to the replay first and to the checks afterwards. So a check sees the
// state after the event. A check that compares it with the state before must keep its own copy.
//
// In a long run the replay forgets old entries and requests (horizon.h). The checks judge them
// first.
//
// Nothing here judges Raft. Where a node's lines contradict one another, the replay says so
// (NodeLog::problem), and the checks decide which rule that breaks.
#pragma once

#include <deque>
#include <map>
#include <optional>

#include "orchestrator/evidence/events.h"
#include "orchestrator/replay/by_node.h"
#include "orchestrator/replay/catch_ups.h"
#include "orchestrator/replay/committed_sequence.h"
#include "orchestrator/replay/course.h"
#include "orchestrator/replay/disk_history.h"
#include "orchestrator/replay/horizon.h"
#include "orchestrator/replay/incidents.h"
#include "orchestrator/replay/lateness.h"
#include "orchestrator/replay/log_tree.h"
#include "orchestrator/replay/node_configuration.h"
#include "orchestrator/replay/node_hard_state.h"
#include "orchestrator/replay/node_log.h"
#include "orchestrator/replay/requests.h"
#include "orchestrator/replay/run_end.h"
#include "orchestrator/replay/service.h"
#include "orchestrator/replay/unclear_replies.h"
#include "orchestrator/replay/wire/wire_state.h"

namespace replay {

// One node, across its restarts.
struct Node {
  explicit Node(LogTree& tree) : log(tree) {}

  NodeLog log;
  NodeConfiguration configuration;
  NodeHardState hard_state;
};

class Replay final : public evidence::Observer {
 public:
  // At least so many entries and answers are remembered.
  explicit Replay(std::size_t remembered = kRemembered, Classifier classifier = read_or_write)
      : service_(classifier), remembered_(remembered) {}

  void on_node(const evidence::NodeEvent& event) override;
  void on_operation(const evidence::Operation& operation) override;
  void on_fault(const evidence::FaultEvent& event) override;
  void on_network(const evidence::NetworkEvent& event) override;

  // A node without lines has the state of a node that never started.
  const Node& node(raft::NodeId id) const {
    const Node* node = nodes_.find(id);
    return node ? *node : unknown_;
  }
  const CommittedSequence& committed() const { return committed_; }
  const Requests& requests() const { return requests_; }
  // The members of the latest configuration that any node knows to be committed.
  std::vector<raft::NodeId> members() const { return configuration_.members(); }
  // The cluster goes on without those that refuse their damaged files.
  std::vector<raft::NodeId> remaining_members() const {
    std::vector<raft::NodeId> all = members();
    std::erase_if(all, [this](raft::NodeId node) { return disks_.is_stopped(node); });
    return all;
  }
  // Whether the nodes' kinds offer all of this evidence (evidence::offer).
  bool offers(unsigned bits) const { return (offers_ & bits) == bits; }
  const Course& course() const { return course_; }
  const Incidents& incidents() const { return incidents_; }
  const Service& service() const { return service_; }
  const CatchUps& catch_ups() const { return catch_ups_; }
  const Lateness& lateness() const { return lateness_; }
  const DiskHistory& disks() const { return disks_; }
  const wire::WireState& wire() const { return wire_; }
  const UnclearReplies& unclear_replies() const { return unclear_replies_; }
  const RunEnd& end() const { return end_; }
  // Whether the proxy's totals show that, of several nodes, none has ever sent to another.
  bool lacks_peer_traffic() const {
    return incidents_.nodes() > 1 && has_network_total_ && !has_peer_traffic_;
  }
  // Whether the steps ended without a client's attempt to write, and without a test of the user's.
  bool lacks_writes() const { return finishing_at_ && *finishing_at_ < first_write_at_; }
  // The latest time of any event so far.
  raft::Time now() const { return now_; }

  // The events so far were passed from all files up to the same time. Returns a later horizon if
  // there is enough to forget.
  std::optional<Horizon> next_horizon();
  void forget(const Horizon& horizon);

 private:
  // A candidate for a later horizon.
  struct Moment {
    Horizon horizon;
    std::uint64_t size = 0;  // size_of_run() at that moment
  };
  bool reports_entries() const {
    return offers(evidence::offer::kApplied) || offers(evidence::offer::kCommits);
  }
  std::uint64_t size_of_run() const { return committed_.last_index().value + requests_.ended(); }

  unsigned offers_ = evidence::offer::kAll;
  LogTree tree_;
  ByNode<Node> nodes_;
  Node unknown_{tree_};  // a node without lines
  Requests requests_;
  CommittedSequence committed_{requests_};
  CommittedConfiguration configuration_;
  Course course_;
  Incidents incidents_;
  Service service_;
  CatchUps catch_ups_;
  Lateness lateness_;
  DiskHistory disks_;
  wire::WireState wire_{incidents_, disks_};
  UnclearReplies unclear_replies_;
  RunEnd end_;
  bool has_network_total_ = false;
  bool has_peer_traffic_ = false;
  std::optional<raft::Time> finishing_at_;
  raft::Time first_write_at_ = raft::Time::max();
  raft::Time now_{};
  std::size_t remembered_;
  std::deque<Moment> moments_;  // since the last horizon
  std::uint64_t look_at_ =
      2 * remembered_;  // the size of the run at which to look for the next one
};

}  // namespace replay
