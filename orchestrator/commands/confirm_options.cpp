// SPDX-License-Identifier: Apache-2.0
// The options of `squall confirm`.
#include <CLI/CLI.hpp>

#include "orchestrator/commands/confirm.h"
#include "orchestrator/commands/options.h"

namespace command_line {

void add_confirm(CLI::App& app, Command& chosen) {
  auto o = std::make_shared<commands::ConfirmOptions>();
  CLI::App* confirm = add_command(app, "confirm", "show with 99% confidence that a bug is fixed");
  confirm->add_option("SCENARIO", o->file, "a scenario that failed, such as shrunk.yaml")
      ->required();
  confirm->add_option("--failed", o->failed, "before the fix, K of N runs failed")
      ->type_name("K/N");
  confirm->add_option("--binary", o->binary, "the fixed binary of the scenario's server")
      ->check(CLI::ExistingFile.description(""))
      ->type_name("FILE");
  add_set(*confirm, o->overrides);
  add_search(*confirm, *o, false);
  confirm->callback([o, &chosen] { chosen = [o] { return commands::confirm(*o); }; });
}

}  // namespace command_line
