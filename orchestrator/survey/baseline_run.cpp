// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/survey/baseline_run.h"

#include <algorithm>
#include <cstdlib>
#include <set>
#include <system_error>

#include <fmt/format.h>
#include <unistd.h>

#include "node/client/controls.h"
#include "node/client/probe.h"
#include "node/hosts/server/packets/capture.h"
#include "node/wire/tap/wire_tap.h"
#include "orchestrator/cluster/interrupts.h"
#include "orchestrator/engine/output/scratch_folder.h"
#include "orchestrator/engine/run_scenario.h"
#include "orchestrator/evidence/look_up.h"
#include "orchestrator/scenario/kinds/capabilities.h"
#include "orchestrator/scenario/reader.h"
#include "orchestrator/scenario/time_scale.h"
#include "raft/assert.h"

namespace engine {
namespace {

namespace decoders = node::decoders;

constexpr std::string_view kQuietHead = R"(
version: 1
name: survey
time_limit: 2m
checks: [no_crash]
finish: {converge: false}
steps:
)";
constexpr std::string_view kQuietWrites = R"(
  - put: {key: k1, value: one, may_fail: true, timeout: 2s}
  - put: {key: k2, value: two, may_fail: true, timeout: 2s}
  - put: {key: k1, value: three, may_fail: true, timeout: 2s}
)";
// A follower's replies may differ from the leader's, whether it refuses a request or passes it on.
constexpr std::string_view kWriteAtNode =
    "  - put: {{key: {}, value: four, at: n{}, retry: false, may_fail: true, timeout: 2s}}\n";
constexpr std::string_view kReadAtNode =
    "  - get: {{key: {}, at: n{}, retry: false, may_fail: true, timeout: 200ms}}\n";
// Messages wait for each other, so a server that sends batches shows one.
constexpr std::string_view kBacklog = R"(
  - {fault: delay, latency: 20ms, duration: 100ms, may_not_match: true}
  - put: {client: first, key: k4, value: nine, wait: false, may_fail: true, timeout: 2s}
  - sleep: 2ms
  - put: {client: second, key: k5, value: ten, wait: false, may_fail: true, timeout: 2s}
  - sleep: 2ms
  - put: {key: k6, value: eleven, may_fail: true, timeout: 2s}
)";
constexpr std::string_view kQuietEnd = R"(
  - sleep: 600ms
  - {fault: partition, isolate: leader, may_not_match: true}
  - sleep: 1500ms
)";
// The negative controls of a write and of a missing key: at once, and again when the leader may
// have noticed the cut.
constexpr std::string_view kQuietEndWithWrites = R"(
  - {{fault: partition, id: cut, isolate: leader}}
  - put: {{client: early, key: {0}, value: five, at: cut,
           wait: false, retry: false, may_fail: true}}
  - get: {{client: early_read, key: {1}, at: cut, wait: false, retry: false, may_fail: true}}
  - sleep: 600ms
  - put: {{client: late, key: {0}, value: six, at: cut, wait: false, retry: false, may_fail: true}}
  - get: {{client: late_read, key: {1}, at: cut, wait: false, retry: false, may_fail: true}}
  - sleep: 900ms
)";

// The follower that returns has a short log, so it gets no vote, and rejects the next leader's
// first append. It meets the other followers first, so that it asks them before it has caught up.
constexpr std::string_view kControls = R"(
  - sleep: 300ms
  - {fault: partition, id: behind, isolate: follower}
  - put: {key: k2, value: four, at: leader, may_fail: true, timeout: 2s}
  - put: {key: k3, value: five, at: leader, may_fail: true, timeout: 2s}
  - put: {key: k1, value: six, at: leader, may_fail: true, timeout: 2s}
  - sleep: 900ms
  - {fault: partition, id: apart, links: [[leader, behind], [behind, leader]]}
  - heal: behind
  - sleep: 400ms
  - {fault: partition, isolate: leader}
  - heal: apart
  - sleep: 1500ms
  - put: {key: k2, value: seven, may_fail: true, timeout: 2s}
  - put: {key: k3, value: eight, may_fail: true, timeout: 2s}
  - sleep: 600ms
)";

