// SPDX-License-Identifier: Apache-2.0
// The options of `squall check`.
#include <CLI/CLI.hpp>

#include "orchestrator/commands/check.h"
#include "orchestrator/commands/kinds.h"
#include "orchestrator/commands/options.h"

namespace command_line {

void add_check(CLI::App& app, Command& chosen) {
  auto options = std::make_shared<commands::CheckOptions>();
  CLI::App* check = add_command(app, "check", "recheck a finished run from its folder");
  check->add_option("RUN", options->run, "the run's folder")->capture_default_str();
  check->add_flag("--deep", options->deep,
                  "also compare the files on the nodes' disks with their logs");
  add_no_color(*check, options->no_color);
  check->add_flag("--json", options->json, "print the result as a line of JSON");
  auto mapping = std::make_shared<std::string>();
  check->add_option("--as", *mapping, "read RUN as an external trace: etcd, or a YAML mapping file")
      ->type_name("KIND");
  check->callback([=, &chosen] {
    chosen = [=] {
      return mapping->empty() ? commands::check(*options)
                              : commands::check_trace(*mapping, *options);
    };
  });
}

}  // namespace command_line
