// SPDX-License-Identifier: Apache-2.0
// The effects of disk faults on each node, as far as verdicts depend on them.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "orchestrator/evidence/events.h"

namespace replay {

class DiskHistory {
 public:
  struct Effect {
    std::string sentence;
    evidence::Where where;
    raft::Time at{};
  };
  // Lost or damaged data, or a failed syscall.
  struct Harm : Effect {
    raft::NodeId node;
    node::DiskEffect effect{};
    node::DiskCall call{};
    std::uint64_t round = 0;                // the same for all harms to one process
    std::optional<Effect> undone_rename{};  // by the same power loss

    bool is_damage() const {
      return effect == node::DiskEffect::damaged || effect == node::DiskEffect::torn;
    }
    bool is_before(raft::Time time) const;
  };

  // A behaviour of the supervisor that Linux does not have.
  struct Difference : Effect {
    raft::NodeId node;
    bool is_of_files = false;  // else it can only upset timers, or the process itself
  };

  void on_fault(const evidence::FaultEvent& event);
  void on_operation(const evidence::Operation& operation);

  void on_emptied(raft::NodeId node, raft::Time at) { wipes_.emplace_back(node, at); }

  // The fault that had given the node this reason to stop by that time.
  std::optional<Effect> reason_to_stop(raft::NodeId node, node::DiskExcuse excuse,
                                       raft::Time by) const;
  // From the node's first failed sync to the power loss that removed its data from the cache.
  std::optional<std::pair<raft::Time, raft::Time>> time_in_cache_alone(raft::NodeId node) const;
  // The nodes whose last process has ended on what a failed sync and a power loss left of its
  // files.
  std::vector<raft::NodeId> stopped_on_lost_cache() const;
  // Whether a write began and succeeded while each of these nodes had data in the cache alone.
  bool has_write_during_failed_syncs_of(const std::vector<raft::NodeId>& nodes) const;
  // The node's last process has ended on a failing disk or on damaged files.
  bool is_stopped(raft::NodeId node) const { return of(node).stopped; }
  bool is_damaged(raft::NodeId node) const { return of(node).damage.has_value(); }

  // Why no Raft could have been expected to survive the damage until then; nullopt if it could.
  // Damage that was wiped by `since` does not count.
  std::optional<Effect> fatal_damage(std::size_t members, raft::Time by,
                                     raft::Time since = {}) const;
  const std::vector<Difference>& differences() const { return differences_; }
  // The first reason why the same seed may give another run; empty if there is none.
  const std::string& why_not_deterministic() const { return why_not_deterministic_; }
  bool was_wiped(raft::NodeId node, raft::Time after, raft::Time by) const;
  const std::vector<Harm>& harms() const { return harms_; }  // in the order of their lines

 private:
  struct Refusal {
    Effect effect;
    std::uint64_t round = 0;
  };
  struct Disk {
    std::vector<Effect> disturbances;  // for each process, its first syscall that failed or stalled
    std::uint64_t disturbed_in = 0;    // the round of the last of these
    std::optional<Effect> damage;
    std::optional<Effect> stale_loss;
    std::optional<raft::Time> first_failed_sync;
    bool stopped = false;
    bool refuses_files = false;                // as its last exit has shown
    std::optional<std::uint64_t> harmed_in;    // the round of its latest harm
    std::uint64_t round = 0;                   // counts its process exits
    raft::Time killed_at = raft::Time::max();  // the latest time
    std::map<std::string, Refusal> refusals;   // the first with each text
  };

  bool excuses(const evidence::NodeExited& exited, raft::Time at) const {
    return reason_to_stop(exited.node, exited.disk, at).has_value();
  }
  void on_report(const evidence::DiskEvent& report, const evidence::FaultEvent& event);
  bool was_wiped(const Harm& harm, raft::Time by) const {
    return was_wiped(harm.node, harm.at, by);
  }
  void note_difference(const evidence::FaultEvent& event);
  const Disk& of(raft::NodeId node) const;
  std::set<raft::NodeId> with_data_in_cache_alone() const;

  std::map<raft::NodeId, Disk> disks_;
  std::vector<Harm> harms_;
  // with_data_in_cache_alone() for the open write of each client, and for those that have
  // succeeded.
  std::map<std::string, std::set<raft::NodeId>> open_writes_;
  std::set<std::set<raft::NodeId>> acknowledged_writes_;
  bool has_failed_sync_ = false;
  std::vector<std::pair<raft::NodeId, raft::Time>> wipes_;
  std::vector<Difference> differences_;
  std::string why_not_deterministic_;
};

}  // namespace replay
