// SPDX-License-Identifier: Apache-2.0
#include "node/wire/rpc/mapping/call_types.h"

#include <algorithm>

#include <fmt/format.h>

namespace node::rpc {
namespace {

// Requests come first, since the type of a reply may follow from its request's.
std::vector<Shape> shapes_in(const RpcSpec& given, const std::vector<ObservedCall>& calls) {
  constexpr std::size_t kMaxShapes = 256;
  std::vector<Shape> shapes;
  for (const ObservedCall& observed : calls) {
    const Call& call = observed.call;
    if (is_ignored(given, call) || !call.has_content()) continue;
    const auto known = std::ranges::find(shapes, call.name, &Shape::name);
    if (known != shapes.end()) {
      known->add(call);
    } else if (shapes.size() < kMaxShapes) {
      shapes.emplace_back(call);
    }
  }
  std::ranges::stable_sort(shapes, {}, [](const Shape& one) {
    return std::pair(one.is_reply, one.is_named_by_request);
  });
  return shapes;
}

std::optional<WireType> type_given_to(const RpcSpec& given, const Shape& shape) {
  for (const auto& [name, roles] : given.mapping) {
    const WireType type = type_named(name);
    if (roles.contains("call") && matches(roles.at("call"), shape.name) &&
        (is_reply(type) || !shape.is_named_by_request))
      return type;
  }
  return std::nullopt;
}

}  // namespace

CallTypes assign_types(const RpcSpec& given, const std::vector<ObservedCall>& calls) {
  CallTypes found;
  std::map<std::string, WireType> requests;
  for (const Shape& shape : shapes_in(given, calls)) {
    const auto request = requests.find(shape.request_name);
    const std::optional<WireType> named = type_given_to(given, shape);
    const std::optional<WireType> type =
        named
            ? named
            : shape.type(request != requests.end() ? std::optional(request->second) : std::nullopt,
                         shape.has_term_of(given.mapping));
    if (!type) {
      const bool may_be_raft =
          shape.has_term() || shape.has_term_of(given.mapping) || shape.is_positional();
      if (may_be_raft && !shape.is_named_by_request)
        found.questions.push_back(
            question_on(WireType::append_entries, "call",
                        fmt::format("Which of Raft's messages is {}? If it is none, list it under "
                                    "`ignore`. If a field tells, name that as `call_field`.",
                                    shape.text()),
                        fmt::format("{:?}", shape.name)));
      continue;
    }
    if (!is_reply(*type)) requests.emplace(shape.name, *type);
    // The mapper reads a call that only rejects without a rule.
    if (!named && is_reply(*type) && yes_or_no_in(shape.name) == YesOrNo::no) continue;
    const CallRule::Roles roles = roles_in(given.mapping, *type);
    const bool is_taken = found.shapes.contains(*type) || (!named && roles.contains("call"));
    if (!is_taken) {
      found.shapes.emplace(*type, shape);
    } else if (shape.is_named_by_request) {
      if (!named) found.receipts.push_back(shape.name);
    } else if (!named) {
      const std::string other =
          found.shapes.contains(*type) ? found.shapes.at(*type).text() : roles.at("call");
      found.questions.push_back(question_on(
          *type, "call",
          fmt::format("Which is {}: {} or {}? Give the other its own type, or list it under "
                      "`ignore`.",
                      name_of(*type), other, shape.text()),
          fmt::format("{:?}", shape.name)));
    }
  }
  return found;
}

}  // namespace node::rpc
