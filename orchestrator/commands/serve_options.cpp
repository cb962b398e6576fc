// SPDX-License-Identifier: Apache-2.0
// The options of `squall serve`.
#include <CLI/CLI.hpp>

#include "orchestrator/commands/options.h"
#include "orchestrator/web/serve.h"

namespace command_line {

void add_serve(CLI::App& app, Command& chosen) {
  auto options = std::make_shared<web::ServeOptions>();
  CLI::App* serve = add_command(app, "serve", "browse and compare runs in a browser");
  serve->add_option("DIR", options->runs, "the folder that holds the runs")->capture_default_str();
  add_port(*serve, options->port);
  serve->callback([options, &chosen] { chosen = [options] { return web::serve(*options); }; });
}

}  // namespace command_line
