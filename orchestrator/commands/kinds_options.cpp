// SPDX-License-Identifier: Apache-2.0
// The options of `squall kinds`.
#include <CLI/CLI.hpp>

#include "orchestrator/commands/kinds.h"
#include "orchestrator/commands/options.h"

namespace command_line {

void add_kinds(CLI::App& app, Command& chosen) {
  auto sources = std::make_shared<std::vector<std::string>>();
  CLI::App* kinds = add_command(app, "kinds", "list the implementations that squall can test");
  kinds->add_option("KIND", *sources, "kind names or kind files")
      ->default_str("all built-in kinds");
  CLI::Option* verify =
      kinds->add_flag("--verify")
          ->description("execute each kind: smoke-test a server, check others for determinism");
  kinds->callback(
      [=, &chosen] { chosen = [=] { return commands::kinds(*sources, verify->count() > 0); }; });
}

}  // namespace command_line