// A server may keep as many entries behind its snapshot as there are between two snapshots.
constexpr std::string_view kPastSnapshot = R"(
  - sleep: 300ms
  - {{id: behind, {}: {}}}
  - put: {{key: k2, times: {}, timeout: 4s}}
  - {}: behind
  - sleep: {}ms
  - put: {{key: k3, value: four, may_fail: true, timeout: 2s}}
  - sleep: 300ms
)";
constexpr unsigned kThresholdOfSurvey = 5;  // for a kind that lets a scenario set it

unsigned threshold_in_survey(const scenario::NodeKind& kind) {
  const unsigned fixed = kind.server().fixed.snapshot_threshold;
  return fixed > 0 ? fixed : kThresholdOfSurvey;
}

class TrafficRecorder final : public decoders::Decoder {
 public:
  TrafficRecorder(node::rpc::Traffic& traffic, node::rpc::Piece piece)
      : traffic_(traffic), piece_(std::move(piece)) {}

  void feed(decoders::Side from, std::string_view bytes, decoders::Decoded& /*out*/) override {
    piece_.from = from;
    traffic_.push_back(piece_);
    traffic_.back().bytes = bytes;
  }
  void close(decoders::Side from, decoders::Decoded& out) override { feed(from, {}, out); }

 private:
  node::rpc::Traffic& traffic_;
  node::rpc::Piece piece_;
};

bool opens_connection(const node::Packet& packet) {
  return packet.tcp && packet.tcp->has(node::Segment::kSyn) &&
         !packet.tcp->has(node::Segment::kAck);
}

node::Port port_called_by(const node::Packet& syn, const std::vector<node::Port>& ports) {
  const auto found = std::ranges::find_if(
      ports, [&syn](const node::Port& one) { return one.of(syn.dst) == syn.dst_port; });
  return found != ports.end() ? *found : node::Port(syn.dst_port);
}

void read_traffic(const evidence::RunFolder& folder, unsigned nodes, int first_byte,
                  std::vector<node::Port> ports, BaselineRun& run) {
  constexpr std::size_t kMaxBytesOfNode = 32 << 20;
  const auto capture_of = [&folder](raft::NodeId node) {
    return node::read_capture(folder.node_log(node).replace_extension("pcap"), kMaxBytesOfNode);
  };
  PortsOfNodes dialed;
  for (raft::NodeId self{1}; self.value <= nodes; ++self) {
    for (const std::string& bytes : capture_of(self)) {
      const std::optional<node::Packet> packet = node::parse_packet(bytes);
      if (packet && opens_connection(*packet) && !port_called_by(*packet, ports).is_per_node())
        dialed[packet->dst].insert(packet->dst_port);
    }
  }
  // If each node has one port on which only it was dialed, these have the same job.
  const std::vector<node::Port> unlisted = per_node_ports(dialed);
  ports.push_back(unlisted.size() == 1 && dialed.size() == nodes ? unlisted.front() : node::Port{});
  std::size_t connections = 0;
  for (raft::NodeId self{1}; self.value <= nodes; ++self) {
    std::map<node::Port, node::WireTap> taps;
    for (const std::string& bytes : capture_of(self)) {
      const std::optional<node::Packet> packet = node::parse_packet(bytes);
      if (!packet || !packet->tcp) continue;
      if (opens_connection(*packet)) {
        const node::Port port = port_called_by(*packet, ports);
        taps.try_emplace(port, self, port, [&, port, self](decoders::Link link) {
          return decoders::behind_preamble(
              first_byte, std::make_unique<TrafficRecorder>(
                              run.traffic[port], node::rpc::Piece{self, ++connections, link}));
        });
      }
      for (auto& [port, tap] : taps) {
        if (!tap.concerns(*packet)) continue;
        const auto news = tap.on_packet(*packet, node::tcp_data(*packet, bytes), {});
        if (!news.problem.empty()) run.problems.try_emplace(port, news.problem);
      }
    }
  }
  std::erase_if(run.traffic, [](const auto& entry) { return entry.second.empty(); });
}

