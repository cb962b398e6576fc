// SPDX-License-Identifier: Apache-2.0
#include "node/wire/rpc/mapping/guess.h"

#include <algorithm>
#include <functional>
#include <ranges>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "raft/assert.h"

namespace node::rpc {
namespace {

using ShapeField = Shape::Field;
using Names = std::initializer_list<FieldName>;

bool is_ever_set(const ShapeField& field) {
  return !field.values.front().is_zero();
}

// Enough of a list to show the fields of its entries.
Tree sample_of(const Tree& value) {
  constexpr std::size_t kMaxText = 100;
  if (value.kind != Tree::Kind::list)
    return {value.kind, value.number, value.text.substr(0, kMaxText), {}, value.children};
  Tree list{Tree::Kind::list};
  if (!value.children.empty()) list.children.push_back(value.children.back());
  return list;
}

// How this field says yes; empty if it is no outcome.
std::string outcome_in(const ShapeField& field) {
  if (names_a_pre_vote(field.path) || names_a_type(field.path)) return {};
  const Tree& sample = field.values.front();
  const std::string_view key = leaf_of(field.path);
  const auto is_zero_or_one = [](const Tree& value) {
    return value.number == 0 || value.number == 1;
  };
  const bool is_flag = sample.kind == Tree::Kind::flag;
  const bool is_bit = sample.kind == Tree::Kind::number && !raft_name_of(field.path) &&
                      std::ranges::all_of(field.values, is_zero_or_one);
  if (is_flag || is_bit) {
    if (yes_or_no_in(key) == YesOrNo::no) return is_flag ? field.path + " == false" : "";
    const bool is_the_answer = is_flag && (family_of(key) == Family::vote || names_a_reply(key));
    return yes_or_no_in(key) == YesOrNo::yes || is_the_answer ? field.path : "";
  }
  for (const Tree& value : field.values) {
    const bool is_enumerator = !value.text.empty() && !value.text.contains(' ');
    if (is_enumerator && yes_or_no_in(value.text) == YesOrNo::yes)
      return fmt::format("{} == {}", field.path, value.text);
  }
  return {};
}

class Guesser {
 public:
  Guesser(WireType type, const Shape& shape, const CallRule::Roles& given)
      : guess_{CallRule(type, given)}, shape_(shape), given_(given) {}

  Guess run() {
    using enum WireType;
    const WireType type = guess_.rule.type;
    if (guess_.rule.call.empty()) guess_.rule.call = shape_.name;
    check_given_paths();
    pick_number(Role::term, {field::kTerm});
    if (!is_reply(type)) {
      if (type != timeout_now) demand(Role::term, "Which field is the sender's term?");
      pick(Role::group, [](const auto& one) { return names_a_group(one.path) && varies(one); });
    }
    if (type == request_vote || type == request_vote_reply)
      pick(Role::pre_vote, [](const ShapeField& one) { return names_a_pre_vote(one.path); });
    if (type == request_vote || type == pre_vote) {
      pick_number(Role::log_index,
                  {field::kLastLogIndex, field::kLogIndex, field::kIndex, field::kPrevLogIndex});
      pick_number(Role::log_term, {field::kLastLogTerm, field::kLogTerm, field::kPrevLogTerm});
    }
    if (type == append_entries) guess_entries();
    if (type == heartbeat) guess_heartbeat();
    if (type == install_snapshot) {
      pick_number(Role::log_index,
                  {field::kLastIncludedIndex, field::kLastLogIndex, field::kIndex});
      pick_number(Role::log_term, {field::kLastIncludedTerm, field::kLastLogTerm, field::kLogTerm});
      pick(Role::log_term, [this](const ShapeField& one) { return is_term_beside_index(one); });
      pick(Role::done, [](const ShapeField& one) { return names_last_chunk(one.path); });
      // Without a mark on the last chunk, no reply shows that the snapshot is installed.
      if (is_open(Role::done) &&
          !select([](const auto& one) { return names_a_chunk(one.path); }).empty())
        guess_.rule.done = Selector("false");
    }
    if (is_reply(type)) guess_reply();
    return std::move(guess_);
  }

 private:
  using Found = std::vector<const ShapeField*>;
  using Test = std::function<bool(const ShapeField&)>;

  static bool varies(const ShapeField& field) { return field.values.size() > 1; }

  bool is_open(Role role) const {
    return !given_.contains(std::string(name_of(role))) && !guess_.rule[role].is_mapped();
  }

  Found select(const Test& test) const {
    Found found;
    for (const ShapeField& field : shape_.fields)
      if (test(field)) found.push_back(&field);
    return found;
  }

