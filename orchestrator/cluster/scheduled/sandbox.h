// SPDX-License-Identifier: Apache-2.0
// The namespaces of one simulated node, for one of its starts. Its programs see the same network,
// PIDs, paths and addresses in each run, wherever the run's folder is.
#pragma once

#include <chrono>
#include <filesystem>
#include <list>
#include <string>
#include <vector>

#include <sys/types.h>

#include "node/hosts/server/lifecycle/private_dirs.h"
#include "node/hosts/site.h"
#include "node/process/machine_lacks.h"
#include "orchestrator/cluster/scheduled/light_process.h"
#include "orchestrator/supervisor/serial/serial_supervisor.h"

namespace cluster {

// Where the programs find the folder with the state folders of the nodes.
inline constexpr const char* kNodesInSandbox = "/dev/shm/squall/nodes";

std::vector<std::string> deterministic_environment(const node::ChildPlan& child);
// In a new child: its own process group, default signals and fixed addresses. Sets errno if it
// fails.
bool prepare_deterministic_exec() noexcept;

// What a sandbox needs beyond the namespaces of a real run. The first call tries it in a child.
const node::MissingRequirements& sandbox_lacks();

// The functions throw HarnessError.
class Sandbox {
 public:
  struct Plan {
    raft::NodeId node{};
    std::uint64_t nodes = 0;
    std::filesystem::path state{};  // absolute
    bool has_network = false;       // otherwise only a loopback device
    std::uint32_t incarnation = 1;
    node::PrivateDirs private_dirs{};
    node::HostAliases aliases{};
    node::NodeLayout layout{};
  };

  explicit Sandbox(const Plan& plan);
  // Kills all processes in it. Precondition: those of spawn() have been reaped.
  ~Sandbox();
  Sandbox(const Sandbox&) = delete;

  // Starts a child of this process in the sandbox. The paths of `plan` are those in there.
  pid_t spawn(const node::ChildPlan& plan, const supervisor::SerialSupervisor::Enter& enter) const;
  // For a child of this process, after its fork. Only its own children get PIDs of the sandbox.
  bool enter_namespaces() const noexcept;
  // What another program needs to do the same.
  struct Entry {
    int pidfd = -1;
    int namespaces = 0;
    int root = -1;
  };
  Entry entry() const { return {pidfd_.get(), namespaces_, root_.get()}; }

  // New TCP sockets in its network, which do not block.
  std::vector<proxy::Descriptor> tcp_sockets(std::size_t count) const;
  // At the far end of the node's device.
  proxy::Descriptor packet_socket() const;
  // Its sysctl tcp_timestamps, open for writing. None if /proc/sys is read-only.
  proxy::Descriptor timestamps_setting() const;
  // Its folder in /proc shows the node's network.
  pid_t first_process() const { return first_; }
  // Empty if the nodes' names are in /etc/hosts.
  const std::string& why_no_host_names() const { return why_no_host_names_; }

  std::uint32_t ip() const { return ip_; }
  // Whether a timer of the kernel's TCP, which runs in real time, may have fired by now.
  bool has_outlived_timers() const;

 private:
  std::uint32_t ip_ = 0;
  void end();
  proxy::Descriptor fetch(int fd, const char* name) const;

  mutable std::list<LightProcess> processes_;
  pid_t first_ = 0;  // init: it only adopts orphans
  proxy::Descriptor pidfd_;
  proxy::Descriptor root_;
  int namespaces_ = 0;   // CLONE_NEW*
  int socket_ = -1;      // in the first process
  int timestamps_ = -1;  // there too
  std::string why_no_host_names_;
  std::chrono::steady_clock::time_point made_at_ = std::chrono::steady_clock::now();
};

}  // namespace cluster
