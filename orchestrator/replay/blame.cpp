// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/replay/blame.h"

#include <algorithm>
#include <optional>
#include <tuple>

namespace replay {
namespace {

// The time in which a fault itself keeps a cluster from serving.
struct Harm : Interval {
  const Incidents::Fault* fault = nullptr;
  raft::Time in_force_until{};  // without the election that may follow
};

// A kill takes no time. It harms until its nodes are back, and have elected a leader.
std::vector<Harm> harms_of(const Incidents& incidents) {
  std::vector<Harm> harms;
  for (const Incidents::Fault& fault : incidents.faults())
    if (!fault.is_negligible) harms.push_back({{fault.from, fault.to}, &fault});
  for (const Incidents::Outage& down : incidents.outages()) {
    const auto begun =
        std::ranges::upper_bound(harms, down.from + Incidents::kLogDelay, {}, &Harm::from);
    const auto has_ended_it = [&down](const Harm& harm) {
      return !harm.fault->lasts && std::ranges::contains(harm.fault->nodes, down.node);
    };
    const auto cause = std::find_if(std::make_reverse_iterator(begun), harms.rend(), has_ended_it);
    if (down.how && cause != harms.rend()) cause->to = std::max(cause->to, down.to);
  }
  for (Harm& harm : harms) {
    harm.in_force_until = harm.to;
    if (harm.to != raft::Time::max() && !harm.fault->cuts_off_nobody)
      harm.to += 2 * incidents.election_timeout();
  }
  return harms;
}

using Rank = std::tuple<bool, bool, bool, raft::Duration>;

// Nothing if the fault cannot explain the outage.
std::optional<Rank> rank_of(const Harm& harm, const Outage& outage, raft::Time last_served) {
  // A request that was in flight when the fault struck may still succeed.
  const bool is_fresh = harm.from + Incidents::kLogDelay >= last_served;
  const bool fills =
      2 * (std::min(harm.to, outage.to) - std::max(harm.from, outage.from)) >= outage.length();
  const bool is_at_start = harm.from <= outage.from + Incidents::kLogDelay;
  const bool cuts_off = !harm.fault->cuts_off_nobody;
  const bool has_aftermath = is_at_start && (is_fresh || cuts_off || harm.to > outage.from);
  if (harm.from >= outage.to || (!fills && !has_aftermath)) return std::nullopt;
  return Rank{is_fresh, fills, cuts_off, -std::chrono::abs(harm.from - outage.from)};
}

}  // namespace

std::vector<Blame> blamed_faults(const Incidents& incidents, std::span<const Outage> outages,
                                 std::span<const Outage> possible) {
  const std::vector<Harm> harms = harms_of(incidents);
  std::vector<Harm> recent;
  auto next = harms.begin();
  std::vector<Blame> blamed;
  for (const Outage& outage : outages) {
    const auto around = std::ranges::upper_bound(possible, outage.from, {}, &Outage::to);
    const raft::Time last_served =
        around == possible.end() ? outage.from : std::min(around->from, outage.from);
    for (; next != harms.end() && next->from < outage.to; ++next)
      recent.push_back(*next);
    std::erase_if(recent,
                  [&](const Harm& harm) { return harm.to < last_served - incidents.grace(); });
    std::optional<Rank> best;
    Blame& blame = blamed.emplace_back();
    for (const Harm& harm : recent) {
      const std::optional<Rank> rank = rank_of(harm, outage, last_served);
      if (rank <= best) continue;
      best = rank;
      blame.fault = harm.fault;
    }
    for (const Harm& harm : recent) {
      if (harm.fault != blame.fault && harm.in_force_until > outage.from)
        blame.others.push_back(harm.fault);
    }
  }
  return blamed;
}

}  // namespace replay