  void ask(Role role, const std::string& doubt, std::string_view example) {
    guess_.questions.push_back(question_on(guess_.rule.type, name_of(role), doubt, example));
  }

  void demand(Role role, std::string_view question) {
    if (is_open(role))
      ask(role, fmt::format("{} The call is {}.", question, shape_.text()), "FIELD");
  }

  // A list is one field, and a path may lead into it.
  bool has_field(const std::string& path) const {
    return std::ranges::any_of(shape_.fields, [&path](const ShapeField& one) {
      return path == one.path ||
             (path.starts_with(one.path + '.') && !one.values.front().is_scalar());
    });
  }

  // A flag that was never set may have been omitted from every message, and so may an empty list.
  void check_given_paths() {
    const bool has_list =
        !select([](const auto& one) { return !one.values.front().is_scalar(); }).empty();
    for (const Role role : {Role::term, Role::log_index, Role::log_term, Role::commit_index,
                            Role::success, Role::entries}) {
      const Selector& selector = guess_.rule[role];
      const bool may_be_omitted =
          (!selector.is_negated && selector.holds({})) || (role == Role::entries && !has_list);
      if (!selector.is_mapped() || selector.is_constant() || may_be_omitted ||
          has_field(selector.path))
        continue;
      ask(role, fmt::format("{} has no field `{}`.", shape_.text(), selector.path), "FIELD");
    }
  }

  // Of several, one that is never set is unused, and an inner one is part of something else. But an
  // outer outcome may be the transport's.
  const ShapeField* pick(Role role, const Test& test) {
    if (!is_open(role)) return nullptr;
    Found found = select(test);
    if (std::ranges::any_of(found, [](const ShapeField* one) { return is_ever_set(*one); }))
      std::erase_if(found, [](const ShapeField* one) { return !is_ever_set(*one); });
    if (found.empty()) return nullptr;
    const auto depth = [](const ShapeField* one) { return std::ranges::count(one->path, '.'); };
    const auto outermost = depth(std::ranges::min(found, {}, depth));
    if (role != Role::success)
      std::erase_if(found, [&](const ShapeField* one) { return depth(one) > outermost; });
    if (found.size() > 1 && is_ever_set(*found.front())) {
      ask(role,
          fmt::format("Is the {} of {} in `{}` or in `{}`?", name_of(role), shape_.name,
                      found[0]->path, found[1]->path),
          found[0]->path);
    }
    guess_.rule[role] = Selector(found.front()->path);
    return found.front();
  }

  // The names are in the order of preference. One struct for all messages has the fields of the
  // others too, and leaves them zero.
  void pick_number(Role role, Names names) {
    for (const bool must_be_set : {true, false}) {
      for (const FieldName name : names) {
        pick(role, [&](const ShapeField& one) {
          return one.values.front().integer() && raft_name_of(one.path) == name &&
                 (is_ever_set(one) || !must_be_set);
        });
      }
    }
  }

  // As in {term: 7, meta: {index: 90, term: 5}}, where the inner term is that of the entry.
  bool is_term_beside_index(const ShapeField& field) const {
    const auto parent_of = [](std::string_view path) {
      return path.substr(0, path.size() - leaf_of(path).size());
    };
    const CallRule& rule = guess_.rule;
    return raft_name_of(field.path) == field::kTerm && field.path != rule.term.path &&
           rule.log_index.is_mapped() && parent_of(field.path) == parent_of(rule.log_index.path);
  }

  void guess_heartbeat() {
    pick_number(Role::log_index, {field::kPrevLogIndex});
    pick_number(Role::log_term, {field::kPrevLogTerm});
    pick_number(Role::commit_index, {field::kCommitIndex});
  }

  void guess_entries() {
    pick_number(Role::log_index, {field::kPrevLogIndex, field::kNextIndex, field::kLastLogIndex,
                                  field::kLogIndex, field::kIndex});
    pick_number(Role::log_term, {field::kPrevLogTerm, field::kLastLogTerm, field::kLogTerm});
    pick_number(Role::commit_index, {field::kCommitIndex});
    const auto is_list = [](const ShapeField& one) {
      return is_ever_set(one) && !one.values.front().is_scalar();
    };
    pick(Role::entries,
         [&](const ShapeField& one) { return is_list(one) && names_entries(one.path); });
    pick(Role::entries, [&](const ShapeField& one) {
      return is_list(one) && !one.values.front().children.front().is_scalar();
    });
    const ShapeField* entries = shape_.find(guess_.rule.entries.path);
    if (entries != nullptr && is_list(*entries)) guess_parts_of_entry(*entries);
  }

