// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/wire/wasted_wins.h"

#include <algorithm>
#include <array>

#include "raft/assert.h"

namespace checks::from_wire {

std::optional<WastedWins::Series> WastedWins::on_step(const Step& step, const NodeSet& voters) {
  const node::WireMessage& message = step.message;
  if (step.wire.is_sent && message.replicates()) *this = {};
  if (step.wire.is_sent)
    return message.type == WireType::request_vote ? on_request(step) : std::nullopt;
  if (!round_) return std::nullopt;
  const bool is_of_pre_vote =
      message.type == WireType::pre_vote || message.type == WireType::pre_vote_reply;
  const bool may_end_candidacy = (message.term > round_->term && !is_of_pre_vote) ||
                                 (message.term == round_->term && message.replicates());
  if (may_end_candidacy) {
    round_.reset();
  } else if (message.grants_vote() && message.term == round_->term && !round_->won) {
    round_->votes.insert(step.wire.peer);
    if (replay::wire::share_of(round_->votes, {voters}) == Share::majority)
      round_->won = Cited(step);
  }
  return std::nullopt;
}

std::optional<WastedWins::Series> WastedWins::on_request(const Step& step) {
  // No server gives up on a call after so small a part of its election timeout.
  constexpr int kPartsOfRound = 25;
  if (round_ && round_->term >= step.message.term) return std::nullopt;
  const std::optional<Round> last =
      std::exchange(round_, Round{step.message.term, Cited(step), {step.event.node}, {}});
  if (!last || !last->won || last->asked.incarnation != step.event.incarnation) return std::nullopt;
  RAFT_ASSERT(last->won->at >= last->asked.at);
  const bool had_time =
      kPartsOfRound * (last->won->at - last->asked.at) <= step.event.at - last->asked.at;
  if (!had_time) return std::nullopt;
  if (series_.rounds++ == 0) series_.first_win = *last->won;
  if (series_.rounds < kRoundsThatProve) return std::nullopt;
  return std::exchange(series_, {});
}

bool may_hold_up_a_winner(const replay::Incidents& incidents, raft::Time from, raft::Time to) {
  // The votes have come through, and an append counts when it leaves.
  constexpr std::array<std::string_view, 5> kHarmless{"clock", "freeze_timers", "kill", "loss",
                                                      "partition"};
  return std::ranges::any_of(incidents.faults(), [&](const replay::Incidents::Fault& fault) {
    return fault.from <= to && fault.to >= from && !std::ranges::contains(kHarmless, fault.name);
  });
}

}  // namespace checks::from_wire
