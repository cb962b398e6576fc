// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/points/transition_points.h"

#include <algorithm>
#include <utility>

namespace checks {
namespace {

using evidence::message_of;

class Transition {
 public:
  Transition(const evidence::NodeEvent& event, const replay::Node& after, raft::Role role,
             TransitionPoints::Node& node, PointCounts& reached)
      : event_(event), after_(after), role_(role), node_(node), reached_(reached) {}

  void operator()(const evidence::Started& started) const {
    node_.first_voters = started.first_configuration.voters;
    node_.if_it_times_out.clear();
  }
  void operator()(const evidence::Recovered& recovered) const {
    count_if(node_.commit_index > raft::Index{} && recovered.last.index >= node_.commit_index,
             Point::restart_log);
    count_if(recovered.snapshot.index > raft::Index{}, Point::snapshot_restart);
    node_.commit_index = recovered.snapshot.index;
  }
  void operator()(const evidence::Persisted& /*persisted*/) const {
    count_if(role_ == raft::Role::follower, Point::sync_before_ack);
  }
  void operator()(const evidence::TimedOut& timed_out) const {
    count_if(timed_out.leader != raft::NodeId{}, Point::timeout_follower);
    count_if(role_ != raft::Role::follower, Point::timeout_candidate);
    for (const Point point : std::exchange(node_.if_it_times_out, {}))
      ++reached_[point];
  }
  void operator()(const evidence::RoleChanged& changed) const {
    const bool yields = changed.reason == "newer_term";
    count_if(yields && changed.from_role == raft::Role::leader, Point::term_leader_yields);
    if (yields && changed.from_role == raft::Role::candidate) node_.yielded_to = event_.term;
    count_if(event_.role == raft::Role::leader, Point::election_won);
    count_if(changed.reason == "transfer", Point::transfer_timeout_now);
    node_.match.clear();
    const auto* append = message_of<evidence::AppendEntries>(event_.cause);
    count_if(append != nullptr && append->entries == 0 && node_.last_term < append->term &&
                 append->prev_log_index < std::min(node_.last_index, append->leader_commit),
             Point::follower_unchecked_tail);
  }
  void operator()(const evidence::VoteGranted& vote) const {
    if (vote.pre_vote) return;
    node_.voted_in = event_.incarnation;
    node_.if_it_times_out.clear();
    count_if(vote.candidate_term == node_.yielded_to, Point::term_candidate_yields);
  }
  void operator()(const evidence::VoteDenied& denied) const {
    const auto* request = message_of<evidence::RequestVote>(event_.cause);
    if (request == nullptr) return;
    count_if(denied.pre_vote && denied.reason == "leader_alive", Point::pre_vote_leader_alive);
    if (denied.reason == "log_behind") {
      const bool is_older = request->last_log_term < node_.last_term;
      ++reached_[is_older ? Point::log_older_term : Point::log_shorter];
      count_if(is_older && request->last_log_index > node_.last_index, Point::log_longer_but_older);
      node_.if_it_times_out.insert(Point::timer_outdated_candidate);
    }
    const bool is_up_to_date = std::pair(request->last_log_term, request->last_log_index) >=
                               std::pair(node_.last_term, node_.last_index);
    if (denied.pre_vote || !is_up_to_date) return;
    count_if(denied.reason == "old_term", Point::stale_vote_request);
    if (denied.reason != "voted_for_other") return;
    ++reached_[role_ == raft::Role::follower ? Point::vote_second_candidate : Point::vote_rival];
    count_if(node_.voted_in != event_.incarnation, Point::vote_after_restart);
  }
  void operator()(const evidence::AppendRejected& rejected) const {
    const auto* append = message_of<evidence::AppendEntries>(event_.cause);
    if (append == nullptr) return;
    if (rejected.reason != "old_term") {
      ++reached_[rejected.reason == "log_too_short" ? Point::check_beyond_log
                                                    : Point::check_other_term];
      return count_if(append->entries == 0, Point::check_heartbeat);
    }
    ++reached_[Point::stale_append];
    node_.if_it_times_out.insert(Point::timer_deposed_leader);
    const bool overlaps_uncommitted = std::max(append->prev_log_index, node_.commit_index) <
                                      std::min(append->last_new(), node_.last_index);
    count_if(overlaps_uncommitted && append->term < node_.last_term, Point::stale_entries);
  }
  void operator()(const evidence::LogTruncated& truncated) const {
    const auto* append = message_of<evidence::AppendEntries>(event_.cause);
    count_if(append != nullptr, Point::conflict_replaced);
    count_if(append != nullptr && truncated.last > append->last_new(), Point::conflict_longer_tail);
  }
  void operator()(const evidence::EntriesAppended& /*appended*/) const {
    const auto* append = message_of<evidence::AppendEntries>(event_.cause);
    count_if(append != nullptr && append->leader_commit > node_.last_index, Point::retry_catch_up);
  }
  // A follower's first acknowledgement in a term changes its progress.
  void operator()(const evidence::ProgressChanged& progress) const {
    node_.match[progress.peer] = progress.match_index;
    const replay::Log& log = after_.log.log();
    const replay::Placed* placed = after_.configuration.in_log().latest();
    const raft::Index index = progress.match_index;
    if (placed == nullptr || index <= std::max(node_.commit_index, log.base_index()) ||
        index > log.last_index() || log.at(index).term == event_.term)
      return;
    const auto has_it = [&](raft::NodeId voter) {
      return voter == event_.node || node_.match[voter] >= index;
    };
    count_if(is_majority(placed->configuration.voters, has_it), Point::commit_old_term);
  }
  void operator()(const evidence::CommitAdvanced& advanced) const {
    node_.commit_index = advanced.commit_index;
    if (role_ != raft::Role::leader) return;
    const auto lags = [&](const auto& match) { return match.index < advanced.commit_index; };
    count_if(std::ranges::any_of(advanced.match, lags), Point::commit_without_voter);
    count_if(advanced.commit_index < node_.last_index, Point::commit_partial_ack);
    const auto has_it = [&](raft::NodeId voter) {
      return std::ranges::any_of(
          advanced.match, [&](const auto& match) { return match.node == voter && !lags(match); });
    };
    count_if(!is_majority(node_.first_voters, has_it), Point::members_new_quorum);
  }
  void operator()(const evidence::SnapshotInstalled& installed) const {
    ++reached_[Point::snapshot_installed];
    count_if(node_.last_index >= installed.last.index, Point::snapshot_over_conflict);
  }
  void operator()(const evidence::ConfigChanged& /*changed*/) const {
    count_if(role_ == raft::Role::leader, Point::members_change);
  }
  template <class Other>
  void operator()(const Other& /*other*/) const {}

