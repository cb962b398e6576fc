// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/commands/merge.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/engine/output_file.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/search/campaign/shards.h"
#include "orchestrator/search/campaign/soak_text.h"
#include "orchestrator/search/campaign/trials.h"

namespace commands {

int merge(const MergeOptions& options) {
  report::ConsoleLog console(report::console_style(options.no_color, options.json));
  if (const auto problem = output_problem(options.coverage)) {
    console.warn("--coverage: " + problem->text);
    return problem->exit_code;
  }
  const auto shards = read_shards(options.paths);
  if (!shards) {
    console.warn("squall merge: " + shards.error());
    return kUsage;
  }
  const search::Campaign& first = shards->begin()->second;
  search::Campaign all;
  std::vector<std::uint64_t> open;
  for (std::uint64_t index = 1; index <= first.shard.count; ++index) {
    const auto shard = shards->find(index);
    if (shard != shards->end()) all.merge(shard->second);
    if (shard == shards->end() || !shard->second.finished) open.push_back(index);
  }
  console.prose(
      report::indented(fmt::format("{} of {} shards of campaign {}, commit {}", shards->size(),
                                   first.shard.count, first.id, first.commit),
                       0));
  if (!open.empty())
    console.prose(
        report::indented(fmt::format("missing or unfinished: shard {}", fmt::join(open, ", ")), 0));
  return worse(summarize(all, options.coverage, console),
               open.empty() && all.seeds > 0 ? kPass : kUnknown);
}

}  // namespace commands
