// SPDX-License-Identifier: Apache-2.0
// The cluster around each node, moment by moment: who runs, who can reach whom, who leads, and
// when a node can last have heard from a leader. A node's own lines do not show this, because a
// heartbeat that changes nothing has no line.
//
//   Surroundings now(run.course());
//   now.advance_to(time);   // all changes up to `time` have happened
//   now.heard_until(n2);    // n2 has heard no leader since
#pragma once

#include <map>
#include <vector>

#include "orchestrator/replay/connectivity.h"
#include "orchestrator/replay/course.h"

namespace replay {

class Surroundings {
 public:
  static constexpr raft::Time kNever = Connectivity::kNever;

  // The time before the first change. `course` must not change as long as this exists.
  explicit Surroundings(const Course& course, raft::Duration harmless_delay = {});

  // The next change; null after the last one.
  const Change* next() const { return next_ == changes_.size() ? nullptr : changes_[next_]; }
  // Time passes up to `now`, and nothing changes. The next change must not be earlier.
  void pass(raft::Time now);
  // Time passes up to the next change, which then happens.
  void step();
  void advance_to(raft::Time now);

  struct Server {
    bool leads = false;
    raft::Term term;                // of its latest leadership
    raft::Term voted_in;            // its process rejects the leaders of earlier terms
    raft::Time led_until{};         // kNever while it leads
    Uses uses;                      // no voters: unknown
    raft::Time campaigned_until{};  // kNever while it starts elections if it hears no leader
    raft::Time timer_reset{};       // when its lines last show a reset of its election timer
    evidence::Where where;          // the line that shows this
    // By leader: the latest time at which a message from it can have arrived.
    std::map<raft::NodeId, raft::Time> heard;
    raft::Time answered{};  // see answered_until()
  };
  const std::map<raft::NodeId, Server>& servers() const { return servers_; }
  const Connectivity& network() const { return network_; }

  // The latest time at which the node can have heard from a leader, `except` not counted.
  raft::Time heard_until(raft::NodeId node, raft::NodeId except = {}) const;
  // The latest time at which a leader can have got replies from a quorum.
  raft::Time answered_until(raft::NodeId leader) const;
  // Whether a node leads that can exchange messages with a quorum of its configuration.
  bool has_leader() const;

  // A configuration that some node held to be the latest one, or that was committed.
  struct Configured {
    raft::NodeId by;  // 0: it was the latest committed one
    raft::Index index;
    evidence::Configuration configuration;
    raft::Time until = kNever;
  };
  // Those that held at some moment after `since`.
  std::vector<const Configured*> configurations_after(raft::Time since) const;
  // That of the first line of a node.
  const evidence::Configuration& first_configuration() const { return first_configuration_; }
  // The latest committed configuration; null before the first line of a node.
  const Configured* committed() const;

 private:
  bool may_be_answered(raft::NodeId leader) const;
  bool has_quorum(raft::NodeId leader) const;
  void on(const Change& change, const evidence::FaultEvent* fault);
  void on(const Change& change, const Leads& now);
  void on(const Change& change, const Uses& now);
  void on(const Change& change, const KnowsCommitted& now);
  void on(const Change& change, const Asks& now);
  void on(const Change& change, const Votes& now);
  static void reset_timer(Server& server, const Change& change);
  void configure(Configured configured, raft::Time now);

  std::vector<const Change*> changes_;
  std::size_t next_ = 0;
  Connectivity network_;
  std::map<raft::NodeId, Server> servers_;
  std::map<raft::NodeId, Configured> latest_;  // by Configured::by
  std::vector<Configured> replaced_;           // in the order of their ends
  evidence::Configuration first_configuration_;
};

}  // namespace replay
