// SPDX-License-Identifier: Apache-2.0
// Writes and reads the result of a run: result.json. account.h prints it.
//
// Three words, used alike in report/ and commands/:
//   verdict  pass, fail, unknown or not applicable; of one check or of the whole run
//   result   the content of result.json: the verdicts, with their reasons and the run's numbers
//   outcome  how one client operation ended: ok, fail, or not known
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "orchestrator/checks/judge.h"
#include "proxy/wire/json.h"

namespace report {

// The one line of result.json; docs/reference/evidence.md documents its fields.
// The logs in `folder` tell which failure came first.
std::string result_json(const checks::Result& result, const std::filesystem::path& folder = {});

// The amounts of documented behaviour that any check has measured.
std::vector<checks::Amount> documented_in(const checks::Result& result);
// The field `documented`, unless there is no amount.
void add_documented(proxy::JsonLine& line, const std::vector<checks::Amount>& amounts);
// "as documented: 312 of 2,040 acknowledged writes lost, ...\n" for each amount.
std::string documented_text(const std::vector<checks::Amount>& amounts);
// Adds its fields to an open object.
void add_outage(proxy::JsonLine& line, const checks::Outage& outage);
// Adds the field `points`, with those that were reached.
void add_points(proxy::JsonLine& line, const checks::PointCounts& points);
// Adds the field `growth`, unless there is none.
void add_growth(proxy::JsonLine& line, const std::vector<checks::Growth>& growth);

// Replaces result.json in the run's folder atomically. Throws std::runtime_error.
void write_result(const std::filesystem::path& folder, const checks::Result& result);

// The part of a result that a list of runs shows.
struct ResultSummary {
  checks::Verdict verdict = checks::Verdict::unknown;
  std::string scenario;
  std::uint64_t seed = 0;
  double seconds = 0;
  std::string check;           // the first cause, as in reason_for(); empty after a pass
  bool harness_error = false;  // the environment failed, and nothing was judged
  bool simulated = false;
  std::vector<checks::Amount> documented{};  // of all checks
  std::vector<std::string> rules{};          // that it has broken, if its release named them
  std::string ended{};                       // as in checks::Result
};
// Empty if the folder has no readable result.json: the run has not finished, or was cut short.
std::optional<ResultSummary> read_result(const std::filesystem::path& folder);

// How result.json differs from the result that the evidence gives now; empty if it doesn't, or if
// the run was not judged.
std::string contradiction_in_result(const std::filesystem::path& folder,
                                    const checks::Result& result);

// "pass", "fail", "unknown" or "n/a", padded to `width`.
std::string verdict_text(checks::Verdict verdict, std::size_t width, bool colour);

}  // namespace report
