// SPDX-License-Identifier: Apache-2.0
// A server or a Maelstrom program as a node of the simulator. Its host is the one of a real run,
// but lives in this process. A step hands the input to the host, runs the threads of the programs
// until all wait, and returns the host's output for their packets and lines.
#pragma once

#include <exception>
#include <memory>
#include <optional>

#include "orchestrator/cluster/node_kind.h"
#include "orchestrator/cluster/scheduled/scheduled_site.h"

namespace cluster {

// The latencies of a run with such nodes. The seed chooses them, since a bug may need a slow link
// or a fast disk.
struct DrawnLatencies {
  explicit DrawnLatencies(std::uint64_t seed);

  raft::Duration link{};  // the longest; the shortest is a third of it
  raft::Duration sync{};
};

std::unique_ptr<supervisor::SerialSupervisor> serial_supervisor_for(
    const scenario::Scenario& scenario, const evidence::RunFolder& folder, NodeId node);

// The functions throw HarnessError, and the host's exceptions.
class ScheduledNode final : public node::Node {
 public:
  ScheduledNode(supervisor::SerialSupervisor& supervisor, ForkServers& fork_servers,
                const scenario::Scenario& scenario, const node::ServerSettings& settings,
                const evidence::RunFolder& folder);

  node::Output& start(node::Instant now) override;
  node::Output& step(node::Instant now, node::Input&& input) override;
  // The last step of a server that is killed: see node/hosts/kill_order.h.
  node::Output& kill(node::Instant now);

  // The programs get SIGKILL unless they end within this time after the next Stop.
  void limit_stop(raft::Duration limit) { stop_limit_ = std::min(stop_limit_, limit); }
  // The time in which they did not stop.
  std::optional<raft::Duration> killed_after() const { return killed_after_; }

  const Sandbox& sandbox() const { return site_.sandbox(); }
  // The next step looks at all descriptors, as if the host had used them.
  void expect_input() { has_host_acted_ = may_be_readable_ = true; }

  // What the next step would throw.
  std::exception_ptr failure() const { return failure_; }

 private:
  template <class Work>
  void defer_failure_of(const Work& work);
  void step_host(node::Instant now, node::Input&& input);
  void take(node::Output& output);
  void attend_host(node::Instant now);
  void run_programs(node::Instant now);
  node::Output& finish_step(node::Instant now, bool has_input);

  supervisor::SerialSupervisor& supervisor_;
  ScheduledSite site_;
  PlainPaths paths_;
  std::unique_ptr<node::Node> host_;
  node::Output out_;
  std::optional<raft::Time> host_wake_at_;
  bool has_host_acted_ = true;   // since the programs last ran
  bool may_be_readable_ = true;  // the host's descriptor
  std::exception_ptr failure_;   // of the host or the supervisor
  raft::Duration stop_limit_;
  std::optional<raft::Time> stop_asked_at_;
  std::optional<raft::Duration> killed_after_;
};

}  // namespace cluster
