// SPDX-License-Identifier: Apache-2.0
// Where the fields of one of Raft's messages are in a server's call: one line of the kind's
// `mapping`. docs/reference/wire.md explains the syntax.
//
//   append_entries: {call: Replicate, log_index: first - 1, entries: batch}
//
// is a rule whose role log_index has the selector "first - 1". For {first: 5}, that gives 4.
#pragma once

#include <map>

#include "node/wire/rpc/mapping/vocabulary.h"

namespace node::rpc {

// "prev_index + 1", "result == OK", "result != STALE|MISMATCH", "true" or "none"
struct Selector {
  Selector() = default;
  explicit Selector(std::string_view text);

  bool is_mapped() const { return !path.empty(); }
  bool is_constant() const { return path == "true" || path == "false"; }
  std::string text() const;

  // A field that the body lacks is zero, since many encodings omit zeros.
  std::int64_t raw(const Tree& body) const;
  // With the offset. Null stands for no entry, which is 0 wherever the log starts.
  std::int64_t number(const Tree& body) const { return is_null(body) ? 0 : raw(body) + offset; }
  bool is_null(const Tree& body) const;
  bool holds(const Tree& body) const;

  std::string path;
  std::int64_t offset = 0;
  bool has_offset = false;  // in its text
  std::optional<std::string> compared_with;
  bool is_negated = false;
};

// What a field of a call is to a Raft message.
enum class Role : std::uint8_t {
  term,
  log_index,
  log_term,
  commit_index,
  success,
  pre_vote,
  done,
  group,
  entries,
  entry_term,
  entry_content,
};
std::string_view name_of(Role role);  // its key in the kind file

struct CallRule {
  using Roles = std::map<std::string, std::string>;  // as in the kind file

  CallRule(WireType its_type, const Roles& roles);

  // All that are mapped.
  Roles roles() const;
  Selector& operator[](Role role);
  const Selector& operator[](Role role) const;

  // Of an append. `body` may be the outline of a request.
  std::size_t count_entries(const Tree& body) const;
  std::vector<WireEntry> entries_in(const Tree& body) const;

  WireType type;
  std::string call;  // a pattern
  Selector term, log_index, log_term, commit_index, success, pre_vote, done, group;
  Selector entries, entry_term;
  Selector entry_content;  // paths, separated by commas
};

// Empty if the mapping lacks the type.
CallRule::Roles roles_in(const RpcSpec::Mapping& mapping, WireType type);
inline CallRule rule_in(const RpcSpec::Mapping& mapping, WireType type) {
  return {type, roles_in(mapping, type)};
}

// Equal for equal content, whatever the order of the keys and whichever zeros were omitted.
std::string canonical_digest(const Tree& tree);

std::string_view name_of(WireType type);
// Precondition: it is the name of one.
WireType type_named(std::string_view name);
bool is_reply(WireType type);
// Each type of reply follows that of its request.
WireType reply_to(WireType request);
std::optional<WireType> type_of(Family family, bool is_reply);

}  // namespace node::rpc
