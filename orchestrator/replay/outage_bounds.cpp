// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/replay/outage_bounds.h"

#include <algorithm>

#include "raft/assert.h"

namespace replay {
namespace {

// `waits` are those that touch the window.
Outage doubt_within(Interval window, const std::vector<Wait>& waits) {
  RAFT_ASSERT(window.from < window.to);
  Outage longest{{window.from, window.from}};
  for (const Wait& wait : waits) {
    const Outage part{{std::max(wait.from, window.from), std::min(wait.to, window.to)}};
    const bool takes_most = 2 * part.length() > window.to - window.from;
    if (wait.has_failed || takes_most) return {window};
    if (part.length() > longest.length()) longest = part;
  }
  return longest;
}

}  // namespace

std::vector<Outage> unobserved_outages(std::vector<Interval> clear, std::vector<Wait> waits,
                                       Interval within) {
  clear.push_back({within.to, within.to});
  std::ranges::sort(clear, {}, &Interval::from);
  std::ranges::sort(waits, {}, &Wait::from);
  std::vector<Outage> outages;
  std::vector<Wait> open;
  auto next = waits.begin();
  raft::Time now = within.from;  // all before it is measured
  for (const Interval& proof : clear) {
    const Interval window{now, std::min(proof.from, within.to)};
    now = std::max(now, proof.to);
    if (window.to <= window.from) continue;
    for (; next != waits.end() && next->from < window.to; ++next)
      open.push_back(*next);
    std::erase_if(open, [&](const Wait& wait) { return wait.to <= window.from; });
    if (const Outage doubt = doubt_within(window, open); doubt.from < doubt.to)
      outages.push_back(doubt);
  }
  return outages;
}

}  // namespace replay
