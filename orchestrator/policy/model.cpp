// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/policy/model.h"

#include <algorithm>

namespace checks {

Model model_of(const node::Terms& terms) {
  const node::Promises& promises = terms.promises;
  return {.fresh_reads = promises.fresh_reads,
          .fresh_set_reads = promises.fresh_set_reads,
          .fresh_probe = !promises.may_lag(),
          .writes_once = promises.writes_once,
          .keeps_writes = terms.keeps_writes(),
          .isolation = promises.isolation};
}

bool Epoch::has(const Write& operation) const {
  return (is_first() || operation.began > from) && operation.began < until &&
         std::ranges::none_of(
             earlier, [&](const PermittedLoss& loss) { return loss.can_take(operation); });
}

std::vector<Epoch> epochs_of(const replay::Incidents& incidents) {
  std::vector<Epoch> epochs;
  Epoch next;
  for (const PermittedLoss& loss : permitted_losses(incidents)) {
    if (epochs.empty() || next.from < loss.from) {
      epochs.push_back(next);
      epochs.back().until = loss.from;
    }
    next.from = std::max(next.from, loss.until);
    next.earlier.push_back(loss);
    std::erase_if(next.earlier,
                  [&next](const PermittedLoss& one) { return one.deposed_until <= next.from; });
  }
  if (next.from != raft::Time::max()) epochs.push_back(std::move(next));
  return epochs;
}

}  // namespace checks
