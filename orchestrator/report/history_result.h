// SPDX-License-Identifier: Apache-2.0
// The result of `squall check-history`, as text and as a line of JSON.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "orchestrator/history/read_history.h"
#include "orchestrator/linearizability/check.h"
#include "orchestrator/policy/verdict.h"

namespace report {

// A checked history. Refers to the caller's objects.
struct HistoryResult {
  std::string file;
  const linearizability::ReadHistory& read;
  const linearizability::HistoryResult& checked;
  std::string hint;                      // how to read the file instead, or empty
  std::chrono::microseconds reading{};   // time to parse the file
  std::chrono::microseconds checking{};  // time to check its operations
};

// A history in which no operation has a known outcome is unknown, never a pass.
checks::Verdict verdict_of(const HistoryResult& result);

// The size of the history, the checkers that decided its keys, and for each key that is not
// linearizable the broken rule and a drawing of the operations. 80 columns wide.
std::string history_text(const HistoryResult& result, bool colour);
std::string history_json(const HistoryResult& result);

// One line of a table of histories.
struct HistoryRow {
  std::string file;
  std::string error{};  // the reason why the file could not be read, or empty
  checks::Verdict verdict = checks::Verdict::unknown;
  std::string model{};
  std::size_t operations = 0;
  std::size_t keys = 0;
  std::chrono::microseconds time{};
};
HistoryRow history_row(const HistoryResult& result);
std::string history_table(const std::vector<HistoryRow>& rows, bool colour);

}  // namespace report
