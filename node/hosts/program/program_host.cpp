// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/program/program_host.h"

#include <map>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "node/hosts/program/lockstep.h"
#include "node/hosts/program/maelstrom.h"
#include "node/hosts/program/numbering.h"
#include "node/hosts/program/open_requests.h"
#include "node/hosts/program/own_exit.h"
#include "node/hosts/program/program.h"
#include "node/hosts/program/reporting_host.h"
#include "node/hosts/program/rpc_watch.h"
#include "node/hosts/program/step_watchdog.h"
#include "node/hosts/program/transcript.h"
#include "node/hosts/server/lifecycle/server_machine.h"
#include "node/process/debugging.h"
#include "node/protocol/clerk_calls.h"
#include "node/server/exit_codes.h"
#include "node/server/settings_text.h"
#include "proxy/wire/utf8.h"

namespace node {
namespace {

using Json = nlohmann::json;

constexpr std::size_t kLongestLine = 16 << 20;
constexpr std::size_t kQuoted = 120;  // bytes of a bad line
constexpr int kMostLastParts = 8;     // of stderr
constexpr int kDeepestJson = 200;
constexpr std::chrono::seconds kInitPatience{10};

constexpr std::array<std::string_view, 4> kServices{"lin-kv", "seq-kv", "lww-kv", "lin-tso"};

Json value_for_program(const std::string& text) {
  const auto number = number_of_name(text);
  return number ? Json(*number) : Json(text);
}

std::string value_from_program(const Json& value) {
  if (value.is_null()) return {};
  if (value.is_number_unsigned()) return name_of_number(value.get<std::uint64_t>());
  return value.is_string() ? value.get<std::string>() : value.dump();
}

std::string client_for_program(const std::string& client) {
  const auto number = number_of_name(client);
  return number ? fmt::format("c{}", *number) : "c-" + client;
}

std::optional<std::string> client_from_program(const std::string& name) {
  if (name.starts_with("c-")) return name.substr(2);
  const bool numbered = name.size() > 1 && name.size() < 20 && name[0] == 'c' &&
                        name.find_first_not_of("0123456789", 1) == name.npos;
  return numbered ? std::optional(name_of_number(std::stoull(name.substr(1)))) : std::nullopt;
}

// The text that the log has in place of the body; empty if the message has none.
std::string take_shown(Json& whole) {
  const auto found = whole.find("shown");
  if (found == whole.end() || !found->is_string()) return {};
  std::string shown = found->get<std::string>();
  whole.erase(found);
  return shown;
}

ProgramOptions options_of_program(const Launch& how, const ServerSettings& settings) {
  if (how.error_file.empty()) return {.inherits = how.inherits};
  return {.environment = {{"SQUALL_SEED", std::to_string(settings.seed)}},
          .inherits = how.inherits,
          .grace_seconds = 0,
          .error_file = how.error_file,
          .site = how.site};
}

// Python finds its modules by the path of its program, which a fixed PATH would not give it.
std::vector<std::string> command_of_program(const Launch& how) {
  std::vector<std::string> command = how.words;
  if (command.front().find('/') != std::string::npos) return command;
  const std::string path = find_program(command.front(), search_path_with({}), how.folder);
  if (!path.empty()) command.front() = path;
  return command;
}

class ProgramHost final : public ReportingHost {
 public:
  ProgramHost(const Launch& how, const ServerSettings& settings)
      : ReportingHost(how, settings),
        plain_(how.plain),
        has_texts_(how.speaks.has_texts),
        is_scheduled_(how.site->is_in_virtual_time()),
        state_(std::filesystem::path(how.folder).parent_path()),
        program_(command_of_program(how), how.folder, options_of_program(how, settings)) {
    evidence_.set_known({.term = false, .role = false});
    if (how.hears_losses) requests_.emplace();
    if (how.steps_in_lockstep) lockstep_.emplace();
  }

  // The last lines of the log are written by now, however long the program takes to end.
  ~ProgramHost() override {
    if (!out_.stop || lockstep_) return;
    program_.terminate();
    const Program::End& end = await_end();
    leave_own_exit(state_, {end.exit_code, end.signal, end.is_plain() ? "" : end.cause});
  }

