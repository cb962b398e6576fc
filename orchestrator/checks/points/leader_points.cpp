// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/points/leader_points.h"

#include "orchestrator/checks/wire/wire_check.h"
#include "raft/assert.h"

namespace checks {
namespace {

using from_wire::holders_of;
using replay::wire::Share;
using replay::wire::share_of;

// Figure 8 (c): the leader speaks, and has not committed an old entry although a majority has it.
bool holds_back_old_entry(const replay::wire::Step& step, const replay::wire::WireState& wire) {
  RAFT_ASSERT(step.leading != nullptr);
  const replay::wire::Candidacy& leader = *step.leading;
  if (!leader.last_entry || leader.commit_index >= leader.last_entry->index) return false;
  const replay::wire::Configurations voters = wire.configurations(step);
  return share_of(holders_of(leader.commit_index + 1, step), voters) == Share::majority &&
         share_of(holders_of(leader.last_entry->index + 1, step), voters) < Share::majority;
}

void count_commit(const replay::wire::Step& step, const replay::wire::WireState& wire,
                  PointCounts& reached) {
  const replay::wire::NodeSet holders = holders_of(step.leading->commit_index, step);
  const replay::wire::Configurations voters = wire.configurations(step);
  const auto lacks_a_voter = [&holders](const replay::wire::NodeSet& nodes) {
    return !std::ranges::includes(holders, nodes);
  };
  if (std::ranges::all_of(voters, lacks_a_voter)) ++reached[Point::commit_without_voter];
  const bool is_own =
      step.leading->log.last_up_to(step.leading->commit_index).term == step.message.term;
  if (is_own && holders.size() > 1 && share_of(holders, {wire.first_voters()}) < Share::majority)
    ++reached[Point::members_new_quorum];
}

}  // namespace

void count_leader_points(const replay::wire::Step& step, const replay::wire::WireState& wire,
                         PointCounts& reached) {
  const node::WireMessage& message = step.message;
  const replay::wire::Shown& own = step.before;
  const bool receives_ack = !step.wire.is_sent && own.role == raft::Role::leader &&
                            message.term == own.term && message.acknowledges();
  const bool is_inside_uncommitted_tail =
      own.commit_index < message.log_index && message.log_index < own.last.index;
  if (receives_ack && is_inside_uncommitted_tail) ++reached[Point::commit_partial_ack];
  if (step.leading == nullptr || !message.is_append() || wire.is_forming(step.event.at)) return;
  if (step.leading->commit_index > step.commit_before) count_commit(step, wire, reached);
  if (holds_back_old_entry(step, wire)) ++reached[Point::commit_old_term];
  replay::wire::for_each_entry(message,
                               [&](replay::wire::Position at, const node::WireEntry& entry) {
                                 const bool is_new = at.term == message.term && at > own.last;
                                 if (is_new && entry.change != node::WireChange::none)
                                   ++reached[Point::members_change];
                               });
}

}  // namespace checks