 private:
  void count_if(bool is_reached, Point point) const { reached_[point] += is_reached ? 1U : 0U; }
  template <class Has>
  static bool is_majority(const std::vector<raft::NodeId>& voters, const Has& has) {
    return 2 * std::ranges::count_if(voters, has) > std::ssize(voters);
  }

  const evidence::NodeEvent& event_;
  const replay::Node& after_;
  raft::Role role_;  // before the line
  TransitionPoints::Node& node_;
  PointCounts& reached_;
};

std::optional<node::WireType> row_of(const evidence::MessageEvent& message) {
  using enum node::WireType;
  switch (message.type) {
    case proxy::MessageType::request_vote:
      return message.reply ? request_vote_reply : request_vote;
    case proxy::MessageType::append_entries:
      return message.reply ? append_entries_reply : append_entries;
    case proxy::MessageType::install_snapshot:
      return message.reply ? install_snapshot_reply : install_snapshot;
    default:
      return std::nullopt;
  }
}

}  // namespace

void TransitionPoints::on_node(const evidence::NodeEvent& event, const replay::Replay& run,
                               RoleHistory& roles, PointCounts& reached) {
  Node& node = nodes_[event.node];
  const replay::Node& after = run.node(event.node);
  std::visit(Transition(event, after, node.state.role, node, reached), event.detail);
  if (after.log.log().last_index() > node.last_index) roles.on_log_grown(event.node, event.at);
  node.last_index = after.log.log().last_index();
  node.last_term = after.log.log().last_term();
  const bool commits = event.role == raft::Role::leader &&
                       std::holds_alternative<evidence::CommitAdvanced>(event.detail);
  const bool is_same = node.state.term == event.term.value && node.state.role == event.role;
  if (is_same && (!commits || node.state.has_committed)) return;
  node.state = {event.at, event.term.value, event.role, commits};
  roles.note(event.node, node.state);
}

void TransitionPoints::on_message(const evidence::MessageEvent& message, raft::Time at,
                                  RoleHistory& roles) {
  const Link link{message.src, message.incarnation, message.dst};
  const bool arrives = message.fate == proxy::Fate::forwarded;
  if (message.type == proxy::MessageType::append_entries && !message.reply && arrives) {
    constexpr std::size_t kKeptAppends = 256;
    auto& newest = newest_appends_[link];
    if (const auto next = newest.upper_bound(message.number); next != newest.end()) {
      roles.on_late_append(message.dst, next->second, at);
    } else {
      newest.emplace(message.number, at);
    }
    if (newest.size() > kKeptAppends) newest.erase(newest.begin());
  }
  const std::optional<node::WireType> type = row_of(message);
  if (!type) return;
  if (message.fate == proxy::Fate::held || message.fate == proxy::Fate::delayed) {
    kept_.try_emplace({link, message.number}, at);
    return;
  }
  const auto kept = kept_.extract({link, message.number});
  if (!arrives) return;
  // The sender's term of a copy is not known.
  if (message.copy == 0)
    roles.on_arrival({*type, message.src, message.dst, kept.empty() ? at : kept.mapped(), at});
  if (type == node::WireType::request_vote_reply && !kept.empty())
    roles.on_late_vote(message.dst, kept.mapped(), at);
}

}  // namespace checks
