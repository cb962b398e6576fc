// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/commands/merge.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/engine/output/known_secrets.h"
#include "orchestrator/engine/output/output_file.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/search/campaign/shards.h"
#include "orchestrator/search/campaign/soak_glance.h"
#include "orchestrator/search/campaign/soak_reports.h"
#include "orchestrator/search/campaign/soak_text.h"
#include "orchestrator/search/campaign/trials.h"

namespace commands {

int merge(const MergeOptions& options) {
  report::ConsoleLog console(report::console_style(options.no_color, options.json));
  if (const auto problem = engine::output_problem(options.coverage)) {
    console.warn("--coverage: " + problem->text);
    return problem->exit_code;
  }
  if (const int exit_code = search::prepare_reports(options.reports, console)) return exit_code;
  const auto shards = search::read_shards(options.paths);
  if (!shards) {
    console.warn("squall merge: " + shards.error());
    return engine::kUsage;
  }
  const search::Campaign& first = shards->begin()->second;
  search::Campaign all;
  all.commit = first.commit;
  std::vector<std::uint64_t> open;
  for (std::uint64_t index = 1; index <= first.shard.count; ++index) {
    const auto shard = shards->find(index);
    if (shard != shards->end()) all.merge(shard->second);
    if (shard == shards->end() || !shard->second.finished) open.push_back(index);
  }
  all.mark_known(options.known);
  // A record is not trusted to be redacted.
  report::Secrets secrets;
  for (const auto& group : all.groups)
    secrets.add_credentials_in(group.run_again);
  engine::learn_secrets(secrets);
  search::SoakOutcome outcome{all, fmt::format("{} of {} shards of campaign {}", shards->size(),
                                               first.shard.count, first.id)};
  console.prose(report::indented(fmt::format("{}, commit {}", outcome.title, first.commit), 0));
  if (!open.empty()) {
    outcome.trouble = fmt::format("missing or unfinished: shard {}", fmt::join(open, ", "));
    console.prose(report::indented(outcome.trouble, 0));
  } else if (all.seeds == 0) {
    outcome.trouble = "no shard has a seed";
  }
  if (!outcome.trouble.empty()) outcome.trouble_code = engine::kUnknown;
  outcome.exit_code =
      engine::worse(search::summarize(all, options.coverage, console), outcome.trouble_code);
  console.prose(options.known.unused_text(all.broken_rules()));
  console.prose(search::verdict_lines(all, outcome.exit_code));
  const bool are_written = search::write_reports(options.reports, outcome, console);
  return are_written || outcome.exit_code != engine::kPass ? outcome.exit_code
                                                           : engine::kHarnessError;
}

}  // namespace commands
