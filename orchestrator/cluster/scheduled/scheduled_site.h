// SPDX-License-Identifier: Apache-2.0
// The site of a host in the simulator: its programs run in a sandbox, under the node's supervisor.
#pragma once

#include <filesystem>

#include "node/hosts/server/lifecycle/listeners.h"
#include "node/hosts/site.h"
#include "orchestrator/cluster/scheduled/fork_server.h"
#include "orchestrator/cluster/scheduled/sandbox.h"

namespace cluster {

class ScheduledSite final : public node::Site {
 public:
  // `output` is the file for the node's stderr.
  ScheduledSite(supervisor::SerialSupervisor& supervisor, ForkServers& fork_servers,
                const Sandbox::Plan& plan, const std::filesystem::path& output);
  ~ScheduledSite() override { supervisor_.halt(); }
  ScheduledSite(const ScheduledSite&) = delete;

  bool is_in_virtual_time() const override { return true; }
  std::unique_ptr<node::Child> start(const node::ChildPlan& plan) override;
  void kill_programs() override;
  std::string as_seen(std::string text) const override;
  void print(std::string_view bytes) override;
  void sync(const std::filesystem::path& folder) override;
  proxy::Descriptor enter_network(raft::NodeId self, const node::NetworkPlan& plan) override;
  std::string enter_names(const node::HostNames& names, const node::AddressBook& book,
                          const std::filesystem::path& file) override;
  std::vector<node::Listener> listeners() const override;
  std::unique_ptr<node::client::Sockets> client_sockets(const Watch& watch) override;

  const Sandbox& sandbox() const { return sandbox_; }

 private:
  std::optional<pid_t> fork_preloaded(const node::ChildPlan& plan, const node::ChildPlan& inside);

  supervisor::SerialSupervisor& supervisor_;
  ForkServers& fork_servers_;
  const std::string nodes_folder_;
  proxy::AppendFile output_;
  Sandbox sandbox_;
  mutable std::vector<node::Listener> listeners_;
  mutable std::uint64_t listener_changes_ = 0;  // when they were read
};

}  // namespace cluster
