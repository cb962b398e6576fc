// SPDX-License-Identifier: Apache-2.0
// The options of `squall play`.
#include <CLI/CLI.hpp>

#include "orchestrator/built_from.h"
#include "orchestrator/commands/options.h"
#include "orchestrator/scenario/kinds/typed_paths.h"
#include "orchestrator/web/play.h"

namespace command_line {

void add_play(CLI::App& app, Command& chosen) {
  auto options = std::make_shared<web::PlayOptions>();
  options->commit = commands::built_from();
  CLI::App* play = add_command(app, "play", "inject faults interactively from a browser");
  const auto add = [&](const char* name, auto& number, const char* help, CLI::Validator range) {
    play->add_option(name, number, help)->check(range)->type_name("N")->capture_default_str();
  };
  add("--nodes", options->nodes, "the number of nodes", whole_number(1, 15));
  add("--rate", options->rate, "client operations per second; 0: none", whole_number(0, 1000));
  add("--seed", options->seed, "the random seed", any_seed());
  play->add_flag("--simulate", options->simulate,
                 "run a deterministic simulation: pause, step, change speed");
  play->add_option("--out", options->out, "output folder for runs (default: runs)")
      ->transform(scenario::with_home)
      ->type_name("DIR");
  add_port(*play, options->port);
  play->callback([options, &chosen] { chosen = [options] { return web::play(*options); }; });
}

}  // namespace command_line
