// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/drivers/driver_protocol.h"

#include <algorithm>
#include <stdexcept>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "node/hosts/program/maelstrom.h"
#include "node/hosts/server/packets/packet.h"
#include "node/protocol/requests.h"
#include "raft/random.h"

namespace node {
namespace {

using DriverJson = nlohmann::json;
using Refusal = raft::Proposal::Refusal;

constexpr std::size_t kMaxPendingDriverRequests = 100'000;  // a driver need not answer
constexpr int kMaxReplyDepth = 20;
constexpr int kTransactionConflict = 30;
constexpr std::size_t kMaxDigestBytes = 200;

class BadReply : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

DriverJson names_for_driver(const std::vector<raft::NodeId>& nodes) {
  DriverJson names = DriverJson::array();
  for (const raft::NodeId node : nodes)
    names.push_back(node_name(node));
  return names;
}

// Null if the body lacks it.
DriverJson optional_field(const DriverJson& body, const char* name) {
  return body.value(name, DriverJson());
}

Refusal refusal_of_error(int code) {
  if (code == kAlreadyExists) return Refusal::no_change;
  if (code == kNotSupported || code == kMalformedRequest) return Refusal::invalid;
  return Refusal::not_leader;
}

bool is_answer_to(const TxnStep& answered, const TxnStep& asked) {
  return answered.appends == asked.appends && answered.key == asked.key &&
         answered.element == asked.element;
}

// The fields of a reply, without those that squall does not know.
std::string checked_fields(OpKind op, std::string_view asked, const DriverJson& body) {
  const auto reply = reply_fields(op, body.dump());
  if (!reply) throw BadReply(fmt::format("answers {}, but {}", name_of(op), reply.error()));
  if (shape_of(op).reply == Returns::steps) {
    const auto request = request_fields(op, asked);
    if (!request || !std::ranges::equal(reply->txn, request->txn, is_answer_to))
      throw BadReply("answers txn with other steps than those of the request");
  }
  return text_of(op, *reply);
}

// An aborted transaction ends, so that a read that sees its appends shows.
std::variant<OpResult, ClientError> outcome_of_driver_error(int code, OpKind op) {
  if (shape_of(op).reply == Returns::steps && code == kTransactionConflict)
    return ClientError::mismatch;
  if (shape_of(op).reply == Returns::elements && code == kKeyDoesNotExist)
    return OpResult{text_of(op, ReplyFields{})};
  return outcome_of_error(code, op);
}

// Only squall-client has this field.
std::optional<UnclearReply> read_unclear(const DriverJson& body) {
  const DriverJson fields = optional_field(body, "squall_unclear");
  if (!fields.is_object()) return std::nullopt;
  UnclearReply unclear{fields.at("request"), fields.at("condition"), fields.at("advice"),
                       fields.at("doubt").get<UnclearReply::Doubt>()};
  if (fields.contains("possible_answer"))
    unclear.possible_answer = fields.at("possible_answer").get<std::string>();
  return unclear;
}

// Every host must arrive at the same number. It has 52 bits, so that a server in JavaScript keeps
// it exact, and is never 0.
std::uint64_t id_of(const ClientRequest& request) {
  constexpr int kDroppedBits = 12;
  std::uint64_t bits = raft::mix(request.request);
  for (const char letter : request.client)
    bits = raft::mix(bits + static_cast<unsigned char>(letter));
  return (bits >> kDroppedBits) + 1;
}

DriverSample read_sample(std::uint64_t id, const DriverJson& body) {
  const DriverJson& position = body.at("position");
  const DriverJson& digest = body.at("digest");
  if (!position.is_number_unsigned()) throw BadReply("has a position that is not a whole number");
  if (!digest.is_string() || digest.get<std::string>().size() > kMaxDigestBytes)
    throw BadReply(
        fmt::format("has a digest that is no string of up to {} bytes", kMaxDigestBytes));
  return {{id, position.get<std::uint64_t>()}, digest, optional_field(body, "from_files") == true};
}

}  // namespace

std::string DriverProtocol::line_for(Pending pending, DriverJson body) {
  body["type"] = pending.type;
  body["msg_id"] = ++last_id_;
  const DriverJson message{{"src", pending.client.empty() ? "c0" : pending.client},
                           {"dest", node_name(self_)},
                           {"body", std::move(body)}};
  if (pending_.size() >= kMaxPendingDriverRequests)
    forgotten_up_to_ = pending_.extract(pending_.begin()).key();
  pending_.emplace(last_id_, std::move(pending));
  return message.dump(-1, ' ', false, DriverJson::error_handler_t::replace);
}

std::string DriverProtocol::init(const AddressBook& addresses, const NodeLayout& layout) {
  const auto address_of = [&](raft::NodeId node) {
    return layout.is_on_loopback ? ip_text(kLoopbackIp) : addresses.address_of(node);
  };
  DriverJson body{{"node_id", node_name(self_)},
                  {"address", addresses.has_remote_drivers ? addresses.address_of(kMirror)
                                                           : address_of(self_)}};
  for (raft::NodeId node{1}; node.value <= nodes_; ++node) {
    body["node_ids"].push_back(node_name(node));
    body["addresses"][node_name(node)] = address_of(node);
  }
  return line_for({"init"}, std::move(body));
}

std::string DriverProtocol::request(const ClientRequest& request) {
  const Operation& op = request.operation;
  DriverJson body = is_of_register(op.kind) ? DriverJson::object() : DriverJson::parse(op.value);
  if (driver_cancels_ && request.cancel_after.count() > 0)
    body["cancel_after_us"] = request.cancel_after.count();
  if (numbers_requests_) body["request_id"] = id_of(request);
  if (!is_of_register(op.kind)) {
    if (shape_of(op.kind).has_key()) body["key"] = op.key;
    if (shape_of(op.kind).has(sends::kMessage)) {
      std::string value = body.at("id");
      value.resize(std::max<std::size_t>(value.size(), body.at("size")), kPadding);
      body["value"] = std::move(value);
    }
    return line_for({name_of(op.kind), request.client, request.request, op.kind, op.key, op.value},
                    std::move(body));
  }
  body["key"] = op.key;
  if (op.kind == OpKind::cas) {
    body["from"] = op.expected.empty() ? DriverJson() : DriverJson(op.expected);
    body["to"] = op.value;
  } else if (op.kind != OpKind::get) {
    body["value"] = op.value;
  }
  const std::string_view type = kOperations.at(static_cast<std::size_t>(op.kind));
  return line_for({type, request.client, request.request, op.kind, op.key}, std::move(body));
}

std::string DriverProtocol::status(bool is_fresh) {
  status_id_ = last_id_ + 1;
  return line_for({"status"}, is_fresh ? DriverJson{{"fresh", true}} : DriverJson::object());
}

std::string DriverProtocol::change_members(const ChangeMembers& change) {
  return line_for({.type = "change_members", .id = change.id},
                  {{"voters", names_for_driver(change.voters)},
                   {"learners", names_for_driver(change.learners)},
                   {"remove", names_for_driver(change.remove)}});
}

std::string DriverProtocol::transfer(const TransferLeadership& transfer) {
  return line_for({.type = "transfer", .id = transfer.id}, {{"to", node_name(transfer.target)}});
}

std::string DriverProtocol::replica(const SampleReplica& sample) {
  DriverJson body = DriverJson::object();
  if (sample.position) body["position"] = *sample.position;
  return line_for({.type = "replica", .id = sample.id}, std::move(body));
}

std::string DriverProtocol::action(std::uint64_t id, const std::string& name) {
  return line_for({.type = "action", .id = id}, {{"name", name}});
}

squall::Result<DriverReply> DriverProtocol::read(std::string_view line) {
  const auto shallow = [](int depth, DriverJson::parse_event_t, DriverJson&) {
    if (depth > kMaxReplyDepth) throw BadReply("is nested too deeply");
    return true;
  };
  try {
    const DriverJson message = DriverJson::parse(line, shallow, false);
    if (!message.is_object()) throw BadReply("is not a JSON object; logs belong on stderr");
    return read_body(message.at("body"));
  } catch (const BadReply& error) {
    return squall::Error{error.what()};
  } catch (const DriverJson::exception& error) {
    const std::string_view what = error.what();
    return squall::Error{fmt::format("is not a valid reply ({})", what.substr(what.find(' ') + 1))};
  }
}

void DriverProtocol::set_process_ending(bool is_ending) {
  may_be_cut_up_to_ = is_ending ? UINT64_MAX : std::min(may_be_cut_up_to_, last_id_);
}

DriverReply DriverProtocol::read_body(const DriverJson& body) {
  constexpr unsigned kIndeterminateCode = 13;
  const auto id = body.at("in_reply_to").get<std::uint64_t>();
  const auto type = body.at("type").get<std::string>();
  if (id == 0 || id > last_id_) throw BadReply("answers a msg_id that was never sent");
  const auto entry = pending_.extract(id);
  if (entry.empty() && id > forgotten_up_to_)
    throw BadReply("answers a request for the second time");
  if (entry.empty()) return {};
  const Pending& pending = entry.mapped();
  if (pending.type == "status" && id != status_id_) return {};
  if (id <= may_be_cut_up_to_ && optional_field(body, "squall_unframed") == true) {
    return read_error(pending, {{"code", kIndeterminateCode},
                                {"text", "the reply has no length, and the server was ending"}});
  }
  if (type == "error") return read_error(pending, body);
  if (type != fmt::format("{}_ok", pending.type))
    throw BadReply(fmt::format("answers {0} with neither {0}_ok nor error", pending.type));
  if (pending.type == "init") {
    driver_cancels_ = optional_field(body, "cancels") == true;
    return {DriverReady{}};
  }
  if (pending.type == "status") return {read_status(body)};
  if (pending.type == "replica") return {read_sample(pending.id, body)};
  if (pending.type == "action") return {Maintained{pending.id}};
  if (pending.client.empty()) return {Answer{pending.id, Refusal::none, {}}};
  OpResult result{{}, pending.op == OpKind::cas};
  if (!is_of_register(pending.op)) result.value = checked_fields(pending.op, pending.fields, body);
  if (pending.op == OpKind::get && !body.at("value").is_null())
    result.value = body.at("value").get<std::string>();
  return {
      ClientReply{pending.client, pending.id, std::move(result), {}, {}, {}, read_unclear(body)}};
}

DriverReply DriverProtocol::read_error(const Pending& pending, const DriverJson& body) {
  if (pending.type == "init") throw BadReply("answers init with an error");
  // A number beyond an int must not wrap around to a definite code.
  const DriverJson& number = body.at("code");
  const int code = number.is_number_unsigned() && number < 1000 ? number.get<int>() : 0;
  const DriverJson text = optional_field(body, "text");
  std::string error(pending.type);
  if (!pending.client.empty())
    error += fmt::format(" of {} ({}/{})", pending.key, pending.client, pending.id);
  LineFacts facts{
      .type = LineType::driver_error, .subject = pending.client, .detail = "code " + number.dump()};
  error += " failed with " + facts.detail;
  if (!text.is_null()) {
    facts.detail = text.is_string() ? text.get<std::string>() : text.dump();
    error += ": " + facts.detail;
  }
  if (pending.type == "status") return {DriverStatus{.is_answer = false}, error, facts};
  if (pending.type == "replica") return {DriverSample{{pending.id}}, error, facts};
  if (pending.type == "action")
    return {Maintained{pending.id, Maintained::Outcome::failed, error}, error, facts};
  if (pending.client.empty()) {
    const std::string words = text.is_string() ? text.get<std::string>() : "error " + number.dump();
    return {Answer{pending.id, refusal_of_error(code), {}, words}, error, facts};
  }
  auto outcome = outcome_of_driver_error(code, pending.op);
  const auto* failure = std::get_if<ClientError>(&outcome);
  if (failure == nullptr || *failure == ClientError::mismatch) error.clear();
  return {
      ClientReply{pending.client, pending.id, std::move(outcome), {}, {}, {}, read_unclear(body)},
      error, facts};
}

DriverStatus DriverProtocol::read_status(const DriverJson& body) const {
  DriverStatus status;
  if (const DriverJson leader = optional_field(body, "leader"); !leader.is_null())
    status.leader = read_node(leader);
  if (const DriverJson term = optional_field(body, "term"); !term.is_null()) {
    if (!term.is_number_unsigned()) throw BadReply("has a term that is not a whole number");
    status.term = raft::Term{term.get<std::uint64_t>()};
  }
  const auto nodes_in = [&](const char* field) {
    std::vector<raft::NodeId> nodes;
    for (const DriverJson& name : optional_field(body, field))
      nodes.push_back(read_node(name));
    std::sort(nodes.begin(), nodes.end());
    nodes.erase(std::unique(nodes.begin(), nodes.end()), nodes.end());
    return nodes;
  };
  if (const DriverJson leads = optional_field(body, "leads"); !leads.is_null())
    status.leads = leads.get<std::vector<std::string>>();
  raft::Configuration members{nodes_in("voters"), {}, nodes_in("learners")};
  if (!members.voters.empty()) status.configuration = std::move(members);
  return status;
}

raft::NodeId DriverProtocol::read_node(const DriverJson& name) const {
  const auto node = name.is_string() ? node_from_name(name.get<std::string>()) : std::nullopt;
  if (!node || node->value == 0 || node->value > nodes_)
    throw BadReply(fmt::format("names a node that is none of n1 to n{}", nodes_));
  return *node;
}

std::vector<FromNode> DriverProtocol::abandon() {
  std::vector<FromNode> answers;
  for (const auto& [id, pending] : pending_) {
    if (!pending.client.empty()) {
      answers.emplace_back(
          ClientReply{pending.client, pending.id, ClientError::indefinite, {}, {}, {}});
    } else if (pending.type == "replica") {
      answers.emplace_back(Sampled{pending.id});
    } else if (pending.type == "action") {
      answers.emplace_back(
          Maintained{pending.id, Maintained::Outcome::aborted, "the server has stopped"});
    } else if (pending.type != "init" && pending.type != "status") {
      answers.emplace_back(Answer{pending.id, Refusal::not_leader, {}});
    }
  }
  pending_.clear();
  forgotten_up_to_ = last_id_;
  return answers;
}

}  // namespace node
