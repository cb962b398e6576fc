// SPDX-License-Identifier: Apache-2.0
// The options of `squall validate`.
#include <CLI/CLI.hpp>

#include "orchestrator/commands/options.h"
#include "orchestrator/commands/validate.h"

namespace command_line {

void add_validate(CLI::App& app, Command& chosen) {
  auto paths = std::make_shared<std::vector<std::string>>();
  CLI::App* validate =
      add_command(app, "validate", "check scenario and kind files without running them");
  validate
      ->add_option("SCENARIO", *paths,
                   "scenario files, folders with .yaml files, or names of built-in scenarios")
      ->transform(or_shipped())
      ->required();
  auto options = std::make_shared<commands::ValidateOptions>();
  add_set(*validate, options->overrides);
  validate->add_flag("--json", options->json, "print one JSON line per file");
  validate->footer("Exit codes: 0 all are valid, 4 a file has errors, 5 there is no scenario.");
  validate->callback([paths, options, &chosen] {
    chosen = [=] { return commands::validate(*paths, std::cout, std::cerr, *options); };
  });
}

}  // namespace command_line
