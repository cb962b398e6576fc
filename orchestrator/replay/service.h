// SPDX-License-Identifier: Apache-2.0
// Sorts the requests of a run into classes, for the measures in outages.h and latency.h. The
// workload says which class an operation has.
//
// A refused cas or lock is neither service nor its lack. Where the workload is too sparse to show
// an outage, the run asks with probes (run/service_probe.h). They can prove one, but never end one.
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "orchestrator/evidence/run_events.h"
#include "orchestrator/replay/latency.h"
#include "orchestrator/replay/outage_bounds.h"
#include "orchestrator/replay/request_class.h"

namespace replay {

// Only the clients of the workload, c1 and so on, try every node.
bool is_of_workload(std::string_view client);

class Service {
 public:
  struct Sent : TimedRequest {
    std::uint64_t attempts = 1;  // 0: the kind's own clerk has retried, unseen
    raft::NodeId node{};         // of the latest attempt; 0: the outcome holds for all nodes
    bool is_of_queue = false;
    bool is_open = false;
    raft::Time stuck_until{};  // as in evidence::Operation
  };
  struct Series {
    std::vector<Sent> requests;      // in the order of their ends
    std::vector<Interval> refusals;  // long times in which the only answers were refusals
    bool was_refused = false;        // since the last request
  };

  // A `precise` measure also counts the clients of steps, and keeps every operation in memory.
  explicit Service(Classifier classifier = read_or_write, bool precise = false)
      : classifier_(classifier), is_precise_(precise) {}

  void on_operation(const evidence::Operation& event);
  void on_fault(const evidence::FaultEvent& event);
  // An open request has no outcome that says so, but a running scenario knows where it waits.
  using StuckUntil = std::function<std::optional<raft::Time>(const std::string&, raft::Time)>;
  void ask_about_open_requests(StuckUntil stuck_until) { stuck_until_ = std::move(stuck_until); }
  void on_leader(raft::Time at) { first_leader_ = std::min(first_leader_, at); }

  bool has_clients() const { return !open_.empty(); }
  // Those that a client or a failed probe has used, the broadest first.
  std::vector<RequestClass> classes() const;
  // The class once more for each node to which clients are tied.
  std::vector<RequestClass> by_node(const RequestClass& of) const;
  // The end of the start-up: the first success. If a fault strikes a cluster that has a leader
  // before that, it is that fault.
  std::optional<raft::Time> first_service() const;
  // What the clients saw, and what the probes proved beyond that. `grace` is the service grace.
  std::vector<Outage> outages(const RequestClass& of, Interval within, raft::Duration grace) const;
  // The same without the start-up, and with what the clients may have missed.
  OutageBounds bounds(const RequestClass& of, Interval within, raft::Duration grace) const;
  std::optional<raft::Time> last_success(const RequestClass& of,
                                         raft::Time by = raft::Time::max()) const;

  // Of the workload's operations that have ended; without a workload, of all. Those that came due
  // during the start-up are among them, so select by first_service().
  const Latencies& latencies() const { return latencies_; }
  // Those that have not, as they stand now.
  std::vector<Timed> open_operations(raft::Time now) const;

  // The requests that were open at some time in between.
  std::vector<Sent> requests(const RequestClass& of, Interval within) const;
  std::vector<Interval> rests(const RequestClass& of, raft::Duration grace) const;
  std::vector<Outage> outages_by_probes(const RequestClass& of, Interval within) const;
  // Of answers that came later than their clients would wait; sorted.
  std::vector<raft::Time> late_answers(const RequestClass& of, Interval within) const;
  bool has_probes() const { return has_probes_; }

 private:
  struct Open {
    raft::Time since{};
    RequestClass of;
    bool has_clerk = false;
    raft::NodeId tied_to{};
    std::optional<raft::Time> due{};
    evidence::Where where{};
    std::uint64_t request = 0;
    bool is_timed = false;

    Timed timed_until(raft::Time end, const std::string& client) const;
  };
  struct LateAnswer {
    raft::Time at{};
    evidence::AnsweredLate answer;
  };

  void on_invoke(const evidence::Operation& event);
  void add_latency(const Open& open, const evidence::Operation& outcome);
  bool has_wait_in(Interval time) const;
  void add(Series& series, const Sent& request) const;
  void note_service(raft::Time at) { first_success_ = std::min(at, first_success_.value_or(at)); }
  void on_other_client(const evidence::Operation& event);
  std::vector<Interval> clear_times(const RequestClass& of, Interval within,
                                    raft::Duration grace) const;
  bool is_unended(const RequestClass& of, const std::vector<Outage>& outages,
                  Interval within) const;

  Classifier classifier_;
  bool is_precise_;
  StuckUntil stuck_until_;
  std::map<std::string, std::optional<Open>> open_;  // by client
  std::map<RequestClass, Series> series_;
  Latencies latencies_;
  raft::Time finishing_at_ = raft::Time::max();
  std::map<RequestClass, std::vector<TimedRequest>> failed_probes_;
  std::vector<LateAnswer> late_answers_;
  bool has_probes_ = false;
  std::map<RequestClass, std::vector<raft::Time>> served_probes_;
  std::vector<raft::NodeId> clients_at_;
  // The files of a run are read one after the other, so these come in any order.
  raft::Time first_leader_ = raft::Time::max();
  std::optional<raft::Time> first_success_;
  std::vector<raft::Time> early_faults_;  // their starts; sorted
  // Of the clients that are not measured, such as those of the finish.
  std::map<std::string, RequestClass> asked_by_others_;
  std::map<RequestClass, raft::Time> last_served_others_;

  // These are about all requests, with or without a class.
  std::size_t waiting_ = 0;
  raft::Time last_wait_ended_ = raft::Time::min();
  std::optional<raft::Time> idle_since_;
  std::vector<Interval> silences_;  // the long ones
  std::uint64_t invocations_ = 0;   // by the workload
  Interval workload_time_{};
};

}  // namespace replay
