// SPDX-License-Identifier: Apache-2.0
// Where the fields of one of Raft's messages are in a server's call: one line of the kind's
// `mapping`. docs/reference/wire.md explains the syntax.
#pragma once

#include <map>

#include "node/rpc/mapping/vocabulary.h"

namespace node::rpc {

// "prev_index + 1", "result == OK", "result != STALE|MISMATCH", "true" or "none"
struct Selector {
  Selector() = default;
  explicit Selector(std::string_view text);

  bool is_mapped() const { return !path.empty(); }
  std::string text() const;

  // A field that the body lacks is zero, since many encodings omit zeros.
  std::int64_t raw(const Tree& body) const;
  std::int64_t number(const Tree& body) const { return raw(body) + offset; }
  bool holds(const Tree& body) const;

  std::string path;
  std::int64_t offset = 0;
  bool has_offset = false;  // in its text
  std::optional<std::string> compared_with;
  bool is_negated = false;
};

struct Rule {
  using Roles = std::map<std::string, std::string>;

  Rule(WireType its_type, const Roles& roles);

  // All that are mapped.
  Roles roles() const;
  Selector& operator[](std::string_view role);

  // Of an append. `body` may be the outline of a request.
  std::size_t count_entries(const Tree& body) const;
  std::vector<WireEntry> entries_in(const Tree& body) const;

  WireType type;
  std::string call;  // a pattern
  Selector term, log_index, log_term, commit_index, success, pre_vote, done, group;
  Selector entries, entry_term;
  Selector entry_content;  // paths, separated by commas
};

std::string_view name_of(WireType type);
bool is_reply(WireType type);
// Each type of reply follows that of its request.
WireType reply_to(WireType request);
std::optional<WireType> type_of(Family family, bool is_reply);

}  // namespace node::rpc
