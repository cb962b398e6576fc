// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/commands/report.h"

#include <exception>

#include <fmt/format.h>
#include <unistd.h>

#include "orchestrator/engine/exit_codes.h"
#include "orchestrator/engine/output/output_file.h"
#include "orchestrator/engine/output/page.h"
#include "orchestrator/engine/output/report_pages.h"
#include "orchestrator/evidence/run_folder.h"
#include "orchestrator/report/html/page.h"
#include "orchestrator/report/terminal.h"
#include "orchestrator/text/printable.h"

namespace commands {

namespace fs = std::filesystem;

namespace {

int report_error(std::string_view text, int exit_code) {
  report::print_error("squall report: {}\n", report::printable(text));
  return exit_code;
}

// Printing copies its text twice.
void print_in_pieces(std::string_view json, engine::Page& page) {
  for (std::size_t end = 0; (end = json.find("],\"")) != std::string_view::npos;) {
    page.print(json.substr(0, end + 1));
    json.remove_prefix(end + 1);
  }
  page.print(json);
}

}  // namespace

int report(const ReportOptions& options) {
  const auto runs = options.runs.empty() ? std::vector<fs::path>{"runs/latest"} : options.runs;
  if (const auto problem = engine::output_problem(options.json ? "" : options.out.value_or("")))
    return report_error(problem->text, problem->exit_code);
  int failure = engine::kUsage;
  try {
    const auto data = engine::page_data_of(runs, {.focus = options.around, .plain = options.json});
    failure = engine::kHarnessError;
    engine::Page page(true);
    page.keep_whole();
    if (options.json) {
      for (const std::string& run : data)
        print_in_pieces(run, page);
      return engine::kPass;
    }
    const fs::path out =
        options.out.value_or(runs.front() / (runs.size() == 1 ? "report.html" : "comparison.html"));
    if (options.out) {
      const squall::Result<void> written = engine::write_output(out, report::html_page(data));
      if (!written) return report_error(written.error(), engine::kHarnessError);
    } else {
      // Follows no link: the folder may come from a stranger.
      evidence::write_file(out, report::html_page(data));
    }
    if (!engine::is_open_as(out, STDOUT_FILENO)) page.print(report::printable(out.string()) + '\n');
    return engine::kPass;
  } catch (const std::bad_alloc& error) {
    return report_error(error.what(), engine::kHarnessError);
  } catch (const std::exception& error) {
    return report_error(error.what(), failure);
  }
}

}  // namespace commands
