// SPDX-License-Identifier: Apache-2.0
#include "node/client/reply_shapes.h"

#include <algorithm>
#include <cctype>
#include <compare>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "node/client/keyed_reply.h"
#include "node/client/reply_codes.h"
#include "node/wire/rpc/mapping/field_names.h"
#include "node/wire/rpc/mapping/vocabulary.h"
#include "proxy/wire/base64.h"
#include "proxy/wire/strings.h"
#include "proxy/wire/utf8.h"
#include "raft/assert.h"

namespace node::client {
namespace {

// In a sample, a text that has held data of another request.
constexpr std::string_view kAnyData = "{data}";
constexpr std::size_t kMaxQuotedText = 60;  // in a condition

// The first element of a list stands for the others.
void add_leaves(const Tree& tree, const std::string& path, Tree& leaves) {
  constexpr std::size_t kMaxLeaves = 100;
  if (leaves.children.size() == kMaxLeaves) return;
  if (tree.children.empty()) {
    leaves.add(path, tree);
  } else if (tree.kind == Tree::Kind::list) {
    add_leaves(tree.children.front(), path + ".0", leaves);
  } else {
    for (const Tree& child : tree.children)
      add_leaves(child, path + '.' + child.key, leaves);
  }
}

// The text counts only if the body is no object of JSON. An encoding may have omitted all fields.
Tree leaves_of(const Reply& reply) {
  const bool is_object = reply.has_body_fields() || reply.text() == "{}";
  Tree leaves{Tree::Kind::map};
  for (const Tree& field : reply.fields.children)
    if (field.key != kTextKey || !is_object) add_leaves(field, field.key, leaves);
  return leaves;
}

// "leader is n2 at 10.0.0.2:80" gives "leader is * at *", and "ERR_503" gives "ERR_*".
std::string without_numbers(std::string_view text) {
  const auto is_letter = [](char c) { return std::isalpha(static_cast<unsigned char>(c)) != 0; };
  // An address, a time or an id is one word. Markup and other punctuation end it.
  const auto continues_word = [](std::string_view rest) {
    const auto first = static_cast<unsigned char>(rest.front());
    const bool is_port =
        first == ':' && rest.size() > 1 && std::isdigit(static_cast<unsigned char>(rest[1])) != 0;
    return std::isalnum(first) != 0 || is_port || std::string_view(".-_+/=").contains(rest[0]);
  };
  std::string masked;
  for (std::size_t digit = 0; (digit = text.find_first_of("0123456789")) != text.npos;) {
    std::size_t begin = digit;
    while (begin > 0 && is_letter(text[begin - 1]))
      --begin;
    masked.append(text.substr(0, begin)).append("*");
    text.remove_prefix(digit);
    while (!text.empty() && continues_word(text))
      text.remove_prefix(1);
  }
  return masked.append(text);
}

std::string with_placeholders(std::string text, const Values& values) {
  for (const std::string name : {"key", "value", "from"})
    if (values.contains(name) && !values.at(name).text.empty())
      text = squall::replaced(std::move(text), values.at(name).text, fmt::format("{{{}}}", name));
  return text;
}

// A counter may be 0 in one reply and not in the next, and an encoding may then omit it.
bool is_counter(const Tree& field) {
  return field.integer() >= 0 && rpc::names_a_quantity(field.key);
}

bool is_alike(const Tree& sample, const Tree& field, const Values& values, bool is_loose) {
  const bool is_status = field.key == kStatusKey || rpc::names_a_status(field.key);
  if (sample.text == kAnyData) return is_loose && field.is_scalar() && !field.is_zero();
  Tree expected = sample;
  expected.text = filled(sample.text, values);
  if (expected.integer() && field.integer()) {
    const bool has_same_sign = (*expected.integer() <=> 0) == (*field.integer() <=> 0);
    return is_status ? expected.integer() == field.integer() : has_same_sign;
  }
  if (expected.kind != field.kind || expected.number != field.number) return false;
  const bool is_opaque =
      is_loose && rpc::names_a_quantity(field.key) && !rpc::raft_name_of(field.key);
  if (is_opaque && !expected.text.empty() && !field.text.empty()) {
    // A word such as "none" in place of an id says that there is none.
    const auto has_digit = [](const Tree& one) { return without_numbers(one.text) != one.text; };
    return has_digit(field) || !has_digit(expected) || field.text.size() == expected.text.size();
  }
  const bool is_code = is_status && !field.text.contains(' ');
  return is_code ? expected.text == field.text
                 : without_numbers(expected.text) == without_numbers(field.text);
}

const Tree* counterpart(const Tree& fields, const Tree& field, const Values& values) {
  const auto path_of = [&](const Tree& one) { return without_numbers(filled(one.key, values)); };
  const auto same = std::ranges::find(fields.children, field.key, &Tree::key);
  if (same != fields.children.end()) return &*same;
  const auto alike = std::ranges::find(fields.children, path_of(field), path_of);
  return alike == fields.children.end() ? nullptr : &*alike;
}

bool has_codes_of(const ReplyShapes::Sample& sample, const Tree& field) {
  return std::ranges::all_of(sample.codes.children, [&field](const Tree& code) {
    return code.key != field.key || has_code(field, code.text);
  });
}

// `seen` is the counterpart of `field` in the sample.
bool agrees(const ReplyShapes::Sample& sample, const Tree& seen, const Tree& field,
            const Values& values, bool is_loose, bool ignores_codes = false) {
  const bool has_its_codes = ignores_codes || has_codes_of(sample, field);
  const bool must_be_equal = seen.key == sample.decisive && !seen.key.empty();
  // Only its name tells a count of copies from a code that happens to be as large as a majority.
  if (must_be_equal && sample.least > 0)
    return field.integer() >= sample.least && (has_its_codes || names_a_count_of_nodes(field.key));
  return must_be_equal ? filled(seen.shown(), values) == field.shown()
                       : has_its_codes && is_alike(seen, field, values, is_loose);
}

// If nothing else says that a write is done, its position in the log does, and 0 is no position.
bool is_receipt(const ReplyShapes::Sample& sample, const Tree& field, const Values& values) {
  const auto says_yes = [](const Tree& one) {
    return one.kind == Tree::Kind::flag
               ? !one.is_zero()
               : one.key != kStatusKey && rpc::yes_or_no_in(one.text) == rpc::YesOrNo::yes;
  };
  const Tree* seen = counterpart(sample.fields, field, values);
  const std::string name = rpc::letters_of(rpc::leaf_of(field.key));
  const bool is_position = rpc::raft_name_of(field.key).value_or(rpc::FieldName{}).quantity ==
                               rpc::FieldName::Quantity::index ||
                           name.starts_with("rev") || name.starts_with("seq") || name == "version";
  return sample.meaning == Meaning::done && sample.request != "read" && is_position &&
         seen != nullptr && seen->integer() > 0 &&
         std::ranges::none_of(sample.fields.children, says_yes);
}

// Empty if no field says anything.
std::string condition_on(Tree leaves, const std::vector<std::string>& codes) {
  constexpr std::size_t kMaxParts = 6;
  std::vector<std::string> parts;
  for (Tree& field : leaves.children) {
    const bool is_code = std::ranges::contains(codes, field.key);
    const bool is_status = is_code || field.key == kStatusKey || rpc::names_a_status(field.key);
    const bool is_remark = field.kind == Tree::Kind::flag || field.kind == Tree::Kind::text;
    const bool is_empty_body = field.key == kTextKey && field.text.empty();
    if (!is_code && (!is_status || field.text.contains(' ')))
      field.text = without_numbers(field.text);
    if (field.text.size() > kMaxQuotedText)
      field.text = std::string(squall::first_bytes(field.text, kMaxQuotedText)) + '*';
    const bool tells = (is_remark || (is_status && field.integer())) && field.text != "*" &&
                       !is_empty_body &&
                       (field.kind == Tree::Kind::flag || !rpc::names_a_quantity(field.key));
    if (!tells || (parts.size() >= kMaxParts && !is_code)) continue;
    const bool is_plain_key = std::ranges::all_of(field.key, [](unsigned char c) {
      return std::isalnum(c) != 0 || c == '$' || c == '_' || c == '.';
    });
    parts.push_back((is_plain_key ? field.key : json_of(Tree::of_text(field.key))) + ": " +
                    json_of(field));
  }
  return parts.empty() ? "" : fmt::format("{{{}}}", fmt::join(parts, ", "));
}

}  // namespace

ReplyShapes::Sample::Sample(std::string its_request, Meaning its_meaning, const Reply& reply,
                            const Values& values, const std::vector<std::string>& others)
    : request(std::move(its_request)),
      meaning(its_meaning),
      fields(leaves_of(reply)),
      has_good_status(reply.is_good),
      had_line_break(reply.had_line_break),
      condition(condition_for(reply)),
      names_own_lead(reply.names_own_lead) {
  for (Tree& field : fields.children) {
    field.key = with_placeholders(field.key, values);
    field.text = with_placeholders(field.text, values);
    const auto is_repeated = [&field](const std::string& other) {
      return field.text.contains(other);
    };
    if (std::ranges::any_of(others, is_repeated)) field.text = kAnyData;
  }
}

ReplyShapes::Sample::Sample(std::string_view word) {
  const Tree all = rpc::parse_json(squall::from_base64(word).value_or(""));
  // Stored runs of earlier releases lack the last two parts.
  constexpr std::size_t kOldParts = 10;
  constexpr std::size_t kParts = 12;
  if (all.children.size() != kParts && all.children.size() != kOldParts)
    throw rpc::Undecodable("a sample of a reply is damaged");
  request = all.children[0].text;
  meaning = static_cast<Meaning>(all.children[1].number);
  fields = all.children[2];
  has_good_status = !all.children[3].is_zero();
  condition = all.children[4].text;
  place = all.children[5];
  had_line_break = !all.children[6].is_zero();
  has_other_keys = !all.children[7].is_zero();
  decisive = all.children[8].text;
  least = all.children[kOldParts - 1].number;
  if (all.children.size() == kOldParts) return;
  codes = all.children[kOldParts];
  names_own_lead = !all.children.back().is_zero();
}

std::string ReplyShapes::Sample::word() const {
  return squall::base64_of(
      rpc::json_of({.kind = Tree::Kind::list,
                    .children = {Tree::of_text(request), Tree::of_number(static_cast<int>(meaning)),
                                 fields, Tree::of_flag(has_good_status), Tree::of_text(condition),
                                 place, Tree::of_flag(had_line_break),
                                 Tree::of_flag(has_other_keys), Tree::of_text(decisive),
                                 Tree::of_number(least), codes, Tree::of_flag(names_own_lead)}}));
}

bool ReplyShapes::Sample::is_whole(std::string_view word) try {
  return !Sample(word).request.empty();
} catch (const rpc::Undecodable&) {
  return false;
}

ReplyShapes::ReplyShapes(const std::vector<std::string>& words)
    : samples_(words.begin(), words.end()) {}

const ReplyShapes::Sample* ReplyShapes::first(std::string_view request, Meaning meaning) const {
  const auto found = std::ranges::find_if(samples_, [&](const Sample& one) {
    return one.request == request && one.meaning == meaning;
  });
  return found == samples_.end() ? nullptr : &*found;
}

std::vector<const ReplyShapes::Sample*> ReplyShapes::all(std::string_view request,
                                                         Meaning meaning) const {
  std::vector<const Sample*> samples;
  for (const Sample& one : samples_)
    if (one.request == request && one.meaning == meaning) samples.push_back(&one);
  return samples;
}

std::vector<std::string> ReplyShapes::other_codes(std::string_view request,
                                                  const Reply& reply) const {
  std::vector<std::string> paths;
  for (const Tree& field : leaves_of(reply).children) {
    bool has_code_there = false;
    bool is_known = false;
    for (const Sample& one : samples_) {
      const Tree* seen = one.request == request ? counterpart(one.fields, field, {}) : nullptr;
      if (seen == nullptr) continue;
      const bool has_codes = std::ranges::contains(one.codes.children, field.key, &Tree::key);
      has_code_there = has_code_there || has_codes;
      is_known =
          is_known || (has_codes ? has_codes_of(one, field) : seen->shown() == field.shown());
    }
    if (has_code_there && !is_known) paths.push_back(field.key);
  }
  return paths;
}

// A reply that is just like a refusal is one, even if a looser look would take it for a success.
bool ReplyShapes::is_confirmed(std::string_view request, Meaning meaning, const Reply& reply,
                               const Values& values) const {
  // If only a leader's own id marks its success, another id is a redirection.
  const bool may_redirect = request != "read" && meaning == Meaning::done && !reply.names_own_lead;
  if (may_redirect && std::ranges::all_of(all(request, meaning), &Sample::names_own_lead))
    return false;
  const Tree leaves = leaves_of(reply);
  if (fits(request, meaning, leaves, values, Match::strict)) return true;
  const bool is_like_refusal = fits(request, Meaning::refuted, leaves, values, Match::strict);
  return !is_like_refusal && fits(request, meaning, leaves, values, Match::loose);
}

std::optional<Reply> ReplyShapes::seen_at(const Tree& place, const Reply& reply,
                                          const Values& values) const {
  if (!has_key_in(place)) return reply;
  const auto is_entry = [this](const std::string& path) {
    const auto is_within = [&path](const Tree& leaf) {
      return (leaf.key + '.').starts_with(path + '.');
    };
    const auto has_it = [&](const Sample& one) {
      return one.request == "read" && one.meaning != Meaning::refuted &&
             one.meaning != Meaning::without_value &&
             std::ranges::any_of(one.fields.children, is_within);
    };
    return std::ranges::any_of(samples_, &Sample::has_other_keys) &&
           std::ranges::none_of(samples_, has_it);
  };
  std::optional<KeyedReply> keyed = keyed_reply(reply, place, values, is_entry);
  return keyed ? std::optional(std::move(keyed->reply)) : std::nullopt;
}

const ReplyShapes::Sample* ReplyShapes::ambiguous_missing() const {
  const Sample* missing = first("read", Meaning::missing);
  return missing != nullptr && admits("read", Meaning::without_value, *missing) ? missing : nullptr;
}

bool ReplyShapes::has_unseen_field(const Reply& reply) const {
  return std::ranges::any_of(reply.fields.children, [this](const Tree& field) {
    const auto is_same = [&field](const Tree& leaf) {
      return std::string_view(leaf.key).substr(0, leaf.key.find('.')) == field.key;
    };
    const auto has_it = [&](const Sample& one) {
      return std::ranges::any_of(one.fields.children, is_same);
    };
    const bool is_of_body = field.key != kStatusKey && field.key != kTextKey;
    return is_of_body && !field.is_zero() && std::ranges::none_of(samples_, has_it);
  });
}

bool ReplyShapes::lacks_usual_field(std::string_view request, const Reply& reply,
                                    const Values& values) const {
  const Tree leaves = leaves_of(reply);
  const std::vector<const Sample*> samples = all(request, Meaning::done);
  const auto is_lacking = [&](const Tree& field) {
    return counterpart(leaves, field, values) == nullptr &&
           std::ranges::all_of(samples, [&](const Sample* one) {
             const Tree* seen = counterpart(one->fields, field, values);
             return seen != nullptr && !seen->is_zero();
           });
  };
  return !samples.empty() && std::ranges::any_of(samples.front()->fields.children, is_lacking);
}

// A field that no confirmed reply has set, and that a failure has, or that is named like an error.
bool ReplyShapes::has_sign_of_failure(const Tree& leaves, const Values& values) const {
  return std::ranges::any_of(leaves.children, [&](const Tree& field) {
    bool is_of_failure = field.key == kTextKey || rpc::names_a_status(field.key) ||
                         field.key.ends_with("msg") || field.key.ends_with("message");
    for (const Sample& one : samples_) {
      const Tree* seen = counterpart(one.fields, field, values);
      if (seen == nullptr || seen->is_zero()) continue;
      if (one.meaning != Meaning::refuted && one.meaning != Meaning::without_value) return false;
      is_of_failure = true;
    }
    return is_of_failure && !field.is_zero();
  });
}

bool ReplyShapes::resembles(std::string_view request, Meaning meaning, const Reply& reply,
                            const Values& values, bool has_value) const {
  const Tree leaves = leaves_of(reply);
  const std::vector<const Sample*> found = all("read", Meaning::done);
  const auto is_like_found = [&](const Tree& field) {
    return std::ranges::any_of(found, [&field](const Sample* one) {
      const Tree* same = counterpart(one->fields, field, {});
      return same != nullptr && same->shown() == field.shown();
    });
  };
  return std::ranges::any_of(all(request, meaning), [&](const Sample* sample) {
    // Zeros and a good status alone are those of most errors too.
    bool says_something = has_value;
    for (const Tree& seen : sample->fields.children) {
      const bool is_sign = seen.key == kStatusKey || seen.key == sample->decisive ||
                           rpc::names_a_status(seen.key) ||
                           (seen.kind == Tree::Kind::flag && !seen.is_zero());
      const bool tells_outcome =
          request != "read" || (meaning == Meaning::missing && !is_like_found(seen));
      const bool is_detail = rpc::names_a_quantity(seen.key) || seen.text == kAnyData;
      if (!is_sign && (!tells_outcome || is_detail)) continue;
      const Tree* field = counterpart(leaves, seen, values);
      if (field != nullptr ? !agrees(*sample, seen, *field, values, true) : !seen.is_zero())
        return false;
      says_something =
          says_something || (seen.key == kStatusKey ? !sample->has_good_status : !seen.is_zero());
    }
    return says_something || !has_sign_of_failure(leaves, values);
  });
}

bool ReplyShapes::has_errors_in_good_status() const {
  return std::ranges::any_of(samples_, [](const Sample& one) {
    return one.request == "write" && one.meaning == Meaning::refuted && one.has_good_status;
  });
}

// Each field of the reply must be like that of some sample, and it must have those that all have.
bool ReplyShapes::fits(std::string_view request, Meaning meaning, const Tree& leaves,
                       const Values& values, Match match) const {
  const Sample* any = first(request, meaning);
  if (any == nullptr) return false;
  const bool is_loose = match != Match::strict;
  const Tree& place = any->place;
  const std::string value_path = place.is_scalar() ? place.text : place.children.at(0).key;
  const bool is_all_value = value_path == kTextKey || value_path == kJsonString;
  const std::vector<const Sample*> samples = all(request, meaning);
  RAFT_ASSERT(!samples.empty());
  const auto is_of_shape = [&](const Tree& field) {
    const bool is_value = is_all_value ? field.key != kStatusKey : field.key == value_path;
    const auto needs_it = [&](const Sample* one) { return is_receipt(*one, field, values); };
    const bool may_be_zero =
        is_loose && is_counter(field) && !std::ranges::all_of(samples, needs_it);
    return !is_value && !may_be_zero;
  };
  const auto is_known = [&](const Tree& field) {
    return !is_of_shape(field) || std::ranges::any_of(samples, [&](const Sample* sample) {
      const Tree* seen = counterpart(sample->fields, field, values);
      return seen != nullptr &&
             agrees(*sample, *seen, field, values, is_loose, match == Match::any_code);
    });
  };
  const auto is_lacking = [&](const Tree& field) {
    const auto has_it = [&](const Sample* one) {
      return counterpart(one->fields, field, values) != nullptr;
    };
    return is_of_shape(field) && counterpart(leaves, field, values) == nullptr &&
           std::ranges::all_of(samples, has_it);
  };
  return std::ranges::all_of(leaves.children, is_known) &&
         std::ranges::none_of(any->fields.children, is_lacking);
}

std::string condition_for(const Reply& reply, const std::vector<std::string>& codes) {
  std::string condition = condition_on(leaves_of(reply), codes);
  if (!condition.empty()) return condition;
  return fmt::format("{{$text: {}}}",
                     json_of(Tree::of_text(reply.text().substr(0, kMaxQuotedText))));
}

std::string condition_for(const ReplyShapes::Sample& sample,
                          const std::vector<std::string>& codes) {
  if (codes.empty()) return sample.condition;
  Tree leaves = sample.fields;
  for (Tree& field : leaves.children) {
    for (const char* data : {"{key}", "{value}", "{from}", "{data}"})
      field.text = squall::replaced(std::move(field.text), data, "*");
  }
  return condition_on(std::move(leaves), codes);
}

}  // namespace node::client
