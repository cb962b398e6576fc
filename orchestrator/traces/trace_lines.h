// SPDX-License-Identifier: Apache-2.0
// Finds the state of a node in a line of another tool's trace.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "orchestrator/checks/foreign_trace.h"
#include "orchestrator/json/json_record.h"
#include "proxy/wire/result.h"

namespace traces {

// Where a trace has squall's fields, and its words. Empty if it has no such field or word.
struct TraceMapping {
  std::string event, node, term, role, voted_for, commit_index, last_index;  // paths such as a.b
  std::string leader, started, nobody;
  std::vector<std::string> other_roles;
};

class TraceLines {
 public:
  explicit TraceLines(const TraceMapping& mapping) : mapping_(mapping) {}

  // Nothing for a line about something else. An error, which follows "line 7", for one that may be
  // an event but cannot be read.
  squall::Result<std::optional<checks::TracedState>> read(std::string_view line);
  // A field of the mapping that no event had, or an empty string.
  std::string unseen_field() const;

 private:
  json::JsonValue at(std::string_view path) const;
  squall::Result<checks::TracedState> state();
  squall::Result<bool> leads() const;
  std::string repeated_field() const;

  const TraceMapping& mapping_;
  json::JsonRecord record_;
  std::set<std::string> seen_;  // paths
};

}  // namespace traces
