// SPDX-License-Identifier: Apache-2.0
// How the nodes of a scenario are started, whatever their kind.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "node/hosts/launch.h"
#include "orchestrator/cluster/cluster.h"
#include "orchestrator/cluster/plain_paths.h"
#include "orchestrator/scenario/kinds/kind.h"
#include "orchestrator/scenario/scenario.h"

namespace cluster {

// The settings of one start of a node, for both clusters.
node::ServerSettings server_settings(const scenario::Scenario& scenario, NodeId node,
                                     std::uint32_t incarnation);

std::uint64_t disk_seed(const scenario::Scenario& scenario, NodeId node);

// Why the disk excuses this end of a process. squall's own node must name a failing disk by its
// exit code, and must cope with failed syncs. Other programs end in many ways, also by a signal.
node::DiskExcuse excuse_for(const scenario::NodeKind& kind, int exit_code,
                            const std::function<node::DiskExcuse(bool copes)>& of_disk);

// When the run is over, nothing depends on the way in which a server stops. Some wait for many
// seconds to hand over the leadership to peers that are stopping too.
inline constexpr Time kLastStopTimeout = std::chrono::seconds(2);

// Replaces the end of a host by that of its server or program, if that has crashed or was stopped.
// `killed_after` is the time in which it did not stop. Returns whether it has crashed while it was
// being stopped.
bool use_own_exit(const std::filesystem::path& state, std::optional<Time> killed_after,
                  Time stop_timeout, NodeExited& exited);

// The harness error of a node that its environment has ended.
std::string environment_failure(const scenario::NodeKind& kind, const NodeExited& exited);

struct Endpoints {
  std::string network;  // of the proxy, for messages between nodes
  std::string control;  // of the orchestrator
};

// For the simulator.
node::Launch launch_of(const scenario::ClusterSpec& cluster, const node::ServerSettings& settings,
                       const evidence::RunFolder& folder, bool keeps_packets = false,
                       PlainPaths* paths = nullptr);
// The program of the kind's own clerks.
node::Launch launch_of_clerks(const scenario::ClusterSpec& cluster,
                              const node::ServerSettings& settings,
                              const evidence::RunFolder& folder);
// The command line of a node. squall-node, in the folder `binaries`, hosts libraries and Maelstrom
// programs. A server gets its folders from `paths`, if given.
std::vector<std::string> node_command(const std::filesystem::path& binaries,
                                      const scenario::ClusterSpec& cluster,
                                      const node::ServerSettings& settings,
                                      const Endpoints& endpoints, const evidence::RunFolder& folder,
                                      bool keeps_packets = false, PlainPaths* paths = nullptr);
// The most bytes of lines about messages without a fault, in both clusters.
std::uint64_t network_log_cap(const scenario::Scenario& scenario);
// The command line of the squall-proxy.
std::vector<std::string> proxy_command(const std::filesystem::path& binaries,
                                       const scenario::Scenario& scenario,
                                       const Endpoints& endpoints,
                                       const evidence::RunFolder& folder);

}  // namespace cluster
