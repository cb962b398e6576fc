// SPDX-License-Identifier: Apache-2.0
// The options of `squall explain`.
#include <CLI/CLI.hpp>

#include "orchestrator/commands/explain.h"
#include "orchestrator/commands/options.h"

namespace command_line {

void add_explain(CLI::App& app, Command& chosen) {
  auto options = std::make_shared<commands::ExplainOptions>();
  CLI::App* explain =
      add_command(app, "explain", "explain a check, or a keyword of a scenario or kind file");
  explain->add_option("WORD", options->word,
                      "a step, fault, condition, key or check; default: list them");
  explain->add_flag("--schema", options->schema, "print the JSON Schema of scenarios, for editors");
  explain->footer("Exit codes: 0, or 4 for an unknown word.");
  explain->callback(
      [options, &chosen] { chosen = [options] { return commands::explain(*options); }; });
}

}  // namespace command_line
