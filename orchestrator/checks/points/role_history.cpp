// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/points/role_history.h"

#include <algorithm>
#include <tuple>

namespace checks {
namespace {

// A read is logged when it leaves its client. The node must keep its state for as long as the read
// may take to arrive.
constexpr std::chrono::milliseconds kTimeToArrive{10};
constexpr std::size_t kKeptStates = 256;

}  // namespace

void RoleHistory::note(raft::NodeId node, State state) {
  std::deque<State>& states = states_[node];
  const auto without_time = [](const State& one) {
    return std::tie(one.term, one.role, one.has_committed);
  };
  if (!states.empty() && without_time(states.back()) == without_time(state)) return;
  if (states.size() == kKeptStates) states.pop_front();
  states.push_back(state);
}

void RoleHistory::on_exit(raft::NodeId node, raft::Time at) {
  if (exits_[node].size() == kKeptStates) exits_[node].pop_front();
  exits_[node].push_back(at);
}

void RoleHistory::on_log_grown(raft::NodeId node, raft::Time at) {
  if (growths_[node].size() == kKeptStates) growths_[node].pop_front();
  growths_[node].push_back(at);
}

bool RoleHistory::has_exited(raft::NodeId node, raft::Time from, raft::Time until) const {
  const auto found = exits_.find(node);
  if (found == exits_.end()) return false;
  const auto next = std::ranges::lower_bound(found->second, from);
  return next != found->second.end() && *next <= until;
}

RoleHistory::State RoleHistory::state_at(raft::NodeId node, raft::Time at) const {
  const auto found = states_.find(node);
  if (found == states_.end()) return {};
  const auto next = std::ranges::upper_bound(found->second, at, {}, &State::since);
  return next == found->second.begin() ? State{} : *std::prev(next);
}

void RoleHistory::judge_read(const Span& read, PointCounts& reached) const {
  const State asked = state_at(read.node, read.until);
  if (asked.role != raft::Role::leader) return;
  if (state_at(read.node, read.until + kTimeToArrive).since != asked.since) return;
  if (has_exited(read.node, asked.since, read.until + kTimeToArrive)) return;
  if (!asked.has_committed) ++reached[Point::read_new_leader];
  // The write has begun under the successor.
  const bool has_successor = std::ranges::any_of(states_, [&](const auto& other) {
    const State state = state_at(other.first, read.from);
    return state.role == raft::Role::leader && state.term > asked.term;
  });
  if (has_successor) ++reached[Point::read_deposed_leader];
}

void RoleHistory::settle(raft::Time known, PointCounts& reached) {
  const auto is_known = [known](const Span& span) { return span.until + kTimeToArrive <= known; };
  for (const Span& read : reads_)
    if (is_known(read)) judge_read(read, reached);
  for (const Span& vote : votes_) {
    const State receiver = state_at(vote.node, vote.until);
    if (!is_known(vote) || receiver.term <= state_at(vote.node, vote.from).term) continue;
    if (receiver.role == raft::Role::candidate) ++reached[Point::election_late_vote];
    if (receiver.role == raft::Role::follower) ++reached[Point::election_vote_after_defeat];
  }
  // Unless the log has grown meanwhile, a follower that truncates at each append loses nothing.
  for (const Span& append : appends_) {
    const std::deque<raft::Time>& growths = growths_[append.node];
    const auto next = std::ranges::lower_bound(growths, append.from);
    if (is_known(append) && next != growths.end() && *next < append.until)
      ++reached[Point::conflict_late_append];
  }
  for (; !arrivals_.empty() && arrivals_.front().arrived < known; arrivals_.pop_front()) {
    const Arrival& one = arrivals_.front();
    const State receiver = state_at(one.dst, one.arrived - raft::Duration(1));
    handlers_[one.dst].on_arrival(one.type, state_at(one.src, one.sent).term,
                                  {receiver.term, receiver.role}, reached);
  }
  std::erase_if(appends_, is_known);
  std::erase_if(reads_, is_known);
  std::erase_if(votes_, is_known);
}

}  // namespace checks
