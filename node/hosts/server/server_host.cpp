// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/server_host.h"

#include <algorithm>
#include <exception>
#include <set>

#include <fmt/format.h>

#include "node/hosts/host.h"
#include "node/hosts/server/client_host.h"
#include "node/hosts/server/drivers/client_driver.h"
#include "node/hosts/server/lifecycle/cluster_bootstrap.h"
#include "node/hosts/server/lifecycle/operator_commands.h"
#include "node/hosts/server/lifecycle/server_lifecycle.h"
#include "node/hosts/server/packets/dial_watch.h"
#include "node/hosts/server/packets/forwarder.h"
#include "node/server/exit_codes.h"
#include "node/wire/tap/wire_log.h"
#include "proxy/wire/carriage.h"
#include "proxy/wire/utf8.h"

namespace node {
namespace {

constexpr unsigned kPacketsBit = 1;
constexpr unsigned kServerBit = 2;
constexpr unsigned kDriverBit = 4;
constexpr unsigned kBootstrapBit = 8;
constexpr unsigned kOperatorBit = 16;

// Connects the packets, the server's lifecycle, the cluster's bootstrap, the operator's commands
// and the driver with each other and with the run. They do not know each other.
class ServerHost final : public Host, ServerLifecycle::Owner, ClientDriver::Owner {
 public:
  ServerHost(const Launch& how, const ServerSettings& settings, ServerSpec spec)
      : Host(settings, how.nodes),
        spec_(std::move(spec)),
        forwarder_(
            *how.site, status_.node, nodes_, spec_,
            [this](const Packet& packet, std::string_view bytes) { to_peer(packet, bytes); }),
        folder_(how.folder, spec_.private_dirs),
        commands_(*how.site, spec_, folder_, settings_, nodes_, how.inherits,
                  forwarder_.addresses(),
                  how.site->enter_names(forwarder_.names(), forwarder_.addresses(),
                                        folder_.work().parent_path() / "hosts")),
        lifecycle_(*this, spec_, settings_, folder_, commands_, poller_, kServerBit),
        bootstrap_(spec_, commands_, poller_, kBootstrapBit,
                   [this](std::string_view text) { log_output(transcript_, text); }),
        operator_(
            commands_, poller_, kOperatorBit,
            [this](std::string_view text) { log_output(transcript_, text); },
            [this](Maintained end) { on_maintained(std::move(end)); }),
        driver_(*this, spec_, DriverProtocol(status_.node, nodes_, spec_.deduplicates), now_.mono,
                poller_, kDriverBit) {
    evidence_.set_known({.term = false, .role = false});
    poller_.add(forwarder_.descriptor(), kPacketsBit);
    if (!how.site->is_in_virtual_time()) isolate_files(spec_, how.folder);
    if (spec_.wire.port.is_set()) tap_wire();
    forwarder_.watch_driver([this](std::uint16_t port) { return driver_.connects_from(port); });
    if (spec_.watches_dials) dials_.emplace(status_.node);
  }

  int descriptor() const override { return poller_.descriptor(); }
  void on_logged() override { forwarder_.release(); }

 private:
  void tap_wire() {
    wire_.emplace(status_.node, spec_, folder_, commands_,
                  [this](std::string_view event, std::string_view text) {
                    return evidence_.line(event, text, status_.term, status_.role, "debug");
                  });
    forwarder_.watch_deliveries([this](const Packet& packet, std::string_view bytes) {
      if (packet.src.value <= nodes_) wire_->on_packet(packet, bytes, now_.mono - now_.error);
    });
  }

  // An exception takes the lines of its step with it, and those explain it. So it is thrown in a
  // step of its own.
  template <class Work>
  void guarded(const Work& work) {
    if (failure_) std::rethrow_exception(failure_);
    try {
      work();
    } catch (const std::exception& error) {
      failure_ = std::current_exception();
      if (dynamic_cast<const KindCrashed*>(&error) != nullptr) {
        forwarder_.forward_all(now_);
        hand_over_remains();
      }
      kind_wake_at_ = now_.mono;
      log_dials();
      lifecycle_.finish_output();  // the last line must be the error alone
    }
  }

