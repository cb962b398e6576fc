// SPDX-License-Identifier: Apache-2.0
#include "node/protocol/protocol.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <concepts>
#include <limits>

#include <fmt/format.h>

#include "node/encoding/digest.h"
#include "node/protocol/command.h"
#include "node/protocol/json_nodes.h"
#include "proxy/wire/envelope.h"
#include "proxy/wire/json.h"
#include "proxy/wire/numbers.h"

namespace node {
namespace {

constexpr std::array kClientErrors{"not_leader", "transferring", "overloaded", "unconfirmed",
                                   "stale",      "expired",      "malformed",  "mismatch",
                                   "indefinite", "truncated"};

// The inverse of name_of(), for an enum whose last enumerator is `last`.
template <class Enum>
std::optional<Enum> named(std::string_view name, Enum last) {
  for (std::uint8_t i = 0; i <= static_cast<std::uint8_t>(last); ++i) {
    if (name == name_of(static_cast<Enum>(i))) return static_cast<Enum>(i);
  }
  return std::nullopt;
}

// Writes one message as a JSON object, without the newline that ends a log line: the socket keeps
// messages apart.
class Writer {
 public:
  template <class Message>
  using Ref = const Message&;

  explicit Writer(std::string_view type) : line_(json_) { line_.field("type", type); }

  template <class Value>
  void field(std::string_view name, const Value& value) {
    line_.field(name, value);
  }
  template <class Tag>
  void field(std::string_view name, raft::Number<Tag> number) {
    line_.field(name, number.value);
  }
  void field(std::string_view name, raft::Duration time) { line_.field(name, time.count()); }
  void field(std::string_view name, UnclearReply::Doubt doubt) {
    line_.field(name, static_cast<std::uint64_t>(doubt));
  }
  void field(std::string_view name, raft::NodeId node) {
    node == raft::NodeId{} ? line_.raw(name, "null") : line_.field(name, node_name(node));
  }
  void field(std::string_view name, const std::vector<raft::NodeId>& nodes) {
    add_nodes(line_, name, nodes);
  }
  void field(std::string_view name, const std::vector<std::string>& texts) {
    line_.array(name, texts);
  }
  template <class Enum>
  void word(std::string_view name, Enum value, Enum /*last*/) {
    line_.field(name, name_of(value));
  }
  void vote(std::string_view name, raft::NodeId node) { line_.field(name, node_name(node)); }
  void digest(std::string_view name, std::uint64_t value) { line_.field(name, digest_text(value)); }
  void fault(const FreezeTimers& timers) { line_.field("frozen", timers.frozen); }
  void fault(const auto& other) { squall::append_parameters(line_, other); }

  static bool is_present(std::string_view /*name*/, bool is_written) { return is_written; }
  template <class Part>
  static bool has_part(std::string_view /*name*/, const std::optional<Part>& part) {
    return part.has_value();
  }
  bool has_outcome(std::string_view failure, bool has_failed) {
    line_.field("outcome", has_failed ? failure : "ok");
    return has_failed;
  }
  template <class Outcome>
  static const Outcome& outcome_of(const ClientReply& reply) {
    return std::get<Outcome>(reply.outcome);
  }

  std::string finish() {
    line_.end_line();
    json_.pop_back();
    return std::move(json_);
  }

 private:
  std::string json_;
  proxy::JsonLine line_;
};

// JsonFields with the field types of protocol.h.
class Reader : public JsonFields {
 public:
  template <class Message>
  using Ref = Message&;

  using JsonFields::JsonFields;

