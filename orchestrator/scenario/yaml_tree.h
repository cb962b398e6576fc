// SPDX-License-Identifier: Apache-2.0
// Parses a YAML file into a tree with the position of every key and value. Scenarios use a strict
// subset of YAML: one document of maps, lists and scalars, without anchors, aliases, tags, merge
// keys or duplicate keys. A quoted text must end on the line on which it starts.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "orchestrator/scenario/kinds/advice.h"

namespace scenario {

// 1-based; columns count characters, not bytes. 0:0 if the tree was not read from a file.
struct Position {
  int line = 0;
  int column = 0;
  int source = 0;       // 0: the scenario's own file; otherwise see Expansion::sources
  int included_at = 0;  // in an included file: the line of the scenario that includes it
  friend auto operator<=>(const Position&, const Position&) = default;
};

struct Error {
  std::string file;
  Position at;
  std::string message;         // one line
  bool is_about_kind = false;  // the file is valid, but needs something that its kind lacks
  Advice advice{};             // for a server's file, which would provide that

  std::string text() const;  // "scenarios/x.yaml:7:5: message"
  friend bool operator<(const Error& a, const Error& b) {
    return std::tie(a.at.source, a.at, a.message) < std::tie(b.at.source, b.at, b.message);
  }
};
using Errors = std::vector<Error>;

// A value. Values in a map also hold their key.
struct YamlNode {
  enum class Kind : std::uint8_t {
    nothing,  // a key without a value, `~` or `null`
    scalar,
    sequence,
    map,
  };
  Kind kind = Kind::nothing;
  Position at{};        // the position of the key if kind is `nothing`
  std::string text{};   // of a scalar, without quotes and escapes
  bool quoted = false;  // in quotes or a block scalar, so neither a number nor a boolean
  std::string key{};
  Position key_at{};
  std::vector<YamlNode>
      children{};  // the items of a sequence or the values of a map, in file order

  const YamlNode* find(std::string_view child) const;  // null if the map lacks the key
};

inline constexpr std::size_t kMaxFileBytes = std::size_t{1} << 20;
inline constexpr std::size_t kMaxDepth = 32;          // nesting of maps and lists
inline constexpr std::size_t kMaxBrackets = 100'000;  // the number of '[' and '{' in a file
// A run's folder has the scenario with its includes and all defaults, so the limits on bytes and
// brackets are this many times higher there.
inline constexpr std::size_t kStoredGrowth = 64;

struct Document {
  YamlNode root{};
  bool complete = false;  // the parser reached the end of the file
  Errors errors{};        // by position
};

// Invalid text gives errors, never an exception. Memory use is proportional to the size of the
// text.
Document parse_yaml(std::string_view text, std::string_view file);

// A file that cannot be read, or is too large, gives an error at 1:1.
Document parse_yaml_file(const std::string& path);

// With the limits of a file in a run's folder.
Document parse_stored_yaml(std::string_view text, std::string_view file);

// Whether parse_yaml_file() has read a file whose mode keeps other users out, or that of a folder
// which does not also contain `place`.
bool has_read_file_more_private_than(const std::string& place);

}  // namespace scenario
