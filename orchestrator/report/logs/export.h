// SPDX-License-Identifier: Apache-2.0
// Writes the events of a run in the formats of other tools.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "orchestrator/report/logs/event.h"
#include "orchestrator/report/logs/narrator.h"

namespace report {

class Export {
 public:
  Export() = default;
  Export(const Export&) = delete;
  Export& operator=(const Export&) = delete;
  virtual ~Export() = default;

  // Call add_earlier() with the chosen events before the exported span of time, then begin(), then
  // add() with the events of the span, then end(). Events come in the order of their times. Text is
  // appended to `out`.
  virtual void add_earlier(const LogEvent& event, const LogLine& line) = 0;
  virtual void begin(raft::Duration from, std::string& out) = 0;
  virtual void add(const LogEvent& event, const LogLine& line, std::string& out) = 0;
  virtual void end(raft::Duration /*to*/, std::string& /*out*/) {}
};

// The input of ShiViz, which draws the events of all processes with their messages: for each event
// its text, then its process and vector clock. ShiViz accepts a clock only if it starts at 1 and
// has no gap, so each incarnation is a process of its own, and the clocks count the events that are
// exported.
std::unique_ptr<Export> shiviz_export();

// A trace for ui.perfetto.dev in Chrome's JSON format: roles as spans, messages as flows, term and
// commit index as counters, faults and client operations as spans.
std::unique_ptr<Export> perfetto_export();

// SQL that creates and fills the tables events, messages and operations:
//   squall logs --format sqlite | sqlite3 run.db
std::unique_ptr<Export> sqlite_export();

// The export with this name: shiviz, perfetto or sqlite. Null for any other name.
std::unique_ptr<Export> export_from(std::string_view name);

}  // namespace report
