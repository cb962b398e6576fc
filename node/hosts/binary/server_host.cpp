// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/binary/server_host.h"

#include <deque>
#include <exception>

#include <fmt/format.h>

#include "node/hosts/binary/driver_protocol.h"
#include "node/hosts/binary/output_limit.h"
#include "node/hosts/binary/placeholders.h"
#include "node/hosts/binary/pump.h"
#include "node/hosts/binary/server_machine.h"
#include "node/hosts/binary/watched_process.h"
#include "node/hosts/host.h"
#include "node/hosts/program/own_exit.h"
#include "node/protocol/reset_report.h"
#include "node/protocol/server_spec.h"
#include "node/server/exit_codes.h"
#include "proxy/wire/utf8.h"

namespace node {
namespace {

constexpr unsigned kPacketsBit = 1;
constexpr unsigned kServerBit = 2;
constexpr unsigned kDriverBit = 4;

constexpr std::chrono::seconds kJoinPause{1};
constexpr std::chrono::seconds kStatusPatience{1};
// A server may open its port on one address after the other.
constexpr std::chrono::seconds kOtherAddressPatience{1};
constexpr std::size_t kErrorsPerSecond = 50;  // in the log
constexpr std::size_t kQuotedReply = 200;     // bytes

class ServerHost final : public Host {
 public:
  ServerHost(const Launch& how, const ServerSettings& settings, ServerSpec spec)
      : Host(settings, how.nodes),
        spec_(std::move(spec)),
        pump_(status_.node, nodes_, spec_.pcap,
              [this](const Packet& packet, std::string_view bytes) { to_peer(packet, bytes); }),
        folder_(how.folder),
        placeholders_{settings, nodes_, {}, folder_.work(), folder_.config(), spec_.here},
        protocol_(status_.node, nodes_) {
    poller_.add(pump_.descriptor(), kPacketsBit);
  }

  int descriptor() const override { return poller_.descriptor(); }

 private:
  enum class Phase : std::uint8_t {
    idle,  // no member of the cluster
    setting_up,
    awaiting_server,
    awaiting_driver,
    serving,
    between_joins,  // the server has given up, and will try again
    stopping,
  };
  using Stage = Standing::Stage;

  // An exception takes the lines of its step with it, and those explain it. So it is thrown in a
  // step of its own.
  template <class Work>
  void guarded(const Work& work) {
    if (failure_) std::rethrow_exception(failure_);
    try {
      work();
    } catch (const std::exception&) {
      failure_ = std::current_exception();
      kind_wake_at_ = now_.mono;
      copy_to_stderr(output_.finish());  // the last line must be the error alone
    }
  }

  bool hears_before_go() const override { return true; }

  void on_start() override {
    kind_wake_at_ = now_.mono + kPulse;
    guarded([this] { begin(folder_.standing()); });
  }

  void on_go() override {
    has_go_ = true;
    ask_status();
  }

  void on_wake() override {
    guarded([this] {
      const unsigned readable = poller_.readable();
      if ((readable & kPacketsBit) != 0) pump_.forward(now_);
      if ((readable & kServerBit) != 0) read_server();
      if ((readable & kDriverBit) != 0 && driver_) read_driver();
    });
  }

  // Any step can be the pulse. Otherwise each packet that waited during a pause would log a stall.
  void on_step_end() override {
    if (!failure_ && now_.mono >= *kind_wake_at_) guarded([this] { on_pulse(); });
    pump_.flush();
  }

  void on_pulse() {
    kind_wake_at_ = now_.mono + kPulse;
    awake_ += kPulse;
    if (awake_ % std::chrono::seconds(1) < kPulse) log_further_errors();
    pump_.repeat(now_);
    if (phase_ == Phase::between_joins && awake_ - phase_since_ >= kJoinPause) start_server();
    if (phase_ == Phase::awaiting_server) check_server();
    if (phase_ == Phase::serving) return ask_status();
    const bool is_starting = phase_ == Phase::setting_up || phase_ == Phase::awaiting_server ||
                             phase_ == Phase::awaiting_driver;
    if (!is_starting || awake_ - phase_since_ <= spec_.ready_timeout) return;
    if (phase_ != Phase::awaiting_server || !tries_to_join())
      throw std::runtime_error(why_not_ready());
    become_ready(phase_);
  }

