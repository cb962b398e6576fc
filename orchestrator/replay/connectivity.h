// SPDX-License-Identifier: Apache-2.0
// Which nodes run, which messages pass between them, and since when, derived from the faults that
// the orchestrator injected.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "orchestrator/evidence/events.h"

namespace replay {

class Connectivity {
 public:
  // Stands for a time that has not come: the end of something that lasts, or the beginning of
  // something that has not begun.
  static constexpr raft::Time kNever = raft::Time::max();
  // A network that loses fewer messages than this is steady.
  static constexpr double kHarmlessLoss = 5;  // percent
  // The clock of a steady node is at most this much faster or slower than real time.
  static constexpr double kHarmlessDrift = 0.1;

  // A delay of up to `harmless_delay` leaves the network steady.
  explicit Connectivity(raft::Duration harmless_delay = {}) : harmless_delay_(harmless_delay) {}

  // Call it with the events in the order of their times. Returns false if the event changes
  // nothing.
  bool on_fault(const evidence::FaultEvent& event);

  // All nodes that were ever started, ascending.
  const std::vector<raft::NodeId>& nodes() const { return names_; }
  // The node is up and not paused.
  bool runs(raft::NodeId node) const;
  bool is_cut(raft::NodeId from, raft::NodeId to) const {
    return std::max(from, to).value > nodes_.size() || link(from, to).cuts > 0;
  }
  // Both nodes run, and no partition cuts the way from one to the other.
  bool passes(raft::NodeId from, raft::NodeId to) const;

  // Since when the node has run with a normal processor and clock; kNever if it does not.
  raft::Time steady_since(raft::NodeId node) const;
  // Since when the node's clock has run at the speed of real time; kNever if it does not.
  raft::Time right_clock_since(raft::NodeId node) const;
  // Since when messages between the two nodes have arrived in time, both ways; kNever if they do
  // not.
  raft::Time steady_since(raft::NodeId a, raft::NodeId b) const;
  // Until when messages may have reached the receiver; kNever if they still may.
  raft::Time passed_until(raft::NodeId from, raft::NodeId to) const;
  // The latest time at which a message can arrive that was sent at `now` or before.
  raft::Time arrives_by(raft::NodeId from, raft::NodeId to, raft::Time now) const;

 private:
  struct Node {
    std::uint32_t incarnation = 0;
    bool ready = false;
    std::map<std::string, squall::FaultTraits> faults;  // those in force, by id
    raft::Time right_clock_since{};
    raft::Time steady_since = kNever;
    raft::Time ran_until{};
  };
  struct Link {  // one direction between two nodes
    int cuts = 0;
    int unknown = 0;  // faults whose effect this class does not know
    std::int64_t loss_ppm = 0;
    raft::Duration delay{};
    raft::Time settled{};  // all messages have arrived that an earlier fault held back
    raft::Time steady_since{};
    raft::Time passed_until = kNever;
  };

  Node& node(raft::NodeId id);
  const Node& node(raft::NodeId id) const { return nodes_[id.value - 1]; }
  Link& link(raft::NodeId from, raft::NodeId to) { return links_[from.value - 1][to.value - 1]; }
  const Link& link(raft::NodeId from, raft::NodeId to) const {
    return links_[from.value - 1][to.value - 1];
  }
  bool runs(const Node& node) const;

  void on_process_end(raft::NodeId id, std::uint32_t incarnation);
  void begin(const evidence::FaultStarted& fault);
  void end(const std::string& id);
  // Adds the effect of the fault to the links that it concerns (`sign` 1), or takes it away (-1).
  void apply(const proxy::Rule& rule, int sign);
  void apply(const proxy::Fault& fault, Link& link, int sign) const;
  void update_nodes();

  raft::Duration harmless_delay_;
  raft::Time now_{};
  // At the beginning of a run, no node starts its election timer before all are ready.
  bool booted_ = false;
  std::set<raft::NodeId> starting_;
  std::vector<raft::NodeId> names_;
  std::vector<Node> nodes_;
  std::vector<std::vector<Link>> links_;
  std::map<std::string, evidence::FaultStarted> active_;
};

}  // namespace replay
