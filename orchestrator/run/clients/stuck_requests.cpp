// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/clients/stuck_requests.h"

#include <algorithm>
#include <chrono>

#include "orchestrator/run/run_context.h"
#include "orchestrator/scenario/kinds/kinds.h"

namespace run {
namespace {

constexpr std::chrono::milliseconds kUsualAnswer{50};

}  // namespace

void StuckRequests::look(const RunContext& run) {
  const ClusterView& view = run.view();
  const auto can_serve = [&](raft::NodeId node) {
    return view.is_running(node) && view.is_connected(node) && !run.faults().is_paused(node);
  };
  const std::vector<raft::NodeId>& voters = view.configuration().voters;
  const bool has_quorum = 2 * std::ranges::count_if(voters, can_serve) > std::ssize(voters);
  // If nobody knows the leader, it may be any node. The probes then prove the outages.
  const bool knows_leader = scenario::knows_leader(run.scenario());
  const bool has_leader = !knows_leader || (view.leader() && can_serve(*view.leader()));
  for (const raft::NodeId node : view.all()) {
    const std::optional<node::Status>& status = view.at(node).status;
    const bool leads = knows_leader && status && status->role == raft::Role::leader;
    const bool is_aside =
        view.is_running(node) && !can_serve(node) && !leads && has_quorum && has_leader;
    const auto known = aside_.find(node);
    const bool was_aside = known != aside_.end() && known->second.to == raft::Time::max();
    if (is_aside && !was_aside) aside_[node] = {.from = run.now()};
    if (was_aside && !is_aside) known->second.to = run.now();
  }
}

void StuckRequests::end_attempt(Open& open, raft::Time now) const {
  const auto aside = aside_.find(open.node);
  if (aside == aside_.end()) return;
  const bool follows_no_other_wait = open.sent <= open.stuck_until + kUsualAnswer;
  const bool met_it_aside =
      aside->second.from <= open.sent + kUsualAnswer && open.sent < aside->second.to;
  if (follows_no_other_wait && met_it_aside) open.stuck_until = std::min(now, aside->second.to);
}

void StuckRequests::on_attempt(const std::string& client, raft::NodeId node, raft::Time now) {
  const auto open = open_.find(client);
  if (open == open_.end()) return;
  end_attempt(open->second, now);
  open->second.node = node;
  open->second.sent = now;
}

void StuckRequests::on_history(evidence::Operation& event) {
  if (event.phase == evidence::Operation::Phase::invoke) {
    open_[event.client] = {.invoked = event.at, .stuck_until = event.at};
  } else {
    event.stuck_until = stuck_until(event.client, event.at);
  }
}

std::optional<raft::Time> StuckRequests::stuck_until(const std::string& client,
                                                     raft::Time now) const {
  const auto found = aside_.empty() ? open_.end() : open_.find(client);
  if (found == open_.end()) return std::nullopt;
  Open open = found->second;
  end_attempt(open, now);
  if (open.stuck_until - open.invoked < kUsualAnswer) return std::nullopt;
  return open.stuck_until;
}

}  // namespace run