  void guess_parts_of_entry(const ShapeField& entries) {
    RAFT_ASSERT(guess_.rule.type == WireType::append_entries);
    std::vector<std::string> content;
    std::vector<std::string> paths;
    std::map<std::string, std::set<std::string>> texts;
    for (const Tree& value : entries.values) {
      if (value.is_zero() || value.is_scalar()) continue;
      const Tree& entry = value.kind == Tree::Kind::list ? value.children.front() : value;
      for (const auto& [i, part] : std::views::enumerate(entry.children)) {
        const std::string path = entry.kind == Tree::Kind::list ? std::to_string(i) : part.key;
        if (!part.integer() && !part.is_zero()) texts[path].insert(json_of(part));
        if (std::ranges::contains(paths, path)) continue;
        paths.push_back(path);
        const std::optional<FieldName> name = raft_name_of(path);
        const bool is_term = name == field::kTerm || name == field::kLogTerm || path == "0";
        if (is_term && part.integer() && is_open(Role::entry_term))
          guess_.rule.entry_term = Selector(path);
        if (names_content(path) || (part.key.empty() && !part.integer())) content.push_back(path);
      }
    }
    // Whatever its name, it has changed with each write. A state, such as "applied", has few
    // values.
    constexpr std::size_t kFewestContents = 3;
    if (content.empty()) {
      std::ranges::copy_if(paths, std::back_inserter(content), [&texts](const std::string& path) {
        return texts[path].size() >= kFewestContents && !names_a_detail(path);
      });
    }
    if (is_open(Role::entry_content))
      guess_.rule.entry_content = Selector(fmt::format("{}", fmt::join(content, ", ")));
    const std::string& term = guess_.rule.entry_term.path;
    const bool lacks_term =
        !term.empty() && !std::ranges::contains(paths, term.substr(0, term.find('.')));
    if (is_open(Role::entry_term) || lacks_term) {
      ask(Role::entry_term,
          fmt::format("Which field of an entry in `{}` is its term? It has: {}.", entries.path,
                      fmt::join(paths, ", ")),
          "FIELD");
    }
  }

  void guess_reply() {
    using enum WireType;
    const WireType type = guess_.rule.type;
    RAFT_ASSERT(is_reply(type));
    const bool is_vote = type == request_vote_reply || type == pre_vote_reply;
    const auto is_outcome = [this](const ShapeField& one) {
      const bool names_the_call = !varies(one) && !one.values.front().text.empty() &&
                                  shape_.name.ends_with(one.values.front().text);
      return !names_the_call && !outcome_in(one).empty();
    };
    const auto is_its_own = [&](const ShapeField& one) {
      const bool is_of_vote = family_of_reply({{one.path, &one.values.front()}}) == Family::vote;
      return is_outcome(one) && one.values.front().kind == Tree::Kind::flag &&
             is_of_vote == is_vote;
    };
    const ShapeField* outcome = pick(
        Role::success, [&](const ShapeField& one) { return is_its_own(one) && is_ever_set(one); });
    if (outcome == nullptr) outcome = pick(Role::success, is_outcome);
    if (outcome != nullptr) guess_.rule.success = Selector(outcome_in(*outcome));
    const YesOrNo by_name =
        shape_.is_named_by_request ? YesOrNo::neither : yes_or_no_in(shape_.name);
    if (is_open(Role::success) && by_name != YesOrNo::neither)
      guess_.rule.success = Selector(by_name == YesOrNo::yes ? "true" : "false");
    if (is_vote)
      pick(Role::success, [](const ShapeField& one) { return names_the_chosen(one.path); });
    if (is_vote) demand(Role::success, "Which field says that the vote is granted?");
    if (type != append_entries_reply) return;
    demand(Role::success, "Which field says that the entries were accepted?");
    // A follower's last index may lie beyond what it acknowledges. Without the request it is all
    // that the leader has.
    pick_number(Role::log_index, {field::kMatchIndex, field::kNextIndex});
    if (shape_.request_name.empty())
      pick_number(Role::log_index, {field::kLastLogIndex, field::kLogIndex, field::kIndex});
  }