  int descriptor() const override { return program_.descriptor(); }

 private:
  // No two nodes give a message the same id.
  std::uint64_t next_id() { return sent_++ * nodes_ + status_.node.value; }

  void on_start() override {
    Json body{{"type", "init"}, {"msg_id", 1}, {"node_id", name_for_program(status_.node)}};
    for (raft::NodeId node{1}; node.value <= nodes_; ++node)
      body["node_ids"].push_back(name_for_program(node));
    if (!plain_) body["squall"] = Json::parse(settings_text(settings_));
    send_body("c0", body);
    kind_wake_at_ = now_.mono + kPulse;
    on_step_end();
  }

  // A program starts its timers with `init`.
  void on_go() override {}

  void on_message(const squall_message& message) override {
    const std::string_view text(message.bytes.data, message.bytes.size);
    if (requests_ || message.is_reply) {
      const Json whole = Json::parse(text);
      if (requests_) note_received(message, whole.at("body"));
      if (message.is_reply) rpcs_.on_reply({message.peer}, whole, now_.mono);
    }
    send(text);
  }

  // A request that vanished before `go` would stay open for ever.
  bool hears_before_go() const override { return requests_.has_value(); }

  void note_received(const squall_message& message, const Json& body) {
    if (body.contains("in_reply_to")) {
      requests_->on_answered({message.peer}, number_in(body, "in_reply_to"));
    } else if (body.contains("msg_id")) {
      requests_->on_received({message.peer}, number_in(body, "msg_id"), message.id);
    }
  }

  void on_loss(raft::NodeId peer, proxy::MessageId request, bool unreachable) override {
    if (!requests_) return;
    for (const std::uint64_t msg_id : requests_->on_lost(peer, request))
      send_body("squall",
                {{"type", "lost"}, {"in_reply_to", msg_id}, {"unreachable", unreachable}});
  }

  Json value_for(const std::string& text) const {
    return has_texts_ ? Json(text) : value_for_program(text);
  }

  void on_requests(std::vector<ClientRequest>& requests) override {
    for (const ClientRequest& request : requests) {
      if (request.client == kAllClerks) {
        on_call(request);
        continue;
      }
      const Operation& op = request.operation;
      // A msg_id holds the number of the request and its operation: any node may send the reply.
      const auto kind = static_cast<std::size_t>(op.kind);
      Json body{{"type", kOperations.at(kind)},
                {"msg_id", request.request * kOperations.size() + kind},
                {"key", value_for(op.key)}};
      if (op.kind == OpKind::cas) {
        body["from"] = value_for(op.expected);
        body["to"] = value_for(op.value);
      } else if (op.kind != OpKind::get) {
        body["value"] = value_for(op.value);
      }
      if (hosts_clerks()) body["operation"] = fmt::format("{}/{}", request.client, request.request);
      send_body(client_for_program(request.client), body);
    }
  }

  bool hosts_clerks() const { return status_.node == raft::NodeId{}; }

  // The lab's network never repeats a call, and its clerks may rely on that.
  void on_call(const ClientRequest& call) {
    if (!is_call_for(call, settings_.incarnation)) return;
    const std::string& message = call.operation.value;
    if (calls_.emplace(number_in(Json::parse(message).at("body"), "msg_id"), call.request).second)
      send(message);
  }

  void to_clerks(Json& whole) {
    const std::string shown = take_shown(whole);
    const auto call = calls_.find(number_in(whole.at("body"), "in_reply_to"));
    if (call == calls_.end()) refuse_line("is for the clerks, but answers none of their calls");
    out_.replies.push_back(ClientReply{
        std::string(kAllClerks), call->second, OpResult{whole.dump()}, {}, status_.term, {}});
    log_sent(std::string(kClerks), 0, whole.at("body"), shown);
  }

  void send_body(const std::string& src, const Json& body) {
    send(Json{
        {"id", next_id()}, {"src", src}, {"dest", name_for_program(status_.node)}, {"body", body}}
             .dump());
  }