  void log_dials() {
    if (!dials_) return;
    for (const LineFacts& facts : dials_->take_facts(commands_.site().listeners())) {
      log_remark(fmt::format("squall: {} {} {}", squall::json_value(facts.type), facts.detail,
                             facts.number),
                 facts);
    }
  }

  // In virtual time, status polls would take most of the CPU time of a slow server.
  raft::Duration status_interval() const {
    if (!commands_.site().is_in_virtual_time()) return kPulse;
    return std::min<raft::Duration>(settings_.raft.election_timeout_min / 3, 20 * kPulse);
  }

  // From the run

  bool hears_before_go() const override { return true; }

  void on_start() override {
    kind_wake_at_ = pulse_at_ = now_.mono + kPulse;
    if (wire_) wire_->flush();
    guarded([this] { lifecycle_.begin(); });
  }

  // All nodes get their first Go at the same time, when all are ready.
  void on_go() override {
    driver_.watch_status(status_interval());
    const bool forms = settings_.incarnation == 1 && lifecycle_.is_member();
    guarded([&] { bootstrap_.begin(forms, forms && commands_.members().front() == status_.node); });
  }

  // Answers keep their order, since a later one stands for all before it.
  void on_status_request(const StatusRequest& request) override {
    if (request.is_fresh) driver_.refresh_status();
    status_requests_.push_back(request);
  }

  void add_contents(Status& answer, const std::string& /*key*/) const override {
    answer.awaits = bootstrap_.awaits();
    if (wire_) answer.progress = wire_->progress();
  }

  void on_set_process(const SetProcess& set) override {
    if (set.state >= ProcessState::terminated) {
      orders_to_end_.insert(set.id);
      driver_.set_process_ending(true);
    }
    guarded([&] { lifecycle_.set_process(set); });
  }

  void on_sample(const SampleReplica& sample) override {
    if (driver_.serves()) return driver_.send(sample);
    on_answer(Sampled{sample.id});
  }

  void on_maintain(const Maintain& order) override {
    guarded([&] {
      if (order.action.empty()) return operator_.start(order, order.command);
      const auto found = spec_.actions.find(order.action);
      const auto refuse = [&](const char* why) {
        on_maintained({order.id, Maintained::Outcome::aborted, why});
      };
      if (found == spec_.actions.end()) return refuse("the node's kind has no such action");
      const ServerAction& action = found->second;
      if (!action.command.empty()) return operator_.start(order, action.command);
      if (action.signal != 0) return lifecycle_.signal(order.id, action);
      if (!driver_.serves()) return refuse("the server is not running");
      driver_.send_action(order.id, action.request);
    });
  }

  void on_wake() override {
    guarded([this] {
      const unsigned readable = poller_.readable();
      if ((readable & kPacketsBit) != 0 || forwarder_.has_deferred()) forwarder_.forward(now_);
      if ((readable & kServerBit) != 0) lifecycle_.read();
      if ((readable & kDriverBit) != 0 ||
          driver_.wake_at().value_or(raft::Time::max()) <= now_.mono)
        driver_.read();
      if ((readable & kBootstrapBit) != 0) bootstrap_.read();
      if ((readable & kOperatorBit) != 0) operator_.read();
    });
  }

  // Any step can be the pulse. Otherwise each packet that waited during a pause would log a stall.
  void on_step_end() override {
    for (const Notice notice : forwarder_.take_notices()) {
      if (now_.mono < next_notice_at_[notice]) continue;
      next_notice_at_[notice] =
          now_.mono + kPulse;  // a server may retry its lookup in a tight loop
      on_notice(notice);
    }
    if (!failure_ && now_.mono >= pulse_at_) guarded([this] { on_pulse(); });
    if (!failure_) kind_wake_at_ = next_wake();
    out_.frames.append_range(forwarder_.take_retransmitted_remains());
    forwarder_.flush();
    if (!driver_.is_refreshing()) {
      for (const StatusRequest& request : std::exchange(status_requests_, {}))
        Host::on_status_request(request);
    }
    // The run asks for these when the node is ready, and then gets the earlier ones too.
    for (; wire_ && reports_wire_ && !wire_->seen().empty(); wire_->seen().pop_front())
      on_answer(wire_->seen().front());
  }

