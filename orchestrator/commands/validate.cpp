// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/commands/validate.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/commands/exit_codes.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/report/printable.h"
#include "orchestrator/scenario/files.h"
#include "orchestrator/scenario/reader.h"
#include "orchestrator/search/generator.h"

namespace commands {

int validate(const std::vector<std::string>& paths, std::ostream& out, std::ostream& errors) {
  const auto files = scenario::yaml_files(paths);
  if (files.empty()) {
    errors << fmt::format("no scenario (*.yaml) in {}\n",
                          report::printable(fmt::format("{}", fmt::join(paths, ", "))));
    return kNothingMatched;
  }
  int exit_code = kPass;
  for (const std::filesystem::path& file : files) {
    if (scenario::is_grammar(file)) {
      const auto mistake = search::mistake_in(scenario::parse_yaml_file(file), file);
      if (mistake) exit_code = kUsage;
      (mistake ? errors : out) << report::printable(mistake
                                                        ? mistake->text()
                                                        : "ok  " + file.string() + "  (a grammar)")
                               << '\n';
      continue;
    }
    const scenario::ReadResult result = scenario::read_scenario(file);
    if (const auto* scenario = std::get_if<scenario::Scenario>(&result)) {
      out << fmt::format("ok  {}  ({}, {})\n", report::printable(file.string()),
                         evidence::count(scenario->steps.size(), "step"),
                         evidence::count(scenario->cluster.nodes, "node"));
      continue;
    }
    exit_code = kUsage;
    for (const scenario::Error& error : std::get<scenario::Errors>(result)) {
      errors << report::printable(error.text()) << '\n';
    }
  }
  return exit_code;
}

}  // namespace commands