  void send(std::string_view message) {
    lockstep_ ? lockstep_->queue(message) : program_.send(message);
  }

  void on_step_end() override {
    if (!lockstep_ || has_ended_ || !lockstep_->is_due(now_.mono)) return;
    program_.send(lockstep_->begin(name_for_program(status_.node), now_.mono));
    await_step_end();
    log_errors();
    kind_wake_at_ = lockstep_->wake_at();
    notice_end();
  }

  void await_step_end() {
    StepWatchdog patience;
    raft::Time looked = proxy::monotonic_now();
    while (lockstep_->is_stepping() && !program_.end() && !is_in_livelock_) {
      if (proxy::monotonic_now() - looked >= StepWatchdog::kPollInterval) {
        patience.on_poll(program_.processor_use());
        looked = proxy::monotonic_now();
      }
      if (patience.is_over() && !are_watchdogs_disabled()) {
        program_.quit();
        throw EndlessStep(patience.complaint(await_end().place));
      }
      patience.on_output(read_output(kPulse));
    }
  }

  const Program::End& await_end() {
    for (std::string ignored; !program_.end(); ignored.clear())
      program_.exchange(ignored, kPulse);
    return *program_.end();
  }

  // The end throws, and takes the lines of its step with it. So it gets a step of its own.
  void notice_end() {
    has_ended_ = program_.end() || is_in_livelock_;
    if (!has_ended_) return;
    on_stop();
    kind_wake_at_ = now_.mono;
  }

  void on_wake() override {
    if (has_ended_ && is_stopping_) return stop();
    if (is_in_livelock_) {
      leave_own_exit(state_, {.in_livelock = true});
      throw KindCrashed("squall ended the program in a livelock");
    }
    if (has_ended_) on_end(*program_.end());
    if (lockstep_) return;
    log_errors();
    read_output({});
    notice_end();
    if (has_ended_ || now_.mono < *kind_wake_at_) return;
    kind_wake_at_ = now_.mono + kPulse;
    // Counts pulses, since the time of a pause is not the program's.
    if (!ready_ && ++pulses_ > kInitPatience / kPulse) {
      broke_contract(
          fmt::format("it did not answer init with init_ok within {} s; does it flush "
                      "stdout after each line?",
                      kInitPatience.count()));
    }
  }

  // Returns false if stderr has no more bytes for the log.
  bool log_errors() {
    std::string bytes;
    if (transcript_.is_closed() || !program_.read_errors(bytes)) return false;
    log_printed(bytes);
    return true;
  }

  void log_printed(std::string_view bytes) {
    for (const std::string& text : transcript_.lines_in(bytes)) {
      const TracedLine line = traced_line_in(text).value_or(TracedLine{.text = text, .facts = {}});
      log_output(transcript_, line.text, 0, line.facts);
    }
  }

  // Under the scheduler a program runs only between the steps of its host.
  void on_stop_request() override {
    if (!is_scheduled_ || has_ended_) return stop();
    is_stopping_ = true;
    program_.terminate();
  }

  // A program that floods its stderr must not keep the node from stopping.
  void on_stop() override {
    for (int parts = 0; parts < kMostLastParts && log_errors(); ++parts) {
    }
    log_printed("\n");
  }

  // `id` is 0 for a message that does not pass the network.
  void log_sent(const std::string& dest, proxy::MessageId id, const Json& body,
                const std::string& shown = {}) {
    if (transcript_.is_full()) return;
    const std::string type = string_in(body, "type");
    auto sent = line("sent", "sends a message");
    sent.field("to", dest)
        .field("number", id)
        .field("type", squall::first_bytes(type, kQuoted))
        .field("body", transcript_.admit(shown.empty() ? body.dump() : shown).value_or(""));
    sent.field("fills_log", transcript_.is_full()).end_line();
  }

