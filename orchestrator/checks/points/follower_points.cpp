// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/points/follower_points.h"

#include <utility>

#include "raft/assert.h"

namespace checks {

using node::WireType;
using replay::wire::Position;
using replay::wire::Shown;
using replay::wire::Step;

void FollowerPoints::on_step(const Step& step, PointCounts& reached) {
  const node::WireMessage& message = step.message;
  if (incarnation_ != step.event.incarnation) {
    incarnation_ = step.event.incarnation;
    unanswered_ = {};
    has_late_append_ = false;
    to_show_ = committed_at_restart_ = step.before.commit_index;
  }
  if (step.installed) {
    has_installed_ = true;
    ++reached[Point::snapshot_installed];
    if (step.installed->index > 0 && step.before.last.index >= step.installed->index)
      ++reached[Point::snapshot_over_conflict];
  }
  look_for_kept_log(step, reached);
  if (step.wire.is_sent && message.type == WireType::request_vote &&
      std::exchange(has_late_append_, false))
    ++reached[Point::conflict_late_append];
  if (step.takes_office) led_term_ = message.term;
  if (step.wire.is_sent && message.answers_leader()) return on_answer(step, reached);
  if (step.wire.is_sent || !message.is_append()) return;
  if (message.term < step.before.sent_term) return on_stale_append(step, reached);
  if (message.term >= step.server.shown.term) on_append(step);
}

// A server need not answer it. If it accepts it, the points are taken back.
void FollowerPoints::on_stale_append(const Step& step, PointCounts& reached) {
  const Shown& own = step.before;
  bool would_replace = false;
  replay::wire::for_each_entry(step.message, [&](Position entry, const node::WireEntry&) {
    const bool is_uncommitted = own.commit_index < entry.index && entry.index <= own.last.index;
    would_replace = would_replace || (is_uncommitted && entry.term < own.last.term);
  });
  constexpr std::size_t kMaxUnanswered = 100;
  std::vector<Point>& points = unanswered_.stale[step.wire.peer];
  if (points.size() > kMaxUnanswered) points.clear();
  ++reached[points.emplace_back(Point::stale_append)];
  if (would_replace) ++reached[points.emplace_back(Point::stale_entries)];
}

void FollowerPoints::on_append(const Step& step) {
  const node::WireMessage& append = step.message;
  const Shown& own = step.before;
  const Shown& now = step.server.shown;
  const std::uint64_t matched = append.term == now.term ? now.matched : 0;
  unanswered_.stale.erase(step.wire.peer);
  const bool has_own_tail =
      own.last.term == led_term_ && own.last.index > own.commit_index && matched < own.last.index;
  const bool is_heartbeat = append.type == WireType::heartbeat;
  if (!append.log_index) {
    // Such a heartbeat cannot be checked. Its leader must not announce a commit beyond the match.
    if (is_heartbeat && has_own_tail)
      unanswered_.if_accepted.insert({Point::check_heartbeat, Point::follower_unchecked_tail});
    return;
  }
  const std::uint64_t previous = *append.log_index;
  unanswered_.if_rejected = {previous > own.last.index ? Point::check_beyond_log
                                                       : Point::check_other_term};
  if (is_heartbeat) {
    unanswered_.if_rejected.push_back(Point::check_heartbeat);
    if (has_own_tail && previous < own.last.index && append.commit_index > previous)
      unanswered_.if_accepted.insert(Point::follower_unchecked_tail);
  }
  const std::uint64_t end = previous + append.entries.size();
  // Only a request for votes would show that it has cut its log, until the leader repairs that.
  if (!is_heartbeat) has_late_append_ = end < matched || (has_late_append_ && end < own.last.index);
  if (is_heartbeat || end <= matched) return;
  if (append.commit_index > std::max(previous, matched))
    unanswered_.if_accepted.insert(Point::retry_catch_up);
  if (!unanswered_.syncs) unanswered_.syncs = step.server.syncs;
}

void FollowerPoints::on_answer(const Step& step, PointCounts& reached) {
  const node::WireMessage& answer = step.message;
  const bool accepts = answer.success != false;
  const auto stale = unanswered_.stale.extract(step.wire.peer);
  if (!stale.empty()) {
    if (!answer.acknowledges()) return;
    for (const Point point : stale.mapped()) {
      RAFT_ASSERT(reached[point] > 0);
      --reached[point];
    }
    return;
  }
  if (!accepts) {
    for (const Point point : std::exchange(unanswered_.if_rejected, {}))
      ++reached[point];
    unanswered_.if_accepted.clear();
    return;
  }
  for (const Point point : std::exchange(unanswered_.if_accepted, {}))
    ++reached[point];
  const Shown& now = step.server.shown;
  const std::uint64_t matched_before = step.before.term == now.term ? step.before.matched : 0;
  const bool acknowledges_new_entries = now.matched > matched_before && unanswered_.syncs;
  if (acknowledges_new_entries) {
    if (unanswered_.syncs < step.server.syncs) ++reached[Point::sync_before_ack];
    unanswered_.syncs.reset();
  }
  if (step.replaces_entries) ++reached[Point::conflict_replaced];
  if (step.replaces_entries && step.before.last.index > now.last.index)
    ++reached[Point::conflict_longer_tail];
}

// A restarted server shows its log when it asks for votes, or accepts entries that follow it. It
// shows a snapshot only by sending it, unless the snapshot came from a leader.
void FollowerPoints::look_for_kept_log(const Step& step, PointCounts& reached) {
  const node::WireMessage& message = step.message;
  const bool sends_snapshot = step.wire.is_sent && message.type == WireType::install_snapshot;
  const bool predates_restart =
      committed_at_restart_ > 0 && message.log_index.value_or(0) <= committed_at_restart_;
  if (sends_snapshot && predates_restart) {
    ++reached[Point::snapshot_restart];
    committed_at_restart_ = 0;
  }
  if (to_show_ == 0) return;
  if (!step.wire.is_sent) {
    const bool gets_it_again = message.type == WireType::install_snapshot ||
                               (!message.entries.empty() && message.log_index == 0U);
    if (gets_it_again) to_show_ = 0;
    return;
  }
  const bool names_log = message.type == WireType::request_vote || message.acknowledges();
  if (!names_log || message.log_index < to_show_) return;
  to_show_ = 0;
  ++reached[Point::restart_log];
  if (has_installed_) ++reached[Point::snapshot_restart];
}

}  // namespace checks
