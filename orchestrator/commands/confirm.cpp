// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/commands/confirm.h"

#include "orchestrator/engine/output_file.h"
#include "orchestrator/engine/run_provenance.h"
#include "orchestrator/search/campaign/confirmation.h"
#include "orchestrator/search/grammar/tree.h"

namespace commands {
namespace {

squall::Result<search::Rate> rate_before_the_fix(const ConfirmOptions& options) {
  const auto rate = search::find_rate(text_of_file(options.file).value_or(""));
  if (options.failed.empty()) {
    // A simulated scenario fails at least with its own seed.
    if (rate && !rate->simulated && rate->failed == 0)
      return squall::Error{"the scenario did not fail on processes, so a pass would prove nothing"};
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

}  // namespace

int confirm(ConfirmOptions options) {
  report::ConsoleLog console(report::console_style(options.no_color, options.json));
  const auto scenario = read_or_explain(options.file, console);
  if (!scenario) return kUsage;
  const auto rate = rate_before_the_fix(options);
  if (!rate) {
    console.warn("squall confirm: " + rate.error());
    return kUsage;
  }
  options.simulate = rate->simulated;
  compare_with_kept_run(options.file, *scenario, options.simulate, options.commit);
  return run_until_confirmed(options, options.file, *scenario, *rate, console);
}

}  // namespace commands
