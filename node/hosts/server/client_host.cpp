// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/client_host.h"

#include <stdexcept>

#include "node/hosts/host.h"
#include "node/hosts/server/lifecycle/private_dirs.h"
#include "node/hosts/server/packets/forwarder.h"
#include "node/hosts/server/user_tests/test_processes.h"

namespace node {
namespace {

class ClientHost final : public Host {
 public:
  ClientHost(const Launch& how, const ServerSettings& settings, ServerSpec spec)
      : Host(settings, how.nodes),
        spec_(std::move(spec)),
        forwarder_(*how.site, kClientHost, nodes_, spec_,
                   [this](const Packet& packet, std::string_view bytes) {
                     last_sent_ = now_.mono;
                     out_.frames.push_back(
                         addressed_packet(packet.dst, {packet.src_port, packet.dst_port}, bytes));
                   }),
        folder_(how.folder, spec_.private_dirs),
        why_no_host_names_(how.site->enter_names(forwarder_.names(), forwarder_.addresses(),
                                                 folder_.work().parent_path() / "hosts")),
        commands_(*how.site, spec_, folder_, settings_, nodes_, how.inherits,
                  forwarder_.addresses(), why_no_host_names_),
        tests_(
            commands_, folder_.config(), forwarder_.descriptor(), poller_, kTestsBit,
            [this](std::string_view text, std::size_t prefix) {
              log_output(transcript_, text, prefix);
            },
            [this](TestReport report) { pass_on(std::move(report)); }) {
    if (!spec_.aliases.empty() && !why_no_host_names_.empty())
      throw std::runtime_error("the tests can have no host aliases here: " + why_no_host_names_);
    evidence_.set_known({.term = false, .role = false});
    poller_.add(forwarder_.descriptor(), kPacketsBit);
    if (!how.site->is_in_virtual_time())
      isolate_files(spec_, home_of_private_dirs(kClientHost, how.folder));
  }

  int descriptor() const override { return poller_.descriptor(); }

 private:
  static constexpr unsigned kPacketsBit = 1;
  static constexpr unsigned kTestsBit = 2;

  void pass_on(TestReport report) {
    if (report.what == TestNews::passed && !report.reached_no_node)
      report.idle_us = static_cast<std::uint64_t>((now_.mono - last_sent_).count());
    out_.replies.emplace_back(std::move(report));
  }

  bool hears_before_go() const override { return true; }

  void on_start() override {
    commands_.configure(settings_.raft.first_configuration.members());
    tests_.tell_of_nodes(why_no_host_names_.empty());
    report_ready();
  }

  void on_go() override {}
  void on_requests(std::vector<ClientRequest>& /*requests*/) override {}
  void on_maintain(const Maintain& order) override {
    if (order.answer) return tests_.answer_step(order.id, *order.answer);
    if (order.command.empty()) return tests_.give_up(order.id, now_.mono);
    forwarder_.follow_moves(now_);
    tests_.start(order);
  }

  void on_wake() override {
    const unsigned readable = poller_.readable();
    if ((readable & kPacketsBit) != 0 || forwarder_.has_deferred()) forwarder_.forward(now_);
    if ((readable & kTestsBit) != 0) tests_.read(now_.mono);
  }

  void on_step_end() override {
    if (now_.mono >= pulse_at_) {
      pulse_at_ = now_.mono + kPulse;
      forwarder_.retransmit(now_);
      tests_.read_files(now_.mono);
    }
    const bool needs_pulse = forwarder_.needs_pulse() || !tests_.is_idle();
    kind_wake_at_ = needs_pulse ? std::optional(pulse_at_) : std::nullopt;
    if (forwarder_.has_deferred()) kind_wake_at_ = now_.mono;
    out_.frames.append_range(forwarder_.take_retransmitted_remains());
    forwarder_.flush();
  }

  void on_message(const squall_message& message) override {
    const std::string_view bytes(message.bytes.data, message.bytes.size);
    if (const auto packet = parse_packet(bytes); packet && packet->is_from_a_program())
      tests_.on_answer_of_node();
    forwarder_.deliver(bytes, incarnation_of_sender(message), now_);
  }

  void on_marked_packet(const PeerBytes& frame) override { forwarder_.deliver_marked(frame, now_); }
  void on_peer_reset(const proxy::Envelope& notice) override {
    forwarder_.on_peer_reset(notice, now_);
  }

  void on_stop() override { tests_.kill_all(); }

  const ServerSpec spec_;
  PacketForwarder forwarder_;
  const ServerFolder folder_;
  const std::string why_no_host_names_;
  ServerCommands commands_;
  Poller poller_;
  TestProcesses tests_;
  Transcript transcript_;
  raft::Time pulse_at_{};
  raft::Time last_sent_{};
};

}  // namespace

std::unique_ptr<Node> host_tests(const Launch& how, const ServerSettings& settings,
                                 ServerSpec spec) {
  return std::make_unique<ClientHost>(how, settings, std::move(spec));
}

}  // namespace node
