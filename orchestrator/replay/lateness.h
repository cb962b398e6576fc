// SPDX-License-Identifier: Apache-2.0
// How late the processes of a run were, according to their own `stalled` lines. On an overloaded
// machine, squall may miss a deadline without a fault in its code. Lateness that the scenario
// injected, by pausing or slowing a node, is no excuse: the run tests exactly that.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "orchestrator/evidence/events.h"

namespace replay {

class Lateness {
 public:
  // A single shorter stall excuses nothing.
  static constexpr raft::Time kLimit{100'000};

  void on_node(const evidence::NodeEvent& event);
  void on_fault(const evidence::FaultEvent& event);
  void on_network(const evidence::NetworkEvent& event);

  // How long after a stall a missed deadline is still excused, since elections and retries need
  // time to recover.
  static constexpr raft::Time kAftermath{5'000'000};

  // Describes the worst stall that may still affect the run at `time`, for example "n2 ran 300 ms
  // too late". Empty if there is no stall that matters. `span` extends the time backwards; within
  // it, shorter stalls add up.
  std::string worst_stall_at(raft::Time time, raft::Duration span = {}) const;
  // The most time that any one process lost in that span.
  raft::Duration time_lost(raft::Time time, raft::Duration span) const;

 private:
  struct Stall {
    raft::Time at{};
    raft::Time late{};
    std::string process;
  };
  struct Injected {
    raft::Time begin{};
    bool pause = false;               // a pause also ends when the process ends
    std::optional<raft::Time> end{};  // nullopt while the fault is in force
  };
  void begin(const evidence::FaultStarted& fault, raft::Time at);
  void end(const std::string& fault, raft::Time at);
  void add(raft::Time at, const evidence::Stalled& stalled, std::string process);
  std::string short_stalls(raft::Time from, raft::Time to) const;
  // The part of the stall that no injected fault explains.
  raft::Time unexplained(const Stall& stall) const;

  std::vector<Stall> stalls_;                              // of half the limit or more
  std::map<std::string, std::vector<Injected>> injected_;  // by node
  std::map<std::string, std::vector<raft::NodeId>> open_;  // nodes of the faults in force, by id
};

}  // namespace replay
