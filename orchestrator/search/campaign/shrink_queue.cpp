// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/shrink_queue.h"

#include "orchestrator/engine/output/output_file.h"
#include "orchestrator/evidence/reader.h"
#include "orchestrator/search/campaign/failure.h"
#include "orchestrator/search/grammar/motif_loop.h"

namespace search {

bool ShrinkQueue::is_run_too_long() const {
  return is_long(options_.limits.length) && !options_.shrink_for;
}

bool ShrinkQueue::takes(const std::string& folder) const {
  constexpr std::size_t kGroupsShrunk = 3;
  return !options_.no_shrink && !is_run_too_long() && !folder.empty() &&
         failures_.size() < kGroupsShrunk;
}

void ShrinkQueue::add(const scenario::Scenario& scenario, Trial trial, const Group& group) {
  if (!takes(trial.folder)) return;
  trial.check = group.check;
  trial.broken = group.broken;
  failures_.emplace_back(scenario, std::move(trial));
}

void ShrinkQueue::add_unfinished(const Group& group, report::ConsoleLog& console) {
  if (group.broken.empty() || group.is_known || !takes(group.folder)) return;
  if (find_rate(engine::text_of_file(group.folder + "/shrunk.yaml").value_or(""))) return;
  const auto scenario = read_or_explain(evidence::RunFolder{group.folder}.scenario(), console);
  if (!scenario) return;
  report::StuckNodes stuck;
  evidence::RunReader(group.folder).read(stuck);
  Trial trial;
  trial.folder = group.folder;
  trial.stuck = stuck.waits();
  add(*scenario, std::move(trial), group);
}

}  // namespace search
