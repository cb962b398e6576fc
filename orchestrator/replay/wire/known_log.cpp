// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/replay/wire/known_log.h"

#include <ranges>

#include "raft/assert.h"

namespace replay::wire {

// Servers write the term 0 for an entry that they no longer have.
void KnownLog::add(Position entry) {
  if (entry.term == 0 || entry.index == 0) return;
  Range& range = terms_.try_emplace(entry.term, Range{entry.index, entry.index}).first->second;
  range = {std::min(range.first, entry.index), std::max(range.last, entry.index)};
}

// A heartbeat for a follower that lags behind the snapshot names an entry whose term the leader no
// longer knows. ovsdb then writes the term of the snapshot.
void KnownLog::add(const node::WireMessage& message) {
  if (message.type == node::WireType::heartbeat) return;
  add(position_in(message).value_or(Position{}));
  for_each_entry(message, [this](Position at, const node::WireEntry&) { add(at); });
}

void KnownLog::add_prefix(const KnownLog& other, std::uint64_t last_index) {
  for (const auto& [term, range] : other.terms_) {
    RAFT_ASSERT(term > 0 && 0 < range.first && range.first <= range.last);
    if (range.first > last_index) continue;
    add(Position{term, range.first});
    add(Position{term, std::min(range.last, last_index)});
  }
}

Position KnownLog::last_up_to(std::uint64_t index) const {
  for (const auto& one : terms_ | std::views::reverse)
    if (one.second.first <= index) return {one.first, std::min(one.second.last, index)};
  return {};
}

// By Log Matching, a log with an entry of some term has the earlier entries of that term too.
bool KnownLog::has(Position entry) const {
  const auto found = terms_.find(entry.term);
  return found != terms_.end() && entry.index <= found->second.last;
}

std::optional<Position> KnownLog::conflict_with(Position entry) const {
  if (const auto later = terms_.upper_bound(entry.term);
      later != terms_.end() && later->second.first <= entry.index)
    return Position{later->first, later->second.first};
  const auto same_or_later = terms_.lower_bound(entry.term);
  if (same_or_later == terms_.begin()) return std::nullopt;
  const auto& [earlier_term, earlier] = *std::prev(same_or_later);
  if (earlier.last >= entry.index) return Position{earlier_term, earlier.last};
  return std::nullopt;
}

}  // namespace replay::wire
