// SPDX-License-Identifier: Apache-2.0
// Arranges the events of a run on a page, one after the other. Faults and restarts are drawn across
// the page.
//
//      0.207  n3    leader becomes leader of term 1 (votes n1 n3), log up to 0
//      2.031  ---- n3 killed -----------------------------------------------
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "orchestrator/report/logs/event.h"
#include "orchestrator/report/logs/narrator.h"

namespace report {

class Layout {
 public:
  struct Options {
    std::vector<raft::NodeId> columns{};  // one column for each of these nodes; empty: no columns
    bool colour = false;
    std::size_t width = 80;
    bool wraps = true;  // false: an event is one line, however long
  };
  explicit Layout(const Options& options);

  // The names of the columns; empty without columns.
  std::string heading() const;
  // The event as whole lines; empty if it has no place in columns.
  std::string text_of(const LogEvent& event, const LogLine& line) const;

 private:
  std::vector<std::string> lines_of(const LogLine& line, std::size_t width) const;
  std::string in_row(const LogLine& line) const;
  std::string in_column(const LogEvent& event, const LogLine& line) const;
  std::string across(const LogLine& line) const;
  std::string coloured(std::string_view text, Topic topic) const;

  Options options_;
  std::size_t column_width_ = 0;
};

}  // namespace report
