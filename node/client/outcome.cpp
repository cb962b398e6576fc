// SPDX-License-Identifier: Apache-2.0
#include "node/client/outcome.h"

#include <algorithm>
#include <span>

#include "node/protocol/protocol.h"
#include "node/rpc/mapping/vocabulary.h"
#include "proxy/wire/utf8.h"

namespace node::client {
namespace {

using Kind = Outcome::Kind;

// null stands for a field that is not set. false and 0 may have been omitted, too.
bool has_value(const Tree* field, const Tree& wanted) {
  if (wanted.kind == Tree::Kind::list)
    return std::ranges::any_of(wanted.children,
                               [&](const Tree& one) { return has_value(field, one); });
  const bool is_unset = field == nullptr || (field->is_scalar() && field->is_zero());
  if (wanted.is_zero()) return is_unset;
  return !is_unset && rpc::matches(wanted.shown(), field->shown());
}

// A condition is a map of which all must hold, or a list of such maps. Returns the map that holds.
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

// "OK" and "STATUS_SUCCESS" are, and "timed out waiting for ack" is not.
bool is_word_for_success(const std::string& text) {
  constexpr std::array kWords{"none",   "noerror", "true",      "done",
                              "stored", "applied", "committed", "succeeded"};
  const std::string letters = rpc::letters_of(text);
  const bool is_enumerator =
      text.find(' ') == std::string::npos && rpc::polarity_of(text) == rpc::Polarity::yes;
  return std::ranges::count(kWords, letters) > 0 ||
         (is_enumerator && (letters.ends_with("ok") || letters.ends_with("success")));
}

// This text may be a value too, so only a few phrases count.
bool sounds_like_error(const std::string& text) {
  constexpr std::array kPhrases{"notleader",   "nottheleader", "notaleader", "noleader",
                                "wrongleader", "timeout",      "timedout",   "redirect"};
  const std::string letters = rpc::letters_of(text);
  const auto is_part = [&letters](const char* one) {
    return letters.find(one) != std::string::npos;
  };
  return letters.starts_with("err") || letters == "false" || std::ranges::any_of(kPhrases, is_part);
}

// A kind that does not say what success looks like must not turn an error into a lost write.
bool is_sign_of_failure(const Tree& field) {
  if (field.key.starts_with('$')) return false;
  const std::string name = rpc::letters_of(field.key);
  const bool is_set = !field.is_zero() || field.kind == Tree::Kind::map;
  if (name.starts_with("err") || name.find("redirect") != std::string::npos ||
      name == "wrongleader" || name == "notleader")
    return is_set && !is_word_for_success(field.text);
  if (name == "success" || name == "issuccess" || name == "ok" || name == "isleader")
    return !is_set || field.text == "false";
  const bool is_status = name == "status" || name == "code";
  if (!is_status && name != "result" && name != "message" && name != "msg" && name != "response")
    return false;
  if (field.kind == Tree::Kind::map) return std::ranges::any_of(field.children, is_sign_of_failure);
  if (field.kind == Tree::Kind::flag) return !is_set;
  if (!is_status) return sounds_like_error(field.text);
  if (field.kind == Tree::Kind::number) return is_set && field.number / 100 != 2;
  return is_set && !is_word_for_success(field.text);
}

bool has_body_fields(const Reply& reply) {
  return reply.fields.children.size() > 2;
}

// `explained` is a condition whose fields mean something else than failure.
bool has_succeeded(const Tree* ok, const Reply& reply, const Tree* explained) {
  const auto is_explained = [explained](const Tree& field) {
    return explained != nullptr &&
           std::ranges::count(explained->children, field.key, &Tree::key) > 0;
  };
  if (ok != nullptr) {
    Tree rest = *ok;
    std::erase_if(rest.children, is_explained);
    const Tree* held = holding(&rest, reply);
    return held != nullptr && (reply.is_good || held->find(kStatusKey) != nullptr);
  }
  const bool is_error_line =
      !has_body_fields(reply) && sounds_like_error(reply.fields.text_at(kTextKey));
  return reply.is_good && !is_error_line &&
         std::ranges::none_of(reply.fields.children, [&](const Tree& field) {
           return is_sign_of_failure(field) && !is_explained(field);
         });
}

// A condition on zeros alone holds for most errors too, so it counts only in a success.
bool says(const Tree* condition, const Tree* ok, const Reply& reply) {
  const Tree* held = holding(condition, reply);
  return held != nullptr && (!held->is_zero() || has_succeeded(ok, reply, held));
}

// Any error lacks `is_leader`, so a condition on zeros alone counts only if the reply states them.
bool is_refusal(const Tree* condition, const Reply& reply) {
  const Tree* held = holding(condition, reply);
  const auto is_stated = [&reply](const Tree& part) {
    return reply.fields.find(part.key) != nullptr;
  };
  return held != nullptr && (!held->is_zero() || std::ranges::all_of(held->children, is_stated));
}

// `place` is a path, or a map from a path to a pattern whose star is the value.
std::optional<std::string> value_in(const Tree* place, const Reply& reply) {
  const bool has_pattern = place != nullptr && place->kind == Tree::Kind::map;
  const std::string path = has_pattern ? place->children.at(0).key
                           : place != nullptr
                               ? place->shown()
                               : std::string(has_body_fields(reply) ? "value" : kTextKey);
  if (reply.fields.find(path) == nullptr) return std::nullopt;
  const std::string text = reply.fields.text_at(path);
  if (!has_pattern) return text;
  const std::string& pattern = place->children.front().text;
  if (!rpc::matches(pattern, text)) return std::nullopt;
  return text.substr(pattern.find('*'), text.size() + 1 - pattern.size());
}

std::string quoted(const Reply& reply) {
  constexpr std::size_t kMaxBytes = 300;
  const std::string status = reply.fields.text_at(kStatusKey);
  const std::string text = reply.fields.text_at(kTextKey);
  return status + (status.empty() || text.empty() ? "" : " ") +
         std::string(squall::first_bytes(text, kMaxBytes));
}

// By its name, its address or its number.
std::optional<raft::NodeId> node_in(const Tree& value) {
  if (const auto number = value.integer())
    return number > 0 ? std::optional(raft::NodeId{static_cast<std::uint64_t>(*number)})
                      : std::nullopt;
  if (const auto named = decoders::node_at(value.text)) return named;
  if (const auto keyed = decoders::node_at(value.key)) return keyed;
  for (const Tree& part : value.children)
    if (const auto named = decoders::node_at(part.text)) return named;
  return value.children.empty() ? std::nullopt : node_in(value.children.front());
}

}  // namespace

Reply::Reply(bool has_good_status, Tree status, std::string_view text) : is_good(has_good_status) {
  fields.add(kStatusKey, std::move(status));
  fields.add(kTextKey, Tree::of_text(text));
  if (!text.starts_with('{') && !text.starts_with('[')) return;
  try {
    const Tree body = rpc::parse_json(text);
    for (std::size_t i = 0; i < body.children.size(); ++i)
      fields.add(text.starts_with('[') ? std::to_string(i) : body.children[i].key,
                 body.children[i]);
  } catch (const rpc::Undecodable&) {
    return;  // it is a plain text
  }
}

Outcome outcome_of(const Description& client, const Tree& described, const Reply& reply) {
  const Tree* ok = client.setting(described, "ok");
  const std::string status = reply.fields.text_at(kStatusKey);
  // RFC 9110, 15.4.8: the request must be repeated elsewhere.
  const bool is_redirect =
      described.find("http") != nullptr && (status == "307" || status == "308");
  const Tree* refused = client.setting(described, "refused");
  if (refused != nullptr ? is_refusal(refused, reply) : is_redirect)
    return {Kind::refused, quoted(reply)};
  const Tree* missing = described.find("missing");
  if (says(missing, ok, reply)) return {Kind::missing};
  if (says(described.find("mismatch"), ok, reply)) return {Kind::mismatch};
  if (says(described.find("unchanged"), ok, reply)) return {Kind::unchanged};
  const bool is_read = described.key == "read";
  if (is_read && missing == nullptr && (status == "404" || status == "NOT_FOUND"))
    return {Kind::missing};
  if (!has_succeeded(ok, reply, nullptr)) return {Kind::failed, quoted(reply)};
  if (!is_read) return {Kind::ok};
  // squall writes no empty value.
  const std::optional<std::string> value = value_in(described.find("value"), reply);
  if (value == "" && missing == nullptr) return {Kind::missing};
  if (value.value_or("").empty())
    return {Kind::failed, "neither `value` nor `missing` fits the reply " + quoted(reply)};
  return {Kind::ok, client.decoded_value(value.value())};
}

Tree status_in(const Tree& described, const Reply& reply) {
  Tree status{Tree::Kind::map};
  const Tree* paths = described.find("leader");
  for (const Tree& path : paths->is_scalar() ? std::vector{*paths} : paths->children) {
    const Tree* field = reply.fields.find(path.text);
    const auto leader = field != nullptr ? node_in(*field) : std::nullopt;
    if (leader && status.children.empty()) status.add("leader", Tree::of_text(node_name(*leader)));
  }
  const Tree* members = reply.fields.find(described.text_at("voters"));
  Tree voters{Tree::Kind::list};
  Tree learners{Tree::Kind::list};
  for (const Tree& member : members != nullptr ? members->children : std::vector<Tree>()) {
    const bool is_learner =
        member.text_at("voter") == "false" || member.text_at("learner") == "true";
    if (const auto node = node_in(member))
      (is_learner ? learners : voters).add("", Tree::of_text(node_name(*node)));
  }
  status.add("voters", std::move(voters));
  status.add("learners", std::move(learners));
  return status;
}

}  // namespace node::client
