// SPDX-License-Identifier: Apache-2.0
// Writes and reads a line from one list of its fields. The list is a function that takes a
// FieldWriter or a FieldReader, and names each field with one of these:
//
//   required        always written, and an error if it is missing
//   optional        always written; if it is missing, the value stays as it is
//   unless_default  like `optional`, but written only if it differs from its default
//   word            a required enum, whose values index `words`
#pragma once

#include <algorithm>
#include <concepts>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include <fmt/format.h>

#include "node/protocol/protocol.h"
#include "orchestrator/evidence/fields.h"
#include "proxy/wire/json.h"
#include "proxy/wire/parameters.h"

namespace evidence {

// What a list describes is const for the writer, and not for the reader.
template <class T, class Record>
concept MaybeConst = std::same_as<std::remove_const_t<T>, Record>;

struct FieldWriter {
  proxy::JsonLine& json;

  template <class T>
  void required(std::string_view name, const T& value) {
    if constexpr (std::is_enum_v<T> || std::same_as<T, raft::Time>) {
      json.field(name, squall::json_value(value));
    } else {
      json.field(name, plain(value));
    }
  }
  template <class T>
  void required(std::string_view name, const std::vector<T>& values) {
    json.begin_array(name);
    for (const T& value : values)
      json.element(plain(value));
    json.end_array();
  }
  template <class T>
  void required(std::string_view name, const std::optional<T>& value) {
    if (value) required(name, *value);
  }
  void optional(std::string_view name, const auto& value) { required(name, value); }
  template <class T>
  void unless_default(std::string_view name, const T& value, const T& by_default = {}) {
    if (value != by_default) required(name, value);
  }
  void word(std::string_view name, auto value, const auto& words, std::string_view /*error*/) {
    json.field(name, words.at(static_cast<std::size_t>(value)));
  }

 private:
  static std::string plain(raft::NodeId id) { return node::node_name(id); }
  static std::uint64_t plain(raft::Index index) { return index.value; }
  static const auto& plain(const auto& value) { return value; }
};

struct FieldReader {
  Fields& f;

  void required(std::string_view name, bool& value) { value = f.flag(name); }
  void required(std::string_view name, int& value) { value = static_cast<int>(f.integer(name)); }
  void required(std::string_view name, std::int64_t& value) { value = f.integer(name); }
  void required(std::string_view name, std::uint32_t& value) { value = f.small(name); }
  void required(std::string_view name, raft::NodeId& value) { value = f.node(name); }
  void required(std::string_view name, raft::Index& value) { value = f.index(name); }
  void required(std::string_view name, std::vector<raft::NodeId>& all) { all = f.nodes(name); }
  void required(std::string_view name, std::vector<std::string>& all) { all = f.texts(name); }
  void required(std::string_view name, std::vector<std::uint32_t>& all) {
    for (json::JsonValue one = f.array(name).first(); one; one = one.next())
      all.push_back(static_cast<std::uint32_t>(f.number_of(one, name)));
  }
  template <class T>
  void required(std::string_view name, std::optional<T>& value) {
    required(name, value.emplace());
  }
  void required(std::string_view name, auto& value) { squall::read_value(f, name, value); }
  void optional(std::string_view name, auto& value) {
    if (f.has(name)) required(name, value);
  }
  template <class T>
  void unless_default(std::string_view name, T& value, const T& /*by_default*/ = {}) {
    optional(name, value);
  }
  // In `error`, {} stands for the unknown word.
  template <class Enum>
  void word(std::string_view name, Enum& value, const auto& words, std::string_view error) {
    const std::string_view text = f.view(name);
    const auto found = std::find(words.begin(), words.end(), text);
    if (found == words.end()) return f.fail(fmt::format(fmt::runtime(error), text));
    value = static_cast<Enum>(found - words.begin());
  }
};

template <class Line>
constexpr bool kIsWriter = std::same_as<Line, FieldWriter&>;

}  // namespace evidence
