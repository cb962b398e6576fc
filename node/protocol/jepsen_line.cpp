// SPDX-License-Identifier: Apache-2.0
#include "node/protocol/jepsen_line.h"

#include <vector>

#include <nlohmann/json.hpp>

#include "node/protocol/requests.h"

namespace node {
namespace {

// The `value` of Jepsen's event, from the fields of a request or of a successful reply.
squall::Result<nlohmann::json> jepsen_value(OpKind op, bool is_reply, const std::string& fields) {
  std::vector<TxnStep> steps;
  if (is_reply) {
    const auto reply = reply_fields(op, fields);
    if (!reply) return squall::Error{"the reply " + reply.error()};
    if (shape_of(op).reply == Returns::elements) return nlohmann::json(reply->elements);
    steps = reply->txn;
  } else {
    const auto request = request_fields(op, fields);
    if (!request) return squall::Error{"the request " + request.error()};
    if (shape_of(op).has(sends::kElement)) return nlohmann::json(request->element);
    steps = request->txn;
  }
  nlohmann::json value;
  for (const TxnStep& step : steps) {
    const nlohmann::json found = is_reply ? nlohmann::json(step.list) : nlohmann::json();
    value.push_back(nlohmann::json::array({step.appends ? "append" : "r", step.key,
                                           step.appends ? nlohmann::json(step.element) : found}));
  }
  return value;
}

}  // namespace

squall::Result<std::string> jepsen_line(std::string_view text, std::set<std::string>& registers) {
  const nlohmann::json line = nlohmann::json::parse(text, nullptr, false);
  const auto field = [&line](const char* name) {
    const auto found = line.find(name);
    return found != line.end() && found->is_string() ? found->get<std::string>() : "";
  };
  const auto op = op_kind_from(field("op"));
  if (op && is_of_register(*op)) {
    registers.insert(field("key"));
    return std::string();
  }
  if (!op || !shape_of(*op).is_of_collection())
    return squall::Error{"this is neither a set operation nor a transaction"};
  const std::string phase = field("event");
  nlohmann::json event{{"process", field("client")},
                       {"type", phase},
                       {"f", shape_of(*op).reply == Returns::elements ? "read" : field("op")}};
  if (shape_of(*op).has_key()) event["key"] = field("key");
  if (phase == "invoke" || phase == "ok") {
    const auto value = jepsen_value(*op, phase == "ok", field("value"));
    if (!value) return squall::Error{value.error()};
    event["value"] = *value;
  }
  return event.dump();
}

}  // namespace node