  std::optional<raft::Time> next_wake() const {
    if (forwarder_.has_deferred()) return now_.mono;
    const std::optional<raft::Time> of_driver = driver_.wake_at();
    return needs_pulse() ? std::min(pulse_at_, of_driver.value_or(pulse_at_)) : of_driver;
  }

  // In real time, a late pulse is what shows a stall. In virtual time, the pulses would take most
  // of the CPU time of an idle node.
  bool needs_pulse() const {
    return !commands_.site().is_in_virtual_time() || forwarder_.needs_pulse() ||
           driver_.needs_pulse() || lifecycle_.needs_pulse() || bootstrap_.needs_pulse() ||
           operator_.needs_pulse();
  }

  void on_pulse() {
    pulse_at_ = now_.mono + kPulse;
    forwarder_.retransmit(now_);
    log_dials();
    driver_.on_pulse(kPulse);  // first, or this pulse would count for a driver that it starts
    lifecycle_.on_pulse(kPulse);
    bootstrap_.on_pulse(kPulse);
    operator_.on_pulse(kPulse);
  }

  void on_message(const squall_message& message) override {
    forwarder_.deliver({message.bytes.data, message.bytes.size}, incarnation_of_sender(message),
                       now_);
    if (!join_if_called_) return;
    const auto packet = parse_packet({message.bytes.data, message.bytes.size});
    if (packet && std::ranges::contains(join_if_called_->if_called_by, packet->src) &&
        packet->is_from_a_program())
      on_join({join_if_called_->members});
  }

  void on_marked_packet(const PeerBytes& frame) override { forwarder_.deliver_marked(frame, now_); }
  void on_peer_reset(const proxy::Envelope& notice) override {
    forwarder_.on_peer_reset(notice, now_);
  }

  void on_reset(const ResetConnections& reset) override {
    const std::size_t count = forwarder_.reset(reset.port, reset.paused_peer, now_);
    if (reset.paused_peer != raft::NodeId{}) return;
    log_remark(fmt::format("squall: connections reset: {}", count),
               {.type = LineType::connections_reset, .number = count});
  }

  void on_join(const Join& join) override {
    join_if_called_.reset();
    if (!join.if_called_by.empty()) {
      join_if_called_ = join;
    } else {
      guarded([&] { lifecycle_.join(join.members); });
    }
  }

  void on_requests(std::vector<ClientRequest>& requests) override {
    if (driver_.serves()) return driver_.send(requests);
    for (const ClientRequest& request : requests)
      on_answer(ClientReply{request.client, request.request, ClientError::not_leader, {}, {}, {}});
  }

  void on_change(const ChangeMembers& change) override {
    if (!driver_.serves()) return Host::on_change(change);
    driver_.send(change);
  }

  void on_transfer(const TransferLeadership& transfer) override {
    if (!driver_.serves()) return Host::on_transfer(transfer);
    if (transfer.target == status_.node && status_.leader == status_.node)
      return on_answer(Answer{transfer.id, raft::Proposal::Refusal::no_change, {}});
    driver_.send(transfer);
  }

  void on_stop_request() override {
    if (failure_) std::rethrow_exception(failure_);
    bootstrap_.give_up();
    operator_.kill_all();
    driver_.on_server_stopping();
    lifecycle_.request_stop();
  }

  // The peers learn that the connections are closed.
  void on_stop() override {
    driver_.drop();
    forwarder_.forward_all(now_);
    hand_over_remains();
    forwarder_.flush();
    if (wire_) wire_->flush();
  }

  void on_kill_order() override {
    commands_.site().kill_programs();
    hand_over_remains();
  }