  // Returns the number of bytes that have come within `patience`.
  std::size_t read_output(std::chrono::milliseconds patience) {
    const std::size_t searched = unread_.size();
    program_.exchange(unread_, patience);
    const std::size_t bytes = unread_.size() - searched;
    std::size_t from = 0;
    for (std::size_t end = unread_.find('\n', searched); end != unread_.npos;
         end = unread_.find('\n', from)) {
      line_ = std::string_view(unread_).substr(from, end - from);
      from = end + 1;
      on_line();
      ++line_number_;
    }
    line_ = unread_.erase(0, from);
    if (unread_.size() > kLongestLine) refuse_line("has no newline within 16 MiB");
    return bytes;
  }

  // A program that has never been ready is taken to be set up wrongly, and is not accused.
  [[noreturn]] void on_end(const Program::End& end) const {
    const bool has_run = ready_ || settings_.incarnation > 1;
    const std::string cause = end.cause + (end.place.empty() ? "" : ", at " + end.place);
    const std::string text =
        fmt::format("the program ended {}with {}{}{}", ready_ ? "" : "before init_ok ", end.text(),
                    end.cause.empty() ? "" : ": ", cause);
    if (has_run && (end.signal == 0 || !ended_by_environment(-1, end.signal))) {
      const OwnExit exit{end.exit_code, end.signal, ready_ ? cause : before_ready(cause),
                         identity_of_crash(cause, end.exit_code, end.signal)};
      leave_own_exit(state_, exit);
      throw ProgramCrashed(text, exit);
    }
    throw std::runtime_error(text);
  }

  [[noreturn]] void refuse_line(std::string_view why) const override {
    broke_contract(
        fmt::format("line {} of its stdout {}: {}", line_number_, why, line_.substr(0, kQuoted)));
  }

  void on_line() {
    const auto shallow = [this](int depth, Json::parse_event_t, Json&) {
      if (depth > kDeepestJson) refuse_line("is nested too deeply");
      return true;
    };
    Json message = Json::parse(line_, shallow, false);
    if (!message.is_object()) refuse_line("is not a JSON object; logs belong on stderr");
    try {
      route(message);
    } catch (const Json::exception& error) {
      const std::string_view what = error.what();
      refuse_line(fmt::format("is not a valid message ({})", what.substr(what.find(' ') + 1)));
    }
  }

  void route(Json& message) {
    const Json& body = message.at("body");
    const auto dest = message.at("dest").get<std::string>();
    if (const auto peer = node_from_program(dest)) return to_peer(*peer, message);
    if (dest == kClerks) return to_clerks(message);
    if (dest == "squall" && lockstep_ && body.at("type") == "step_ok") return end_step(body);
    if (dest == "squall") return on_report(body.at("type").get<std::string>(), body);
    if (dest == "c0") {
      if (body.at("type") != "init_ok") refuse_line("answers init, but not with init_ok");
      if (!std::exchange(ready_, true)) report_ready();
      return;
    }
    const auto client = client_from_program(dest);
    if (!client) refuse_receiver(dest);
    on_reply(*client, body.at("type").get<std::string>(), body);
    log_sent(*client, 0, body, take_shown(message));
  }

  void end_step(const Json& body) {
    if (!ready_) refuse_line("ends the first step, but init_ok has not come");
    lockstep_->end(body);
  }

  [[noreturn]] void refuse_receiver(const std::string& dest) const {
    if (std::ranges::count(kServices, dest) > 0)
      refuse_line(fmt::format("is for Maelstrom's service {}, which squall does not have", dest));
    refuse_line(dest == "n0" ? "is for n0; with `names_from: 0` in the kind's file, that exists"
                             : "is for no node or client of this cluster");
  }

