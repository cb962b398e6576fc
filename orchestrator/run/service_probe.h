// SPDX-License-Identifier: Apache-2.0
// Gives replay/service.h the evidence that the history lacks, for kinds that are judged by their
// answers alone. It logs the answers that came too late for their clients. And when nothing has
// succeeded for a while, it sends a probe to each node that the workload has not asked lately.
// Probes have their own keys and client, and are not part of the history. Under a limit on outages,
// each node to which clients are tied also has rounds of its own.
//
// Writes and reads are probed separately. With a period of 1 s:
//
//   0.00  a write succeeds
//   1.00  none has since: the first round of probes
//   1.25  no node has served it: the round is logged as failed, and the next one begins
//   1.30  a probe succeeds, which is logged too
//   1.55  no write since: a round at once, because an outage often has a second part
//   3.25  two periods after the failed round, probes wait for a whole period again
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "node/protocol/protocol.h"

namespace run {

class RunContext;

class ServiceProbe {
 public:
  explicit ServiceProbe(RunContext& run);

  // Probes are sent only while the steps run.
  void set_active(bool is_active);
  void on_request(raft::NodeId node, const node::ClientRequest& request);
  void on_reply(raft::NodeId node, const node::ClientReply& reply, bool has_ended_operation);

  void run_due();
  std::optional<raft::Time> wake_at() const;

 private:
  // The writes, or the reads.
  struct Requests {
    bool reads = false;
    raft::NodeId at{};                   // 0: at any node
    std::optional<node::OpKind> kind{};  // that the workload has used last
    raft::Time last_success{};
    std::map<std::string, raft::Time> next_late_line{};  // by `queue_class`: one line a second
    raft::Time fast_until{};  // after a failed round, the next outage may be near
    std::map<raft::NodeId, raft::Time> asked{};  // by the workload, since the last success
    std::optional<raft::Time> open_round{};      // its beginning, while no node has served it
  };
  struct Sent {
    bool reads = false;
    raft::Time at{};
    node::OpKind kind{};
    std::string queue_class{};  // empty for other requests
    bool is_for_tied = false;   // a probe in the round of one node
  };

  std::optional<raft::Time> due_at(const Requests& requests) const;
  bool needs_probe(raft::NodeId node, const Requests& requests) const;
  Requests* tied_to(raft::NodeId node, bool reads);
  void on_served_tied(raft::NodeId node, bool is_probe, const Sent& sent);
  void begin_round(Requests& requests);
  void on_served(raft::NodeId node, const std::string& client, const Sent& sent, bool is_late);

  RunContext& run_;
  const bool can_read_;
  const bool can_probe_;
  const raft::Duration period_;
  bool is_active_ = false;
  Requests writes_{.reads = false};
  Requests reads_{.reads = true};
  std::vector<Requests> tied_;
  std::map<std::pair<std::uint64_t, std::string>, Sent> open_;  // by number and client
  std::uint64_t probes_ = 0;
};

}  // namespace run