void read_samples(const evidence::RunFolder& folder, BaselineRun& run) {
  using Sample = node::client::ReplyShapes::Sample;
  constexpr std::size_t kMaxSamplesOfNode = 100;
  const std::string mark = "driver: " + std::string(node::client::kSampleMark);
  std::vector<std::vector<Sample>> of_nodes;
  for (const raft::NodeId node : folder.logged_nodes()) {
    std::vector<Sample>& samples = of_nodes.emplace_back();
    std::set<std::string> seen;
    evidence::each_event<evidence::NodeEvent>(
        folder.root, evidence::file_of(node), [&](const evidence::NodeEvent& event) {
          const auto* printed = std::get_if<evidence::Printed>(&event.detail);
          if (printed == nullptr || printed->facts.type != node::LineType::driver_output)
            return true;
          const std::string& line = printed->full_text.empty() ? printed->text : printed->full_text;
          if (!line.starts_with(mark)) return true;
          const std::string word = line.substr(mark.size());
          if (word.empty()) {
            samples.clear();
            seen.clear();
          }
          if (Sample::is_whole(word) && seen.insert(word).second) samples.emplace_back(word);
          return samples.size() < kMaxSamplesOfNode;
        });
  }
  for (const Sample& sample : node::client::controlled(std::move(of_nodes))) {
    if (!std::ranges::contains(run.samples, sample.word())) run.samples.push_back(sample.word());
  }
}

NetworkUses read_network_uses(const evidence::RunFolder& folder) {
  NetworkUses uses;
  for (const raft::NodeId node : folder.logged_nodes()) {
    evidence::each_event<evidence::NodeEvent>(
        folder.root, evidence::file_of(node), [&](const evidence::NodeEvent& event) {
          const auto* printed = std::get_if<evidence::Printed>(&event.detail);
          if (printed != nullptr && printed->facts.is_of_host())
            uses[node].push_back(printed->facts);
          return true;
        });
  }
  return uses;
}

BaselineRun record(scenario::NodeKind kind, const std::string& steps, unsigned nodes,
                   unsigned time_scale, bool simulate, unsigned snapshot_threshold = 0) {
  const int first_byte = std::exchange(kind.as_server().spec.wire, {}).first_byte;
  const std::vector<node::Port> ports = kind.server().spec.layout.ports;
  // Without the wire, a follower that refuses clients is awaited for a third of this.
  if (!kind.server().serves_within)
    kind.as_server().serves_within = time_scale * std::chrono::seconds(4);
  if (kind.server().spec.has_client) {
    node::client::Config client = kind.server().client;
    client.survey_time_scale = time_scale;
    kind.as_server().set_client(std::move(client));
  }
  auto scenario = std::get<scenario::Scenario>(scenario::read_scenario(
      fmt::format("cluster: {{nodes: {}}}{}{}", nodes, kQuietHead, steps), "survey"));
  scenario = scenario::fitted_to_time_scale(scenario, time_scale);
  scenario.cluster.settings.kind = std::move(kind);
  if (snapshot_threshold > 0) scenario.cluster.settings.snapshot_threshold = snapshot_threshold;
  scenario.log_network = scenario::Scenario::LogNetwork::pcap;

  BaselineRun run;
  const auto read = [&](const evidence::RunFolder& folder) {
    read_traffic(folder, nodes, first_byte, ports, run);
    read_samples(folder, run);
  };
  const FinishedRun finished =
      run_for_survey(scenario, {.simulate = simulate, .run_again = ""}, read);
  run.exit_code = finished.exit_code;
  run.was_too_slow = finished.was_too_slow;
  return run;
}

}  // namespace

FinishedRun run_for_survey(const scenario::Scenario& scenario, ScenarioRunOptions options,
                           const std::function<void(const evidence::RunFolder&)>& read) {
  const cluster::Interrupts interrupts;  // defers signals until the folder is removed
  const ScratchFolder out("survey");
  options.out = out.path();
  options.is_brief = true;
  report::ConsoleLog silent({.prose = false, .redraw = ::isatty(STDERR_FILENO) == 1});
  options.on_step = [&](int step) {
    silent.show_progress(fmt::format("detecting the server's protocol: {}, {}", scenario.name,
                                     step == 0 ? "starting" : fmt::format("step {}", step)));
  };
  options.on_step(0);
  FinishedRun finished = run_scenario(scenario, options, silent);
  silent.erase_progress();
  if (read && finished.exit_code < kSignalled && !finished.folder.empty()) read({finished.folder});
  return finished;
}

