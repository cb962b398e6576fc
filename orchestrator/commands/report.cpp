// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/commands/report.h"

#include <exception>

#include <fmt/format.h>

#include "orchestrator/commands/page.h"
#include "orchestrator/engine/exit_codes.h"
#include "orchestrator/engine/report_pages.h"
#include "orchestrator/evidence/run_folder.h"
#include "orchestrator/report/html/page.h"
#include "orchestrator/text/printable.h"

namespace commands {

namespace fs = std::filesystem;

int report(const ReportOptions& options) {
  const auto runs = options.runs.empty() ? std::vector<fs::path>{"runs/latest"} : options.runs;
  int failure = kUsage;
  try {
    const auto data = page_data_of(runs, {.focus = options.around, .plain = options.json});
    failure = kHarnessError;
    Page page(true);
    if (options.json) {
      for (const std::string& run : data)
        page.print(run);
      return kPass;
    }
    const fs::path out =
        options.out.value_or(runs.front() / (runs.size() == 1 ? "report.html" : "comparison.html"));
    evidence::write_file(out, report::html_page(data));
    page.print(report::printable(out.string()) + '\n');
    return kPass;
  } catch (const std::exception& error) {
    fmt::print(stderr, "squall report: {}\n", report::printable(error.what()));
    return failure;
  }
}

}  // namespace commands
