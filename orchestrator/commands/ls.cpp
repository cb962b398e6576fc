// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/commands/ls.h"

#include <algorithm>
#include <system_error>
#include <vector>

#include <fmt/format.h>

#include "orchestrator/engine/exit_codes.h"
#include "orchestrator/engine/page.h"
#include "orchestrator/engine/run_folders.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/evidence/format.h"
#include "orchestrator/report/result.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/run/expected_time.h"
#include "orchestrator/scenario/files.h"
#include "orchestrator/scenario/reader.h"
#include "orchestrator/text/printable.h"

namespace commands {
namespace {

namespace fs = std::filesystem;

struct Row {
  std::string time;  // from the folder's name
  std::string seed;
  std::string scenario;
  std::optional<report::ResultSummary> result;
};

// Takes scenario and seed from result.json; an unfinished run has only its folder's name,
// <scenario>/<UTC time>-<seed>.
Row row_of(const fs::path& folder) {
  const std::string name = folder.filename().string();
  const std::size_t dash = name.find('-');
  Row row{name.substr(0, dash), dash == std::string::npos ? "" : name.substr(dash + 1),
          folder.parent_path().filename().string(), report::read_result(folder)};
  if (row.result) {
    row.scenario = row.result->scenario;
    row.seed = fmt::format("{}", row.result->seed);
    row.result->check = report::printable(row.result->check);
  }
  for (std::string* text : {&row.time, &row.seed, &row.scenario})
    *text = report::printable(*text);
  return row;
}

// Names the runs of a newer format on stderr.
std::vector<Row> rows_of(const std::vector<fs::path>& runs) {
  std::vector<Row> rows;
  for (const fs::path& folder : runs) {
    if (const auto readable = evidence::format_of(folder).readable(); !readable) {
      fmt::print(stderr, "squall ls: {}: {}\n", report::printable(folder.string()),
                 readable.error());
    } else {
      rows.push_back(row_of(folder));
    }
  }
  std::sort(rows.begin(), rows.end(), [](const Row& a, const Row& b) {
    return a.time != b.time ? a.time > b.time : a.scenario < b.scenario;
  });
  return rows;
}

// "pass", "fail no_stale_read", "error" or "unfinished", in at most `width` columns.
std::string outcome_of(const Row& row, bool colour, std::size_t width) {
  if (!row.result) return "unfinished";
  if (row.result->harness_error) return "error";
  const std::string verdict = report::verdict_text(row.result->verdict, 0, false);
  const std::string text = row.result->check.empty() ? verdict : verdict + ' ' + row.result->check;
  return report::verdict_text(row.result->verdict, 0, colour) +
         report::shortened(text, width).substr(verdict.size());
}

// 80 columns wide: long names are cut.
std::string table(const std::vector<Row>& rows, bool colour) {
  if (rows.empty()) return "";
  std::size_t scenario = 8;
  std::size_t seed = 4;
  std::size_t outcome = 10;
  for (const Row& row : rows) {
    scenario = std::max(scenario, report::columns_of(row.scenario));
    seed = std::max(seed, row.seed.size());
    outcome = std::max(outcome, outcome_of(row, false, report::kPageWidth).size());
  }
  // A seed has up to 20 digits. Of the rest, the scenario's name gives way first.
  const std::size_t room = report::kPageWidth - (16 + 2 + 2 + seed + 2 + 7 + 2);
  scenario = std::clamp(room - std::min(outcome, room), std::size_t{8}, scenario);
  outcome = room - scenario;
  std::string out = fmt::format("{:<16}  {:<{}}  {:>{}}  {:>7}  verdict\n", "time", "scenario",
                                scenario, "seed", seed, "seconds");
  for (const Row& row : rows) {
    const bool judged = row.result && !row.result->harness_error;
    out += fmt::format(
        "{}  {}  {:>{}}  {:>7}  {}\n", report::padded(report::shortened(row.time, 16), 16),
        report::padded(report::shortened(row.scenario, scenario), scenario), row.seed, seed,
        judged ? fmt::format("{:.1f}", row.result->seconds) : "", outcome_of(row, colour, outcome));
  }
  return out;
}

// "4s", "12m"
std::string rough_time(scenario::Duration time) {
  const auto whole = std::chrono::ceil<std::chrono::seconds>(time).count();
  return whole < 120 ? fmt::format("{}s", whole) : fmt::format("{}m", (whole + 30) / 60);
}

// The files under the names of their folders. A name is never cut, so that it can be copied.
std::string scenario_table(const fs::path& folder, const std::vector<std::string>& tags) {
  std::vector<fs::path> files = scenario::scenario_files({folder.string()});
  std::ranges::stable_sort(files, {}, [](const fs::path& file) { return file.parent_path(); });
  std::string text;
  fs::path heading;
  std::size_t listed = 0;
  scenario::Duration total{};
  for (const fs::path& file : files) {
    const scenario::ReadResult read = scenario::read_scenario(file);
    const auto* found = std::get_if<scenario::Scenario>(&read);
    if (!tags.empty() && (!found || std::ranges::find_first_of(tags, found->tags) == tags.end()))
      continue;
    if (std::exchange(heading, file.parent_path()) != file.parent_path())
      text += report::printable(heading.string()) + "/\n";
    const scenario::Duration time = found ? run::expected_time(*found) : scenario::Duration{};
    const std::string head =
        fmt::format("{:>6}  {}  ", found ? rough_time(time) : "-",
                    report::padded(report::printable(file.filename().string()), 38));
    const std::string rest =
        found ? fmt::format("{}", fmt::join(found->tags, " ")) : "invalid: see squall validate";
    const std::size_t used = std::min(report::columns_of(head), report::kPageWidth - 4);
    text += head + report::shortened(report::printable(rest), report::kPageWidth - used) + "\n";
    total += time;
    ++listed;
  }
  if (listed == 0) return {};
  return fmt::format("{}\n{}, about {} on processes with one job\n", text,
                     evidence::count(listed, "scenario"), rough_time(total));
}

bool has_only_invalid_scenarios(const fs::path& folder) {
  const std::vector<fs::path> files = scenario::scenario_files({folder.string()});
  return !files.empty() && std::ranges::all_of(files, [](const fs::path& file) {
    return std::holds_alternative<scenario::Errors>(scenario::read_scenario(file));
  });
}

fs::path default_folder(const LsOptions& options) {
  std::error_code none;
  if (fs::is_directory("scenarios", none)) return "scenarios";
  if (!options.tags.empty() || !fs::is_directory("runs", none))
    return scenario::or_shipped("scenarios");
  fmt::print(stderr, "These are the runs; 'squall ls scenarios' lists the shipped scenarios.\n");
  return "runs";
}

}  // namespace

int ls(const LsOptions& options) {
  std::error_code none;
  const fs::path folder = options.folder.empty() ? default_folder(options) : options.folder;
  const std::string name = report::printable(folder.string());
  if (!fs::is_directory(folder, none)) {
    fmt::print(stderr, "squall ls: no such folder: {}\n", name);
    return kUsage;
  }
  Page page(options.no_color);
  const std::vector<fs::path> folders = run_folders(folder);
  const std::vector<Row> runs = rows_of(folders);
  if (runs.empty() && !folders.empty()) return kUsage;
  const std::string text =
      runs.empty() ? scenario_table(folder, options.tags) : table(runs, page.colour());
  if (text.empty())
    fmt::print(stderr, "no runs and no {}scenarios in {}\n", options.tags.empty() ? "" : "such ",
               name);
  page.print(text);
  return runs.empty() && has_only_invalid_scenarios(folder) ? kUsage : kPass;
}

}  // namespace commands
