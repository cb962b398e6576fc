// SPDX-License-Identifier: Apache-2.0
// The outcomes of a suite by topic, as a table in each format. Pure.
#pragma once

#include <array>
#include <string>
#include <vector>

#include "orchestrator/engine/suite/suite_report.h"

namespace engine {

// By the most specific of the scenario's tags.
std::string topic_of(const std::vector<std::string>& tags);

class TopicTable {
 public:
  // A scenario counts once, with the worst outcome of its runs.
  TopicTable(const RunRecords& runs, const std::vector<SkippedScenario>& skipped);

  std::string text() const;
  // These two also list each scenario that did not pass, with the reason.
  std::string markdown() const;
  std::string html() const;

 private:
  enum Outcome : std::uint8_t { kPassed, kFailed, kUndecided, kSkipped };
  struct Case {
    std::string path;
    std::string topic;
    Outcome outcome = kPassed;
    std::string reason{};
  };
  struct Row {
    std::string topic;
    std::array<std::size_t, 4> counts{};
  };

  std::vector<Row> rows_;  // the last one has the sums
  std::vector<Case> others_;
};

}  // namespace engine
