// SPDX-License-Identifier: Apache-2.0
// The options of `squall test`.
#include <CLI/CLI.hpp>

#include "orchestrator/commands/options.h"
#include "orchestrator/commands/test.h"

namespace command_line {

void add_test(CLI::App& app, Command& chosen) {
  auto options = std::make_shared<commands::TestOptions>();
  CLI::App* test = add_command(app, "test", "run squall's own tests");
  test->add_flag("--all", options->all,
                 "also run the slow tests: sanitizers, mutants, the page in a browser");
  test->prefix_command();
  test->footer("Further arguments go to ctest: squall test -R election");
  test->callback([options, test, &chosen] {
    options->ctest = test->remaining();
    chosen = [options] { return commands::test(*options); };
  });
}

}  // namespace command_line