  void on_stop_request() override {
    if (failure_) std::rethrow_exception(failure_);
    if (phase_ == Phase::stopping) return;
    if (!server_) return stop();
    enter(Phase::stopping);
    server_->program().terminate();
  }

  // The peers learn that the connections are closed.
  void on_stop() override {
    drop_driver();
    pump_.forward_all(now_);
    pump_.flush();
  }

  void enter(Phase phase) {
    phase_ = phase;
    phase_since_ = awake_;
  }

  void become_ready(Phase phase) {
    enter(phase);
    if (!std::exchange(is_ready_, true)) report_ready();
  }

  // Packets

  void on_message(const squall_message& message) override {
    pump_.deliver({message.bytes.data, message.bytes.size}, incarnation_of_sender(message), now_);
  }

  void on_reset(const ResetConnections& reset) override {
    const std::size_t count = pump_.reset(reset.port, now_);
    line("printed", "prints a line")
        .field("text", fmt::format("{}{}", kConnectionsReset, count))
        .end_line();
  }

  void to_peer(const Packet& packet, std::string_view bytes) {
    // The kernel answers for a closed port with a reset, or with ICMP, which has no ports.
    if (packet.dst_port != 0 && !(packet.tcp && packet.tcp->has(Segment::kRst)))
      has_called_peers_ = true;
    squall_message message{};
    message.peer = packet.dst.value;
    message.bytes = {bytes.data(), bytes.size()};
    message.entries = packet.ports();
    out_.frames.emplace_back(addressed(message)).envelope.kind = proxy::MessageKind::one_way;
  }

  // The server

  void begin(const Standing& standing) {
    const raft::Configuration& first = settings_.raft.first_configuration;
    is_joining_ = standing.stage == Stage::joining;
    has_joined_ = is_joining_ || standing.stage == Stage::joined;
    if (standing.stage == Stage::left || (!has_joined_ && !first.contains(status_.node)))
      return become_ready(Phase::idle);
    placeholders_.members = has_joined_ ? standing.members : first.members();
    for (const auto& [name, text] : spec_.files)
      folder_.write_config(name, placeholders_.fill(text));
    const bool is_first = status_.node.value == 1 && !spec_.setup_of_first.empty();
    const auto& setup = is_first ? spec_.setup_of_first : spec_.setup;
    if (standing.stage != Stage::fresh || setup.empty()) return start_server();
    folder_.empty_work();  // a kill may have interrupted the setup
    setup_.assign(setup.begin(), setup.end());
    continue_setup();
  }

  void on_join(const Join& join) override {
    if (phase_ != Phase::idle) return;
    guarded([&] {
      folder_.empty_work();
      folder_.sync_work();
      const Standing standing{Stage::joining, join.members};
      folder_.store(standing);
      begin(standing);
    });
  }

  // A new member needs its cluster in order to start. While a fault keeps the two apart, the server
  // may wait, or end on purpose. One that has called no peer is set up wrongly.
  bool tries_to_join() const { return is_joining_ && has_called_peers_; }

  void continue_setup() {
    if (setup_.empty()) {
      folder_.sync_work();
      folder_.store({Stage::set_up});
      return start_server();
    }
    enter(Phase::setting_up);
    run_in_work("the setup command", setup_.front());
  }

  void start_server() {
    enter(Phase::awaiting_server);
    other_address_since_.reset();
    run_in_work("the server", has_joined_ && !spec_.join.empty() ? spec_.join : spec_.command);
  }