  void field(std::string_view name, bool& value) { value = flag(name); }
  void field(std::string_view name, std::string& value) { value = text(name); }
  template <std::integral Integer>
  void field(std::string_view name, Integer& value) {
    value = static_cast<Integer>(number(name, std::numeric_limits<Integer>::max()));
  }
  template <class Tag>
  void field(std::string_view name, raft::Number<Tag>& value) {
    value = raft::Number<Tag>{number(name)};
  }
  void field(std::string_view name, raft::Duration& time) {
    time = raft::Duration(number(name, INT64_MAX));
  }
  void field(std::string_view name, UnclearReply::Doubt& doubt) {
    constexpr auto kGravest = static_cast<std::uint64_t>(UnclearReply::Doubt::may_be_wrong_value);
    doubt = static_cast<UnclearReply::Doubt>(std::min(number(name), kGravest));
  }
  void field(std::string_view name, raft::NodeId& node) {
    take(host_from_name(text(name)), node, "{} is not a node", name);
  }
  void field(std::string_view name, std::vector<raft::NodeId>& nodes) {
    nodes = read_nodes(*this, name);
  }
  void field(std::string_view name, std::vector<std::string>& value) { value = texts(name); }
  template <class Enum>
  void word(std::string_view name, Enum& value, Enum last) {
    take(named(text(name), last), value, "unknown {}", name);
  }
  void vote(std::string_view name, raft::NodeId& node) {
    take(node_from_name(text(name)), node, "{} is not a node", name);
  }
  void digest(std::string_view name, std::uint64_t& value) {
    take(digest_from_text(text(name)), value, "{} is not 16 hexadecimal digits", name);
  }

  bool is_present(std::string_view name, bool /*is_written*/) const { return has(name); }
  // The field `name` announces all fields of the part.
  template <class Part>
  bool has_part(std::string_view name, std::optional<Part>& part) const {
    if (has(name)) part = Part{};
    return part.has_value();
  }
  // Whether the outcome is `failure`, and not "ok".
  bool has_outcome(std::string_view failure, bool /*has_failed*/) {
    const std::string outcome = text("outcome");
    if (outcome != "ok" && outcome != failure)
      fail(fmt::format("outcome is neither ok nor {}", failure));
    return outcome == failure;
  }
  template <class Outcome>
  static Outcome& outcome_of(ClientReply& reply) {
    return reply.outcome.emplace<Outcome>();
  }

 private:
  template <class Value>
  void take(const std::optional<Value>& read, Value& value,
            fmt::format_string<std::string_view&> error, std::string_view name) {
    if (!read) return fail(fmt::format(error, name));
    value = *read;
  }
};

// The fields of each message, in their order. `Io` is Writer or Reader.
template <class Io>
struct MessageFields {
  template <class Message>
  using Ref = typename Io::template Ref<Message>;

  Io& io;

  // A field that the reader does not require.
  void optional(std::string_view name, auto& value, bool is_written) const {
    if (io.is_present(name, is_written)) io.field(name, value);
  }
  void unless_default(std::string_view name, auto& value) const {
    optional(name, value, value != std::remove_cvref_t<decltype(value)>{});
  }
  void if_set(std::string_view name, auto& value) const {
    if (io.has_part(name, value)) io.field(name, *value);
  }

  void operator()(Ref<Go> /*go*/) const {}
  void operator()(Ref<Stop> /*stop*/) const {}
  void operator()(Ref<StatusRequest> request) const {
    io.field("id", request.id);
    unless_default("key", request.key);
    unless_default("fresh", request.is_fresh);
  }
  void operator()(Ref<ClientRequest> request) const {
    auto& operation = request.operation;
    io.field("client", request.client);
    io.field("request", request.request);
    unless_default("since", request.since);
    optional("cancel_after_us", request.cancel_after, request.cancel_after.count() > 0);
    io.word("op", operation.kind, kLastOpKind);
    io.field("key", operation.key);
    if (operation.kind != OpKind::get) io.field("value", operation.value);
    if (operation.kind == OpKind::cas) io.field("expected", operation.expected);
  }
  void operator()(Ref<ChangeMembers> change) const {
    io.field("id", change.id);
    io.field("voters", change.voters);
    io.field("learners", change.learners);
    io.field("remove", change.remove);
  }
  void operator()(Ref<TransferLeadership> transfer) const {
    io.field("id", transfer.id);
    io.field("target", transfer.target);
  }
  // The fault gives the message its type, so encode() and read_to_node() handle it.
  void operator()(Ref<ChangeMachine> change) const { io.field("id", change.id); }
  void operator()(Ref<Watch> watch) const {
    io.field("progress", watch.progress);
    io.field("events", watch.events);
    unless_default("wire", watch.wire);
  }
  void operator()(Ref<ResetConnections> reset) const {
    io.field("port", reset.port);
    unless_default("paused_peer", reset.paused_peer);
  }
  void operator()(Ref<Join> join) const {
    io.field("members", join.members);
    unless_default("if_called_by", join.if_called_by);
  }
  void operator()(Ref<SetProcess> set) const {
    io.field("id", set.id);
    io.field("process", set.process);
    io.word("state", set.state, ProcessState::killed);
  }
  void operator()(Ref<SampleReplica> sample) const {
    io.field("id", sample.id);
    if_set("position", sample.position);
  }
  void operator()(Ref<Maintain> order) const {
    io.field("id", order.id);
    io.field("action", order.action);
    io.field("command", order.command);
    io.field("states", order.states);
    io.field("timeout_us", order.timeout);
    if_set("answer", order.answer);
  }

