// SPDX-License-Identifier: Apache-2.0
// The options of `squall debug`.
#include <CLI/CLI.hpp>

#include "orchestrator/built_from.h"
#include "orchestrator/commands/debug.h"
#include "orchestrator/commands/options.h"
#include "orchestrator/scenario/kinds/typed_paths.h"

namespace command_line {

void add_debug(CLI::App& app, Command& chosen, const std::vector<std::string>& after_dashes) {
  auto o = std::make_shared<debugging::Request>();
  o->words = after_dashes;
  CLI::App* command = add_command(app, "debug", "replay a simulated run, stop it, and look inside");
  command->add_option("RUN", o->run, "the run's folder")->capture_default_str();
  command->add_option("--at", o->at, "stop at a time (4.7s), or before a line (history.jsonl:115)")
      ->type_name("MOMENT")
      ->default_str("just before the violation");
  command->add_option("--node", o->node, "look inside this node")
      ->type_name("NODE")
      ->default_str("that of the line or the violation");
  command->add_option("--process", o->process, "the name or PID of the process to debug")
      ->type_name("NAME")
      ->default_str("the node's first, unless it is a shell");
  command->add_flag("--stacks", o->stacks, "print the stacks of --node, or else of all nodes");
  command->add_option("--core", o->core, "write a core file")
      ->transform(scenario::with_home)
      ->type_name("FILE");
  CLI::Option* gdb = command->add_flag("--gdb", o->gdb, "attach gdb");
  command->add_flag("--dlv", o->dlv, "attach Delve")->excludes(gdb);
  add_set(*command, o->overrides);
  command->footer(
      "This command executes the program or library of the kind that the run names,\n"
      "with your privileges. Review an untrusted run folder first.\n\n"
      "Without --stacks, --core, --gdb and --dlv, it opens a shell on the node.\n"
      "Words after '--' are a command for the node, or arguments for the debugger.\n"
      "The exit code is that of the command or the debugger, or 2 if the replay\ndiverges.");
  command->callback(
      [o, &chosen] { chosen = [o] { return commands::debug_run(*o, commands::built_from()); }; });
}

}  // namespace command_line
