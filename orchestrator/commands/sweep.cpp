// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/commands/sweep.h"

#include "orchestrator/scenario/reader.h"
#include "orchestrator/search/campaign/sweep_runner.h"

namespace commands {

int sweep(const SweepOptions& options) {
  report::ConsoleLog console(report::console_style(options.no_color, options.json));
  scenario::ReadResult read = scenario::read_scenario(options.file, options.overrides);
  if (const auto* errors = std::get_if<scenario::Errors>(&read)) {
    for (const scenario::Error& error : *errors)
      console.warn(error.text());
    return engine::kUsage;
  }
  return search::run_sweep(options, std::get<scenario::Scenario>(std::move(read)), console);
}

}  // namespace commands
