// SPDX-License-Identifier: Apache-2.0
// The options of `squall ls`.
#include <CLI/CLI.hpp>

#include "orchestrator/commands/ls.h"
#include "orchestrator/commands/options.h"

namespace command_line {

void add_ls(CLI::App& app, Command& chosen) {
  auto options = std::make_shared<commands::LsOptions>();
  CLI::App* ls =
      add_command(app, "ls", "list scenarios with their tags and expected time, or runs");
  ls->add_option("DIR", options->folder, "a folder of scenarios, or of runs")
      ->transform(or_shipped())
      ->default_str("scenarios, else runs, else the shipped scenarios");
  ls->add_option("--tag", options->tags, "only scenarios with one of these tags")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->type_name("TAGS");
  add_no_color(*ls, options->no_color);
  ls->footer("Exit codes: 0, or 4 if there is no such folder or all its runs are too new.");
  ls->callback([options, &chosen] { chosen = [options] { return commands::ls(*options); }; });
}

}  // namespace command_line
