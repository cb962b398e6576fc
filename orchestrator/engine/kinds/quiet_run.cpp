// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/kinds/quiet_run.h"

#include <cstdlib>
#include <set>
#include <system_error>

#include <fmt/format.h>

#include "node/client/probe.h"
#include "node/hosts/binary/decoding/wire_tap.h"
#include "node/hosts/binary/packets/capture.h"
#include "orchestrator/cluster/interrupts.h"
#include "orchestrator/engine/run_scenario.h"
#include "orchestrator/evidence/look_up.h"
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
// A follower's replies may differ from the leader's, whether it refuses a request or passes it on.
constexpr std::string_view kWriteAtNode =
    "  - put: {{key: k3, value: four, at: n{}, retry: false, may_fail: true, timeout: 2s}}\n";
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

void read_samples(const evidence::RunFolder& folder, QuietRun& run) {
  constexpr std::size_t kMaxSamples = 200;
  const std::string mark = "driver: " + std::string(node::client::kSampleMark);
  std::set<std::string> shapes;
  for (const raft::NodeId node : folder.logged_nodes()) {
    evidence::each_event<evidence::NodeEvent>(
        folder.root, evidence::file_of(node), [&](const evidence::NodeEvent& event) {
          const auto* printed = std::get_if<evidence::Printed>(&event.detail);
          if (printed == nullptr || printed->facts.type != node::LineType::driver_output)
            return true;
          const std::string& line = printed->full_text.empty() ? printed->text : printed->full_text;
          if (!line.starts_with(mark)) return true;
          const std::string word = line.substr(mark.size());
          if (node::client::ReplyShapes::Sample::is_whole(word) && shapes.insert(word).second)
            run.samples.push_back(word);
          return run.samples.size() < kMaxSamples;
        });
  }
}

}  // namespace

QuietRun run_quietly(scenario::NodeKind kind, unsigned nodes, unsigned time_scale, bool simulate) {
  const int first_byte = std::exchange(kind.as_server().spec.wire, {}).first_byte;
  // Without the wire, a follower that refuses clients is awaited for a third of this.
  if (!kind.server().serves_within)
    kind.as_server().serves_within = time_scale * std::chrono::seconds(4);
  std::string text =
      std::string(kQuietHead) + std::string(kind.takes_requests() ? kQuietWrites : "");
  if (kind.server().has_client) {
    kind.as_server().spec.driver.emplace_back(node::client::kSurveyArgument);
    for (const unsigned node : {1U, 2U})
      text += fmt::format(fmt::runtime(kWriteAtNode), node);
  }
  text += kQuietEnd;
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
  if (run.exit_code < kSignalled && !finished.folder.empty()) {
    read_traffic({finished.folder}, nodes, first_byte, run);
    read_samples({finished.folder}, run);
  }
  std::error_code ignored;
  std::filesystem::remove_all(out, ignored);
  return run;
}

}  // namespace engine
