// SPDX-License-Identifier: Apache-2.0
// Collects the events of a run that answer one question.
#pragma once

#include <deque>
#include <functional>
#include <string>
#include <vector>

#include "orchestrator/report/logs/event.h"
#include "orchestrator/report/logs/layout.h"
#include "orchestrator/report/logs/narrator.h"
#include "proxy/wire/json.h"

namespace report {

struct Answer {
  struct Line {
    LogLine line;
    evidence::Where where{};
    std::string text{};  // as the layout has arranged it
  };

  // A paragraph of a list.
  struct Item {
    raft::Duration at{};
    std::string text;
  };

  std::string summary;
  std::string facts;  // the same as fields of JSON, from facts_of()
  std::vector<Item> items{};
  std::vector<Line> events{};  // in the order of their times
  std::string preface{};       // whole lines

  // Wrapped to 80 columns.
  std::string text() const;
  std::string json() const;  // one line
};

// `add` writes the fields to an open object.
std::string facts_of(const std::function<void(proxy::JsonLine&)>& add);

class Story {
 public:
  explicit Story(const Layout& layout) : layout_(layout) {}

  // An event of the story. `narrator` has seen all earlier events.
  void add(const LogEvent& event, const Narrator& narrator);
  // A line that the caller has kept back, at its own time.
  void add(const LogLine& line, evidence::Where where);
  // A fault: part of the story if it happened between two of its events, or shortly before them.
  void add_context(const LogEvent& event, const Narrator& narrator);

  bool empty() const { return lines_.empty(); }
  std::vector<Answer::Line> events() const;

 private:
  const Layout& layout_;
  std::vector<Answer::Line> lines_;
  std::deque<Answer::Line> context_;
};

// "12.345"
std::string clock_text(raft::Duration since_start);

}  // namespace report
