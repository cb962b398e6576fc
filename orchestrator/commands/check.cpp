// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/commands/check.h"

#include <exception>
#include <system_error>

#include <fmt/format.h>

#include "orchestrator/engine/exit_codes.h"
#include "orchestrator/engine/explanation.h"
#include "orchestrator/engine/output/page.h"
#include "orchestrator/engine/stored/as_written.h"
#include "orchestrator/report/account.h"
#include "orchestrator/report/numbers.h"
#include "orchestrator/report/result.h"
#include "orchestrator/report/terminal.h"
#include "orchestrator/text/printable.h"
#include "raft/assert.h"

namespace commands {

checks::Result judge_again(const std::filesystem::path& folder, checks::Depth depth) {
  checks::Result result = checks::judge(folder, depth);
  const auto add = [&result](const char* name, const std::string& contradiction) {
    if (contradiction.empty()) return;
    result.checks.push_back({name, checks::Verdict::unknown, {}, contradiction, {}});
    if (result.verdict == checks::Verdict::pass) result.verdict = checks::Verdict::unknown;
  };
  add("result", report::contradiction_in_result(folder, result));
  add("scenario", engine::contradiction_in_scenario(folder));
  return result;
}

int check(const CheckOptions& options) {
  checks::Result result;
  engine::Clues clues;
  std::filesystem::path folder = options.run;
  try {
    if (std::error_code none; std::filesystem::is_regular_file(folder, none)) {
      const bool is_yaml = folder.extension() == ".yaml" || folder.extension() == ".yml";
      report::print_error(
          "squall check: {} is a file, and not the folder of a run; for {}, use 'squall {}'\n",
          report::printable(folder.string()), is_yaml ? "a scenario or a kind" : "a history",
          is_yaml ? "validate" : "check-history");
      return engine::kUsage;
    }
    if (std::error_code none; !std::filesystem::is_directory(folder, none)) {
      report::print_error("squall check: no such run: {}\n", report::printable(folder.string()));
      return engine::kUsage;
    }
    folder = std::filesystem::canonical(folder);  // runs/latest will soon be another run
    result = judge_again(folder, options.deep ? checks::Depth::files : checks::Depth::evidence);
    clues = engine::clues_for(result, folder, nullptr);
    result.why = engine::from_source(clues, checks::Clue::Source::wire);
  } catch (const raft::AssertionFailed&) {
    throw;  // a harness error, and no mistake of the user
  } catch (const std::bad_alloc&) {
    throw;  // likewise
  } catch (const std::exception& error) {
    report::print_error("squall check: {}\n", report::printable(error.what()));
    return engine::kUsage;
  }
  engine::Page page(options.no_color);
  if (options.json) {
    page.print(report::result_json(result, folder));
  } else {
    page.print(report::full_account(result, folder, page.colour()) + engine::text_of(clues));
    page.print(fmt::format("\n{}\n{}\n", report::numbers_legend(),
                           report::numbers_line(result.numbers, result.verdict)));
    page.print(fmt::format("\n{}: {}\n", checks::name_of(result.verdict),
                           report::printable(folder.string())));
    if (result.verdict != checks::Verdict::pass && !result.run_again.empty()) {
      page.print(fmt::format("run it again: {}\ncommit: {}\n", report::printable(result.run_again),
                             report::printable(result.commit)));
    }
  }
  return engine::exit_code_of(result.verdict);
}

}  // namespace commands
