// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/output/report_pages.h"

#include <fstream>

#include <fmt/format.h>

#include "orchestrator/checks/judge.h"
#include "orchestrator/engine/output/known_secrets.h"
#include "orchestrator/engine/output/masked_json.h"
#include "orchestrator/engine/stored/run_folders.h"
#include "orchestrator/evidence/look_up.h"
#include "orchestrator/evidence/run_folder.h"
#include "orchestrator/report/html/page.h"
#include "orchestrator/report/html/page_data.h"
#include "orchestrator/report/logs/merge.h"
#include "orchestrator/report/result.h"
#include "orchestrator/report/why/server_errors.h"
#include "orchestrator/report/why/tracebacks.h"

namespace engine {
namespace {

namespace fs = std::filesystem;

// The line of result.json. A run that was cut short has none, and is judged now.
std::string result_line_of(const fs::path& folder) {
  std::ifstream file(evidence::RunFolder{folder}.result());
  std::string line;
  if (report::read_result(folder) && std::getline(file, line)) return line;
  return report::result_json(checks::judge(folder), folder);
}

// The picture of any other workload needs the whole history.
bool has_registers(const fs::path& folder) {
  const auto started = run_started_in(folder);
  return started && started->workload.empty();
}

// A run of hours has gigabytes of logs. Its page reads only the minutes around the first wrong
// step, or the last ones. The JSON for other programs covers the whole run.
report::Merge::Files choose_span(const evidence::RunFolder& run, const report::PageOptions& options,
                                 report::PageData& data) {
  constexpr raft::Duration kReadWhole = std::chrono::minutes(10);
  constexpr raft::Duration kBefore = std::chrono::minutes(2);
  constexpr raft::Duration kAfter = std::chrono::minutes(1);
  const raft::Time start = evidence::start_of(run.root);
  raft::Duration focus = evidence::end_of(run.root) - start;
  if (options.plain || focus <= kReadWhole || !has_registers(run.root))
    return {.nodes = run.logged_nodes()};
  if (options.focus) {
    focus = std::min(focus, *options.focus);
  } else {
    const std::vector lines(data.wrong_steps().begin(), data.wrong_steps().end());
    for (const auto& [line, at] : evidence::times_of(run.root, lines))
      focus = std::min(focus, at);
  }
  const raft::Duration from = std::max(focus - kBefore, raft::Duration{});
  data.limit_to(from, focus + kAfter);
  return {.nodes = run.logged_nodes(), .from = start + from, .to = start + focus + kAfter};
}

// The rows are freed before the caller copies the text.
std::string unmasked_data_of(const evidence::RunFolder& run, const report::PageOptions& options,
                             bool is_compared, const report::Secrets& secrets) {
  const fs::path& folder = run.root;
  report::PageData data(result_line_of(folder), options);
  report::Merge merge(folder, choose_span(run, options, data));
  while (const auto event = merge.next())
    data.add(*event);
  std::vector<std::string> quotes;
  for (const report::QuotedTraceback& traceback : report::tracebacks(folder))
    quotes.push_back(traceback.sentence);
  std::ranges::copy(report::server_errors(folder), std::back_inserter(quotes));
  data.quote(quotes);
  if (is_compared) data.label(fs::proximate(folder).string());
  data.plot(evidence::read_resources(folder));
  data.mask_tables(secrets);
  return data.json(merge.damage());
}

}  // namespace

std::vector<std::string> page_data_of(const std::vector<fs::path>& runs,
                                      const report::PageOptions& options) {
  std::vector<std::string> all;
  for (const fs::path& folder : runs) {
    const evidence::RunFolder run{folder};
    if (!fs::exists(run.faults_log())) {
      throw std::runtime_error(
          fmt::format("no such run: {}; 'squall ls runs' lists the runs", folder.string()));
    }
    const std::string why = report::Merge(folder, {.nodes = run.logged_nodes()}).why_unreadable();
    if (!why.empty()) {
      throw std::runtime_error(fmt::format("cannot read {}: {}", folder.string(), why));
    }
    const report::Secrets secrets = secrets_of_run(folder);
    all.push_back(masked_json(unmasked_data_of(run, options, runs.size() > 1, secrets), secrets));
  }
  return all;
}

std::string report_page(const std::vector<fs::path>& runs) {
  return report::html_page(page_data_of(runs, {}));
}

fs::path write_failure_report(const fs::path& folder) {
  report::PageOptions options;
  options.most_details /= 10;
  fs::path file = folder / "report.html";
  evidence::write_file(file, report::html_page(page_data_of({folder}, options)));
  return file;
}

}  // namespace engine
