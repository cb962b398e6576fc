// SPDX-License-Identifier: Apache-2.0
#include "node/protocol/requests.h"

#include <algorithm>
#include <limits>
#include <stdexcept>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "raft/assert.h"

namespace node {
namespace {

using FieldsJson = nlohmann::json;

constexpr int kMaxFieldDepth = 20;
// A year. Times that are computed from it cannot overflow.
constexpr std::int64_t kMaxTtlMs = 365LL * 24 * 3600 * 1000;

class BadField : public std::runtime_error {
 public:
  BadField(std::string_view name, std::string_view wanted)
      : std::runtime_error(fmt::format("needs '{}' to be {}", name, wanted)) {}
};

const FieldsJson& field_or_null(const FieldsJson& object, const char* name) {
  static const FieldsJson null;
  const auto found = object.find(name);
  return found == object.end() ? null : *found;
}

std::string text_field(const FieldsJson& object, const char* name) {
  const FieldsJson& field = field_or_null(object, name);
  if (!field.is_string()) throw BadField(name, "a string");
  return field.get<std::string>();
}

std::int64_t number_field(const FieldsJson& object, const char* name, std::int64_t least = 0,
                          std::int64_t most = std::numeric_limits<std::int64_t>::max()) {
  const FieldsJson& field = field_or_null(object, name);
  if (!field.is_number_unsigned() ||
      field.get<std::uint64_t>() > static_cast<std::uint64_t>(most) ||
      field.get<std::int64_t>() < least) {
    throw BadField(name, fmt::format("a whole number from {} to {}", least, most));
  }
  return field.get<std::int64_t>();
}

// 0 if the object lacks it.
std::int64_t optional_number_field(const FieldsJson& object, const char* name) {
  return field_or_null(object, name).is_null() ? 0 : number_field(object, name);
}

bool flag_field(const FieldsJson& object, const char* name) {
  const FieldsJson& field = field_or_null(object, name);
  if (!field.is_null() && !field.is_boolean()) throw BadField(name, "true or false");
  return field == true;
}

WatchEvent event_in(const FieldsJson& object) {
  const std::int64_t revision = number_field(object, "revision", 1);
  if (!field_or_null(object, "value").is_string()) {
    if (flag_field(object, "deleted")) return {revision, {}, WatchEvent::Type::deletion};
    if (flag_field(object, "progress")) return {revision, {}, WatchEvent::Type::progress};
  }
  return {revision, text_field(object, "value")};
}

FieldsJson json_of_event(const WatchEvent& event) {
  if (event.type == WatchEvent::Type::write)
    return {{"revision", event.revision}, {"value", event.value}};
  return {{"revision", event.revision},
          {event.type == WatchEvent::Type::deletion ? "deleted" : "progress", true}};
}

const FieldsJson& list_field(const FieldsJson& object, const char* name) {
  const FieldsJson& field = field_or_null(object, name);
  if (!field.is_array()) throw BadField(name, "a list");
  return field;
}

bool is_list_of_texts(const FieldsJson& list) {
  return list.is_array() && std::all_of(list.begin(), list.end(),
                                        [](const FieldsJson& one) { return one.is_string(); });
}

std::vector<std::string> texts_field(const FieldsJson& object, const char* name) {
  const FieldsJson& field = field_or_null(object, name);
  if (!is_list_of_texts(field)) throw BadField(name, "a list of strings");
  return field.get<std::vector<std::string>>();
}

void read_queue_request(const OpShape& shape, const FieldsJson& object, RequestFields& request) {
  if (shape.has(sends::kMessage)) request.id = text_field(object, "id");
  if (shape.has(sends::kMessage)) request.size = number_field(object, "size", 0, kMaxValueOfServer);
  if (shape.has(sends::kReceipts)) request.receipts = texts_field(object, "receipts");
  request.count = optional_number_field(object, "count");
  if (!shape.has(sends::kChange)) return;
  constexpr auto kChanges = words_of(QueueChange{});
  const auto* change = std::ranges::find(kChanges, text_field(object, "change"));
  if (change == kChanges.end()) throw BadField("change", "a known one");
  request.change = static_cast<QueueChange>(change - kChanges.begin());
  request.position = optional_number_field(object, "position");
  if (object.contains("peer")) request.peer = text_field(object, "peer");
}

void write_queue_request(const OpShape& shape, const RequestFields& request, FieldsJson& object) {
  if (shape.has(sends::kMessage)) object.update({{"id", request.id}, {"size", request.size}});
  if (shape.has(sends::kReceipts)) object["receipts"] = request.receipts;
  if (shape.has(sends::kChange))
    object["change"] = words_of(request.change).at(static_cast<std::size_t>(request.change));
  if (request.count != 0) object["count"] = request.count;
  if (request.position != 0) object["position"] = request.position;
  if (!request.peer.empty()) object["peer"] = request.peer;
}

void read_queue_reply(Returns returns, const FieldsJson& object, ReplyFields& reply) {
  if (returns == Returns::position) reply.position = optional_number_field(object, "position");
  if (returns == Returns::confirmation) reply.confirmed = flag_field(object, "confirmed");
  if (returns == Returns::replica) {
    if (!field_or_null(object, "members").is_null()) reply.members = texts_field(object, "members");
    std::ranges::sort(reply.members);
    if (!field_or_null(object, "digest").is_null()) reply.digest = text_field(object, "digest");
  }
  if (returns != Returns::deliveries) return;
  for (const FieldsJson& message : list_field(object, "messages")) {
    std::string value = text_field(message, "value");
    const std::int64_t size = std::ssize(value);
    value.erase(value.find_last_not_of(kPadding) + 1);
    const std::int64_t padding =
        std::max<std::int64_t>(size - std::ssize(value), optional_number_field(message, "padding"));
    reply.messages.push_back({std::move(value), text_field(message, "receipt"),
                              optional_number_field(message, "position"),
                              flag_field(message, "first"), padding});
  }
}

void write_queue_reply(Returns returns, const ReplyFields& reply, FieldsJson& object) {
  if (reply.position != 0) object["position"] = reply.position;
  if (returns == Returns::confirmation) object["confirmed"] = reply.confirmed;
  if (returns == Returns::replica)
    object.update({{"members", reply.members}, {"digest", reply.digest}});
  if (returns != Returns::deliveries) return;
  FieldsJson& messages = object["messages"] = FieldsJson::array();
  for (const QueueDelivery& one : reply.messages) {
    messages.push_back({{"value", one.value}, {"receipt", one.receipt}, {"first", one.is_first}});
    if (one.position != 0) messages.back()["position"] = one.position;
    if (one.padding != 0) messages.back()["padding"] = one.padding;
  }
}

FieldsJson json_of_steps(const std::vector<TxnStep>& steps, bool is_reply) {
  FieldsJson list = FieldsJson::array();
  for (const TxnStep& step : steps) {
    FieldsJson argument;
    if (step.appends) argument = step.element;
    if (!step.appends && is_reply) argument = step.list;
    list.push_back(FieldsJson::array({step.appends ? "append" : "r", step.key, argument}));
  }
  return list;
}

std::vector<TxnStep> steps_field(const FieldsJson& object) {
  std::vector<TxnStep> steps;
  for (const FieldsJson& step : list_field(object, "txn")) {
    const bool has_shape = step.is_array() && step.size() == 3 && step[1].is_string();
    if (has_shape && step[0] == "append" && step[2].is_string()) {
      steps.push_back({true, step[1], step[2], {}});
    } else if (has_shape && step[0] == "r" && step[2].is_null()) {
      steps.push_back({false, step[1], {}, {}});
    } else if (has_shape && step[0] == "r" && is_list_of_texts(step[2])) {
      steps.push_back({false, step[1], {}, step[2].get<std::vector<std::string>>()});
    } else {
      throw BadField("txn", R"(a list of ["append", KEY, STRING] and ["r", KEY, [STRING, ...]])");
    }
  }
  return steps;
}

RequestFields request_in(OpKind kind, const FieldsJson& object) {
  RequestFields request;
  if (shape_of(kind).has(sends::kElement)) request.element = text_field(object, "element");
  if (shape_of(kind).has(sends::kSteps)) request.txn = steps_field(object);
  if (shape_of(kind).has(sends::kOwner)) request.owner = text_field(object, "owner");
  if (shape_of(kind).has(sends::kTtl))
    request.ttl_ms = number_field(object, "ttl_ms", 1, kMaxTtlMs);
  if (shape_of(kind).has(sends::kGrant)) {
    request.token = number_field(object, "token");
    request.lease = text_field(object, "lease");
  }
  if (shape_of(kind).has(sends::kValue)) request.value = text_field(object, "value");
  if (shape_of(kind).has(sends::kStream)) {
    request.stream = number_field(object, "stream");
    request.after = number_field(object, "after");
    request.wait_ms = number_field(object, "wait_ms");
    request.subscription = optional_number_field(object, "subscription");
    request.pause_ms = optional_number_field(object, "pause_ms");
    request.progress = flag_field(object, "progress");
  }
  if (is_of_queue(kind)) read_queue_request(shape_of(kind), object, request);
  return request;
}

ReplyFields reply_in(OpKind kind, const FieldsJson& object) {
  ReplyFields reply;
  if (shape_of(kind).reply == Returns::elements) {
    reply.elements = texts_field(object, "elements");
  } else if (shape_of(kind).reply == Returns::steps) {
    reply.txn = steps_field(object);
  } else if (shape_of(kind).reply == Returns::grant) {
    reply.token = number_field(object, "token");
    if (!field_or_null(object, "lease").is_null()) reply.lease = text_field(object, "lease");
    if (!field_or_null(object, "ttl_ms").is_null())
      reply.ttl_ms = number_field(object, "ttl_ms", 1, kMaxTtlMs);
  } else if (shape_of(kind).reply == Returns::events) {
    for (const FieldsJson& event : list_field(object, "events"))
      reply.events.push_back(event_in(event));
    reply.compacted = optional_number_field(object, "compacted");
  } else if (shape_of(kind).reply == Returns::revision) {
    reply.revision = optional_number_field(object, "revision");
  }
  read_queue_reply(shape_of(kind).reply, object, reply);
  return reply;
}

template <class Fields>
squall::Result<Fields> parse_fields(OpKind kind, std::string_view text,
                                    Fields (*read)(OpKind, const FieldsJson&)) {
  RAFT_ASSERT(!is_of_register(kind));
  const auto shallow = [](int depth, FieldsJson::parse_event_t, FieldsJson&) {
    return depth <= kMaxFieldDepth;
  };
  const FieldsJson object = FieldsJson::parse(text, shallow, false);
  if (!object.is_object()) return squall::Error{"is no JSON object"};
  try {
    return read(kind, object);
  } catch (const BadField& error) {
    return squall::Error{error.what()};
  }
}

std::string dump_fields(const FieldsJson& object) {
  return object.dump(-1, ' ', false, FieldsJson::error_handler_t::replace);
}

}  // namespace

std::string text_of(OpKind kind, const RequestFields& request) {
  RAFT_ASSERT(!is_of_register(kind));
  FieldsJson object = FieldsJson::object();
  if (shape_of(kind).has(sends::kElement)) object["element"] = request.element;
  if (shape_of(kind).has(sends::kSteps)) object["txn"] = json_of_steps(request.txn, false);
  if (shape_of(kind).has(sends::kOwner)) object["owner"] = request.owner;
  if (shape_of(kind).has(sends::kTtl)) object["ttl_ms"] = request.ttl_ms;
  if (shape_of(kind).has(sends::kGrant)) {
    object["token"] = request.token;
    object["lease"] = request.lease;
  }
  if (shape_of(kind).has(sends::kValue)) object["value"] = request.value;
  if (shape_of(kind).has(sends::kStream)) {
    object["stream"] = request.stream;
    object["after"] = request.after;
    object["wait_ms"] = request.wait_ms;
    if (request.subscription != 0) object["subscription"] = request.subscription;
    if (request.pause_ms != 0) object["pause_ms"] = request.pause_ms;
    if (request.progress) object["progress"] = true;
  }
  if (is_of_queue(kind)) write_queue_request(shape_of(kind), request, object);
  return dump_fields(object);
}

std::string text_of(OpKind kind, const ReplyFields& reply) {
  RAFT_ASSERT(!is_of_register(kind));
  FieldsJson object = FieldsJson::object();
  if (shape_of(kind).reply == Returns::elements) object["elements"] = reply.elements;
  if (shape_of(kind).reply == Returns::steps) object["txn"] = json_of_steps(reply.txn, true);
  if (shape_of(kind).reply == Returns::grant) {
    object["token"] = reply.token;
    if (!reply.lease.empty()) object["lease"] = reply.lease;
    if (reply.ttl_ms) object["ttl_ms"] = *reply.ttl_ms;
  }
  if (shape_of(kind).reply == Returns::events) {
    FieldsJson& events = object["events"] = FieldsJson::array();
    for (const WatchEvent& event : reply.events)
      events.push_back(json_of_event(event));
    if (reply.compacted != 0) object["compacted"] = reply.compacted;
  }
  if (shape_of(kind).reply == Returns::revision && reply.revision != 0)
    object["revision"] = reply.revision;
  write_queue_reply(shape_of(kind).reply, reply, object);
  return dump_fields(object);
}

squall::Result<RequestFields> request_fields(OpKind kind, std::string_view text) {
  return parse_fields(kind, text, request_in);
}

squall::Result<ReplyFields> reply_fields(OpKind kind, std::string_view text) {
  return parse_fields(kind, text, reply_in);
}

bool only_reads(const Operation& operation) {
  if (shape_of(operation.kind).reply != Returns::steps) {
    return operation.kind == OpKind::get || shape_of(operation.kind).reply == Returns::elements ||
           shape_of(operation.kind).reply == Returns::events ||
           shape_of(operation.kind).reply == Returns::replica;
  }
  const auto request = request_fields(operation.kind, operation.value);
  return request && std::none_of(request->txn.begin(), request->txn.end(),
                                 [](const TxnStep& step) { return step.appends; });
}

}  // namespace node
