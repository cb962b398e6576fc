// SPDX-License-Identifier: Apache-2.0
// Reads one recorded history, which may be that of a run, and judges it.
#pragma once

#include <filesystem>
#include <string>

#include "orchestrator/history/read_history.h"
#include "orchestrator/linearizability/check.h"
#include "orchestrator/report/history_result.h"

namespace engine {

struct HistoryCheck {
  linearizability::ReadOptions read{};
  linearizability::CheckOptions check{};  // budgets of the search
  bool json = false;
  bool colour = false;
};

struct CheckedHistory {
  std::string text;  // the report, or a line of JSON
  report::HistoryRow row;
};

// The row has an error if the history cannot be read, or does not fit into memory.
CheckedHistory check_history_at(const std::filesystem::path& path, const HistoryCheck& options);

}  // namespace engine
