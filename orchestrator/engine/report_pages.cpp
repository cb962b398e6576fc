// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/report_pages.h"

#include <fstream>

#include <fmt/format.h>

#include "orchestrator/checks/judge.h"
#include "orchestrator/evidence/run_folder.h"
#include "orchestrator/report/html/page.h"
#include "orchestrator/report/html/page_data.h"
#include "orchestrator/report/logs/merge.h"
#include "orchestrator/report/result.h"
#include "orchestrator/report/server_errors.h"

namespace commands {
namespace {

namespace fs = std::filesystem;

// The line of result.json. A run that was cut short has none, and is judged now.
std::string result_line_of(const fs::path& folder) {
  std::ifstream file(evidence::RunFolder{folder}.result());
  std::string line;
  if (report::read_result(folder) && std::getline(file, line)) return line;
  return report::result_json(checks::judge(folder));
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
    report::Merge merge(folder, {.nodes = run.logged_nodes()});
    if (const std::string why = merge.why_unreadable(); !why.empty()) {
      throw std::runtime_error(fmt::format("cannot read {}: {}", folder.string(), why));
    }
    report::PageData data(result_line_of(folder), options);
    while (const auto event = merge.next())
      data.add(*event);
    data.quote(report::server_errors(folder));
    all.push_back(data.json(merge.damage()));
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

}  // namespace commands
