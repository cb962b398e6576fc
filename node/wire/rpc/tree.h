// SPDX-License-Identifier: Apache-2.0
// The body of a call as a tree of named fields, whatever its encoding.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/wire/decoders/decoder.h"

namespace node::rpc {

using decoders::Undecodable;

// The key under which an encoding with named types reports the type of a map.
inline constexpr std::string_view kTypeKey = "@type";

struct Tree {
  enum class Kind : std::uint8_t { null, flag, number, text, list, map };

  static Tree of_flag(bool value) { return {Kind::flag, value ? 1 : 0}; }
  static Tree of_number(std::int64_t value) { return {Kind::number, value}; }
  static Tree of_text(std::string_view value) { return {Kind::text, 0, std::string(value)}; }
  // A whole number becomes a number, and any other its text.
  static Tree of_real(double value);

  Kind kind = Kind::null;
  std::int64_t number = 0;  // an unsigned number wraps, so that Go's uint64(-1) is -1 again
  std::string text{};       // any bytes, or the name of an enumerator
  std::string key{};        // in its map
  std::vector<Tree> children{};
  bool is_enumerator_zero = false;  // protobuf does not tell that from a field that is not set
  bool is_numeral = false;          // the text is a number that `number` cannot hold, such as 0.5

  bool is_scalar() const { return kind != Kind::list && kind != Kind::map; }
  // Whether an encoding that omits zeros could have omitted it.
  bool is_zero() const;
  // Also of a text of digits, which is how JSON carries a large number.
  std::optional<std::int64_t> integer() const;
  // A text as it is, and anything else as JSON.
  std::string shown() const;
  // `path` is keys and list positions, joined by dots. Null if there is no such field.
  const Tree* find(std::string_view path) const;
  // The text at the path; empty if there is none.
  std::string text_at(std::string_view path) const;
  Tree& add(std::string_view its_key, Tree child);
};

// Bounds the memory of one body: a byte on the wire can stand for a hundred here.
class Budget {
 public:
  static constexpr std::size_t kMaxValues = 500'000;
  static constexpr std::size_t kMaxTextBytes = 2 * decoders::kMaxMessageBytes;

  // Counts a value. Throws Undecodable beyond the limits.
  void spend(std::size_t depth, std::size_t text_bytes = 0);
  void refund(std::size_t values) { values_ -= values; }

 private:
  std::size_t values_ = 0;
  std::size_t text_bytes_ = 0;
};

// Throws Undecodable.
Tree parse_json(std::string_view text);
// For a request: 0.5, 1.0 and 2^63 become numerals, so that they are sent as such numbers again.
Tree parse_json_as_written(std::string_view text);
std::string json_of(const Tree& tree);

// A % that no two hexadecimal digits follow stays as it is.
std::string percent_decoded(std::string_view text);

// Whether the text matches a pattern in which `*` stands for any bytes, and nothing else is
// special.
bool matches(std::string_view pattern, std::string_view text);

}  // namespace node::rpc
