// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/commands/confirm.h"

#include "orchestrator/engine/kinds/resolve.h"
#include "orchestrator/engine/output/output_file.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/kinds/server_kinds.h"
#include "orchestrator/scenario/reader.h"
#include "orchestrator/scenario/writer.h"
#include "orchestrator/search/campaign/confirmation.h"
#include "orchestrator/search/grammar/tree.h"

namespace commands {
namespace {

squall::Result<search::Rate> rate_before_the_fix(const ConfirmOptions& options) {
  const auto rate = search::find_rate(engine::text_of_file(options.file).value_or(""));
  if (options.failed.empty()) {
    // A simulated scenario fails at least with its own seed.
    if (rate && !rate->simulated && rate->failed == 0)
      return squall::Error{
          "the scenario did not fail on real processes, so a pass would prove nothing"};
    if (rate && (rate->simulated || !options.simulate)) return *rate;
    return squall::Error{"the file does not say how often it failed: give --failed K/N"};
  }
  const std::size_t slash = options.failed.find('/');
  const auto failed = search::number_from(options.failed.substr(0, slash));
  const auto runs = search::number_from(options.failed.substr(slash + 1));
  if (slash == std::string::npos || !failed || !runs || *failed < 1 || *failed > *runs ||
      *runs > 1'000'000) {
    return squall::Error{"--failed takes K/N with 1 <= K <= N <= 1000000, such as 3/20"};
  }
  return search::Rate{*failed, *runs, options.simulate || (rate && rate->simulated)};
}

// Adds the override that gives the scenario's server the other binary. The errors of an invalid
// file are left to its next reader.
squall::Result<void> replace_binary(ConfirmOptions& options) {
  const scenario::ReadResult read = scenario::read_scenario(options.file, options.overrides);
  const auto* valid = std::get_if<scenario::Scenario>(&read);
  if (valid == nullptr || options.binary.empty()) return {};
  const std::vector<const scenario::NodeKind*> kinds = scenario::kinds_of(*valid);
  if (kinds.size() > 1) return squall::Error{"--binary needs a scenario whose nodes have one kind"};
  if (!kinds.front()->can_be_varied()) {
    return squall::Error{"--binary replaces the binary of a server, and " + kinds.front()->name +
                         " is none: use --kind"};
  }
  const std::string source =
      scenario::source_with_binary(*kinds.front(), std::filesystem::absolute(options.binary));
  options.overrides.push_back("cluster.kind=" + scenario::write_inline(search::free_text(source)));
  return {};
}

}  // namespace

int confirm(ConfirmOptions options) {
  report::ConsoleLog console(report::console_style(options.no_color, options.json));
  // A run that fails moves the link.
  if (std::error_code missing; options.file.parent_path().filename() == "latest") {
    const std::filesystem::path stable = std::filesystem::proximate(options.file, missing);
    if (!missing) options.file = stable;
  }
  if (const auto replaced = replace_binary(options); !replaced) {
    console.warn("squall confirm: " + replaced.error());
    return engine::kUsage;
  }
  const auto scenario = search::read_or_explain(options.file, console, options.overrides);
  if (!scenario) return engine::kUsage;
  const auto rate = rate_before_the_fix(options);
  if (!rate) {
    console.warn("squall confirm: " + rate.error());
    return engine::kUsage;
  }
  options.simulate = rate->simulated;
  // Another binary is meant to give another run.
  if (options.binary.empty())
    engine::compare_with_kept_run(options.file, *scenario, options.simulate, options.commit);
  return search::run_until_confirmed(options, options.file, *scenario, *rate, console);
}

}  // namespace commands
