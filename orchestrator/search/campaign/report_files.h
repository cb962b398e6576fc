// SPDX-License-Identifier: Apache-2.0
// Writes the files of --junit and --markdown, for `soak` and `merge`.
#pragma once

#include <filesystem>

#include "orchestrator/report/console_log.h"

namespace search {

struct SoakOutcome;

// An empty path is not wanted.
struct ReportFiles {
  std::filesystem::path junit{};
  std::filesystem::path markdown{};
};

// Call it before the work. Returns the exit code if a file cannot be written, or 0. Empties earlier
// reports, which nobody may take for those of this soak if it is killed.
int prepare_reports(const ReportFiles& files, report::ConsoleLog& console);

// Returns whether all were written. The file $GITHUB_STEP_SUMMARY keeps its earlier text.
bool write_reports(const ReportFiles& files, const SoakOutcome& outcome,
                   report::ConsoleLog& console);

}  // namespace search
