// SPDX-License-Identifier: Apache-2.0
// The options of `squall sweep`.
#include <CLI/CLI.hpp>

#include "orchestrator/commands/options.h"
#include "orchestrator/commands/sweep.h"

namespace command_line {

void add_sweep(CLI::App& app, Command& chosen) {
  auto o = std::make_shared<commands::SweepOptions>();
  CLI::App* sweep =
      add_command(app, "sweep", "inject a power loss at every disk operation of a run");
  sweep->add_option("SCENARIO", o->file, "a file, or the name of a built-in scenario")
      ->required()
      ->transform(or_shipped());
  add_set(*sweep, o->overrides);
  add_search(*sweep, *o, false);
  sweep->callback([o, &chosen] { chosen = [o] { return commands::sweep(*o); }; });
}

}  // namespace command_line
