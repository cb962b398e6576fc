// SPDX-License-Identifier: Apache-2.0
#include "node/wire/tap/steady_role.h"

#include <algorithm>

namespace node {

void SteadyRole::on_message(const WireMessage& message, raft::NodeId peer, bool is_sent) {
  const bool may_change_members = message.type == WireType::install_snapshot ||
                                  std::ranges::any_of(message.entries, [](const WireEntry& entry) {
                                    return entry.change != WireChange::none;
                                  });
  if (may_change_members) polls_owed_ = kPollsAfterChange;
  if (message.term > leader_.second) polls_owed_ = std::max(polls_owed_, 1U);
  if (!is_sent || !(message.replicates() || message.answers_leader())) return;
  const std::pair leader(message.replicates() ? self_ : peer, message.term);
  if (std::exchange(leader_, leader) != leader) polls_owed_ = std::max(polls_owed_, 2U);
  is_confirmed_ = true;
}

bool SteadyRole::skips_poll(raft::NodeId named) {
  const bool skips = std::exchange(is_confirmed_, false) && named == leader_.first &&
                     polls_owed_ == 0 && skipped_ < kMaxSkippedPolls;
  skipped_ = skips ? skipped_ + 1 : 0;
  if (polls_owed_ > 0) --polls_owed_;
  return skips;
}

}  // namespace node
