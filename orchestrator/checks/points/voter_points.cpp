// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/points/voter_points.h"

#include <utility>

#include "raft/assert.h"

namespace checks {

using node::WireType;
using replay::wire::Position;
using replay::wire::Shown;
using replay::wire::Step;

void VoterPoints::on_step(const Step& step, PointCounts& reached) {
  if (memory_.incarnation != step.event.incarnation) {
    memory_ = {};
    memory_.incarnation = step.event.incarnation;
  }
  const node::WireMessage& message = step.message;
  if (!step.wire.is_sent) return on_received(step, reached);
  if (message.type == WireType::pre_vote || message.type == WireType::request_vote) {
    count_withheld_votes(step, reached);
    if (message.term > memory_.led_term) memory_.led_term = 0;  // it has resigned by itself
  }
  if (memory_.led_term != 0 && step.server.shown.sent_term > memory_.led_term) {
    ++reached[Point::term_leader_yields];
    memory_.led_term = 0;
  }
  if (step.takes_office) {
    ++reached[Point::election_won];
    memory_.led_term = message.term;
    memory_.may_hold_lease = true;
    memory_.asked.clear();
  } else if (message.type == WireType::pre_vote || message.type == WireType::request_vote) {
    on_campaign(step, reached);
  } else if (message.type == WireType::pre_vote_reply ||
             message.type == WireType::request_vote_reply) {
    on_answer(step, reached);
  } else if (message.answers_leader() && memory_.has_pre_vote_beside_leader) {
    memory_.has_pre_vote_beside_leader = false;
    ++reached[Point::pre_vote_leader_alive];
  }
}

void VoterPoints::on_received(const Step& step, PointCounts& reached) {
  const node::WireMessage& message = step.message;
  const Shown& own = step.before;
  if (message.type == WireType::pre_vote || message.type == WireType::request_vote) {
    on_request(step, reached);
  } else if (message.type == WireType::timeout_now) {
    memory_.got_timeout_now = true;
  } else if (message.grants_vote() && message.term < own.sent_term) {
    if (own.role == raft::Role::candidate) ++reached[Point::election_late_vote];
    if (own.role == raft::Role::follower) ++reached[Point::election_vote_after_defeat];
  } else if (message.replicates() && message.term < own.sent_term) {
    memory_.if_it_times_out.insert(Point::timer_deposed_leader);
  } else if (message.replicates()) {
    offered_ = std::max(offered_, replay::wire::end_of(message).value_or(Position{}));
    memory_.may_hold_lease = true;
    memory_.asked.clear();
    if (message.term > own.term) memory_.requests.clear();
    memory_.if_it_times_out = {Point::timeout_follower};
    if (message.term > own.term) memory_.has_pre_vote_beside_leader = false;
  }
}

void VoterPoints::on_request(const Step& step, PointCounts& reached) {
  const node::WireMessage& message = step.message;
  const Shown& own = step.before;
  const bool is_binding = message.type == WireType::request_vote;
  const bool follows_another = own.leader != raft::NodeId{} && own.leader != step.wire.peer;
  if (!is_binding && follows_another && own.role == raft::Role::follower)
    memory_.has_pre_vote_beside_leader = true;
  const std::optional<Position> candidate = replay::wire::position_in(message);
  if (!candidate) return;
  constexpr std::size_t kMaxUnanswered = 16;
  std::vector<Request>& unanswered = memory_.requests[{step.wire.peer, is_binding}];
  if (unanswered.size() == kMaxUnanswered) unanswered.erase(unanswered.begin());
  Request& request = unanswered.emplace_back(Request{message.term});
  const bool is_up_to_date = *candidate >= std::max(own.last, offered_);
  const bool is_free_to_vote =
      message.term > own.term || (is_binding && message.term == own.term && vote_.term < own.term);
  const bool has_voted_for_another =
      message.term == own.term && message.term == vote_.term && vote_.candidate != step.wire.peer;
  if (is_free_to_vote && *candidate < own.last) {
    memory_.if_it_times_out.insert(Point::timer_outdated_candidate);
    const bool is_older = candidate->term < own.last.term;
    request.if_denied = {is_older ? Point::log_older_term : Point::log_shorter};
    if (is_older && candidate->index > std::max(own.last.index, offered_.index))
      request.if_denied.push_back(Point::log_longer_but_older);
    request.may_be_ignored = memory_.may_hold_lease;
    if (request.may_be_ignored && message.term == own.term) request.if_denied.clear();
  }
  if (!is_binding || !is_up_to_date || memory_.may_hold_lease) return;
  request.is_at_candidate = own.role == raft::Role::candidate && message.term > own.term;
  // A server need not answer such a request. If it grants it, the point is taken back.
  request.is_stale = message.term < own.sent_term;
  if (request.is_stale) ++reached[Point::stale_vote_request];
  if (!has_voted_for_another) return;
  const bool is_rival = vote_.candidate == step.event.node;
  request.if_denied = {is_rival ? Point::vote_rival : Point::vote_second_candidate};
  if (vote_.incarnation != step.event.incarnation)
    request.if_denied.push_back(Point::vote_after_restart);
}

void VoterPoints::on_answer(const Step& step, PointCounts& reached) {
  const node::WireMessage& answer = step.message;
  const bool is_binding = answer.type == WireType::request_vote_reply;
  const bool grants = answer.success == true;
  if (grants) memory_.has_pre_vote_beside_leader = false;
  if (grants && is_binding) {
    if (answer.term > vote_.term) vote_ = {answer.term, step.wire.peer, step.event.incarnation};
    memory_.may_hold_lease = false;
    memory_.if_it_times_out.clear();
  }
  // Requests may arrive in a burst, and a server may ignore some.
  std::vector<Request>& unanswered = memory_.requests[{step.wire.peer, is_binding}];
  if (unanswered.empty()) return;
  auto answered =
      is_binding ? std::ranges::find(unanswered, answer.term, &Request::term) : unanswered.end();
  if (answered == unanswered.end()) --answered;  // no term tells, so take the newest
  const Request request = *answered;
  unanswered.erase(unanswered.begin(), answered + 1);
  if (grants && request.is_stale) {
    RAFT_ASSERT(reached[Point::stale_vote_request] > 0);
    --reached[Point::stale_vote_request];
  }
  if (grants && is_binding && request.is_at_candidate) ++reached[Point::term_candidate_yields];
  // A voter with a lease may deny without comparing logs. A reply in the candidate's term shows
  // that the lease was not the reason.
  const bool was_considered =
      !request.may_be_ignored || (is_binding && answer.term == request.term);
  if (grants || !was_considered) return;
  for (const Point point : request.if_denied)
    ++reached[point];
}

// A server may withhold its vote without an answer. If its own next request skips the candidate's
// term, it has entered that term, so no lease has made it ignore the candidate.
void VoterPoints::count_withheld_votes(const Step& step, PointCounts& reached) {
  for (auto& [sender, unanswered] : std::exchange(memory_.requests, {})) {
    const bool is_binding = sender.second;
    for (const Request& request : unanswered) {
      const bool has_entered =
          is_binding && step.before.sent_term < request.term && request.term < step.message.term;
      for (const Point point : request.if_denied)
        reached[point] += has_entered ? 1U : 0U;
    }
  }
}

void VoterPoints::on_campaign(const Step& step, PointCounts& reached) {
  const node::WireMessage& request = step.message;
  const Shown& own = step.server.shown;
  if (own.role != raft::Role::candidate && own.role != raft::Role::pre_candidate)
    return;  // the request was sent before it changed its role
  // After a campaign in the same term again, a denial no longer shows that the old vote survived.
  if (request.type == WireType::request_vote && request.term >= vote_.term)
    vote_ = {request.term, step.event.node, step.event.incarnation};
  offered_ = own.last;
  memory_.may_hold_lease = memory_.has_pre_vote_beside_leader = false;
  if (std::exchange(memory_.got_timeout_now, false)) {
    ++reached[Point::transfer_timeout_now];
    memory_.if_it_times_out.clear();
  }
  for (const Point point : std::exchange(memory_.if_it_times_out, {}))
    ++reached[point];
  // The requests that follow its pre-votes are no new attempt.
  const bool has_won_pre_votes =
      step.before.role == raft::Role::pre_candidate && own.role == raft::Role::candidate;
  if (has_won_pre_votes) memory_.asked.clear();
  const bool asks_again = !memory_.asked.insert(step.wire.peer).second;
  if (!asks_again) return;
  ++reached[Point::timeout_candidate];
  memory_.asked = {step.wire.peer};
}

}  // namespace checks
