// SPDX-License-Identifier: Apache-2.0
#include "node/wire/rpc/mapping/rule.h"

#include <algorithm>
#include <ranges>
#include <span>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "node/wire/rpc/encodings/tree_builder.h"
#include "proxy/wire/base64.h"
#include "raft/assert.h"

namespace node::rpc {
namespace {

// In the order of Role.
constexpr std::array<std::pair<std::string_view, Selector CallRule::*>, 11> kRoles{
    {{"term", &CallRule::term},
     {"log_index", &CallRule::log_index},
     {"log_term", &CallRule::log_term},
     {"commit_index", &CallRule::commit_index},
     {"success", &CallRule::success},
     {"pre_vote", &CallRule::pre_vote},
     {"done", &CallRule::done},
     {"group", &CallRule::group},
     {"entries", &CallRule::entries},
     {"entry_term", &CallRule::entry_term},
     {"entry_content", &CallRule::entry_content}}};

// JSON carries bytes in base64.
void append_texts(const Tree& tree, std::string& texts) {
  if (!tree.text.empty()) texts += squall::from_base64(tree.text).value_or(tree.text) + '\n';
  texts += bytes_in(tree).value_or("");
  for (const Tree& child : tree.children)
    append_texts(child, texts);
}

}  // namespace

std::string canonical_digest(const Tree& tree) {
  if (tree.is_zero()) return {};
  if (tree.is_scalar()) return decoders::content_digest(tree.shown());
  std::vector<std::string> parts;
  for (const Tree& child : tree.children)
    if (tree.kind == Tree::Kind::list || !child.is_zero())
      parts.push_back(child.key + canonical_digest(child));
  if (tree.kind == Tree::Kind::map) std::ranges::sort(parts);
  return decoders::content_digest(fmt::format("{}", fmt::join(parts, ",")));
}

Selector::Selector(std::string_view text) : path(text == "none" ? "" : text) {
  constexpr std::int64_t kMaxOffset = 1000;
  for (const std::string_view sign : {" == ", " != ", " + ", " - "}) {
    const std::size_t at = text.find(sign);
    if (at == std::string_view::npos) continue;
    const std::string_view operand = text.substr(at + sign.size());
    const std::int64_t amount = Tree::of_text(operand).integer().value_or(-1);
    if (sign[2] == '=') {
      compared_with = operand;
      is_negated = sign[1] == '!';
    } else if (amount >= 0 && amount <= kMaxOffset) {
      offset = sign[1] == '+' ? amount : -amount;
      has_offset = true;
    } else {
      return;  // the whole text is a path that no message has
    }
    path = text.substr(0, at);
    return;
  }
}

std::string Selector::text() const {
  if (compared_with) return fmt::format("{} {} {}", path, is_negated ? "!=" : "==", *compared_with);
  if (offset == 0 && !has_offset) return path;
  return fmt::format("{} {} {}", path, offset < 0 ? '-' : '+', std::abs(offset));
}

std::int64_t Selector::raw(const Tree& body) const {
  constexpr std::int64_t kLimit = INT64_MAX / 4;  // so that no sum overflows
  const Tree* field = is_mapped() ? body.find(path) : nullptr;
  return std::clamp(field != nullptr ? field->integer().value_or(0) : 0, -kLimit, kLimit);
}

bool Selector::is_null(const Tree& body) const {
  const Tree* field = is_mapped() ? body.find(path) : nullptr;
  return field != nullptr && field->kind == Tree::Kind::null;
}

bool Selector::holds(const Tree& body) const {
  if (is_constant()) return path == "true";
  const Tree* field = is_mapped() ? body.find(path) : nullptr;
  const bool is_zero = field == nullptr || field->is_zero();
  if (!compared_with) return !is_zero;
  const auto lists = [this](std::initializer_list<std::string_view> words) {
    return std::ranges::any_of(std::views::split(*compared_with, '|'), [words](const auto& value) {
      return std::ranges::contains(words, std::string_view(value));
    });
  };
  // YAML has several spellings of its constants. Those that are common words fit only a flag.
  const bool is_flag = field != nullptr && field->kind == Tree::Kind::flag;
  const bool is_listed =
      is_zero   ? lists({"0", "false", "False", "FALSE", "null", "Null", "NULL", "~"}) ||
                      (is_flag && lists({"no", "No", "NO", "off", "Off", "OFF"}))
      : is_flag ? lists({"true", "True", "TRUE", "yes", "Yes", "YES", "on", "On", "ON"})
                : lists({field->shown()});
  return is_listed != is_negated;
}

CallRule::CallRule(WireType its_type, const Roles& roles) : type(its_type) {
  for (const auto& [key, text] : roles) {
    const auto* role = std::ranges::find(kRoles, key, [](const auto& one) { return one.first; });
    RAFT_ASSERT(role != kRoles.end() || key == "call");  // the kind's reader has checked the keys
    if (role == kRoles.end()) {
      call = text;
    } else {
      this->*role->second = Selector(text);
    }
  }
}

Selector& CallRule::operator[](Role role) {
  return this->*kRoles.at(static_cast<std::size_t>(role)).second;
}

const Selector& CallRule::operator[](Role role) const {
  return this->*kRoles.at(static_cast<std::size_t>(role)).second;
}

std::string_view name_of(Role role) {
  return kRoles.at(static_cast<std::size_t>(role)).first;
}

CallRule::Roles CallRule::roles() const {
  Roles all{{"call", call}};
  for (const auto& [role, selector] : kRoles)
    if ((this->*selector).is_mapped()) all.emplace(role, (this->*selector).text());
  return all;
}

std::size_t CallRule::count_entries(const Tree& body) const {
  const Tree* all = entries.is_mapped() ? body.find(entries.path) : nullptr;
  if (all == nullptr) return 0;
  if (all->kind != Tree::Kind::list) return all->is_zero() ? 0 : 1;
  return std::max(all->children.size(), static_cast<std::size_t>(all->number));
}

std::vector<WireEntry> CallRule::entries_in(const Tree& body) const {
  if (count_entries(body) == 0) return {};
  const Tree* all = body.find(entries.path);
  std::vector<WireEntry> found;
  for (const Tree& one : all->kind == Tree::Kind::list ? all->children : std::span(all, 1)) {
    std::string content;
    std::string texts;
    for (std::string_view paths = entry_content.path; !paths.empty();) {
      const std::string_view path = paths.substr(0, paths.find(','));
      paths.remove_prefix(std::min(paths.find_first_not_of(", ", path.size()), paths.size()));
      const Tree* part = one.find(path);
      content += (part != nullptr ? canonical_digest(*part) : "") + ',';
      if (part != nullptr) append_texts(*part, texts);
    }
    found.push_back({static_cast<std::uint64_t>(std::max<std::int64_t>(entry_term.number(one), 0)),
                     content.empty() ? "" : decoders::content_digest(content)});
    found.back().write = write_named_in(texts);
  }
  return found;
}

CallRule::Roles roles_in(const RpcSpec::Mapping& mapping, WireType type) {
  const auto roles = mapping.find(std::string(name_of(type)));
  return roles == mapping.end() ? CallRule::Roles{} : roles->second;
}

std::string_view name_of(WireType type) {
  return words_of(type).at(static_cast<std::size_t>(type));
}

WireType type_named(std::string_view name) {
  constexpr auto kNames = words_of(WireType{});
  const auto* found = std::ranges::find(kNames, name);
  RAFT_ASSERT(found != kNames.end());
  return static_cast<WireType>(found - kNames.begin());
}

bool is_reply(WireType type) {
  return name_of(type).ends_with("_reply");
}

WireType reply_to(WireType request) {
  RAFT_ASSERT(!is_reply(request) && request != WireType::timeout_now);
  return static_cast<WireType>(static_cast<int>(request) + 1);
}

std::optional<WireType> type_of(Family family, bool is_reply) {
  using enum WireType;
  if (family == Family::none) return std::nullopt;
  if (family == Family::timeout_now) return is_reply ? std::nullopt : std::optional(timeout_now);
  constexpr std::array kRequests{request_vote, pre_vote, append_entries, heartbeat,
                                 install_snapshot};
  const WireType request = kRequests.at(static_cast<std::size_t>(family) - 1);
  return is_reply ? reply_to(request) : request;
}

}  // namespace node::rpc