  void hand_over_remains() {
    for (const std::string& bytes : forwarder_.take_remains(now_)) {
      const Packet packet = parse_packet(bytes).value();
      PeerBytes frame = addressed_packet(packet.dst, {packet.src_port, packet.dst_port}, bytes);
      proxy::set_carriage(frame.envelope, proxy::Carriage::remains);
      if (wire_ && packet.dst.value <= nodes_ && !tcp_data(packet, bytes).empty())
        frame.envelope.carried = wire_->on_packet(packet, bytes, now_.mono - now_.error);
      out_.frames.push_back(std::move(frame));
    }
  }

  // From the forwarder

  void to_peer(const Packet& packet, std::string_view bytes) {
    out_.frames.push_back(addressed_packet(packet.dst, {packet.src_port, packet.dst_port}, bytes));
    if (packet.dst == kMirror && forwarder_.addresses().has_remote_drivers) {
      proxy::Envelope& envelope = out_.frames.back().envelope;
      envelope.dst = envelope.src;
      (forwarder_.is_from_server(packet) ? envelope.ports.dst : envelope.ports.src) = 0;
    }
    if (packet.dst.value > nodes_) return;
    proxy::set_carriage(out_.frames.back().envelope, forwarder_.carriage_of(packet));
    if (packet.is_from_a_program()) lifecycle_.on_peer_called();
    if (wire_)
      out_.frames.back().envelope.carried = wire_->on_packet(packet, bytes, now_.mono - now_.error);
  }

  // From the server's lifecycle

  void on_server_printed(std::string_view text) override {
    std::size_t prefix = 0;
    for (const ServerProcess& process : spec_.processes) {
      if (!process.name.empty() && text.starts_with(process.name + ": "))
        prefix = process.name.size() + 2;
    }
    log_output(transcript_, text, prefix);
    text = squall::first_bytes(text, prefix + Transcript::kShownBytes);
    if (reports_output_ && !transcript_.is_closed())
      on_answer(Logged{std::string(kPrinted), std::string(text)});
  }

  void on_server_open() override {
    if (spec_.driver.empty()) return lifecycle_.on_driver_ready();
    driver_.start(commands_.driver(), forwarder_.addresses());
  }
  void on_server_started() override { bootstrap_.on_server_started(); }
  void on_node_ready() override { report_ready(); }
  void on_server_stopped() override { stop(); }
  void on_process_set(std::uint64_t id) override {
    if (orders_to_end_.erase(id) > 0) driver_.set_process_ending(!orders_to_end_.empty());
    on_answer(MachineChanged{id});
  }

  void on_maintained(Maintained end) override { on_answer(std::move(end)); }

  void on_notice(Notice notice) override {
    line("noticed", sentence_of(notice)).field("what", squall::json_value(notice)).end_line();
  }
  void on_stuck_starting(const std::string& process) override {
    auto text = line("noticed", sentence_of(Notice::stuck_starting));
    text.field("what", squall::json_value(Notice::stuck_starting));
    if (!process.empty()) text.field("process", process);
    text.end_line();
  }

  void on_forbidden(const ForbiddenLine& forbidden) override {
    auto text = line("forbidden", "produces output that its kind forbids");
    text.field("assertion", forbidden.rule->is_assertion).field("name", forbidden.name);
    text.field("text", forbidden.text)
        .array("explained_by", forbidden.rule->explained_by)
        .end_line();
  }

  void on_server_gone() override {
    driver_.drop();
    status_.last_known_role.reset();
    on_status({});
    log_named_members({});
  }

  // From the driver

  void on_driver_ready() override { lifecycle_.on_driver_ready(); }
  bool skips_poll() override {
    return wire_ && !status_.leads && commands_.site().is_in_virtual_time() &&
           wire_->role().skips_poll(status_.leader);
  }
  void on_answer(FromNode answer) override { out_.replies.push_back(std::move(answer)); }

