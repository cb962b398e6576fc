// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/wire/delivered_log.h"

#include "raft/assert.h"

namespace checks::from_wire {

void DeliveredLog::on_received(const node::WireMessage& message) {
  constexpr std::size_t kMaxUnfitting = 256;
  RAFT_ASSERT(message.replicates());
  const bool hides_entries = !message.log_index && message.type != node::WireType::heartbeat;
  if (hides_entries || message.type == node::WireType::install_snapshot) {
    snapshot_index_ = std::max(snapshot_index_, message.log_index.value_or(UINT64_MAX));
    return take_fitting_appends();
  }
  if (message.entries.empty()) return;
  Append append{{message.log_term.value_or(0), message.log_index.value()}, {}};
  replay::wire::for_each_entry(message, [&append](Position at, const node::WireEntry&) {
    if (!append.ends.empty() && append.ends.back().term == at.term) append.ends.pop_back();
    append.ends.push_back(at);
  });
  // Forgetting an append would narrow the bound, so the oldest one counts as fitting.
  if (unfitting_.size() == kMaxUnfitting) unfitting_.front().previous = {};
  unfitting_.push_back(std::move(append));
  take_fitting_appends();
}

void DeliveredLog::presume(Position entry) {
  note(entry);
  take_fitting_appends();
}

void DeliveredLog::note(Position entry) {
  constexpr std::size_t kMaxTerms = 1000;
  last_index_[entry.term] = std::max(last_index_[entry.term], entry.index);
  if (last_index_.size() <= kMaxTerms) return;
  first_term_ = std::max(first_term_, last_index_.begin()->first + 1);
  last_index_.erase(last_index_.begin());
}

void DeliveredLog::take_fitting_appends() {
  const auto fits = [this](const Append& append) { return may_have(append.previous); };
  for (auto append = std::ranges::find_if(unfitting_, fits); append != unfitting_.end();
       append = std::ranges::find_if(unfitting_, fits)) {
    for (const Position end : append->ends) {
      if (end.term == 0) snapshot_index_ = std::max(snapshot_index_, end.index);  // of any term
      note(end);
    }
    unfitting_.erase(append);
  }
}

// Servers write the term 0 for an entry that they no longer have.
bool DeliveredLog::may_have(Position entry) const {
  if (entry.term == 0 || entry.term < first_term_ || entry.index <= snapshot_index_) return true;
  const auto found = last_index_.find(entry.term);
  return found != last_index_.end() && entry.index <= found->second;
}

}  // namespace checks::from_wire
