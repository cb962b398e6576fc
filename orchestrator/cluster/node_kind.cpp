// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/cluster/node_kind.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "node/hosts/program/own_exit.h"
#include "node/server/exit_codes.h"
#include "node/server/settings_text.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "proxy/edge/arguments.h"
#include "proxy/network_log.h"
#include "proxy/wire/strings.h"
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

node::ServerSpec spec_of(const scenario::ClusterSpec& cluster, const evidence::RunFolder& run,
                         NodeId self, bool keeps_packets, PlainPaths* paths) {
  const auto plain = [paths](const std::filesystem::path& folder) {
    return paths != nullptr ? paths->to(folder) : folder;
  };
  const scenario::NodeKind& kind = scenario::kind_of(scenario::settings_of(cluster, self));
  node::ServerSpec spec = kind.server().spec;
  spec.has_tests = cluster.node_settings.contains(node::kClientHost);
  spec.has_template = scenario::kind_of(scenario::settings_of(cluster, node::kClientHost))
                          .server()
                          .spec.has_template;
  // A kind that lists assertions has chosen those that count.
  if (std::ranges::any_of(spec.forbidden, &node::ForbiddenOutput::is_assertion))
    spec.has_template = false;
  if (spec.has_template)
    spec.forbidden.push_back({std::string(node::ForbiddenOutput::kAnyAssertion), true});
  spec.processes.front().command = kind.command;
  spec.here = plain(kind.folder);
  for (const std::filesystem::path& folder : scenario::extra_program_folders())
    spec.path += (spec.path.empty() ? "" : ":") + plain(folder).string();
  spec.nodes_folder = run.node_log(self).parent_path();
  if (keeps_packets) spec.pcap = run.node_log(self).replace_extension("pcap");
  spec.sync_counter = run.node_syncs(self);
  return spec;
}

bool is_plain(const scenario::NodeKind& kind) {
  return kind.evidence.empty() && kind.settings.empty();
}

std::vector<std::string> words_of_kind(const scenario::NodeKind& kind) {
  return kind.library().path.empty() ? kind.command : std::vector{kind.library().path};
}