  void on_status(const DriverStatus& status) override {
    if (status.leader != raft::NodeId{}) lifecycle_.on_leader_known();
    cause_ = MessageCause{};  // unknown
    status_.leader = status.leader;
    status_.leads = status.leads;
    const bool was_unasked_leader = status_.last_known_role == raft::Role::leader;
    status_.last_known_role = status.is_answer
                                  ? std::nullopt
                                  : std::optional(status_.last_known_role.value_or(status_.role));
    status_.configuration = status.configuration.value_or(raft::Configuration{});
    const raft::Term term = std::max(status_.term, status.term);
    // A server that names no leader may be a candidate.
    evidence_.set_known({.term = term != raft::Term{}, .role = status.leader != raft::NodeId{}});
    const bool leads = status.leader == status_.node;
    const char* details = nullptr;
    if (!status.is_answer && status_.role == raft::Role::leader) {
      details = R"({"reason":"unanswered"})";
    } else if (was_unasked_leader && status.is_answer) {
      details = R"({"reason":"answered"})";
      // It has been no follower in between.
      if (leads && term == status_.term) status_.role = raft::Role::leader;
    }
    log_role(leads ? raft::Role::leader : raft::Role::follower, term, {}, details);
    has_fresh_members_ = status.configuration.has_value();
    if (spec_.tells_terms) log_named_leader(status.leader, status.term);
    if (status.configuration || status.leader != raft::NodeId{})
      log_named_members(status.configuration.value_or(raft::Configuration{}));
  }

  void log_named_members(const raft::Configuration& members) {
    if (std::exchange(named_members_, members) == members) return;
    auto text = line("named_members", "names its members");
    text.array("voters", members.voters, node_name).array("learners", members.learners, node_name);
    text.end_line();
  }

  void log_named_leader(raft::NodeId leader, raft::Term term) {
    if (leader == raft::NodeId{} || term == raft::Term{}) return;
    if (std::exchange(named_leader_, {leader, term}) == std::pair(leader, term)) return;
    line("named_leader", "names the leader of term ", term.value)
        .field("leader", node_name(leader))
        .field("leader_term", term.value)
        .end_line();
  }

  void on_sampled(const DriverSample& sample) override {
    if (const std::optional<std::uint64_t>& position = sample.answer.position) {
      auto text = line("replica", "reports its replica at position ", *position);
      text.field("position", *position).field("content", sample.digest);
      if (sample.is_of_files) text.field("from_files", true);
      if (std::exchange(has_fresh_members_, false)) text.field("members_confirmed", true);
      text.end_line();
    }
    on_answer(sample.answer);
  }

  // From both

  void log_printed(std::string_view text, const LineFacts& facts) override {
    log_output(transcript_, text, 0, facts);
  }

  const ServerSpec spec_;
  PacketForwarder forwarder_;
  const ServerFolder folder_;
  ServerCommands commands_;
  Poller poller_;
  ServerLifecycle lifecycle_;
  ClusterBootstrap bootstrap_;
  OperatorCommands operator_;
  ClientDriver driver_;
  std::optional<WireLog> wire_;
  std::optional<DialWatch> dials_;
  std::optional<Join> join_if_called_;
  std::vector<StatusRequest> status_requests_;        // not answered yet
  std::set<std::uint64_t> orders_to_end_;             // whose processes still run
  std::pair<raft::NodeId, raft::Term> named_leader_;  // the last one in the log
  raft::Configuration named_members_;
  bool has_fresh_members_ = false;  // the driver has named them since the last sample
  raft::Time pulse_at_{};
  std::map<Notice, raft::Time> next_notice_at_;
  Transcript transcript_;
  std::exception_ptr failure_;
};

}  // namespace

std::unique_ptr<Node> host_server(const Launch& how, const ServerSettings& settings) {
  auto spec = decode_server_spec(how.words.at(0));
  if (!spec) throw std::runtime_error("the word after '--' describes no server: " + spec.error());
  if (settings.raft.self == kClientHost) return host_tests(how, settings, *std::move(spec));
  return std::make_unique<ServerHost>(how, settings, *std::move(spec));
}

}  // namespace node