ConnectivityDiagnosis diagnose_connectivity(const scenario::NodeKind& kind, unsigned nodes,
                                            int& exit_code) {
  auto scenario = std::get<scenario::Scenario>(
      scenario::read_scenario(std::string(kQuietHead) + "  - sleep: 300ms\n", "dials"));
  scenario = scenario::fitted_to_time_scale(scenario, kind.time_scale.value_or(5));
  scenario::NodeKind bare = kind;
  bare.operations = bare.evidence = bare.serves = {};
  bare.as_server().spec.has_client = false;
  node::ServerSpec& spec = bare.as_server().spec;
  spec.driver = spec.formed = spec.after_start = {};
  spec.initiate = {};
  spec.wire = {};
  spec.tells_leader = spec.tells_terms = false;
  spec.processes.back().ready_port = {};  // it may be the wrong one
  spec.watches_dials = true;
  scenario.cluster.settings.kind = std::move(bare);
  scenario.cluster.nodes = nodes;
  NetworkUses uses;
  exit_code = run_for_survey(scenario, {.run_again = ""}, [&](const auto& folder) {
                uses = read_network_uses(folder);
              }).exit_code;
  return connectivity_in(uses, kind, nodes);
}

BaselineRun run_quietly(scenario::NodeKind kind, unsigned nodes, unsigned time_scale,
                        bool simulate) {
  std::string steps(kind.takes_requests() ? kQuietWrites : "");
  if (kind.takes_requests() && kind.server().spec.wire.uses_rpc()) steps += kBacklog;
  if (kind.server().spec.has_client) {
    for (unsigned node = 1; node <= std::min(nodes, 2U); ++node)
      steps += fmt::format(fmt::runtime(kWriteAtNode), "k3", node);
    // A founder that is still alone may answer otherwise.
    if (kind.server().spec.starts == node::Starts::joining) {
      steps += "  - sleep: 600ms\n";
      for (unsigned node = 1; node <= nodes; ++node)
        steps += fmt::format(fmt::runtime(kWriteAtNode), node::client::kProbeKey, node);
    }
    steps += "  - sleep: 600ms\n";
    for (unsigned node = 1; node <= std::min(nodes, 2U); ++node)
      steps += fmt::format(fmt::runtime(kReadAtNode), node::client::kSettledKey, node);
    steps += fmt::format(fmt::runtime(kQuietEndWithWrites), node::client::kControlKey,
                         node::client::kWrittenKey);
  } else {
    steps += kQuietEnd;
  }
  return record(std::move(kind), steps, nodes, time_scale, simulate);
}

BaselineRun run_controls(scenario::NodeKind kind, unsigned nodes, unsigned time_scale,
                         bool simulate, unsigned more_writes) {
  std::string steps(kQuietWrites);
  if (more_writes > 0)
    steps += fmt::format("  - put: {{key: k2, times: {}, timeout: 2s}}\n", more_writes);
  return record(std::move(kind), steps + std::string(kControls), nodes, time_scale, simulate);
}

bool can_provoke_snapshot(const scenario::NodeKind& kind) {
  constexpr unsigned kLargestThreshold = 100;
  return kind.takes_requests() && has(kind, scenario::can::kSnapshots) &&
         threshold_in_survey(kind) <= kLargestThreshold;
}

BaselineRun run_past_snapshot(scenario::NodeKind kind, unsigned nodes, unsigned time_scale,
                              bool simulate, bool after_failover) {
  RAFT_ASSERT(can_provoke_snapshot(kind));
  const unsigned threshold = threshold_in_survey(kind);
  constexpr std::chrono::minutes kLongestWait{1};  // within the time limit of a survey
  const auto to_catch_up = std::chrono::ceil<std::chrono::milliseconds>(
      std::chrono::seconds(1) +
      std::min<raft::Duration>(kind.server().promises.recovers_within / time_scale, kLongestWait));
  const std::string steps =
      std::string(kQuietWrites) +
      fmt::format(fmt::runtime(kPastSnapshot),
                  kind.persists ? "fault: kill, target" : "fault: partition, isolate",
                  after_failover ? "leader" : "follower", (after_failover ? 3 : 2) * threshold + 2,
                  kind.persists ? "restart" : "heal", to_catch_up.count());
  return record(std::move(kind), steps, nodes, time_scale, simulate, threshold);
}

}  // namespace engine