  void run_in_work(std::string_view what, const ServerSpec::Command& command) {
    WatchedProcess::Plan plan = plan_for(what, command, folder_.work());
    plan.options.errors = ProgramOptions::Errors::in_output;
    plan.watched_texts = {spec_.ready_text, spec_.left_text};
    server_.emplace(plan, poller_, kServerBit);
  }

  WatchedProcess::Plan plan_for(std::string_view what, const ServerSpec::Command& command,
                                const std::filesystem::path& folder) const {
    if (command.empty()) throw std::runtime_error(fmt::format("{} has no command", what));
    WatchedProcess::Plan plan{.folder = folder};
    for (const std::string& word : command)
      plan.command.push_back(placeholders_.fill(word));
    auto& environment = plan.options.environment;
    environment["PATH"] = search_path_with(spec_.path);
    for (const auto& [name, value] : spec_.environment)
      environment[name] = placeholders_.fill(value);
    const std::string name = plan.command[0];
    plan.command[0] = find_program(name, environment["PATH"], folder);
    if (!plan.command[0].empty()) return plan;
    const bool is_path = name.find('/') != std::string::npos;
    throw std::runtime_error(
        fmt::format("cannot run {}: '{}' is {}", what, name,
                    is_path ? "no executable file" : "not installed, or not in PATH"));
  }

  void read_server() {
    const WatchedProcess::News news = server_->read();
    copy_to_stderr(output_.admit(news.log));
    for (const std::string& text : news.log_lines)
      log_printed(text);
    if (server_->program().end()) on_server_end(Program::End(*server_->program().end()));
  }

  void on_server_end(const Program::End& end) {
    const OutputTail tail = server_->tail();
    server_.reset();
    copy_to_stderr(output_.finish());
    if (phase_ == Phase::setting_up) {
      if (end.exit_code != 0) {
        throw std::runtime_error(
            fmt::format("{} ended with {}{}", setup_name(), end.text(), tail.last_lines()));
      }
      setup_.pop_front();
      return continue_setup();
    }
    const bool has_left = tail.has_shown(spec_.left_text);
    if (has_left) folder_.store({Stage::left});
    if (phase_ == Phase::stopping) {
      leave_own_exit(folder_.work().parent_path(),
                     {end.exit_code, end.signal, end.is_plain() ? "" : tail.cause_in_context()});
      return stop();
    }
    if (!has_left) {
      if (!tries_to_join() || is_crash(end, tail) || daemonizes(end)) throw_for_end(end, tail);
      log_printed(fmt::format(
          "squall: the server ended with {} before it had joined, and starts again in {} s",
          end.text(), kJoinPause.count()));
    }
    drop_driver();
    on_status({});
    become_ready(has_left ? Phase::idle : Phase::between_joins);
  }

  static bool is_crash(const Program::End& end, const OutputTail& tail) {
    return end.signal != 0 || tail.has_go_crash();
  }

  static bool daemonizes(const Program::End& end) {
    return end.exit_code == 0 && end.left_descendants;
  }

  // A server that has never been ready is taken to be set up wrongly, and is not accused.
  [[noreturn]] void throw_for_end(const Program::End& end, const OutputTail& tail) const {
    if (daemonizes(end)) {
      throw std::runtime_error(
          "the server daemonizes: its command ended and left a process behind; give it the "
          "option that keeps it in the foreground" +
          tail.last_lines());
    }
    const bool serves = phase_ == Phase::serving;
    const std::string text =
        fmt::format("the server ended with {}{}", end.text(), serves ? "" : " before it was ready");
    const bool has_run = is_joining_ ? has_called_peers_ : is_ready_ || settings_.incarnation > 1;
    const bool was_not_loaded = !serves && (end.exit_code == 126 || end.exit_code == 127);
    if (!has_run || was_not_loaded || (end.signal != 0 && ended_by_environment(-1, end.signal)))
      throw std::runtime_error(text + (serves ? tail.last_lines() : tail.first_and_last_lines()));
    const std::string cause = tail.cause_in_context();
    throw KindCrashed(cause.empty() ? text : fmt::format("{}: {}", text, cause));
  }

