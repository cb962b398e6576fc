// SPDX-License-Identifier: Apache-2.0
// The part of a run that a user asked to see, checked against the run.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "orchestrator/report/logs/field_filter.h"
#include "orchestrator/report/logs/filter.h"
#include "orchestrator/report/logs/pattern.h"
#include "proxy/wire/result.h"

namespace report {

// As typed on the command line; all may be empty.
struct LogWords {
  std::vector<std::string> nodes{};   // "n1"
  std::vector<std::string> events{};  // as in docs/reference/evidence.md
  std::vector<std::string> just{};    // topics
  std::vector<std::string> ignore{};  // topics
  std::optional<std::uint64_t> term{};
  std::string client{};  // "c3"
  std::string from{};    // "0.8", "800ms"
  std::string to{};
  std::string around{};  // an event, a time, or "nodes/n2.jsonl:723"
  std::string grep{};    // an extended regular expression
  bool messages = false;
  std::string level{};
  std::vector<std::string> fields{};  // "role=leader"
  bool ignores_case = false;          // in `grep`
};

struct LogRequest {
  LogFilter filter;
  FieldFilter fields;
  std::optional<Pattern> pattern;  // of the texts to show
  raft::Duration from{};           // since the start of the run
  raft::Duration to = raft::Duration::max();

  // The events to show with their neighbours; all events if none of the three is set.
  std::optional<evidence::Where> line;
  std::optional<raft::Duration> moment;  // the first event at this time or later
  std::string event;
  bool has_centre() const { return line || moment || !event.empty(); }
};

// `all` lists the nodes of the run. The error names the word that is wrong, and the right ones.
squall::Result<LogRequest> read_request(const LogWords& words,
                                        const std::vector<raft::NodeId>& all);

// "nodes/n2.jsonl:723", as verdicts name lines.
std::optional<evidence::Where> line_from(const std::string& text);

// "0.893", which is in seconds as in the timeline, or a duration such as "893ms".
squall::Result<raft::Duration> read_time(const std::string& text);

}  // namespace report
