// SPDX-License-Identifier: Apache-2.0
// The value types of the language. Each function binds a field of the scenario to the syntax and
// the range of its value.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "orchestrator/scenario/form.h"
#include "orchestrator/scenario/scenario.h"
#include "proxy/wire/result.h"

namespace scenario {

// Free text of 1 to `longest` characters.
Value text(std::string& field, std::size_t longest);

// A value of the store, which may be empty.
Value stored_text(std::string& field);

// The value of a key that expand() removes before the reader runs. `schema` is a JSON Schema.
Value expanded(const std::string& expected, std::string_view schema);

// `true` or `false`; no other spelling.
Value flag(bool& field);

// A decimal integer without sign, leading zeros or exponent.
Value number(std::function<std::uint64_t()> get, std::function<void(std::uint64_t)> set,
             std::uint64_t least, std::uint64_t most);
template <class U>
Value number(U& field, std::uint64_t least, std::uint64_t most) {
  return number([&field] { return static_cast<std::uint64_t>(field); },
                [&field](std::uint64_t n) { field = static_cast<U>(n); }, least, most);
}
template <class Tag>
Value number(raft::Number<Tag>& field, std::uint64_t least, std::uint64_t most) {
  return number(field.value, least, most);
}
// The keys `at_least` and `at_most` of the map named `map`, of which at least one is required. If
// both are missing, the error points at the first of `keys` that the file has.
void count_fields(Form& f, std::string_view map, unsigned& at_least,
                  std::optional<unsigned>& at_most, std::initializer_list<std::string_view> keys,
                  bool has_other_limit = false);
// A number whose field is 0 if the key is absent.
template <class U>
Value nonzero_number(U& field, std::uint64_t least, std::uint64_t most) {
  Value value = number(field, least, most);
  value.write = [&field, write = value.write] { return field == U{} ? std::nullopt : write(); };
  return value;
}
inline constexpr std::uint64_t kMostNumber = 1'000'000'000'000;

// Reports an error at `key` if the cluster has fewer than `nodes` nodes.
void check_within_cluster(Form& f, std::string_view key, unsigned nodes);

// A decimal number that may have a fraction.
Value decimal(double& field, double least, double most);
// 0 to 100. Rejects values between 0 and 1, which are most likely meant as probabilities.
Value percent(double& field);

// "250ms", "1.5s" or "1m30s": numbers with the units us, ms, s, m or h, the largest unit first. A
// minus sign is allowed if `least` is negative.
squall::Result<Duration> parse_duration(const std::string& text, Duration least, Duration most);
Value duration(Duration& field, Duration least, Duration most);

Value maybe_duration(std::optional<Duration>& field, Duration least, Duration most);

// One word of a fixed set.
template <class E>
struct Name {
  std::string_view word;
  E value;
};
template <class E>
std::vector<std::string_view> words_of(const std::vector<Name<E>>& names) {
  std::vector<std::string_view> words;
  words.reserve(names.size());
  for (const Name<E>& name : names) {
    words.push_back(name.word);
  }
  return words;
}
Value word(const std::vector<std::string_view>& words, std::function<std::size_t()> get,
           std::function<void(std::size_t)> set);
Value word(std::string& field, const std::vector<std::string_view>& words);
template <class E>
Value word(E& field, const std::vector<Name<E>>& names) {
  return word(
      words_of(names),
      [&field, names] {
        std::size_t i = 0;
        while (i + 1 < names.size() && names[i].value != field)
          ++i;
        return i;
      },
      [&field, names](std::size_t i) { field = names[i].value; });
}

// The words are in the order of the enumerators.
template <class E, std::size_t N>
Value enumerator(E& field, const std::string_view (&words)[N]) {
  return word(
      std::vector<std::string_view>(words, words + N),
      [&field] { return static_cast<std::size_t>(field); },
      [&field](std::size_t i) { field = static_cast<E>(i); });
}

// The field has a value only if the key is present.
template <class T>
Value maybe(std::optional<T>& field, const std::function<Value(T&)>& inside) {
  T prototype{};
  const Value shape = inside(prototype);
  Value value{.expected = shape.expected};
  value.read = [&field, inside](const YamlNode& node, Reading& reading) {
    inside(field.emplace()).read(node, reading);
  };
  value.write = [&field, inside]() -> std::optional<YamlNode> {
    return field ? inside(*field).write() : std::nullopt;
  };
  value.sample = [&field, inside](Sampler& s) { return inside(field.emplace()).sample(s); };
  if (shape.list) {
    value.list = [inside](Listing& listing) {
      T any{};
      inside(any).list(listing);
    };
  }
  return value;
}

// Either `single`, or a map that `whole` reads. The writer uses the map if `is_whole` says so.
Value single_or_map(const Value& single, const Value& whole, const std::string& keys,
                    const std::function<bool()>& is_whole);

// A fixed value, or {min, max}, from which each run of the step draws one.
template <class T>
Value fixed_or_range(const std::string& name, const Value& fixed, T& least, std::optional<T>& most,
                     const std::function<Value(T&)>& end) {
  const Value range = map(name, [&least, &most, end](Form& f) {
    f.required("min", end(least));
    f.required("max", maybe<T>(most, end));
    f.check(!most || least <= *most, {"min", "max"}, "min is greater than max");
  });
  return single_or_map(fixed, range, "{min, max}", [&most] { return most.has_value(); });
}

// A non-empty list. `items` completes "expected a list of ...".
template <class T>
Value list(std::vector<T>& field, const std::string& items,
           const std::function<Value(T&)>& inside) {
  Value value{.expected = "a list of " + items};
  value.read = [&field, inside, expected = value.expected](const YamlNode& node, Reading& reading) {
    if (node.kind != YamlNode::Kind::sequence || node.children.empty()) {
      return reading.refuse(node, expected);
    }
    field.clear();
    for (const YamlNode& item : node.children)
      inside(field.emplace_back()).read(item, reading);
  };
  value.write = [&field, inside]() -> std::optional<YamlNode> {
    if (field.empty()) return std::nullopt;
    YamlNode node{.kind = YamlNode::Kind::sequence};
    for (T& item : field) {
      if (auto written = inside(item).write()) node.children.push_back(*std::move(written));
    }
    return node;
  };
  value.sample = [&field, inside](Sampler& s) {
    field.clear();
    return s.list([&] { return inside(field.emplace_back()); });
  };
  value.list = [inside](Listing& listing) {
    T any{};
    if (const Value shape = inside(any); shape.list) shape.list(listing);
  };
  return value;
}

// Whether the text is a node name or a word such as `leader`, and so cannot be an id.
bool is_reserved(std::string_view text);
// A new id for a step: [a-z][a-z0-9_-]*, but neither a target word such as `leader` nor a node
// name.
Value new_id(std::string& field);
// The same for a step that is no fault. A later step may give the id again, for the same uses.
Value saved_id(std::string& field);
void register_saved_id(Form& f, std::string_view key, const std::string& id, Reading::Id uses);
// The name of a clerk; with `is_known`, of one that has an earlier operation.
Value clerk_name(std::string& field, bool is_known);
// The id of any earlier step, for `since`.
Value moment_id(std::string& field);
// The id of an earlier fault that has this use.
Value fault_id(std::string& field, bool Reading::Id::*use = &Reading::Id::fault,
               const std::string& expected = "the id of an earlier fault");
// `all`, the id of an earlier fault that can heal, or nodes.
Value what_to_heal(HealStep& field);

// "n3" for NodeId{3}. The cluster must have the node.
Value node(raft::NodeId& field);
// A list of distinct nodes, stored in ascending order.
Value nodes(std::vector<raft::NodeId>& field);

const std::vector<Name<proxy::MessageType>>& message_names();

// fixed_target() rejects random targets such as `follower`: a condition about a random node is
// meaningless.
Value target(Target& field);
Value fixed_target(Target& field);
// The sender or the receiver of messages: nodes, or the clients.
Value end_of_link(Target& field);

}  // namespace scenario
