// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/commands/check_history.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "orchestrator/engine/exit_codes.h"
#include "orchestrator/engine/output/page.h"
#include "orchestrator/engine/stored/history_check.h"
#include "orchestrator/report/terminal.h"
#include "orchestrator/text/printable.h"

namespace commands {
namespace {

int exit_code_for(const std::vector<report::HistoryRow>& rows) {
  const auto any = [&](checks::Verdict verdict) {
    return std::any_of(rows.begin(), rows.end(), [verdict](const report::HistoryRow& row) {
      return row.error.empty() && row.verdict == verdict;
    });
  };
  const bool unread = std::any_of(rows.begin(), rows.end(),
                                  [](const report::HistoryRow& row) { return !row.error.empty(); });
  if (any(checks::Verdict::fail)) return engine::kFail;
  if (unread) return engine::kUsage;
  return any(checks::Verdict::unknown) ? engine::kUnknown : engine::kPass;
}

}  // namespace

int check_history(const CheckHistoryOptions& options) {
  engine::Page page(options.no_color);
  const bool table = options.files.size() > 1 && !options.json;
  const engine::HistoryCheck how{options.read, options.check, options.json, page.colour()};
  std::vector<report::HistoryRow> rows;
  for (const std::filesystem::path& path : options.files) {
    engine::CheckedHistory checked = engine::check_history_at(path, how);
    if (!checked.row.error.empty() && !table) {
      report::print_error("squall check-history: {}\n", report::printable(checked.row.error));
    }
    if (!table) page.print(checked.text);
    rows.push_back(std::move(checked.row));
  }
  if (table) page.print(report::history_table(rows, page.colour()));
  return exit_code_for(rows);
}

}  // namespace commands
