// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/liveness/judged_requests.h"

#include <algorithm>

namespace checks {
namespace {

using Sent = replay::Service::Sent;

// Whether the request was certainly sent to a node that owes service. Only its last node is known,
// and none if the kind's own clerk has retried it (no attempts).
bool has_reached_obliged(const Sent& request, const RequestCriteria& criteria) {
  if (criteria.owed.is_of_all) return true;
  if (request.attempts == 0) return false;
  const bool has_tried_all = request.node == raft::NodeId{} || request.attempts > criteria.nodes;
  return has_tried_all ||
         (request.attempts == 1 && std::ranges::contains(criteria.owed.nodes, request.node));
}

// The times in which the request was sent, again and again.
std::vector<replay::Interval> judged_times_of(const Sent& request,
                                              const RequestCriteria& criteria) {
  const raft::Duration length = request.to - request.from;
  // A few attempts are the normal way to the leader.
  const bool has_found_its_way = request.has_succeeded && request.attempts <= 2 * criteria.nodes &&
                                 length <= criteria.short_wait;
  if (has_found_its_way || !has_reached_obliged(request, criteria)) return {};
  if (request.attempts == 0) return {request};
  const raft::Duration attempt = length / static_cast<std::int64_t>(request.attempts);
  const raft::Time last_sent = request.to - attempt;
  // In a run without probes, the wait for a request that was sent in time is the only evidence.
  // A fetch never causes a probe, so their absence says nothing about a queue.
  const bool is_only_evidence = !criteria.has_probes && !request.is_of_queue &&
                                criteria.owed.is_of_all && last_sent >= criteria.owed.from &&
                                attempt > criteria.short_wait / 2;
  if (is_only_evidence) return {request};
  // Quick retries count as continuous. Of slow ones, only the first and the last send count, which
  // may be the same.
  if (attempt <= criteria.short_wait) return {{request.from, last_sent}};
  return {{request.from, request.from}, {last_sent, last_sent}};
}

}  // namespace

std::vector<replay::TimedRequest> judged_requests(const std::vector<Sent>& requests,
                                                  const RequestCriteria& criteria) {
  std::vector<replay::TimedRequest> selected;
  std::vector<raft::Time> successes;
  for (const Sent& request : requests) {
    if (!request.has_succeeded) continue;
    selected.push_back({{request.to, request.to}, true, request.served_for, request.where});
    successes.push_back(request.to);
  }
  std::ranges::sort(successes);
  for (const Sent& request : requests) {
    for (replay::Interval time : judged_times_of(request, criteria)) {
      time = {std::max(time.from, criteria.owed.from), std::min(time.to, criteria.owed.to)};
      // One request that is stuck while others succeed is no outage of the cluster.
      const auto success = std::ranges::upper_bound(successes, time.from);
      const bool is_overtaken = success != successes.end() && *success <= time.to;
      if (is_overtaken) time.to = *success - raft::Duration(1);
      if (time.from <= time.to) selected.push_back({time, false, {}, request.where});
    }
  }
  return selected;
}

}  // namespace checks
