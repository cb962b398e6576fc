// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/listing.h"

#include <algorithm>
#include <optional>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/checks/amounts.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/report/result.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/run/expected_time.h"
#include "orchestrator/scenario/files.h"
#include "orchestrator/scenario/reader.h"
#include "orchestrator/text/printable.h"

namespace report {
namespace {

namespace fs = std::filesystem;

struct ListedRun {
  std::string time;  // from the folder's name
  std::string seed;
  std::string scenario;
  std::optional<ResultSummary> result;
};

// Takes scenario and seed from result.json; an unfinished run has only its folder's name,
// <scenario>/<UTC time>-<seed>.
ListedRun row_of(const fs::path& folder) {
  const std::string name = folder.filename().string();
  const std::size_t dash = name.find('-');
  ListedRun row{name.substr(0, dash), dash == std::string::npos ? "" : name.substr(dash + 1),
                folder.parent_path().filename().string(), read_result(folder)};
  if (row.result) {
    row.scenario = row.result->scenario;
    row.seed = fmt::format("{}", row.result->seed);
    row.result->check = printable(row.result->check);
  }
  for (std::string* text : {&row.time, &row.seed, &row.scenario})
    *text = printable(*text);
  return row;
}

std::vector<ListedRun> rows_of(const std::vector<fs::path>& runs) {
  std::vector<ListedRun> rows;
  rows.reserve(runs.size());
  for (const fs::path& folder : runs)
    rows.push_back(row_of(folder));
  std::sort(rows.begin(), rows.end(), [](const ListedRun& a, const ListedRun& b) {
    return a.time != b.time ? a.time > b.time : a.scenario < b.scenario;
  });
  return rows;
}

// "pass", "fail no_stale_read", "error" or "unfinished", in at most `width` columns.
std::string outcome_of(const ListedRun& row, bool colour, std::size_t width) {
  if (!row.result) return "unfinished";
  if (row.result->harness_error) return "error";
  const std::string verdict = verdict_text(row.result->verdict, 0, false);
  std::string text = row.result->check.empty() ? verdict : verdict + ' ' + row.result->check;
  const std::string& ended = row.result->ended;
  const bool is_cut_short = ended == name_of(evidence::RunEnded::Reason::interrupted) ||
                            ended == name_of(evidence::RunEnded::Reason::time_limit);
  if (is_cut_short && row.result->verdict == checks::Verdict::unknown)
    text = verdict + ", " + evidence::words(ended);
  if (row.result->check.empty() && !row.result->documented.empty()) {
    checks::Amount first = row.result->documented.front();
    first.detail.clear();
    text += ", " + printable(checks::text_of(first));
  }
  return verdict_text(row.result->verdict, 0, colour) +
         shortened(text, width).substr(verdict.size());
}

// "4s", "12m"
std::string rough_time(scenario::Duration time) {
  const auto whole = std::chrono::ceil<std::chrono::seconds>(time).count();
  return whole < 120 ? fmt::format("{}s", whole) : fmt::format("{}m", (whole + 30) / 60);
}

}  // namespace

std::string run_table(const std::vector<fs::path>& folders, bool colour) {
  const std::vector<ListedRun> rows = rows_of(folders);
  if (rows.empty()) return "";
  std::size_t scenario = 8;
  std::size_t seed = 4;
  std::size_t outcome = 10;
  for (const ListedRun& row : rows) {
    scenario = std::max(scenario, columns_of(row.scenario));
    seed = std::max(seed, row.seed.size());
    outcome = std::max(outcome, outcome_of(row, false, kPageWidth).size());
  }
  // A seed has up to 20 digits. Of the rest, the scenario's name is truncated first.
  const std::size_t room = kPageWidth - (16 + 2 + 2 + seed + 2 + 7 + 2);
  scenario = std::clamp(room - std::min(outcome, room), std::size_t{8}, scenario);
  outcome = room - scenario;
  std::string out = fmt::format("{:<16}  {:<{}}  {:>{}}  {:>7}  verdict\n", "time", "scenario",
                                scenario, "seed", seed, "seconds");
  for (const ListedRun& row : rows) {
    const bool judged = row.result && !row.result->harness_error;
    out += fmt::format("{}  {}  {:>{}}  {:>7}  {}\n", padded(shortened(row.time, 16), 16),
                       padded(shortened(row.scenario, scenario), scenario), row.seed, seed,
                       judged ? fmt::format("{:.1f}", row.result->seconds) : "",
                       outcome_of(row, colour, outcome));
  }
  return out;
}

std::string scenario_table(const fs::path& folder, const std::vector<std::string>& tags) {
  std::vector<fs::path> files = scenario::scenario_files({folder.string()});
  std::ranges::stable_sort(files, {}, [](const fs::path& file) { return file.parent_path(); });
  std::string text;
  fs::path heading;
  std::size_t listed = 0;
  scenario::Duration total{};
  for (const fs::path& file : files) {
    const scenario::ReadResult read = scenario::read_for_listing(file);
    const auto* found = std::get_if<scenario::Scenario>(&read);
    if (!tags.empty() && (!found || std::ranges::find_first_of(tags, found->tags) == tags.end()))
      continue;
    if (std::exchange(heading, file.parent_path()) != file.parent_path())
      text += printable(heading.string()) + "/\n";
    const scenario::Duration time = found ? run::expected_time(*found) : scenario::Duration{};
    const std::string head = fmt::format("{:>6}  {}  ", found ? rough_time(time) : "-",
                                         padded(printable(file.filename().string()), 38));
    const std::string rest =
        found ? fmt::format("{}", fmt::join(found->tags, " ")) : "invalid: see squall validate";
    const std::size_t used = std::min(columns_of(head), kPageWidth - 4);
    text += head + shortened(printable(rest), kPageWidth - used) + "\n";
    total += time;
    ++listed;
  }
  if (listed == 0) return {};
  return fmt::format("{}\n{}, about {} on real processes with one job\n", text,
                     evidence::count(listed, "scenario"), rough_time(total));
}

}  // namespace report
