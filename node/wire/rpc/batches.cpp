// SPDX-License-Identifier: Apache-2.0
#include "node/wire/rpc/batches.h"

#include <algorithm>
#include <ranges>

namespace node::rpc {
namespace {

using Fields = std::vector<NamedValue>;

bool has_term(const Fields& fields) {
  return std::ranges::any_of(
      fields, [](const NamedValue& one) { return raft_name_of(one.path) == field::kTerm; });
}

// By the value of a field such as `type`, or by the member of a union. A client may append, too.
bool has_type_of_raft(const Fields& fields) {
  return std::ranges::any_of(fields, [&fields](const NamedValue& one) {
    const std::string_view outer(one.path.data(), one.path.size() - leaf_of(one.path).size());
    const bool is_type = names_a_type(one.path) || one.path == "0";
    const std::string_view name = is_type ? std::string_view(one.value->text) : outer;
    const Family family = family_of(name);
    return family != Family::none &&
           (family != Family::append || names_a_log(name) || has_term(fields));
  });
}

bool has_fields_of_raft(const Fields& fields) {
  const auto is_position = [](const NamedValue& one) {
    return raft_name_of(one.path).value_or(FieldName{}).is_position_in_log();
  };
  if (family_of_reply(fields) != Family::none) return has_term(fields);
  return family_of_request(fields) != Family::none && std::ranges::any_of(fields, is_position);
}

bool looks_like_message(const Tree& value) {
  if (value.is_scalar()) return false;
  const Fields fields = fields_of(value);
  return has_type_of_raft(fields) || has_fields_of_raft(fields);
}

bool is_batch(const Tree& list) {
  const std::vector<Tree>& all = list.children;
  if (list.kind != Tree::Kind::list || names_entries(list.key) ||
      std::ranges::any_of(all, &Tree::is_scalar))
    return false;
  const bool has_header = all.size() == 2 && !has_term(fields_of(all[0])) &&
                          !has_fields_of_raft(fields_of(all[0])) &&
                          !has_type_of_raft(fields_of(all[1]));
  return !has_header && std::ranges::any_of(all, looks_like_message);
}

// Below the fields of a message lie its entries, and the clients' data.
bool may_be_envelope(const Tree& value) {
  return value.kind == Tree::Kind::map && !names_entries(value.key) &&
         std::ranges::none_of(value.children, [](const Tree& one) {
           return raft_name_of(one.key).value_or(FieldName{}).is_position_in_log();
         });
}

// `shared` has the fields of the envelopes that are true of each message in them.
void take_messages(Tree& value, std::vector<Tree> shared, std::vector<Tree>& messages) {
  if (is_batch(value)) {
    for (Tree& message : value.children) {
      for (const Tree& field : shared)
        if (message.kind == Tree::Kind::map && message.find(field.key) == nullptr)
          message.children.push_back(field);
      messages.push_back(std::move(message));
    }
    return;
  }
  if (!may_be_envelope(value)) return;
  bool names_its_call = false;
  for (const Tree& field : value.children) {
    const bool is_type = names_a_type(field.key) && field.is_scalar();
    names_its_call = names_its_call || is_type;
    const bool is_shared = raft_name_of(field.key) == field::kTerm || names_a_group(field.key) ||
                           (is_type && family_of(field.text) != Family::none);
    if (is_shared && field.is_scalar()) shared.push_back(field);
  }
  for (Tree& part : value.children) {
    const bool holds_arguments =
        part.kind == Tree::Kind::list && names_its_call && names_a_payload(part.key);
    // The state in a snapshot may look like anything.
    if (!holds_arguments && family_of(part.key) != Family::snapshot)
      take_messages(part, shared, messages);
  }
}

// A path such as messages.0.term reads one element of a list.
bool reads_one_of_several(const Tree& value, std::string_view path) {
  const std::size_t dot = path.find('.');
  if (dot == std::string_view::npos) return false;
  const std::string_view rest = path.substr(dot + 1);
  const auto has_rest = [rest](const Tree& one) { return one.find(rest) != nullptr; };
  if (value.kind == Tree::Kind::list && std::ranges::count_if(value.children, has_rest) > 1)
    return true;
  const Tree* inner = value.find(path.substr(0, dot));
  return inner != nullptr && reads_one_of_several(*inner, rest);
}

bool has_list_with(const Tree& value, const Tree* entries, const auto& is_message) {
  constexpr std::size_t kMostTried = 16;
  if (&value == entries || names_entries(value.key)) return false;
  if (value.kind == Tree::Kind::list)
    return std::ranges::any_of(value.children | std::views::take(kMostTried), is_message);
  return std::ranges::any_of(
      value.children, [&](const Tree& part) { return has_list_with(part, entries, is_message); });
}

}  // namespace

std::vector<Tree> messages_in(Tree body) {
  std::vector<Tree> messages;
  take_messages(body, {}, messages);
  if (messages.empty()) messages.push_back(std::move(body));
  return messages;
}

bool has_unread_message(const Tree& body, const CallRule* rule,
                        const std::vector<std::string>& terms) {
  if (rule == nullptr) {
    return has_list_with(body, nullptr, [&terms](const Tree& value) {
      return std::ranges::any_of(terms, [&value](const std::string& path) {
        const Tree* term = value.find(path);
        return value.kind == Tree::Kind::map && term != nullptr && term->integer() > 0;
      });
    });
  }
  if (reads_one_of_several(body, rule->term.path)) return true;
  if (rule->type == WireType::install_snapshot) return false;
  const Tree* own = rule->term.is_mapped() ? body.find(rule->term.path) : nullptr;
  const auto is_other_message = [own](const Tree& value) {
    const Fields fields = fields_of(value);
    return has_term(fields) && has_fields_of_raft(fields) &&
           !std::ranges::contains(fields, own, &NamedValue::value);
  };
  const Tree* entries = rule->entries.is_mapped() ? body.find(rule->entries.path) : nullptr;
  return has_list_with(body, entries, is_other_message);
}

}  // namespace node::rpc
