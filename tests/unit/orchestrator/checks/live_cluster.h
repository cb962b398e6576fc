// SPDX-License-Identifier: Apache-2.0
// A cluster whose evidence a test writes event by event, for the checks that judge times. Election
// timeouts are 150 to 300 ms, so the check liveness allows 3.5 s without a leader or a commit.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "orchestrator/checks/check.h"

namespace checks {

using Nodes = std::vector<unsigned>;

// The settings of Figure 2, and those of the default profile.
evidence::Protocol figure2();
evidence::Protocol default_profile();

evidence::Configuration voters(const Nodes& now, const Nodes& old = {}, const Nodes& learners = {});

class LiveCluster {
 public:
  // All nodes are up. The first `voters` of them are the members; 0: all.
  LiveCluster(const std::string& check, unsigned nodes,
              const evidence::Protocol& features = default_profile(), unsigned voters = 0,
              const std::string& cluster = "");

  LiveCluster& pass(unsigned milliseconds);

  // ---- Lines of a node
  template <class Event>
  LiveCluster& log(unsigned node, Event detail, evidence::Cause cause = evidence::TimerCause{}) {
    evidence::NodeEvent event;
    event.detail = std::move(detail);
    event.cause = std::move(cause);
    return add(node, std::move(event));
  }
  LiveCluster& lead(unsigned node);
  LiveCluster& follow(unsigned node, const std::string& reason = "");
  // The node's election timer runs out.
  LiveCluster& ask(unsigned node);
  LiveCluster& deny(unsigned voter, unsigned candidate, const std::string& reason);
  // The leader appends the entry, or commits it.
  LiveCluster& append(unsigned leader, unsigned index);
  LiveCluster& commit(unsigned node, unsigned index);
  LiveCluster& use(unsigned node, unsigned index, const evidence::Configuration& configuration);
  // Time passes. All these nodes ask for votes every 200 ms, and the others deny them.
  LiveCluster& elect_nobody(const Nodes& nodes, unsigned milliseconds);

  // ---- Faults
  template <class Event>
  LiveCluster& fault(Event detail) {
    evidence::FaultEvent event;
    event.detail = std::move(detail);
    return add(std::move(event));
  }
  LiveCluster& cut(const std::string& id, const std::vector<std::pair<unsigned, unsigned>>& links);
  // Cuts all links between the two sides.
  LiveCluster& split(const std::string& id, const Nodes& one, const Nodes& other);
  LiveCluster& disturb(const std::string& id, const proxy::Fault& fault);
  LiveCluster& on_machine(const std::string& id, const std::string& type, unsigned node);
  LiveCluster& heal(const std::string& id) { return fault(evidence::FaultEnded{id}); }
  LiveCluster& kill(unsigned node);

  LiveCluster& operation(evidence::Operation::Phase phase, unsigned request,
                         node::OpKind op = node::OpKind::get);

  // All lines so far.
  const replay::Replay& replay() const { return replay_; }
  // The run ends. Nodes that are up stop; those in `silent` write no last line.
  CheckResult judge(const Nodes& silent = {});

 private:
  LiveCluster& add(unsigned node, evidence::NodeEvent event);
  LiveCluster& add(evidence::FaultEvent event);
  template <class Event>
  void feed(void (evidence::Observer::*on_event)(const Event&), const Event& event) {
    (replay_.*on_event)(event);
    (checks_.front().check.get()->*on_event)(event);
  }

  replay::Replay replay_;
  std::vector<NamedCheck> checks_;
  raft::Time now_{};
  std::uint32_t line_ = 0;
  std::map<unsigned, raft::Role> up_;  // and the roles
  raft::Term term_;
};

}  // namespace checks
