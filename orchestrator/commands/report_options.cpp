// SPDX-License-Identifier: Apache-2.0
// The options of `squall report`.
#include <CLI/CLI.hpp>

#include "orchestrator/commands/options.h"
#include "orchestrator/commands/report.h"
#include "orchestrator/scenario/kinds/typed_paths.h"

namespace command_line {

void add_report(CLI::App& app, Command& chosen) {
  auto options = std::make_shared<commands::ReportOptions>();
  CLI::App* report = add_command(app, "report", "write an HTML report of a run");
  report->add_option("RUN", options->runs, "the run's folder, or two to compare")
      ->expected(0, 2)
      ->default_str("runs/latest");
  report->add_option("--out", options->out, "write the report to FILE")
      ->transform(scenario::with_home)
      ->type_name("FILE")
      ->default_str("report.html in the run's folder");
  add_duration(*report, "--around", options->around,
               "show the details of a long run around this time, instead of its failure or end");
  report->add_flag("--json", options->json, "print the report's data as JSON instead");
  report->callback(
      [options, &chosen] { chosen = [options] { return commands::report(*options); }; });
}

}  // namespace command_line
