// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/cluster/node_kind.h"

#include "node/server/exit_codes.h"
#include "node/server/settings_text.h"
#include "raft/random.h"

namespace cluster {
namespace {

// The nodes of a run refuse disks of another scenario or seed.
std::uint64_t cluster_id(const scenario::Scenario& scenario) {
  std::uint64_t id = raft::mix(scenario.seed);
  for (const char byte : scenario.name)
    id = raft::mix(id ^ static_cast<unsigned char>(byte));
  return id;
}

}  // namespace

node::ServerSettings server_settings(const scenario::Scenario& scenario, NodeId node,
                                     std::uint32_t incarnation) {
  const scenario::NodeSettings& settings = scenario::settings_of(scenario.cluster, node);
  node::ServerSettings server;
  server.raft = settings.raft;
  server.raft.self = node;
  server.raft.first_configuration = scenario::first_configuration(scenario.cluster);
  server.snapshot_threshold = settings.snapshot_threshold;
  server.max_sessions = scenario.cluster.max_sessions;
  server.incarnation = incarnation;
  server.cluster = cluster_id(scenario);
  // Each start of each node gets a different seed.
  server.seed = raft::mix(raft::mix(raft::mix(scenario.seed) ^ node.value) ^ incarnation);
  return server;
}

std::vector<std::string> node_command(const std::filesystem::path& binaries,
                                      const node::ServerSettings& settings,
                                      const Endpoints& endpoints,
                                      const evidence::RunFolder& folder) {
  return {binaries / "squall-node",
          "--node",
          node::node_name(settings.raft.self),
          "--incarnation",
          std::to_string(settings.incarnation),
          "--network",
          endpoints.network,
          "--control",
          endpoints.control,
          "--state",
          folder.node_state(settings.raft.self),
          "--log",
          folder.node_log(settings.raft.self),
          "--seed",
          std::to_string(settings.seed),
          "--cluster",
          std::to_string(settings.cluster),
          "--settings",
          node::settings_text(settings)};
}

std::vector<std::string> proxy_command(const std::filesystem::path& binaries,
                                       const scenario::Scenario& scenario,
                                       const Endpoints& endpoints,
                                       const evidence::RunFolder& folder) {
  std::vector<std::string> argv{binaries / "squall-proxy",
                                "--network",
                                endpoints.network,
                                "--control",
                                endpoints.control,
                                "--log",
                                folder.network_log(),
                                "--seed",
                                std::to_string(scenario.seed),
                                "--nodes",
                                std::to_string(scenario.cluster.nodes)};
  if (scenario.deliver_stale) argv.push_back("--deliver-stale");
  if (scenario.log_network == scenario::Scenario::LogNetwork::all) {
    argv.insert(argv.end(), {"--log-cap", std::to_string(proxy::kNoLogCap)});
  }
  return argv;
}

}  // namespace cluster