  void check_server() {
    if (spec_.ready_port != 0) {
      const std::vector<Listener> listeners = read_listeners();
      const PortState state = state_of_port(listeners, status_.node, spec_.ready_port);
      if (state != PortState::on_other_address) {
        other_address_since_.reset();
      } else if (!other_address_since_) {
        other_address_since_ = awake_;
      } else if (awake_ - *other_address_since_ >= kOtherAddressPatience) {
        throw std::runtime_error(fmt::format(
            "the server has port {} on the wrong address: {}, and must listen on {{address}}, "
            "which is {}{}",
            spec_.ready_port, listeners_text(listeners), address_of(status_.node),
            server_->tail().last_lines()));
      }
      if (state != PortState::open) return;
    }
    if (!lacks_ready_text()) start_driver();
  }

  bool lacks_ready_text() const {
    return !spec_.ready_text.empty() && !server_->tail().has_shown(spec_.ready_text);
  }

  std::string setup_name() const {
    return fmt::format("the setup command '{}'", placeholders_.fill(setup_.front().front()));
  }

  std::string why_not_ready() const {
    const std::string within =
        fmt::format("within {:g} s", std::chrono::duration<double>(spec_.ready_timeout).count());
    if (phase_ == Phase::setting_up)
      return fmt::format("{} did not end {}{}", setup_name(), within, server_->tail().last_lines());
    if (phase_ == Phase::awaiting_driver) {
      return fmt::format(
          "the driver did not answer init {} (does it flush stdout after each line?){}", within,
          driver_->tail().last_lines());
    }
    const std::string lack =
        lacks_ready_text()
            ? fmt::format("it has not printed '{}'", spec_.ready_text)
            : fmt::format("{}:{} is closed", address_of(status_.node), spec_.ready_port);
    return fmt::format("the server was not ready {}: {}; {}{}", within, lack,
                       listeners_text(read_listeners()), server_->tail().last_lines());
  }

  void log_printed(std::string_view text) {
    if (const auto shown = transcript_.admit(text))
      line("printed", "prints a line").field("text", *shown).end_line();
  }

  // The driver

  void start_driver() {
    enter(Phase::awaiting_driver);
    WatchedProcess::Plan plan = plan_for("the driver", spec_.driver, folder_.config());
    plan.options.errors = ProgramOptions::Errors::own_pipe;
    driver_.emplace(plan, poller_, kDriverBit).program().send(protocol_.init());
  }

  void drop_driver() {
    driver_.reset();
    status_asked_at_.reset();
    for (FromNode& answer : protocol_.abandon())
      out_.replies.push_back(std::move(answer));
  }

  void on_requests(std::vector<ClientRequest>& requests) override {
    std::string lines;
    for (const ClientRequest& request : requests) {
      if (phase_ == Phase::serving) {
        lines.append(lines.empty() ? "" : "\n").append(protocol_.request(request));
      } else {
        out_.replies.emplace_back(
            ClientReply{request.client, request.request, ClientError::not_leader, {}, {}, {}});
      }
    }
    if (!lines.empty()) driver_->program().send(lines);
  }

  void on_change(const ChangeMembers& change) override {
    if (phase_ != Phase::serving) return Host::on_change(change);
    driver_->program().send(protocol_.change_members(change));
  }

  void on_transfer(const TransferLeadership& transfer) override {
    if (phase_ != Phase::serving) return Host::on_transfer(transfer);
    if (transfer.target == status_.node && status_.leader == status_.node) {
      out_.replies.emplace_back(Answer{transfer.id, raft::Proposal::Refusal::no_change, {}});
      return;
    }
    driver_->program().send(protocol_.transfer(transfer));
  }

