// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/evidence/fields.h"

#include <limits>

#include <fmt/format.h>

#include "node/encoding/digest.h"
#include "node/protocol/protocol.h"

namespace evidence {

squall::Result<void> Fields::result() const {
  if (error_.empty()) return {};
  return squall::Error{error_};
}

void Fields::fail(std::string error) {
  if (error_.empty()) error_ = std::move(error);
}

std::uint64_t Fields::number(std::string_view name) {
  return number_of(object_.field(name), name);
}

std::int64_t Fields::integer(std::string_view name) {
  const auto value = object_.field(name).integer();
  if (!value) fail(fmt::format("{} is not an integer", name));
  return value.value_or(0);
}

std::uint32_t Fields::small(std::string_view name) {
  const std::uint64_t value = number(name);
  if (value > std::numeric_limits<std::uint32_t>::max()) fail(fmt::format("{} is too large", name));
  return static_cast<std::uint32_t>(value);
}

double Fields::real(std::string_view name) {
  const auto value = object_.field(name).real();
  if (!value) fail(fmt::format("{} is not a number", name));
  return value.value_or(0);
}

bool Fields::flag(std::string_view name) {
  const auto value = object_.field(name).flag();
  if (!value) fail(fmt::format("{} is neither true nor false", name));
  return value.value_or(false);
}

std::string Fields::text(std::string_view name) {
  return std::string(view(name));
}

std::string_view Fields::view(std::string_view name) {
  return view_of(object_.field(name), name);
}

std::uint64_t Fields::digest(std::string_view name) {
  return digest_of(object_.field(name), name);
}

raft::NodeId Fields::node(std::string_view name) {
  return node_of(object_.field(name), name);
}

raft::NodeId Fields::node_or_null(std::string_view name) {
  const json::JsonValue value = object_.field(name);
  if (!value) fail(fmt::format("{} is missing", name));
  return value.is_null() ? raft::NodeId{} : node_of(value, name);
}

std::vector<raft::NodeId> Fields::nodes(std::string_view name) {
  std::vector<raft::NodeId> nodes;
  for (json::JsonValue v = array(name).first(); v; v = v.next())
    nodes.push_back(node_of(v, name));
  return nodes;
}

std::vector<std::string> Fields::texts(std::string_view name) {
  std::vector<std::string> texts;
  for (json::JsonValue v = array(name).first(); v; v = v.next())
    texts.push_back(text_of(v, name));
  return texts;
}

json::JsonValue Fields::array(std::string_view name) {
  const json::JsonValue value = object_.field(name);
  if (!value.is_array()) fail(fmt::format("{} is not an array", name));
  return value;
}

json::JsonValue Fields::object(std::string_view name) {
  const json::JsonValue value = object_.field(name);
  if (!value.is_object()) fail(fmt::format("{} is not an object", name));
  return value;
}

std::uint64_t Fields::number_of(json::JsonValue value, std::string_view label) {
  const auto number = value.number();
  if (!number) fail(fmt::format("{} is not a number", label));
  return number.value_or(0);
}

std::string_view Fields::view_of(json::JsonValue value, std::string_view label) {
  const auto text = value.text();
  if (!text) fail(fmt::format("{} is not a string", label));
  return text.value_or("");
}

std::uint64_t Fields::digest_of(json::JsonValue value, std::string_view label) {
  const auto digest = node::digest_from_text(value.text().value_or(""));
  if (!digest) fail(fmt::format("{} is not a digest", label));
  return digest.value_or(0);
}

raft::NodeId Fields::node_of(json::JsonValue value, std::string_view label) {
  const auto node = node::host_from_name(value.text().value_or(""));
  if (node.value_or(raft::NodeId{}) == raft::NodeId{}) fail(fmt::format("{} is not a node", label));
  return node.value_or(raft::NodeId{});
}

}  // namespace evidence