  Guess guess_;
  const Shape& shape_;
  const CallRule::Roles& given_;
};

}  // namespace

Shape::Shape(const Call& first)
    : name(first.name), is_reply(first.is_reply), is_named_by_request(first.is_named_by_request) {
  add(first);
}

void Shape::add(const Call& call) {
  constexpr std::size_t kMaxValues = 6;
  constexpr std::size_t kMaxFields = 200;
  if (call.request && call.pairing >= Call::Pairing::by_term) request_name = call.request->name;
  for (const auto& [path, value] : fields_of(call.body)) {
    auto field = std::ranges::find(fields, path, &Field::path);
    if (field == fields.end() && fields.size() == kMaxFields) continue;
    if (field == fields.end()) field = fields.insert(field, {path, {}});
    std::vector<Tree>& values = field->values;
    if (values.size() >= kMaxValues && !values.front().is_zero()) continue;
    Tree sample = sample_of(*value);
    const auto is_same = [&sample](const Tree& one) { return json_of(one) == json_of(sample); };
    if (std::ranges::any_of(values, is_same)) continue;
    const bool goes_first = !values.empty() && values.front().is_zero() &&
                            (!sample.is_zero() || values.front().kind == Tree::Kind::null);
    values.insert(goes_first ? values.begin() : values.end(), std::move(sample));
  }
}

const Shape::Field* Shape::find(std::string_view path) const {
  const auto found = std::ranges::find(fields, path, &Field::path);
  return found == fields.end() ? nullptr : &*found;
}

std::string Shape::namesake_of(const std::string& path) const {
  if (path.empty() || find(path) != nullptr) return path;
  const auto found =
      std::ranges::find(fields, leaf_of(path), [](const Field& one) { return leaf_of(one.path); });
  return found == fields.end() ? "" : found->path;
}

bool Shape::has_term() const {
  // A client's request in one struct with the others has a term of 0. So may a cluster's founder.
  const auto is_of_log = [](const Field& one) {
    return is_ever_set(one) && raft_name_of(one.path).value_or(FieldName{}).is_position_in_log();
  };
  const bool may_be_zero =
      family_of(name) != Family::none || std::ranges::any_of(fields, is_of_log);
  return std::ranges::any_of(fields, [may_be_zero](const Field& one) {
    return raft_name_of(one.path) == field::kTerm &&
           one.values.front().integer() >= (may_be_zero ? 0 : 1);
  });
}

bool Shape::has_term_of(const RpcSpec::Mapping& mapping) const {
  return std::ranges::any_of(mapping, [this](const auto& rule) {
    const auto term = rule.second.find("term");
    const std::string path = term == rule.second.end() ? "" : Selector(term->second).path;
    const bool is_position = Tree::of_text(leaf_of(path)).integer().has_value();
    const Field* same = find(namesake_of(path));
    return !is_position && same != nullptr && same->values.front().integer() >= 1;
  });
}

bool Shape::is_positional() const {
  constexpr std::size_t kFewestFields = 4;  // of a request of Raft
  return fields.size() >= kFewestFields && std::ranges::all_of(fields, [](const Field& one) {
           return Tree::of_text(leaf_of(one.path)).integer().has_value();
         });
}

std::optional<WireType> Shape::type(std::optional<WireType> request, bool has_mapped_term) const {
  std::vector<NamedValue> named;
  for (const Field& field : fields)
    named.push_back({field.path, &field.values.front()});
  Family family = family_of(name);
  if (is_reply) {
    // The transport's own acknowledgement is empty, and so is the reply to a failed call.
    const auto is_outcome = [](const Field& one) { return !outcome_in(one).empty(); };
    if (!has_term() && !has_mapped_term && std::ranges::none_of(fields, is_outcome))
      return std::nullopt;
    if (request && (rpc::is_reply(*request) || request == WireType::timeout_now))
      return std::nullopt;
    if (is_named_by_request || (request && family == Family::none))
      return request ? std::optional(reply_to(*request)) : std::nullopt;
    return type_of(family != Family::none ? family : family_of_reply(named), true);
  }
  const Family by_fields = family_of_request(named);
  if (family == Family::none) return has_term() ? type_of(by_fields, false) : std::nullopt;
  const bool has_entries = std::ranges::any_of(
      fields, [](const Field& one) { return names_entries(one.path) && is_ever_set(one); });
  if (family == Family::heartbeat && has_entries) family = Family::append;
  // A client may append to a key, too.
  if (family == Family::append && by_fields == Family::none && !has_term() && !names_a_log(name))
    return std::nullopt;
  return type_of(family, false);
}

std::string Shape::text() const {
  constexpr std::size_t kMaxShown = 16;
  std::vector<std::string_view> paths;
  for (std::size_t i = 0; i < std::min(fields.size(), kMaxShown); ++i)
    paths.push_back(fields[i].path);
  return fmt::format("{} ({})", name.empty() ? "a message" : name, fmt::join(paths, ", "));
}

Guess guess_rule(WireType type, const Shape& shape, const CallRule::Roles& given) {
  return Guesser(type, shape, given).run();
}

std::string question_on(WireType type, std::string_view key, std::string_view doubt,
                        std::string_view example) {
  return fmt::format("{} Answer under `wire`, as in `mapping: {{{}: {{{}: {}}}}}`.", doubt,
                     name_of(type), key, example);
}

}  // namespace node::rpc