void fill_in(std::vector<std::string>& argv, const scenario::ClusterSpec& cluster,
             const node::ServerSettings& settings, const std::filesystem::path& binaries,
             const Endpoints& endpoints, const evidence::RunFolder& folder) {
  const NodeId self = settings.raft.self;
  const scenario::NodeKind& kind = scenario::kind_of(scenario::settings_of(cluster, self));
  const auto name_of = [&kind](NodeId id) {
    return 'n' + std::to_string(id.value - 1 + kind.program().names_from);
  };
  std::string peers;
  for (NodeId peer{1}; peer.value <= cluster.nodes; ++peer) {
    if (peer != self) peers += (peers.empty() ? "" : ",") + name_of(peer);
  }
  const std::pair<std::string_view, std::string> placeholders[] = {
      {"{bin}", binaries},
      {"{here}", kind.folder},
      {"{name}", name_of(self)},
      {"{peers}", peers},
      {"{incarnation}", std::to_string(settings.incarnation)},
      {"{network}", endpoints.network},
      {"{control}", endpoints.control},
      {"{state}", folder.node_state(self)},
      {"{log}", folder.node_log(self)},
      {"{seed}", std::to_string(settings.seed)},
      {"{cluster}", std::to_string(settings.cluster)},
      {"{settings}", node::settings_text(settings)}};
  for (std::string& word : argv) {
    for (const auto& [name, value] : placeholders)
      word = squall::replaced(std::move(word), name, value);
  }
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

std::uint64_t disk_seed(const scenario::Scenario& scenario, NodeId node) {
  return server_settings(scenario, node, 0).seed;  // no process has this incarnation
}

node::DiskExcuse excuse_for(const scenario::NodeKind& kind, int exit_code,
                            const std::function<node::DiskExcuse(bool copes)>& of_disk) {
  const bool is_own = kind == scenario::default_kind();
  if (is_own && exit_code != node::kCannotRun && exit_code != node::kDamagedState)
    return node::DiskExcuse::none;
  return of_disk(is_own);
}

bool use_own_exit(const std::filesystem::path& state, std::optional<Time> killed_after,
                  Time stop_timeout, NodeExited& exited) {
  const auto own = node::take_own_exit(state);
  if (!own || exited.exit_code != (exited.expected ? node::kStopped : node::kKindCrashed))
    return false;
  exited.in_livelock = own->in_livelock;
  if (exited.in_livelock) return false;
  exited.exit_code = own->exit_code;
  exited.signal = own->signal;
  exited.reason = own->reason;
  exited.identity = own->identity;
  exited.crashed = !exited.expected;
  if (exited.crashed) return false;
  exited.crashed = own->has_panicked;
  if (own->is_crash() || !killed_after) return own->is_crash();
  const auto waited = std::chrono::round<std::chrono::milliseconds>(*killed_after);
  exited.hung = waited >= stop_timeout;
  exited.reason = fmt::format("squall sent SIGKILL to the processes that still ran {} after {}",
                              scenario::duration_text(waited),
                              exited.hung ? "SIGTERM" : "SIGTERM, because the run was over");
  return false;
}

std::string environment_failure(const scenario::NodeKind& kind, const NodeExited& exited) {
  const std::string name = node::node_name(exited.node);
  // The host's exit code would pass for that of the program, which the reason has.
  if (kind.has_own_processes() && exited.exit_code == node::kCannotRun)
    return fmt::format("{}: {}", name, exited.reason);
  return fmt::format("{} ({}): {}", name, evidence::how_ended(exited.exit_code, exited.signal),
                     exited.reason);
}

node::Launch launch_of(const scenario::ClusterSpec& cluster, const node::ServerSettings& settings,
                       const evidence::RunFolder& folder, bool keeps_packets, PlainPaths* paths) {
  const NodeId self = settings.raft.self;
  const scenario::NodeKind& kind = scenario::kind_of(scenario::settings_of(cluster, self));
  node::Launch how{kind.speaks, words_of_kind(kind), cluster.nodes};
  if (!kind.has_own_processes()) return how;
  how.folder = folder.node_state(self) / node::kWorkFolder;
  how.inherits = kind.process().inherits;
  if (kind.speaks.is_binary()) {
    how.words = {node::encode_server_spec(spec_of(cluster, folder, self, keeps_packets, paths))};
    return how;
  }
  how.steps_in_lockstep = kind.program().lockstep;
  if (how.steps_in_lockstep && !kind.program().lockstep_command.empty())
    how.words = kind.program().lockstep_command;
  fill_in(how.words, cluster, settings, {}, {}, folder);
  how.names_from = kind.program().names_from;
  how.plain = is_plain(kind);
  how.hears_losses = kind.program().hears_losses;
  how.error_file = folder.node_log(self).replace_extension("stderr");
  return how;
}

node::Launch launch_of_clerks(const scenario::ClusterSpec& cluster,
                              const node::ServerSettings& settings,
                              const evidence::RunFolder& folder) {
  node::Launch how = launch_of(cluster, settings, folder);
  how.words = scenario::kind_of(cluster.settings).program().clerks;
  fill_in(how.words, cluster, settings, {}, {}, folder);
  how.steps_in_lockstep = true;
  how.folder = folder.clerks() / node::kWorkFolder;
  how.error_file = folder.clerks().replace_extension("stderr");
  return how;
}

std::vector<std::string> node_command(const std::filesystem::path& binaries,
                                      const scenario::ClusterSpec& cluster,
                                      const node::ServerSettings& settings,
                                      const Endpoints& endpoints, const evidence::RunFolder& folder,
                                      bool keeps_packets, PlainPaths* paths) {
  const NodeId self = settings.raft.self;
  const scenario::NodeKind& kind = scenario::kind_of(scenario::settings_of(cluster, self));
  std::vector<std::string> argv = kind.command;
  if (kind.speaks.is_hosted()) {
    argv = scenario::default_kind().command;
    std::ranges::replace(argv, std::string("{name}"), node::node_name(self));  // as squall calls it
    argv.insert(argv.end(), {"--speaks", std::string(kind.speaks.name), "--nodes",
                             std::to_string(cluster.nodes)});
    if (kind.program().names_from == 0) argv.insert(argv.end(), {"--names-from", "0"});
    if (is_plain(kind)) argv.emplace_back("--plain");
    if (kind.speaks.is_program() && kind.speaks.has_texts) argv.emplace_back("--texts");
    if (kind.program().hears_losses) argv.emplace_back("--hears-losses");
    if (!kind.process().inherits.empty())
      argv.insert(argv.end(),
                  {"--inherits", fmt::format("{}", fmt::join(kind.process().inherits, ","))});
    argv.emplace_back("--");
    const std::vector<std::string> words = words_of_kind(kind);
    if (!kind.speaks.is_binary()) argv.insert(argv.end(), words.begin(), words.end());
  }
  const bool needs_plain_paths = kind.speaks.is_binary() && paths != nullptr;
  fill_in(argv, cluster, settings, binaries, endpoints,
          needs_plain_paths ? evidence::RunFolder{paths->to(folder.root)} : folder);
  // The host fills in the placeholders of a server.
  if (kind.speaks.is_binary()) {
    argv.push_back(node::encode_server_spec(spec_of(cluster, folder, self, keeps_packets, paths)));
    return proxy::split_long_arguments(argv);
  }
  return argv;
}

std::uint64_t network_log_cap(const scenario::Scenario& scenario) {
  if (scenario.log_network == scenario::Scenario::LogNetwork::all) return proxy::kNoLogCap;
  // The sums per link say more than packets do.
  return scenario::kind_of(scenario.cluster.settings).speaks.sends_packets ? 0 : proxy::kLogCap;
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
  if (scenario::kind_of(scenario.cluster.settings).program().hears_losses)
    argv.emplace_back("--tell-losses");
  if (const std::uint64_t cap = network_log_cap(scenario); cap != proxy::kLogCap)
    argv.insert(argv.end(), {"--log-cap", std::to_string(cap)});
  return argv;
}

}  // namespace cluster
