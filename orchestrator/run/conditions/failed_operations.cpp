// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/conditions/failed_operations.h"

#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"
#include "orchestrator/run/conditions/measurements.h"
#include "proxy/wire/seconds.h"

namespace run {
namespace {

using Phase = evidence::Operation::Phase;

std::uint64_t number_since(const std::vector<raft::Time>& times, raft::Time from) {
  return static_cast<std::uint64_t>(times.end() - std::ranges::lower_bound(times, from));
}

std::string outcome_in_words(const evidence::Operation& event) {
  if (event.phase == Phase::invoke) return "still open";
  if (event.phase == Phase::ok) return "succeeded";
  return event.error ? fmt::format("ended with {}", node::name_of(*event.error)) : "timed out";
}

}  // namespace

FailedOperations::FailedOperations(const scenario::Scenario& scenario)
    : is_needed_(has_condition<scenario::ErrorsCondition>(scenario)) {
  if (!scenario.workload) return;
  may_change_node_ = scenario.workload->at.empty();
  if (may_change_node_) max_attempts_ = scenario.cluster.nodes;
  request_timeout_ = scenario.workload->request_timeout;
}

void FailedOperations::on_history(const evidence::Operation& event, const ClusterView& view) {
  if (event.phase == Phase::invoke) {
    open_[event.client] = {event};
    return;
  }
  const auto open = open_.extract(event.client);
  if (!open) return;
  ends_.push_back(event.at);
  Tried& ended = open.mapped();
  ended.event.phase = event.phase;
  ended.event.error = event.error;
  const bool would_pass_over =
      may_change_node_ && ended.asked_absent_node && !view.connected().empty();
  ended.has_failed =
      event.phase != Phase::ok && event.error != node::ClientError::mismatch && !would_pass_over;
  if (is_error(ended, raft::Time::min())) errors_.push_back(std::move(ended));
}

void FailedOperations::on_request(const Request& request, const ClusterView& view, raft::Time now) {
  const auto open = open_.find(request.request.client);
  if (open == open_.end()) return;
  Tried& one = open->second;
  ++one.attempts;
  one.latest.push_back(now);
  if (one.latest.size() > max_attempts_ + 1) one.latest.pop_front();
  const raft::Duration cancel_after = request.request.cancel_after;
  if (cancel_after.count() > 0 && cancel_after < request_timeout_) one.is_abandoned = true;
  const bool is_to_clerk = request.to == raft::NodeId{};
  one.asked_absent_node =
      !is_to_clerk && (!view.is_running(request.to) || !view.at(request.to).ready);
}

void FailedOperations::on_error_reply(node::ClientError error, raft::Time now) {
  if (is_needed_) replies_[error].push_back(now);
}

bool FailedOperations::is_error(const Tried& one, raft::Time from) const {
  if (one.is_abandoned || one.latest.empty()) return false;
  const bool ran_out_of_nodes = one.latest.size() > max_attempts_ && one.latest.front() >= from;
  return ran_out_of_nodes || (one.has_failed && one.latest.back() >= from);
}

FailedOperations::Count FailedOperations::since(raft::Time from, raft::Time now,
                                                raft::Time start) const {
  constexpr std::uint64_t kMaxExamples = 3;
  Count count{.operations = number_since(ends_, from) + open_.size()};
  const auto add_example = [&](const Tried& one) {
    if (count.failed + count.undecided > kMaxExamples) return;
    count.examples +=
        fmt::format("{}{}.{}, a {} at {:.2f} s, {} after {}", count.examples.empty() ? "" : "; ",
                    one.event.client, one.event.request, node::name_of(one.event.op),
                    squall::in_seconds(one.event.at - start), outcome_in_words(one.event),
                    evidence::count(one.attempts, "attempt"));
  };
  const auto add_if_error = [&](const Tried& one) {
    if (!is_error(one, from)) return;
    ++count.failed;
    add_example(one);
  };
  std::ranges::for_each(errors_, add_if_error);
  for (const auto& [client, one] : open_)
    add_if_error(one);
  for (const auto& [client, one] : open_) {
    const bool is_overdue = std::max(one.event.at, from) + request_timeout_ <= now;
    if (!is_overdue || one.is_abandoned || is_error(one, from)) continue;
    ++count.undecided;
    add_example(one);
  }
  if (count.failed + count.undecided > kMaxExamples) count.examples += "; and more";
  return count;
}

std::uint64_t FailedOperations::replies_since(node::ClientError error, raft::Time from) const {
  const auto found = replies_.find(error);
  return found == replies_.end() ? 0 : number_since(found->second, from);
}

}  // namespace run
