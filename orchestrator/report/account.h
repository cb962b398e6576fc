// SPDX-License-Identifier: Apache-2.0
// A run's result for people, on 80 columns. A failure begins with the first wrong step; the other
// violations are often its consequences and come after it.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>

#include "orchestrator/checks/judge.h"

namespace report {

// For the end of `squall run`. If the run passed: what was tested, and what was not. Otherwise
// the first wrong step with its rule and the log lines that show it, then a line for each other
// check that did not pass; all in at most `most` lines, which are at least kLeastAccount. `folder`
// is the run's; if it is empty, its files were deleted, and no log lines are shown.
inline constexpr std::size_t kLeastAccount = 18;
std::string short_account(const checks::Result& result, const std::filesystem::path& folder,
                          bool colour, std::size_t most = 40);

// The part of both accounts that has the clues from the wire. Empty without any.
std::string clue_rows(const checks::Result& result);

// All of it, for `squall check`: an entry for each check, then each failure as above, and the
// reason for each unknown verdict.
std::string full_account(const checks::Result& result, const std::filesystem::path& folder,
                         bool colour);

// Why a run did not pass. Empty after a pass.
struct Reason {
  std::string check;  // that decided the verdict
  std::string line;   // its name and the first sentences of its message, not wrapped
  std::string where;  // the first wrong line, "nodes/n2.jsonl:15"; empty if there is none
};
Reason reason_for(const checks::Result& result, const std::filesystem::path& folder);

// Of the checks that are unknown, that with the lowest rank is the cause.
std::ptrdiff_t rank_of_unknown(std::string_view check);

}  // namespace report
