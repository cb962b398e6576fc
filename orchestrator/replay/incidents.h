// SPDX-License-Identifier: Apache-2.0
// What happened to the cluster, and when: faults, outages of nodes, and elections. The files of a
// run are read in any order, so the answers are final only when all evidence has been read.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "node/protocol/terms.h"
#include "orchestrator/evidence/events.h"

namespace replay {

struct Interval {
  raft::Time from{};
  raft::Time to = raft::Time::max();  // max: it never ended
};

// Whether the fault delays nothing by a time that a timing rule could notice.
bool is_negligible(const evidence::FaultStarted& fault);

class Incidents {
 public:
  // A fault or an effect of one is logged when it is confirmed, which is up to this much later.
  static constexpr raft::Duration kLogDelay = std::chrono::milliseconds(100);

  struct Fault : Interval {
    evidence::Where where;
    std::string name;     // "pause"
    std::string targets;  // "n1 n2"; empty for a network fault
    bool lasts = false;
    bool hits_one_process = false;  // of a node with several
    std::optional<node::SetClock> clock;
    bool cuts_off_nobody = false;       // all nodes run, and all messages arrive
    std::vector<raft::NodeId> nodes{};  // that it is aimed at; empty: any
    bool is_recovery = false;           // a new cluster has replaced the old one
    raft::Time backed_up_at{};          // if it came from a backup
    bool is_maintenance = false;
    std::string error{};  // of a maintenance
    bool is_misaimed = false;
    bool is_negligible = false;
  };
  // From a process exit or a disk error until the next process is ready. A server may refuse writes
  // after such an error.
  struct Outage : Interval {
    evidence::Where where;
    raft::NodeId node;
    std::optional<node::ProcessEnd> how;  // nullopt: no fault ended the process
    bool process_ended = true;
    bool has_lost_data = false;  // by a power loss
    raft::Time restarted_at = raft::Time::max();
  };
  struct Election {
    raft::Time at{};
    evidence::Where where;
    raft::NodeId winner;
    raft::Term term;
  };

  struct Extension {
    std::string rule;
    std::string what;
  };

  // A line of a server's host.
  template <class Detail>
  struct Report {
    raft::Time at{};
    evidence::Where where;
    raft::NodeId node;
    Detail detail;
  };

  void on_fault(const evidence::FaultEvent& event);
  void on_node(const evidence::NodeEvent& event);

  const node::Terms& terms() const { return terms_; }
  const node::Promises& promises() const { return terms_.promises; }
  const node::Circumstances& circumstances() const { return terms_.circumstances; }
  raft::Time start() const { return start_; }
  unsigned nodes() const { return nodes_; }
  // Whether the user has chosen the check by its name.
  bool was_asked_for(std::string_view check) const;
  // Whether the kind's driver reports the leader.
  bool reports_leader() const { return reports_leader_; }
  std::optional<raft::Time> first_step() const { return first_step_; }
  raft::Duration election_timeout() const { return election_timeout_; }  // the longest one

  // Each is sorted by its start.
  const std::vector<Fault>& faults() const { return faults_; }
  const std::vector<Outage>& outages() const { return outages_; }
  const std::vector<Election>& elections() const { return elections_; }

  const std::vector<Report<evidence::NamedMembers>>& member_lists() const { return member_lists_; }
  const std::vector<Extension>& extensions() const { return extensions_; }  // of limits
  const std::vector<Report<evidence::LeftUnchecked>>& omissions() const { return omissions_; }
  const std::vector<Report<node::Notice>>& notices() const { return notices_; }

  // The time that a healthy member may need to recover, and the cluster to serve again.
  raft::Duration grace() const { return promises().grace(election_timeout_); }
  raft::Duration service_grace() const { return terms_.service_grace(election_timeout_); }
  // A server that was slow to serve after its first start may be as slow after each other one.
  raft::Duration recovery_limit() const {
    return service_grace() + 2 * (started_up_.value_or(all_ready_) - all_ready_);
  }
  // The start of the undisturbed time that ends at `at`. Before it, a correct cluster may be late.
  raft::Time stable_since(raft::Time at) const;
  // The latest recovery that had begun by then; null if there is none.
  const Fault* recovery_before(raft::Time at) const;
  // "4.1 s", since the start of the run.
  std::string clock(raft::Time at, int digits = 1) const;

 private:
  void begin_fault(const evidence::FaultStarted& fault, const evidence::FaultEvent& event);
  void end_fault(const std::string& id, raft::Time at);
  void begin_outage(Outage outage);
  void note_start_up(const evidence::FaultEvent& event);

  node::Terms terms_;
  raft::Time start_{};
  unsigned nodes_ = 0;
  std::vector<std::string> named_checks_;
  bool reports_leader_ = false;
  std::optional<raft::Time> first_step_;
  raft::Time all_ready_{};
  std::optional<raft::Time> started_up_;
  raft::Duration election_timeout_{};
  std::vector<Fault> faults_;
  std::vector<Outage> outages_;
  std::vector<Election> elections_;
  std::vector<Report<evidence::NamedMembers>> member_lists_;
  std::vector<Report<node::Notice>> notices_;
  std::vector<Extension> extensions_;
  std::vector<Report<evidence::LeftUnchecked>> omissions_;
  std::map<std::string, std::size_t> open_faults_;  // by id
  std::map<raft::NodeId, std::vector<std::size_t>> open_outages_;
};

}  // namespace replay