  void operator()(Ref<Ready> ready) const {
    io.field("node", ready.node);
    io.field("inc", ready.incarnation);
    io.field("pid", ready.pid);
  }
  void operator()(Ref<Accepted> accepted) const {
    io.field("client", accepted.client);
    io.field("request", accepted.request);
    io.field("log_index", accepted.log_index);
    io.field("term", accepted.term);
  }
  void operator()(Ref<ClientReply> reply) const {
    io.field("client", reply.client);
    io.field("request", reply.request);
    if (auto& unclear = reply.unclear; io.has_part("unclear", unclear)) {
      io.field("unclear", unclear->request);
      io.field("condition", unclear->condition);
      io.field("advice", unclear->advice);
      io.field("doubt", unclear->doubt);
      if (auto& answer = unclear->possible_answer; io.has_part("possible_answer", answer))
        io.field("possible_answer", *answer);
    }
    if (io.has_outcome("error", std::holds_alternative<ClientError>(reply.outcome))) {
      auto& error = Io::template outcome_of<ClientError>(reply);
      io.word("error", error, ClientError::truncated);
      optional("leader", reply.leader,
               error == ClientError::not_leader || reply.leader != raft::NodeId{});
      optional("log_index", reply.log_index, error == ClientError::expired);
      return;
    }
    auto& result = Io::template outcome_of<OpResult>(reply);
    io.field("log_index", reply.log_index);
    io.field("term", reply.term);
    optional("value", result.value, /*is_written=*/true);
    optional("swapped", result.swapped, /*is_written=*/true);
  }
  void operator()(Ref<Status> status) const {
    io.field("id", status.id);
    io.field("node", status.node);
    io.field("inc", status.incarnation);
    io.word("role", status.role, raft::Role::leader);
    io.field("term", status.term);
    optional("leader", status.leader, /*is_written=*/true);
    io.field("log_index", status.log_index);
    io.field("commit_index", status.commit_index);
    io.field("applied_index", status.applied_index);
    io.digest("digest", status.digest);
    if (io.is_present("state_digest", status.state_digest != 0))
      io.digest("state_digest", status.state_digest);
    io.field("snapshot_index", status.snapshot_index);
    io.field("configuration_index", status.configuration_index);
    io.field("voters", status.configuration.voters);
    optional("old_voters", status.configuration.old_voters, status.configuration.joint());
    io.field("learners", status.configuration.learners);
    if (io.has_part("voted_for", status.voted_for)) io.vote("voted_for", *status.voted_for);
    if_set("log_term", status.log_term);
    if (auto& sizes = status.sizes; io.has_part("log_bytes", sizes)) {
      io.field("log_entries", sizes->log_entries);
      io.field("log_bytes", sizes->log_bytes);
      io.field("state_bytes", sizes->state_bytes);
      io.field("snapshot_bytes", sizes->snapshot_bytes);
    }
    unless_default("key", status.key);
    if (!status.key.empty()) io.field("value", status.value);
    unless_default("awaits", status.awaits);
    if (io.has_part("last_known_role", status.last_known_role))
      io.word("last_known_role", *status.last_known_role, raft::Role::leader);
    if_set("leads", status.leads);
    if_set("received_bytes", status.received_bytes);
    if (auto& progress = status.progress; io.has_part("held", progress)) {
      io.field("held", progress->held);
      io.field("gains", progress->gains);
      io.field("led_term", progress->led_term);
      io.field("has_acknowledged", progress->has_acknowledged);
    }
  }
  void operator()(Ref<Answer> answer) const {
    using Refusal = raft::Proposal::Refusal;
    io.field("id", answer.id);
    if (!io.has_outcome("refused", answer.refusal != Refusal::none)) return;
    io.word("reason", answer.refusal, Refusal::invalid);
    optional("leader", answer.leader, answer.refusal == Refusal::not_leader);
    unless_default("server_text", answer.text);
  }
  void operator()(Ref<MachineChanged> changed) const { io.field("id", changed.id); }
  void operator()(Ref<Logged> logged) const {
    io.field("event", logged.event);
    unless_default("text", logged.text);
  }
  void operator()(Ref<Sampled> sampled) const {
    io.field("id", sampled.id);
    if_set("position", sampled.position);
  }
  void operator()(Ref<Maintained> end) const {
    io.field("id", end.id);
    io.word("outcome", end.outcome, Maintained::Outcome::not_loaded);
    io.field("text", end.text);
  }
  void operator()(Ref<TestReport> report) const {
    io.field("id", report.id);
    io.word("what", report.what, TestNews::step_abandoned);
    io.field("ticket", report.ticket);
    io.field("name", report.test.name);
    io.word("outcome", report.test.outcome, TestCase::Outcome::failed);
    io.field("output", report.test.output);
    io.field("reached_no_node", report.reached_no_node);
    io.field("idle_us", report.idle_us);
    io.field("retry", report.test.is_retry);
    io.field("took_us", report.test.took_us);
    io.field("ended_us", report.test.ended_us);
    io.field("assertion", report.assertion);
    io.field("text", report.text);
  }
  void operator()(Ref<WireSeen> seen) const {
    io.field("peer", seen.peer.value);
    io.field("sent", seen.is_sent);
    io.field("message", seen.type);
    io.field("success", seen.success);
    io.field("term", seen.term);
    io.field("last_index", seen.last_index);
    io.field("last_term", seen.last_term);
    io.field("commit_index", seen.commit_index);
    io.field("group", seen.group);
  }
};

// The `type` of each alternative of ToNode and of FromNode. ChangeMachine has one for each fault.
constexpr auto kToNodeTypes = std::to_array<std::string_view>(
    {"go", "stop", "status_request", "request", "change_members", "transfer_leadership",
     FreezeTimers::kName, "watch", "reset_connections", "join", "set_process", "sample_replica",
     "maintain"});
constexpr auto kFromNodeTypes = std::to_array<std::string_view>(
    {"ready", "accepted", "reply", "status", "answer", "machine_changed", "logged", "sampled",
     "maintained", "test_report", "wire_seen"});

template <class... Messages>
void read_alternative(Reader& in, std::string_view type,
                      const std::array<std::string_view, sizeof...(Messages)>& types,
                      std::variant<Messages...>& message) {
  if (std::ranges::count(types, type) == 0) return in.fail("unknown type");
  const MessageFields<Reader> read{in};
  std::size_t index = 0;
  ((types[index++] == type ? read(message.template emplace<Messages>()) : void()), ...);
}

ToNode read_to_node(Reader& in) {
  const std::string type = in.text("type");
  if (type == FreezeTimers::kName) {
    return ChangeMachine{in.number("id"), FreezeTimers{in.flag("frozen")}};
  }
  if (auto fault = squall::read_fault<WithFaultsOfProcess<std::variant>>(in, type)) {
    return ChangeMachine{in.number("id"),
                         std::visit([](const auto& one) { return MachineFault(one); }, *fault)};
  }
  ToNode message;
  read_alternative(in, type, kToNodeTypes, message);
  if (const auto* request = std::get_if<ClientRequest>(&message)) {
    if (const auto valid = check_limits(*request, kMaxValueOfServer); !valid)
      in.fail(valid.error());
  }
  return message;
}

FromNode read_from_node(Reader& in) {
  FromNode message;
  read_alternative(in, in.text("type"), kFromNodeTypes, message);
  return message;
}

template <class Message>
squall::Result<Message> decode(std::string_view json, Message (*read)(Reader&)) {
  if (json.size() > kMaxControlMessage)
    return squall::Error{fmt::format("longer than {} bytes", kMaxControlMessage)};
  Reader in(json);
  Message message = read(in);
  return in.result(std::move(message));
}

}  // namespace

std::string encode(const ToNode& message) {
  const auto* change = std::get_if<ChangeMachine>(&message);
  Writer out(change != nullptr ? squall::name_of(change->fault) : kToNodeTypes.at(message.index()));
  std::visit(MessageFields<Writer>{out}, message);
  if (change != nullptr) std::visit([&out](const auto& fault) { out.fault(fault); }, change->fault);
  return out.finish();
}

std::string encode(const FromNode& message) {
  Writer out(kFromNodeTypes.at(message.index()));
  std::visit(MessageFields<Writer>{out}, message);
  return out.finish();
}

squall::Result<ToNode> decode_to_node(std::string_view json) {
  return decode(json, read_to_node);
}

squall::Result<FromNode> decode_from_node(std::string_view json) {
  return decode(json, read_from_node);
}

bool is_certain(ClientError error) {
  return error != ClientError::truncated && error != ClientError::indefinite;
}

const char* name_of(OpKind kind) {
  return shape_of(kind).name;
}

const char* name_of(ProcessState state) {
  constexpr std::array kNames{"running", "paused", "terminated", "killed"};
  return kNames.at(static_cast<std::size_t>(state));
}

const char* name_of(Maintained::Outcome outcome) {
  constexpr std::array kNames{"done", "failed", "aborted", "not_loaded"};
  return kNames.at(static_cast<std::size_t>(outcome));
}

const char* name_of(TestNews news) {
  return words_of(news).at(static_cast<std::size_t>(news)).data();
}

const char* name_of(ClientError error) {
  return kClientErrors.at(static_cast<std::size_t>(error));
}

std::optional<OpKind> op_kind_from(std::string_view name) {
  return named(name, kLastOpKind);
}

const std::vector<std::string_view>& logged_events() {
  static const std::vector<std::string_view> all = {"persisted",          "timed_out",
                                                    "term_advanced",      "role_changed",
                                                    "vote_granted",       "vote_denied",
                                                    "entries_appended",   "log_truncated",
                                                    "append_rejected",    "progress_changed",
                                                    "config_changed",     "transfer",
                                                    "commit_advanced",    "applied",
                                                    "read_served",        "snapshot_taken",
                                                    "restored",           "refused",
                                                    "snapshot_installed", "stalled",
                                                    "discarded",          kPrinted};
  return all;
}

std::string node_name(raft::NodeId node) {
  if (node == raft::NodeId{}) return {};
  if (node == kClientHost) return "client";
  std::array<char, 21> text{'n'};
  const char* const end = std::to_chars(text.data() + 1, text.data() + text.size(), node.value).ptr;
  return std::string(text.data(), static_cast<std::size_t>(end - text.data()));
}

std::optional<raft::NodeId> node_from_name(std::string_view name) {
  if (name.empty()) return raft::NodeId{};
  if (name.size() < 2 || name[0] != 'n' || name[1] == '0') return std::nullopt;
  // as many as an address on the wire has room for
  const auto number = squall::parse_number<std::uint32_t>(name.substr(1));
  if (!number) return std::nullopt;
  return raft::NodeId{*number};
}

std::optional<raft::NodeId> host_from_name(std::string_view name) {
  return name == node_name(kClientHost) ? kClientHost : node_from_name(name);
}

}  // namespace node