  // Faults can select a message whose type begins with one of Raft's: "append_entries_res".
  void to_peer(raft::NodeId peer, Json& whole) {
    const Json& body = whole.at("body");
    const std::string shown = take_shown(whole);
    if (!shown.empty()) RpcWatch::mark_refusal(whole, shown);
    // The id goes into the text, because parsing and printing may change numbers.
    std::string text = shown.empty() ? std::string(line_) : whole.dump();
    if (!whole.contains("id"))
      text.insert(text.find('{') + 1, fmt::format("\"id\":{},", next_id()));
    if (peer == status_.node) {
      log_sent(node_name(peer), 0, body, shown);
      return send(text);
    }
    const std::string type = string_in(body, "type");
    squall_message message{};
    message.peer = peer.value;
    message.bytes = {text.data(), text.size()};
    message.is_reply = body.contains("in_reply_to");
    message.term = number_in(body, "term");
    for (std::uint32_t known = SQUALL_REQUEST_VOTE; known <= SQUALL_READ_INDEX; ++known) {
      const auto name = proxy::message_type_name(static_cast<proxy::MessageType>(known));
      if (!type.starts_with(name)) continue;
      message.type = known;
      if (type != name) message.is_reply = 1;
    }
    if (const auto entries = body.find("entries"); entries != body.end()) {
      message.entries = static_cast<std::uint32_t>(entries->is_number() ? number_in(body, "entries")
                                                                        : entries->size());
    }
    if (requests_ && message.is_reply)
      message.id = requests_->id_for_reply(peer, number_in(body, "in_reply_to"));
    const proxy::MessageId number = out_.frames.emplace_back(addressed(message)).envelope.id;
    if (requests_ && !message.is_reply && body.contains("msg_id"))
      requests_->on_sent(peer, number, number_in(body, "msg_id"));
    log_sent(node_name(peer), number, body, shown);
    // A clerk that retries during an election is in no livelock.
    if (!message.is_reply && !hosts_clerks()) watch_request(message, body, shown);
  }

  // The node ends in its next step. A simulation would take minutes to reach the next look of the
  // checks.
  void watch_request(const squall_message& message, const Json& body, const std::string& shown) {
    if (is_in_livelock_) return;
    const std::string found = rpcs_.on_request(status_.node, message, body, shown);
    if (!found.empty()) on_livelock(found);
  }

  void on_livelock(const std::string& description) override {
    if (is_in_livelock_) return;
    is_in_livelock_ = true;
    log_remark("squall: livelock: " + description,
               {.type = LineType::livelock, .detail = description});
  }

  void on_reply(const std::string& client, const std::string& type, const Json& body) {
    const auto id = body.at("in_reply_to").get<std::uint64_t>();
    const auto op = static_cast<OpKind>(id % kOperations.size());
    ClientReply reply{client,
                      id / kOperations.size(),
                      OpResult{{}, op == OpKind::cas},
                      {number_in(body, "log_index")},
                      status_.term,
                      status_.leader};
    if (type == "accepted") {
      return out_.replies.push_back(Accepted{client, reply.request, reply.log_index, reply.term});
    }
    const std::string_view asked = kOperations[id % kOperations.size()];
    if (type == "error") {
      const int code = body.at("code").get<int>();
      reply.outcome = outcome_of_error(code, op);
      if (has_texts_ && op == OpKind::cas && code == kPreconditionFailed)
        reply.outcome = OpResult{value_from_program(body.at("value")), false};
    } else if (type != fmt::format("{}_ok", asked)) {
      refuse_line(fmt::format("answers {0} with neither {0}_ok nor error", asked));
    } else if (op == OpKind::get || (op == OpKind::cas && has_texts_)) {
      reply.outcome = OpResult{value_from_program(body.at("value")), op == OpKind::cas};
    }
    out_.replies.push_back(std::move(reply));
  }

  const bool plain_;
  const bool has_texts_;
  const bool is_scheduled_;
  const std::filesystem::path state_;
  std::optional<OpenRequests> requests_;          // if it hears of losses
  std::optional<Lockstep> lockstep_;              // in the simulator
  std::map<std::uint64_t, std::uint64_t> calls_;  // of clerks, by msg_id: the number of the request
  Program program_;
  Transcript transcript_;
  RpcWatch rpcs_;
  bool is_in_livelock_ = false;
  bool has_ended_ = false;
  bool is_stopping_ = false;
  bool ready_ = false;
  std::int64_t pulses_ = 0;  // before init_ok
  std::uint64_t sent_ = 0;
  std::string unread_;
  std::string_view line_;  // that is being handled
  std::uint64_t line_number_ = 1;
};

}  // namespace

std::unique_ptr<Node> host_program(const Launch& how, const ServerSettings& settings) {
  return std::make_unique<ProgramHost>(how, settings);
}

}  // namespace node
