// SPDX-License-Identifier: Apache-2.0
// The options of `squall merge`.
#include <CLI/CLI.hpp>

#include "orchestrator/commands/merge.h"
#include "orchestrator/commands/options.h"

namespace command_line {

void add_merge(CLI::App& app, Command& chosen) {
  auto o = std::make_shared<commands::MergeOptions>();
  CLI::App* merge = add_command(app, "merge", "merge the results of a sharded soak");
  merge->add_option("DIR", o->paths, "the shards' --out folders or campaign files")->required();
  merge->add_option("--coverage", o->coverage, "write the coverage as JSON")->type_name("FILE");
  merge->add_option("--junit", o->reports.junit, "write a JUnit report")->type_name("FILE");
  merge->add_option("--markdown", o->reports.markdown, "write a Markdown summary")
      ->type_name("FILE");
  add_known(*merge, o->known);
  add_no_color(*merge, o->no_color);
  merge->add_flag("--json", o->json, "print the totals as a line of JSON");
  merge->callback([o, &chosen] { chosen = [o] { return commands::merge(*o); }; });
}

}  // namespace command_line
