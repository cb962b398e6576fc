// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/kinds/quiet_run.h"

#include <cstdlib>
#include <system_error>

#include "node/hosts/binary/decoding/wire_tap.h"
#include "node/hosts/binary/packets/capture.h"
#include "orchestrator/cluster/interrupts.h"
#include "orchestrator/engine/run_scenario.h"
#include "orchestrator/scenario/reader.h"
#include "orchestrator/scenario/time_scale.h"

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
constexpr std::string_view kQuietEnd = R"(
  - sleep: 600ms
  - {fault: partition, isolate: leader, may_not_match: true}
  - sleep: 1500ms
)";

class Recorder final : public decoders::Decoder {
 public:
  Recorder(node::rpc::Traffic& traffic, node::rpc::Piece piece)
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

void read_traffic(const evidence::RunFolder& folder, unsigned nodes, int first_byte,
                  QuietRun& run) {
  constexpr std::size_t kMaxBytesOfNode = 32 << 20;
  std::size_t connections = 0;
  for (raft::NodeId self{1}; self.value <= nodes; ++self) {
    std::map<std::uint16_t, node::WireTap> taps;
    const std::string file = folder.node_log(self).replace_extension("pcap");
    for (const std::string& bytes : node::read_capture(file, kMaxBytesOfNode)) {
      const std::optional<node::Packet> packet = node::parse_packet(bytes);
      if (!packet || !packet->tcp) continue;
      if (packet->tcp->has(node::Segment::kSyn) && !packet->tcp->has(node::Segment::kAck)) {
        const std::uint16_t port = packet->dst_port;
        taps.try_emplace(port, self, port, [&, port, self](decoders::Link link) {
          return decoders::behind_preamble(
              first_byte, std::make_unique<Recorder>(run.traffic[port],
                                                     node::rpc::Piece{self, ++connections, link}));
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

}  // namespace

QuietRun run_quietly(scenario::NodeKind kind, unsigned nodes, unsigned time_scale, bool simulate) {
  const int first_byte = std::exchange(kind.as_server().spec.wire, {}).first_byte;
  // Without the wire, a follower that refuses clients is awaited for a third of this.
  if (!kind.server().serves_within)
    kind.as_server().serves_within = time_scale * std::chrono::seconds(4);
  const std::string text = std::string(kQuietHead) +
                           std::string(kind.takes_requests() ? kQuietWrites : "") +
                           std::string(kQuietEnd);
  auto scenario = std::get<scenario::Scenario>(scenario::read_scenario(text, "survey"));
  scenario = scenario::fitted_to_time_scale(scenario, time_scale);
  scenario.cluster.settings.kind = std::move(kind);
  scenario.cluster.nodes = nodes;
  scenario.log_network = scenario::Scenario::LogNetwork::pcap;

  const cluster::Interrupts interrupts;  // defers signals until the folder is removed
  std::string out = std::filesystem::temp_directory_path() / "squall-survey-XXXXXX";
  if (::mkdtemp(out.data()) == nullptr)
    throw std::system_error(errno, std::generic_category(), out);
  report::ConsoleLog silent({.prose = false});
  const FinishedRun finished =
      run_scenario(scenario, {.simulate = simulate, .out = out, .run_again = ""}, silent);
  QuietRun run{finished.exit_code};
  if (run.exit_code < kSignalled && !finished.folder.empty())
    read_traffic({finished.folder}, nodes, first_byte, run);
  std::error_code ignored;
  std::filesystem::remove_all(out, ignored);
  return run;
}

}  // namespace engine
