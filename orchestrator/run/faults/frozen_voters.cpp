// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/faults/frozen_voters.h"

#include "node/protocol/wire_message.h"
#include "orchestrator/run/run_context.h"
#include "orchestrator/scenario/kinds/raft_words.h"

namespace run {
namespace {

constexpr std::chrono::milliseconds kSlowAnswer{100};
constexpr std::chrono::milliseconds kShortestTimer{1};

// A scenario cannot give an id with a dot.
std::string thaw_of(raft::NodeId node) {
  return "freeze.thaw." + node::node_name(node);
}
std::string mute_of(raft::NodeId node) {
  return "freeze.mute." + node::node_name(node);
}

// A loss breaks its connection, and so would lose what a scenario holds there. Such a link needs
// none.
void mute(raft::NodeId node, RunContext& context) {
  Faults& faults = context.faults();
  if (faults.is_active(mute_of(node))) return;
  scenario::LinkSelector requests{.src = scenario::Target{}, .dst = scenario::Target{}};
  requests.selection.messages = {proxy::MessageName::pre_vote, proxy::MessageName::request_vote};
  std::vector<raft::NodeId> peers = context.view().all();
  const auto is_held = [&](raft::NodeId peer) {
    return peer != node && faults.holds_all(requests.selection.messages, node, peer);
  };
  if (std::erase_if(peers, is_held) == 0) peers.clear();  // that means all
  const proxy::Rule rule{mute_of(node), match_of(requests, {{node}, peers}), proxy::Loss{100}};
  faults.begin({rule.id, std::string(proxy::Loss::kName), {}, rule, true}, {}, {});
}

void let_lease_expire(raft::NodeId node, RunContext& context) {
  mute(node, context);
  if (context.faults().is_active(thaw_of(node))) return;
  context.faults().begin_as_means(
      {thaw_of(node), std::string(node::SetClock::kName), {node}, {}, true, node::SetClock{}});
}

}  // namespace

bool FrozenVoters::has_clocks(const RunContext& context) {
  if (!has_clocks_) has_clocks_ = scenario::is_steered_by_clock(context.scenario());
  return *has_clocks_;
}

void FrozenVoters::on_message_without_clock(raft::NodeId node, const node::WireSeen& seen,
                                            RunContext& context) {
  using enum node::WireType;
  const node::WireMessage message{static_cast<node::WireType>(seen.type)};
  Voter& voter = voters_[node];
  if (message.type == timeout_now) voter.is_heir = !seen.is_sent;
  if (seen.is_sent && message.replicates()) voter.is_heir = false;
  const bool campaigns = seen.is_sent && (message.type == pre_vote || message.type == request_vote);
  if (campaigns && context.faults().freezes(node)) context.view().on_frozen_timer_fired();
}

void FrozenVoters::update_without_clock(RunContext& context) {
  for (auto& [node, voter] : voters_) {
    const bool is_frozen = context.faults().freezes(node);
    if (is_frozen && contains(context.view().leading(), node))
      context.view().on_frozen_timer_fired();
    if (is_frozen && !voter.is_heir) {
      voter.is_muted = true;
      mute(node, context);
    } else if (std::exchange(voter.is_muted, false)) {
      context.faults().heal(mute_of(node));
    }
  }
}

void FrozenVoters::on_message(raft::NodeId node, const node::WireSeen& seen, RunContext& context) {
  using enum node::WireType;
  if (!has_clocks(context)) return on_message_without_clock(node, seen, context);
  const node::WireMessage message{static_cast<node::WireType>(seen.type)};
  const node::Status& status = context.view().at(node).status.value();
  Voter& voter = voters_[node];
  const bool is_request = message.type == pre_vote || message.type == request_vote;
  const bool is_answer = message.type == pre_vote_reply || message.type == request_vote_reply;
  if (!seen.is_sent && message.replicates() && seen.term == status.term) {
    if (voter.is_muted) {
      context.faults().heal(thaw_of(node));
      context.faults().heal(mute_of(node));
    }
    voter = {.heard_at = context.now(),
             .owes_since = voter.owes_since.value_or(context.now()),
             .offered = seen.last_index};
  } else if (seen.is_sent &&
             (message.type == append_entries_reply || message.type == heartbeat_reply)) {
    const bool is_slow = seen.term == status.term && voter.heard_at != raft::Time{} &&
                         context.now() - voter.heard_at >= kSlowAnswer;
    // Without a new request, this answers one that has waited since the last answer.
    const bool is_in_series = context.now() - voter.answered_at < kSlowAnswer;
    const raft::Time since = std::exchange(voter.owes_since, {})
                                 .value_or(is_in_series ? voter.answered_at : context.now());
    voter.answered_at = context.now();
    // It may also answer at once, and acknowledge the entries only when a timer has synced them.
    if (seen.success && seen.last_index != raft::Index{} && seen.last_index < voter.offered)
      voter.owes_since = context.now();
    if (!context.faults().freezes(node) || context.faults().slow_disk_of(node).active) return;
    if (is_slow) context.view().on_slow_answer(node, context.now());
    if (context.now() - since >= kShortestTimer)
      context.view().on_held_answer(since, context.now());
  } else if (seen.is_sent && (is_request || (is_answer && seen.success))) {
    voter.may_hold_lease = false;
    voter.requests = 0;
    if (voter.is_muted) context.faults().heal(thaw_of(node));
  } else if (seen.is_sent && message.type == request_vote_reply &&
             status.leader == raft::NodeId{}) {
    voter.requests = 0;  // it has entered the candidate's term
    if (voter.is_muted) context.faults().heal(thaw_of(node));
  } else if (!seen.is_sent && is_request && voter.may_hold_lease) {
    const bool has_ignored_one = ++voter.requests > 1;
    if (!has_ignored_one || status.role != raft::Role::follower || !context.faults().freezes(node))
      return;
    voter.is_muted = true;
    let_lease_expire(node, context);
  }
}

void FrozenVoters::update(RunContext& context) {
  if (!voters_.empty() && !has_clocks(context)) return update_without_clock(context);
  for (auto& [node, voter] : voters_) {
    const NodeView& view = context.view().at(node);
    if (!view.up) voter.may_hold_lease = true;  // a server may begin with one
    if (!view.up) voter.owes_since.reset();
    const bool is_frozen = context.faults().freezes(node);
    const bool follows = view.status && view.status->role == raft::Role::follower;
    const bool hears_leader = follows && view.status->leader != raft::NodeId{} &&
                              context.now() - voter.heard_at <
                                  context.scenario().cluster.settings.raft.election_timeout_max;
    const bool awaits_leader = !view.up || (follows && !hears_leader);
    if (is_frozen && awaits_leader) {
      voter.is_muted = true;
      mute(node, context);
    } else if (!is_frozen && std::exchange(voter.is_muted, false)) {
      context.faults().heal(thaw_of(node));
      context.faults().heal(mute_of(node));
    }
  }
}

}  // namespace run
