// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/replay/service.h"

#include <algorithm>
#include <charconv>

#include "node/protocol/requests.h"

namespace replay {

void Service::on_operation(const evidence::Operation& event) {
  using Phase = evidence::Operation::Phase;
  // Only the clients of the workload, c1 and so on, try every node.
  const std::string& name = event.client;
  std::uint16_t client = 0;
  if (!name.starts_with('c') ||
      std::from_chars(name.data() + 1, name.data() + name.size(), client).ptr !=
          name.data() + name.size() ||
      shape_of(event.op).reply == node::Returns::events)
    return;
  if (client >= open_.size()) open_.resize(client + 1U);
  Open& open = open_[client];
  if (event.phase == Phase::invoke) {
    const bool reads = node::is_of_register(event.op)
                           ? event.op == node::OpKind::get
                           : node::only_reads({event.op, {}, event.value, {}});
    open = {event.at, reads ? kReads : kWrites};
    return;
  }
  const bool is_ok = event.phase == Phase::ok;
  const bool is_refusal =
      event.error == node::ClientError::mismatch || event.error == node::ClientError::malformed;
  if (open.requests == kAny || (!is_ok && is_refusal)) return;
  const Outcome outcome{{open.since, event.at}, event.at,   is_ok ? 1U : 0U,
                        event.attempts,         event.node, event.where};
  add(series_[kAny], outcome);
  add(series_.at(open.requests), outcome);
}

// Merging the quick successes keeps the memory proportional to the faults. A long run is coarser.
void Service::add(std::vector<Outcome>& series, const Outcome& outcome) {
  constexpr std::size_t kMany = 10'000;
  const std::chrono::milliseconds quick(series.size() < kMany ? 50 : 1000);
  if (outcome.successes == 0 || series.empty() || series.back().successes == 0 ||
      outcome.to - std::max(outcome.from, series.back().last) >= quick)
    return series.push_back(outcome);
  series.back().last = outcome.to;
  ++series.back().successes;
}

std::span<const Service::Outcome> Service::outcomes(Requests requests, raft::Time from) const {
  const std::vector<Outcome>& series = series_.at(requests);
  return {std::ranges::upper_bound(series, from, {}, &Outcome::last), series.end()};
}

std::vector<Service::Gap> Service::gaps(Requests requests, Interval within,
                                        raft::Duration max_pause,
                                        const std::function<bool(const Outcome&)>& is_fair) const {
  std::vector<Gap> found;
  raft::Time covered = within.from;
  bool is_open = false;
  for (const Outcome& outcome : outcomes(requests, within.from)) {
    if (covered >= within.to) break;
    raft::Time start = std::max(outcome.from, covered);
    const raft::Time end = std::min(outcome.to, within.to);
    if (start <= end && is_fair(outcome)) {
      if (is_open && start - covered <= max_pause) start = covered;
      if (!std::exchange(is_open, true)) found.push_back({{start, end}});
      Gap& gap = found.back();
      gap.to = covered = end;
      gap.waited += end - start;
      gap.failures += outcome.attempts - std::min<std::uint64_t>(outcome.successes, 1);
      gap.where = outcome.where;
    }
    if (outcome.successes == 0) continue;
    is_open = false;
    covered = std::max(covered, outcome.last);
  }
  return found;
}

}  // namespace replay
