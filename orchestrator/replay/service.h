// SPDX-License-Identifier: Apache-2.0
// The one measure of service: requests go in, and the intervals without service come out. The
// verdict, the longest outage, the thresholds and the report all read those.
//
// Only a success is service. A refused cas or lock is neither service nor its lack, and a driver
// answers the poll of a watch by itself. Where the workload's requests cannot tell whether the
// cluster would serve, the run asks with a probe (run/service_probe.h). So the intervals do not
// depend on the number of clients, their rate or their timeouts.
#pragma once

#include <array>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "orchestrator/evidence/run_events.h"
#include "orchestrator/replay/incidents.h"

namespace replay {

class Service {
 public:
  // Each is also measured on its own, since a cluster without a quorum may still serve reads.
  enum Requests : std::uint8_t { kWrites, kReads, kAny };

  struct Outage : Interval {
    evidence::Where where{};  // of its last request
    raft::Duration length() const { return to - from; }
  };
  struct Question {
    Interval within{};
    // If nobody asks for longer than this, nothing is known about that time.
    raft::Duration max_pause{};
    // Without these, an outage is the time that clients have waited. With them, it is the time in
    // which these nodes were asked in vain: the wait for a lost request, or for an absent node,
    // proves nothing about them.
    std::optional<std::vector<raft::NodeId>> blamed{};
  };

  // A `precise` measure also counts the clients of steps, and keeps every operation in memory.
  explicit Service(bool precise = false) : is_precise_(precise) {}

  void on_operation(const evidence::Operation& event);
  void on_fault(const evidence::FaultEvent& event);

  // In their order.
  std::vector<Outage> outages(Requests requests, const Question& question) const;
  std::optional<raft::Time> last_success(Requests requests,
                                         raft::Time by = raft::Time::max()) const;
  // Whether answers kept coming later than their clients would wait: the cluster was slow, but not
  // down.
  bool was_overloaded(Requests requests, Interval within) const;
  // The failed requests to resized queues, for which `outages` blames only the whole cluster.
  std::size_t failures_of_resized_queues(Interval within) const;
  bool has_clients() const { return !open_.empty(); }

 private:
  struct Request : Interval {
    // Of a success: the end of the last of the quick successes that followed it.
    std::optional<raft::Time> served_until{};
    std::uint64_t attempts = 1;  // 0: the kind's own clerk has retried, unseen
    raft::NodeId node{};         // of the latest attempt; 0: the outcome holds for all nodes
    evidence::Where where{};
    bool may_need_any_node = false;  // so its failure proves nothing about a majority
  };
  // The two come from different files. Each is in the order of the requests' ends.
  struct Series {
    std::vector<Request> of_clients;
    std::vector<Request> of_probes;
    std::vector<raft::Time> late_answers;
    raft::Time served_at = raft::Time::min();  // last, by the history
  };
  struct Open {
    std::optional<raft::Time> since{};
    Requests requests = kWrites;
    bool has_clerk = false;
  };
  // Only one client at a time administers a queue.
  struct Queue {
    bool is_being_resized = false;
    bool is_being_deleted = false;
    bool was_resized = false;       // since its creation
    bool may_resize_later = false;  // by a request that got no answer
  };

  Open* open_of(const std::string& client);
  void on_administration(const evidence::Operation& event);
  bool may_be_resized(const std::string& queue) const;
  void add(std::vector<Request>& all, const Request& request) const;
  std::optional<Interval> time_in_vain(const Request& request, const Question& question) const;

  bool is_precise_;
  bool has_probes_ = false;
  std::uint64_t nodes_ = 0;
  std::vector<Open> open_;
  std::map<std::string, std::size_t> places_;  // in `open_`, if the measure is precise
  std::array<Series, 3> series_;
  std::map<std::string, Queue> queues_;
};

}  // namespace replay
