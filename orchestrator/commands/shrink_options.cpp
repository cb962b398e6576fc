// SPDX-License-Identifier: Apache-2.0
// The options of `squall shrink`.
#include <CLI/CLI.hpp>

#include "orchestrator/commands/options.h"
#include "orchestrator/commands/shrink.h"

namespace command_line {

void add_shrink(CLI::App& app, Command& chosen) {
  auto o = std::make_shared<commands::ShrinkOptions>();
  CLI::App* shrink = add_command(app, "shrink", "minimize a failing scenario");
  shrink->add_option("RUN", o->path, "a run's folder, or a scenario")->capture_default_str();
  add_set(*shrink, o->overrides);
  add_search(*shrink, *o, true);
  shrink->callback([o, &chosen] { chosen = [o] { return commands::shrink(*o); }; });
}

}  // namespace command_line
