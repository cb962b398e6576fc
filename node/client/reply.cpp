// SPDX-License-Identifier: Apache-2.0
#include "node/client/reply.h"

#include <algorithm>
#include <array>
#include <ranges>
#include <span>

#include "node/protocol/protocol.h"
#include "node/wire/rpc/mapping/vocabulary.h"
#include "proxy/wire/utf8.h"

namespace node::client {
namespace {

// null stands for a field that is not set. false and 0 may have been omitted, too.
bool has_value(const Tree* field, const Tree& wanted) {
  if (wanted.kind == Tree::Kind::list)
    return std::ranges::any_of(wanted.children,
                               [&](const Tree& one) { return has_value(field, one); });
  const bool is_unset = field == nullptr || (field->is_scalar() && field->is_zero());
  if (wanted.is_zero()) return is_unset || field->is_enumerator_zero;
  if (is_unset) return false;
  // A kind may spell the message of a gRPC status as it is on the wire.
  return rpc::matches(wanted.shown(), field->shown()) ||
         (field->key == kTextKey && rpc::matches(rpc::percent_decoded(wanted.text), field->text));
}

// By its name, its address or its number.
std::optional<raft::NodeId> node_in(const Tree& value, const NodeLayout& layout) {
  if (const auto number = value.integer()) {
    if (*number < layout.first_number) return std::nullopt;
    const raft::NodeId numbered{static_cast<std::uint64_t>(*number) + 1 - layout.first_number};
    return layout.node_at(value.shown()).value_or(numbered);  // it may be a port
  }
  if (const auto named = layout.node_at(value.text)) return named;
  if (const auto keyed = layout.node_at(value.key)) return keyed;
  for (const Tree& part : value.children)
    if (const auto named = layout.node_at(part.text)) return named;
  return value.children.empty() ? std::nullopt : node_in(value.children.front(), layout);
}

void add_body(const Tree& body, Tree& fields) {
  for (const auto& [i, child] : std::views::enumerate(body.children))
    fields.add(body.kind == Tree::Kind::list ? std::to_string(i) : child.key, child);
}

}  // namespace

Reply::Reply(bool has_good_status, Tree status, std::string_view text) : is_good(has_good_status) {
  fields.add(kStatusKey, std::move(status));
  fields.add(kTextKey, Tree::of_text(text));
  constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
  if (text.starts_with(kByteOrderMark)) text.remove_prefix(kByteOrderMark.size());
  if (!text.starts_with('{') && !text.starts_with('[')) return;
  try {
    add_body(rpc::parse_json(text), fields);
  } catch (const rpc::Undecodable&) {
    return;  // it is a plain text
  }
}

Reply Reply::of_output(bool has_good_status, Tree status, std::string_view text) {
  const bool has_break = text.ends_with('\n');
  Reply reply(has_good_status, std::move(status),
              text.substr(0, text.size() - (has_break ? 1 : 0)));
  reply.had_line_break = has_break;
  return reply;
}

Reply Reply::of_body(bool has_good_status, Tree status, const Tree& body) {
  Reply reply(has_good_status, std::move(status), "");
  if (body.kind != Tree::Kind::null) reply.fields.children.back().text = body.shown();
  add_body(body, reply.fields);
  return reply;
}

std::string Reply::quoted() const {
  constexpr std::size_t kMaxBytes = 300;
  const std::string whole = text();
  return status() + (status().empty() || whole.empty() ? "" : " ") +
         std::string(squall::first_bytes(whole, kMaxBytes));
}

const Tree* holding(const Tree* condition, const Reply& reply) {
  if (condition == nullptr) return nullptr;
  const auto holds = [&reply](const Tree& part) {
    return has_value(reply.fields.find(part.key), part);
  };
  const bool is_list = condition->kind == Tree::Kind::list;
  for (const Tree& one : is_list ? std::span(condition->children) : std::span(condition, 1))
    if (std::ranges::all_of(one.children, holds)) return &one;
  return nullptr;
}

std::optional<std::string> value_at(const Tree& place, const Reply& reply) {
  if (place.kind == Tree::Kind::map) {
    const Tree& pattern = place.children.at(0);
    const std::string text = reply.fields.text_at(pattern.key);
    if (!rpc::matches(pattern.text, text)) return std::nullopt;
    const std::size_t star = pattern.text.find('*');
    return unescaped(text, star, star + text.size() + 1 - pattern.text.size());
  }
  if (place.text != kJsonString) return reply.fields.text_at(place.shown());
  try {
    const Tree body = rpc::parse_json(reply.text());
    const bool is_string = body.kind == Tree::Kind::text || body.kind == Tree::Kind::null;
    return is_string ? std::optional(body.text) : std::nullopt;
  } catch (const rpc::Undecodable&) {
    return std::nullopt;
  }
}

bool names_as_leader(const Reply& reply, std::uint64_t number, const NodeLayout& layout) {
  constexpr std::array kNames{"leader",     "leaderid",      "leadername",   "leaderhint",
                              "leaderaddr", "leaderaddress", "currentleader"};
  return std::ranges::any_of(reply.fields.children, [&](const Tree& field) {
    if (!std::ranges::contains(kNames, rpc::letters_of(field.key))) return false;
    const std::optional<raft::NodeId> named = node_in(field, layout);
    return named && layout.number_of(*named) == number;
  });
}

Tree status_in(const Tree& described, const Reply& reply, const NodeLayout& layout) {
  Tree status{Tree::Kind::map};
  const Tree* paths = described.find("leader");
  for (const Tree& path : paths->is_scalar() ? std::vector{*paths} : paths->children) {
    const Tree* field = reply.fields.find(path.text);
    const auto leader = field != nullptr ? node_in(*field, layout) : std::nullopt;
    if (leader && status.children.empty()) status.add("leader", Tree::of_text(node_name(*leader)));
  }
  const Tree* members = reply.fields.find(described.text_at("voters"));
  Tree voters{Tree::Kind::list};
  Tree learners{Tree::Kind::list};
  for (const Tree& member : members != nullptr ? members->children : std::vector<Tree>()) {
    const bool is_learner =
        member.text_at("voter") == "false" || member.text_at("learner") == "true";
    if (const auto node = node_in(member, layout))
      (is_learner ? learners : voters).add("", Tree::of_text(node_name(*node)));
  }
  status.add("voters", std::move(voters));
  status.add("learners", std::move(learners));
  return status;
}

}  // namespace node::client
