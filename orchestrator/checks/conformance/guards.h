// SPDX-License-Identifier: Apache-2.0
// One guard for each kind of event that a node logs. A guard decides from the node's state before
// the event, and from the event's cause, whether Raft allows the transition. The guards are an
// independent reading of the paper ("In Search of an Understandable Consensus Algorithm", extended
// version) and, for the extensions, of Ongaro's dissertation.
//
// The guards do not predict when a timer fires. Wherever the node's role permits it, they accept an
// election timeout, a silent quorum, a passed deadline or a new snapshot. The check liveness judges
// the timers.
#pragma once

#include <optional>
#include <string>

#include "orchestrator/catalog/rule.h"
#include "orchestrator/checks/conformance/state.h"

namespace checks::spec {

// These have guards in more than one file.
inline const Rule kStepState{"conformance.continuity", Rule::safety,
                             "State (Figure 2, paraphrased)",
                             "each step starts from the state that the previous step left."};
inline const Rule kSticky{
    "conformance.sticky_leader", Rule::safety, "Leader stickiness (dissertation, 4.2.3)",
    "\"if a server receives a RequestVote request within the minimum election timeout of hearing "
    "from a current leader, it does not update its term or grant its vote\"."};
inline const Rule kNewerTerm{"conformance.newer_term", Rule::safety,
                             "All servers (Figure 2, section 5.1)",
                             "\"If RPC request or response contains term T > currentTerm: set "
                             "currentTerm = T, convert to follower\"."};

struct Breach {
  const Rule* rule = nullptr;
  std::string detail;  // how the node broke it
};

// A step that is right only if the node has heard from others within the minimum election timeout.
// Its own lines may not show this, because a heartbeat that changes nothing has no line.
enum class Reliance : std::uint8_t {
  none,
  leader,  // it denied a vote because it had heard from a leader
  lease,   // it served a read because a quorum had answered it
};

// The rules that one step must obey. Keeps the first breach.
class Rules {
 public:
  void require(bool holds, const Rule& rule, const char* detail) {
    if (!holds && !breach_) breach_ = Breach{&rule, detail};
  }
  const std::optional<Breach>& breach() const { return breach_; }

  void rely_on(Reliance reliance) { reliance_ = reliance; }
  Reliance reliance() const { return reliance_; }

 private:
  std::optional<Breach> breach_;
  Reliance reliance_ = Reliance::none;
};

// steps.cpp: rules for every event, checked before and after the event changes the state.
void guard_step(Rules& rules, const State& before, const evidence::NodeEvent& event);
void guard_outcome(Rules& rules, const State& after, const evidence::NodeEvent& event);

// elections.cpp
void guard(Rules& rules, const State& s, const evidence::NodeEvent& event,
           const evidence::TimedOut& e);
void guard(Rules& rules, const State& s, const evidence::NodeEvent& event,
           const evidence::TermAdvanced& e);
void guard(Rules& rules, const State& s, const evidence::NodeEvent& event,
           const evidence::RoleChanged& e);
// votes.cpp
void guard(Rules& rules, const State& s, const evidence::NodeEvent& event,
           const evidence::VoteGranted& e);
void guard(Rules& rules, const State& s, const evidence::NodeEvent& event,
           const evidence::VoteDenied& e);
// True if the node has certainly heard from a leader other than `candidate` within the minimum
// election timeout, or leads itself and has heard from a quorum. Then it must not vote for
// `candidate`, and its lease is valid.
bool hears_a_leader(const State& s, const evidence::NodeEvent& event, raft::NodeId candidate);
// replication.cpp
void guard(Rules& rules, const State& s, const evidence::NodeEvent& event,
           const evidence::EntriesAppended& e);
void guard(Rules& rules, const State& s, const evidence::NodeEvent& event,
           const evidence::LogTruncated& e);
void guard(Rules& rules, const State& s, const evidence::NodeEvent& event,
           const evidence::AppendRejected& e);
void guard(Rules& rules, const State& s, const evidence::NodeEvent& event,
           const evidence::ProgressChanged& e);
// The highest index that a positive reply acknowledges; nullopt if the cause is no positive reply.
std::optional<raft::Index> acknowledged(const evidence::Cause& cause);
// False if the log certainly lacks this entry. Entries that an installed snapshot covers count as
// present: their terms are unknown.
bool has_entry(const State& s, raft::Index index, raft::Term term);
// commit.cpp
void guard(Rules& rules, const State& s, const evidence::NodeEvent& event,
           const evidence::CommitAdvanced& e);
void guard(Rules& rules, const State& s, const evidence::NodeEvent& event,
           const evidence::Applied& e);
void guard(Rules& rules, const State& s, const evidence::NodeEvent& event,
           const evidence::ReadServed& e);
// snapshots.cpp
void guard(Rules& rules, const State& s, const evidence::NodeEvent& event,
           const evidence::SnapshotTaken& e);
void guard(Rules& rules, const State& s, const evidence::NodeEvent& event,
           const evidence::SnapshotInstalled& e);
void guard(Rules& rules, const State& s, const evidence::NodeEvent& event,
           const evidence::Restored& e);
// membership.cpp
void guard(Rules& rules, const State& s, const evidence::NodeEvent& event,
           const evidence::ConfigChanged& e);
void guard(Rules& rules, const State& s, const evidence::NodeEvent& event,
           const evidence::Transfer& e);
// These events need no guard. The replay compares `recovered` and `persisted` with the lines before
// them (NodeLog, NodeHardState); `started`, `discarded` and `stalled` describe the process and its
// network, not the algorithm.
inline void guard(Rules&, const State&, const evidence::NodeEvent&, const evidence::Started&) {}
inline void guard(Rules&, const State&, const evidence::NodeEvent&, const evidence::Recovered&) {}
inline void guard(Rules&, const State&, const evidence::NodeEvent&, const evidence::Persisted&) {}
inline void guard(Rules&, const State&, const evidence::NodeEvent&, const evidence::Discarded&) {}
inline void guard(Rules&, const State&, const evidence::NodeEvent&, const evidence::Stalled&) {}
inline void guard(Rules&, const State&, const evidence::NodeEvent&, const evidence::Printed&) {}
inline void guard(Rules&, const State&, const evidence::NodeEvent&, const evidence::MessageSent&) {}
// Only the host of a server logs these, and a server reports no steps.
inline void guard(Rules&, const State&, const evidence::NodeEvent&,
                  const evidence::ReplicaSample&) {}
inline void guard(Rules&, const State&, const evidence::NodeEvent&, const evidence::NamedLeader&) {}
inline void guard(Rules&, const State&, const evidence::NodeEvent&, const evidence::NamedMembers&) {
}
inline void guard(Rules&, const State&, const evidence::NodeEvent&, const evidence::Noticed&) {}
inline void guard(Rules&, const State&, const evidence::NodeEvent&, const evidence::Forbidden&) {}
inline void guard(Rules&, const State&, const evidence::NodeEvent&, const evidence::OnWire&) {}
inline void guard(Rules&, const State&, const evidence::NodeEvent&, const evidence::LogSynced&) {}
inline void guard(Rules&, const State&, const evidence::NodeEvent&, const evidence::WireTotals&) {}
// steps.cpp
void guard(Rules& rules, const State& s, const evidence::NodeEvent& event,
           const evidence::Refused& e);
void guard(Rules& rules, const State& s, const evidence::NodeEvent& event,
           const evidence::Stopped& e);

}  // namespace checks::spec
