// SPDX-License-Identifier: Apache-2.0
// What the condition `errors` counts: the workload's operations that a real client would report as
// failed, and the replies with an error.
//
// A real client tries each of its nodes once, and passes over one whose port is closed. squall's
// clients go on, so an operation with more attempts has failed, even if it is open or succeeds.
// Only the attempts since the first service count:
//
//   attempts  n1 n2 n3 n1 n2 | n3 ok      no error
//   attempts           n1 n2 | n3 n1 n2 n3 ...      an error, although it is still open
//                  first service
#pragma once

#include <deque>
#include <map>
#include <string>
#include <vector>

#include "orchestrator/run/clients/client_output.h"
#include "orchestrator/run/view.h"
#include "orchestrator/scenario/scenario.h"

namespace run {

class FailedOperations {
 public:
  // Keeps nothing if the scenario does not count errors, so that a long run does not grow.
  explicit FailedOperations(const scenario::Scenario& scenario);

  bool is_needed() const { return is_needed_; }
  void set_needed() { is_needed_ = true; }
  // Only of the workload's clients.
  void on_history(const evidence::Operation& event, const ClusterView& view);
  void on_request(const Request& request, const ClusterView& view, raft::Time now);
  // Of any client.
  void on_error_reply(node::ClientError error, raft::Time now);

  struct Count {
    std::uint64_t failed = 0;
    std::uint64_t undecided = 0;   // open, and an attempt has had no answer in time
    std::uint64_t operations = 0;  // all that have made an attempt
    std::string examples{};        // "c1.4, a put of k2 at 1.2 s: 7 attempts so far; ..."
  };
  // `start` is that of the run, for the examples.
  Count since(raft::Time from, raft::Time now, raft::Time start) const;
  std::uint64_t replies_since(node::ClientError error, raft::Time from) const;

 private:
  struct Tried {
    evidence::Operation event;        // its invocation, with the phase and the error of its end
    std::deque<raft::Time> latest{};  // attempts: one more than a real client would make
    std::uint64_t attempts = 0;
    bool is_abandoned = false;
    bool asked_absent_node = false;  // in its last attempt
    bool has_failed = false;
  };

  bool is_error(const Tried& one, raft::Time from) const;

  bool is_needed_;
  bool may_change_node_ = false;
  std::size_t max_attempts_ = 1;
  raft::Duration request_timeout_{};
  std::map<std::string, Tried> open_;  // by client
  std::vector<Tried> errors_;          // that have ended, and count from some time on
  std::vector<raft::Time> ends_;       // of all operations
  std::map<node::ClientError, std::vector<raft::Time>> replies_;
};

}  // namespace run
