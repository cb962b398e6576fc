// SPDX-License-Identifier: Apache-2.0
#include "node/protocol/protocol.h"

#include <array>
#include <charconv>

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
  explicit Writer(std::string_view type) : line_(json_) { line_.field("type", type); }

  template <class Value>
  Writer& field(std::string_view name, const Value& value) {
    line_.field(name, value);
    return *this;
  }
  template <class Tag>
  Writer& field(std::string_view name, raft::Number<Tag> number) {
    line_.field(name, number.value);
    return *this;
  }
  Writer& field(std::string_view name, raft::NodeId node) {
    if (node == raft::NodeId{}) {
      line_.raw(name, "null");
    } else {
      line_.field(name, node_name(node));
    }
    return *this;
  }
  Writer& field(std::string_view name, const std::vector<raft::NodeId>& nodes) {
    add_nodes(line_, name, nodes);
    return *this;
  }
  Writer& field(std::string_view name, const std::vector<std::string>& texts) {
    line_.begin_array(name);
    for (const std::string& text : texts)
      line_.element(text);
    line_.end_array();
    return *this;
  }
  template <class Fault>
  Writer& parameters(const Fault& fault) {
    squall::append_parameters(line_, fault);
    return *this;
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

std::string encode_one(const Go& /*go*/) {
  return Writer("go").finish();
}

std::string encode_one(const Stop& /*stop*/) {
  return Writer("stop").finish();
}

std::string encode_one(const StatusRequest& request) {
  Writer writer("status_request");
  writer.field("id", request.id);
  if (!request.key.empty()) writer.field("key", request.key);
  if (request.is_fresh) writer.field("fresh", true);
  return writer.finish();
}

std::string encode_one(const ClientRequest& request) {
  const Operation& operation = request.operation;
  Writer writer("request");
  writer.field("client", request.client).field("request", request.request);
  if (request.since != raft::Index{}) writer.field("since", request.since);
  if (request.cancel_after.count() > 0)
    writer.field("cancel_after_us", request.cancel_after.count());
  writer.field("op", name_of(operation.kind)).field("key", operation.key);
  if (operation.kind != OpKind::get) writer.field("value", operation.value);
  if (operation.kind == OpKind::cas) writer.field("expected", operation.expected);
  return writer.finish();
}

std::string encode_one(const ChangeMembers& change) {
  Writer writer("change_members");
  writer.field("id", change.id).field("voters", change.voters);
  writer.field("learners", change.learners).field("remove", change.remove);
  return writer.finish();
}

std::string encode_one(const TransferLeadership& transfer) {
  Writer writer("transfer_leadership");
  writer.field("id", transfer.id).field("target", transfer.target);
  return writer.finish();
}

std::string encode_one(const ResetConnections& reset) {
  return Writer("reset_connections").field("port", std::uint64_t{reset.port}).finish();
}

std::string encode_one(const Join& join) {
  Writer line("join");
  line.field("members", join.members);
  if (join.if_called_by != raft::NodeId{}) line.field("if_called_by", join.if_called_by);
  return line.finish();
}

std::string encode_one(const SetProcess& set) {
  Writer writer("set_process");
  writer.field("id", set.id).field("process", set.process).field("state", name_of(set.state));
  return writer.finish();
}

std::string encode_one(const SampleReplica& sample) {
  Writer writer("sample_replica");
  writer.field("id", sample.id);
  if (sample.position) writer.field("position", *sample.position);
  return writer.finish();
}

std::string encode_one(const Sampled& sampled) {
  Writer writer("sampled");
  writer.field("id", sampled.id);
  if (sampled.position) writer.field("position", *sampled.position);
  return writer.finish();
}

std::string encode_one(const Maintain& order) {
  Writer writer("maintain");
  writer.field("id", order.id).field("action", order.action).field("command", order.command);
  return writer.field("states", order.states).field("timeout_us", order.timeout.count()).finish();
}

std::string encode_one(const Maintained& end) {
  Writer writer("maintained");
  writer.field("id", end.id).field("outcome", name_of(end.outcome)).field("text", end.text);
  return writer.finish();
}

std::string encode_one(const TestReport& report) {
  Writer writer("test_report");
  writer.field("id", report.id).field("what", name_of(report.what));
  writer.field("name", report.test.name).field("outcome", name_of(report.test.outcome));
  writer.field("output", report.test.output).field("reached_no_node", report.reached_no_node);
  writer.field("idle_us", report.idle_us).field("retry", report.test.is_retry);
  writer.field("took_us", report.test.took_us).field("ended_us", report.test.ended_us);
  return writer.field("assertion", report.assertion).field("text", report.text).finish();
}

std::string encode_one(const ChangeMachine& change) {
  if (const auto* timers = std::get_if<FreezeTimers>(&change.fault)) {
    return Writer(FreezeTimers::kName)
        .field("id", change.id)
        .field("frozen", timers->frozen)
        .finish();
  }
  return std::visit(
      [&](const auto& fault) {
        return Writer(fault.kName).field("id", change.id).parameters(fault).finish();
      },
      change.fault);
}

std::string encode_one(const MachineChanged& changed) {
  return Writer("machine_changed").field("id", changed.id).finish();
}

std::string encode_one(const Watch& watch) {
  Writer writer("watch");
  writer.field("progress", watch.progress).field("events", watch.events);
  if (watch.wire) writer.field("wire", true);
  return writer.finish();
}

std::string encode_one(const WireSeen& seen) {
  return Writer("wire_seen")
      .field("peer", seen.peer.value)
      .field("sent", seen.is_sent)
      .field("message", std::uint64_t{seen.type})
      .field("success", seen.success)
      .field("term", seen.term.value)
      .field("last_index", seen.last_index.value)
      .field("last_term", seen.last_term.value)
      .field("commit_index", seen.commit_index.value)
      .field("group", seen.group)
      .finish();
}

std::string encode_one(const Logged& logged) {
  Writer writer("logged");
  writer.field("event", logged.event);
  if (!logged.text.empty()) writer.field("text", logged.text);
  return writer.finish();
}

std::string encode_one(const Answer& answer) {
  Writer writer("answer");
  writer.field("id", answer.id);
  if (answer.refusal == raft::Proposal::Refusal::none)
    return writer.field("outcome", "ok").finish();
  writer.field("outcome", "refused").field("reason", raft::name_of(answer.refusal));
  if (answer.refusal == raft::Proposal::Refusal::not_leader) writer.field("leader", answer.leader);
  if (!answer.text.empty()) writer.field("server_text", answer.text);
  return writer.finish();
}

std::string encode_one(const Ready& ready) {
  Writer writer("ready");
  writer.field("node", ready.node).field("inc", ready.incarnation).field("pid", ready.pid);
  return writer.finish();
}

std::string encode_one(const Accepted& accepted) {
  Writer writer("accepted");
  writer.field("client", accepted.client).field("request", accepted.request);
  writer.field("log_index", accepted.log_index).field("term", accepted.term);
  return writer.finish();
}

std::string encode_one(const ClientReply& reply) {
  Writer writer("reply");
  writer.field("client", reply.client).field("request", reply.request);
  if (const std::optional<UnclearReply>& unclear = reply.unclear) {
    writer.field("unclear", unclear->request).field("condition", unclear->condition);
    writer.field("advice", unclear->advice)
        .field("doubt", static_cast<std::uint64_t>(unclear->doubt));
  }
  if (const auto* error = std::get_if<ClientError>(&reply.outcome)) {
    writer.field("outcome", "error").field("error", name_of(*error));
    if (*error == ClientError::not_leader || reply.leader != raft::NodeId{}) {
      writer.field("leader", reply.leader);
    }
    if (*error == ClientError::expired) writer.field("log_index", reply.log_index);
    return writer.finish();
  }
  const auto& result = std::get<OpResult>(reply.outcome);
  writer.field("outcome", "ok").field("log_index", reply.log_index).field("term", reply.term);
  writer.field("value", result.value).field("swapped", result.swapped);
  return writer.finish();
}

std::string encode_one(const Status& status) {
  Writer writer("status");
  writer.field("id", status.id).field("node", status.node).field("inc", status.incarnation);
  writer.field("role", raft::name_of(status.role)).field("term", status.term);
  writer.field("leader", status.leader).field("log_index", status.log_index);
  writer.field("commit_index", status.commit_index).field("applied_index", status.applied_index);
  writer.field("digest", digest_text(status.digest));
  if (status.state_digest != 0) writer.field("state_digest", digest_text(status.state_digest));
  writer.field("snapshot_index", status.snapshot_index);
  writer.field("configuration_index", status.configuration_index);
  writer.field("voters", status.configuration.voters);
  if (status.configuration.joint()) writer.field("old_voters", status.configuration.old_voters);
  writer.field("learners", status.configuration.learners);
  if (status.voted_for) writer.field("voted_for", node_name(*status.voted_for));
  if (status.log_term) writer.field("log_term", *status.log_term);
  if (const auto& sizes = status.sizes) {
    writer.field("log_entries", sizes->log_entries).field("log_bytes", sizes->log_bytes);
    writer.field("state_bytes", sizes->state_bytes).field("snapshot_bytes", sizes->snapshot_bytes);
  }
  if (!status.key.empty()) writer.field("key", status.key).field("value", status.value);
  if (!status.awaits.empty()) writer.field("awaits", status.awaits);
  if (status.last_known_role)
    writer.field("last_known_role", raft::name_of(*status.last_known_role));
  if (status.leads) writer.field("leads", *status.leads);
  if (status.received_bytes) writer.field("received_bytes", *status.received_bytes);
  if (const auto& progress = status.progress) {
    writer.field("held", progress->held).field("gains", progress->gains);
    writer.field("led_term", progress->led_term);
    writer.field("has_acknowledged", progress->has_acknowledged);
  }
  return writer.finish();
}

// JsonFields with the field types of protocol.h.
class Reader : public JsonFields {
 public:
  using JsonFields::JsonFields;

  raft::Index index(std::string_view name) { return raft::Index{number(name)}; }
  raft::Term term() { return raft::Term{number("term")}; }
  std::uint32_t incarnation() { return static_cast<std::uint32_t>(number("inc", UINT32_MAX)); }
  raft::NodeId node(std::string_view name) {
    const auto node = host_from_name(text(name));
    if (!node) fail(fmt::format("{} is not a node", name));
    return node.value_or(raft::NodeId{});
  }
  raft::NodeId node_or_none(std::string_view name) {
    return has(name) ? node(name) : raft::NodeId{};
  }
  std::uint64_t digest(std::string_view name) {
    const auto digest = digest_from_text(text(name));
    if (!digest) fail(fmt::format("{} is not 16 hexadecimal digits", name));
    return digest.value_or(0);
  }
  std::optional<std::uint64_t> position() {
    return has("position") ? std::optional(number("position")) : std::nullopt;
  }
  std::vector<raft::NodeId> nodes(std::string_view name) { return read_nodes(*this, name); }
  template <class Enum>
  Enum one_of(std::string_view name, Enum last) {
    const auto value = named(text(name), last);
    if (!value) fail(fmt::format("unknown {}", name));
    return value.value_or(last);
  }
};

ClientRequest read_request(Reader& in) {
  ClientRequest request;
  request.client = in.text("client");
  request.request = in.number("request");
  if (in.has("since")) request.since = in.index("since");
  if (in.has("cancel_after_us"))
    request.cancel_after = raft::Duration(in.number("cancel_after_us", INT64_MAX));
  Operation& operation = request.operation;
  operation.kind = in.one_of("op", kLastOpKind);
  operation.key = in.text("key");
  if (operation.kind != OpKind::get) operation.value = in.text("value");
  if (operation.kind == OpKind::cas) operation.expected = in.text("expected");
  if (const auto valid = check_limits(request, kMaxValueOfServer); !valid) in.fail(valid.error());
  return request;
}

ChangeMembers read_change_members(Reader& in) {
  ChangeMembers change;
  change.id = in.number("id");
  change.voters = in.nodes("voters");
  change.learners = in.nodes("learners");
  change.remove = in.nodes("remove");
  return change;
}

TransferLeadership read_transfer_leadership(Reader& in) {
  TransferLeadership transfer;
  transfer.id = in.number("id");
  transfer.target = in.node("target");
  return transfer;
}

Answer read_answer(Reader& in) {
  Answer answer;
  answer.id = in.number("id");
  const std::string outcome = in.text("outcome");
  if (outcome == "refused") {
    answer.refusal = in.one_of("reason", raft::Proposal::Refusal::invalid);
    answer.leader = in.node_or_none("leader");
    if (in.has("server_text")) answer.text = in.text("server_text");
  } else if (outcome != "ok") {
    in.fail("outcome is neither ok nor refused");
  }
  return answer;
}

ToNode read_to_node(Reader& in) {
  const std::string type = in.text("type");
  if (type == "go") return Go{};
  if (type == "stop") return Stop{};
  if (type == "status_request") {
    return StatusRequest{in.number("id"), in.has("key") ? in.text("key") : "",
                         in.has("fresh") && in.flag("fresh")};
  }
  if (type == "request") return read_request(in);
  if (type == "change_members") return read_change_members(in);
  if (type == "transfer_leadership") return read_transfer_leadership(in);
  if (type == "reset_connections") {
    return ResetConnections{static_cast<std::uint16_t>(in.number("port", UINT16_MAX))};
  }
  if (type == "join") return Join{in.nodes("members"), in.node_or_none("if_called_by")};
  if (type == "set_process")
    return SetProcess{in.number("id"), in.text("process"),
                      in.one_of("state", ProcessState::killed)};
  if (type == "sample_replica") return SampleReplica{in.number("id"), in.position()};
  if (type == "maintain") {
    return Maintain{in.number("id"), in.text("action"), in.texts("command"), in.nodes("states"),
                    raft::Duration(in.number("timeout_us", INT64_MAX))};
  }
  if (type == "watch")
    return Watch{in.flag("progress"), in.texts("events"), in.has("wire") && in.flag("wire")};
  if (type == FreezeTimers::kName) {
    return ChangeMachine{in.number("id"), FreezeTimers{in.flag("frozen")}};
  }
  if (auto fault = squall::read_fault<WithFaultsOfProcess<std::variant>>(in, type)) {
    return ChangeMachine{in.number("id"),
                         std::visit([](const auto& one) { return MachineFault(one); }, *fault)};
  }
  in.fail("unknown type");
  return {};
}

Ready read_ready(Reader& in) {
  Ready ready;
  ready.node = in.node("node");
  ready.incarnation = in.incarnation();
  ready.pid = static_cast<std::int64_t>(in.number("pid", INT64_MAX));
  return ready;
}

Accepted read_accepted(Reader& in) {
  Accepted accepted;
  accepted.client = in.text("client");
  accepted.request = in.number("request");
  accepted.log_index = in.index("log_index");
  accepted.term = in.term();
  return accepted;
}

ClientReply read_reply(Reader& in) {
  ClientReply reply;
  reply.client = in.text("client");
  reply.request = in.number("request");
  if (in.has("unclear")) {
    constexpr auto kGravest = static_cast<std::uint64_t>(UnclearReply::Doubt::may_be_wrong_value);
    reply.unclear = {in.text("unclear"), in.text("condition"), in.text("advice"),
                     static_cast<UnclearReply::Doubt>(std::min(in.number("doubt"), kGravest))};
  }
  const std::string outcome = in.text("outcome");
  if (outcome == "ok") {
    reply.log_index = in.index("log_index");
    reply.term = in.term();
    OpResult result;
    if (in.has("value")) result.value = in.text("value");
    if (in.has("swapped")) result.swapped = in.flag("swapped");
    reply.outcome = std::move(result);
  } else if (outcome == "error") {
    reply.outcome = in.one_of("error", ClientError::truncated);
    reply.leader = in.node_or_none("leader");
    if (in.has("log_index")) reply.log_index = in.index("log_index");
  } else {
    in.fail("outcome is neither ok nor error");
  }
  return reply;
}

Status read_status(Reader& in) {
  Status status;
  status.id = in.number("id");
  status.node = in.node("node");
  status.incarnation = in.incarnation();
  status.role = in.one_of("role", raft::Role::leader);
  status.term = in.term();
  status.leader = in.node_or_none("leader");
  status.log_index = in.index("log_index");
  status.commit_index = in.index("commit_index");
  status.applied_index = in.index("applied_index");
  status.digest = in.digest("digest");
  if (in.has("state_digest")) status.state_digest = in.digest("state_digest");
  status.snapshot_index = in.index("snapshot_index");
  status.configuration_index = in.index("configuration_index");
  status.configuration.voters = in.nodes("voters");
  if (in.has("old_voters")) status.configuration.old_voters = in.nodes("old_voters");
  status.configuration.learners = in.nodes("learners");
  if (in.has("voted_for")) {
    const std::string name = in.text("voted_for");  // a text can be read only once
    status.voted_for = name.empty() ? raft::NodeId{} : node_from_name(name);
    if (!status.voted_for) in.fail("voted_for is not a node");
  }
  if (in.has("last_known_role"))
    status.last_known_role = in.one_of("last_known_role", raft::Role::leader);
  if (in.has("leads")) status.leads = in.texts("leads");
  if (in.has("log_term")) status.log_term = raft::Term{in.number("log_term")};
  if (in.has("log_bytes")) {
    status.sizes = Sizes{in.number("log_entries"), in.number("log_bytes"), in.number("state_bytes"),
                         in.number("snapshot_bytes")};
  }
  if (in.has("key")) status.key = in.text("key");
  if (!status.key.empty()) status.value = in.text("value");
  if (in.has("awaits")) status.awaits = in.text("awaits");
  if (in.has("received_bytes")) status.received_bytes = in.number("received_bytes");
  if (in.has("held")) {
    status.progress = LogProgress{in.number("held"), in.number("gains"), in.number("led_term"),
                                  in.flag("has_acknowledged")};
  }
  return status;
}

FromNode read_from_node(Reader& in) {
  const std::string type = in.text("type");
  if (type == "ready") return read_ready(in);
  if (type == "accepted") return read_accepted(in);
  if (type == "reply") return read_reply(in);
  if (type == "status") return read_status(in);
  if (type == "answer") return read_answer(in);
  if (type == "machine_changed") return MachineChanged{in.number("id")};
  if (type == "sampled") return Sampled{in.number("id"), in.position()};
  if (type == "maintained") {
    return Maintained{in.number("id"), in.one_of("outcome", Maintained::Outcome::not_loaded),
                      in.text("text")};
  }
  if (type == "test_report") {
    return TestReport{
        in.number("id"),
        in.one_of("what", TestNews::case_ended),
        in.text("assertion"),
        in.text("text"),
        in.flag("reached_no_node"),
        {in.text("name"), in.one_of("outcome", TestCase::Outcome::failed), in.text("output"),
         in.number("took_us"), in.number("ended_us"), in.flag("retry")},
        in.number("idle_us")};
  }
  if (type == "wire_seen") {
    return WireSeen{{in.number("peer")},
                    in.flag("sent"),
                    static_cast<std::uint8_t>(in.number("message")),
                    in.flag("success"),
                    {in.number("term")},
                    {in.number("last_index")},
                    {in.number("last_term")},
                    {in.number("commit_index")},
                    in.text("group")};
  }
  if (type == "logged") return Logged{in.text("event"), in.has("text") ? in.text("text") : ""};
  in.fail("unknown type");
  return {};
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
  return std::visit([](const auto& m) { return encode_one(m); }, message);
}

std::string encode(const FromNode& message) {
  return std::visit([](const auto& m) { return encode_one(m); }, message);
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
  switch (outcome) {
    case Maintained::Outcome::done:
      return "done";
    case Maintained::Outcome::failed:
      return "failed";
    case Maintained::Outcome::aborted:
      return "aborted";
    case Maintained::Outcome::not_loaded:
      break;
  }
  return "not_loaded";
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