  void ask_status() {
    if (!spec_.tells_leader || !has_go_ || phase_ != Phase::serving) return;
    if (status_asked_at_) {
      if (awake_ - *status_asked_at_ < kStatusPatience) return;
      on_status({});
    }
    status_asked_at_ = awake_;
    driver_->program().send(protocol_.status());
  }

  void read_driver() {
    WatchedProcess::News news = driver_->read();
    for (const std::string& text : news.log_lines)
      log_printed("driver: " + text);
    for (const std::string& text : news.replies) {
      auto reply = protocol_.read(text);
      if (!reply) {
        throw std::runtime_error(fmt::format("the driver wrote a line on stdout that {}: {}",
                                             reply.error(),
                                             squall::first_bytes(text, kQuotedReply)));
      }
      on_reply(*std::move(reply));
    }
    const auto& end = driver_->program().end();
    if (!end) return;
    if (phase_ == Phase::stopping) return drop_driver();
    throw std::runtime_error(
        fmt::format("the driver ended with {}{}", end->text(), driver_->tail().last_lines()));
  }

  void on_reply(DriverReply reply) {
    if (const auto* status = std::get_if<DriverStatus>(&reply.content)) {
      status_asked_at_.reset();
      if (std::exchange(status_error_, reply.error) != reply.error) log_error(reply.error);
      return on_status(*status);
    }
    log_error(reply.error);
    if (auto* result = std::get_if<ClientReply>(&reply.content))
      out_.replies.emplace_back(std::move(*result));
    if (const auto* answer = std::get_if<Answer>(&reply.content))
      out_.replies.emplace_back(*answer);
    if (std::holds_alternative<DriverReady>(reply.content) && phase_ == Phase::awaiting_driver)
      become_ready(Phase::serving);
  }

  void log_error(const std::string& text) {
    if (!text.empty() && ++errors_ <= kErrorsPerSecond) log_printed("driver: " + text);
  }

  void log_further_errors() {
    const std::size_t all = std::exchange(errors_, 0);
    if (all <= kErrorsPerSecond) return;
    log_printed(fmt::format("driver: further errors in this second: {}", all - kErrorsPerSecond));
  }

  void on_status(const DriverStatus& status) {
    if (status.leader != raft::NodeId{} && std::exchange(is_joining_, false))
      folder_.store({Stage::joined, placeholders_.members});
    cause_ = MessageCause{};  // unknown
    status_.leader = status.leader;
    if (status.configuration) status_.configuration = *status.configuration;
    log_role(status.leader == status_.node ? raft::Role::leader : raft::Role::follower,
             std::max(status_.term, status.term), {}, nullptr);
  }

  const ServerSpec spec_;
  Pump pump_;
  const ServerFolder folder_;
  Placeholders placeholders_;
  DriverProtocol protocol_;
  Poller poller_;
  std::optional<WatchedProcess> server_;  // or the first command of setup_
  std::optional<WatchedProcess> driver_;
  std::deque<ServerSpec::Command> setup_;
  Transcript transcript_;
  OutputLimit output_;
  std::exception_ptr failure_;

  Phase phase_ = Phase::idle;
  bool is_ready_ = false;  // it has reported so
  bool has_go_ = false;
  bool has_joined_ = false;  // it was added to a running cluster
  bool is_joining_ = false;
  bool has_called_peers_ = false;

  // Counts pulses, since the time of a pause is not the server's. The next three are on this clock.
  raft::Duration awake_{};
  raft::Duration phase_since_{};
  std::optional<raft::Duration> other_address_since_;
  std::optional<raft::Duration> status_asked_at_;

  std::string status_error_;  // of the last reply
  std::size_t errors_ = 0;    // in this second
};

}  // namespace

std::unique_ptr<Node> host_server(const Launch& how, const ServerSettings& settings) {
  auto spec = decode_server_spec(how.words.at(0));
  if (!spec) throw std::runtime_error("the word after '--' describes no server: " + spec.error());
  unset_proxy_variables();
  return std::make_unique<ServerHost>(how, settings, *std::move(spec));
}

}  // namespace node
