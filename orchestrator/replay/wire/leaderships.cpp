// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/replay/wire/leaderships.h"

#include <algorithm>

#include "raft/assert.h"

namespace replay::wire {
namespace {

// Merging closer samples bounds the memory, and can only make a write seem less safe.
constexpr std::chrono::milliseconds kResolution{100};

}  // namespace

void Leaderships::on_sent(raft::Time at, const node::WireMessage& message,
                          const Server::Effect& effect) {
  RAFT_ASSERT(effect.leading != nullptr);
  const auto [found, is_first] = by_term_.try_emplace(message.term);
  Leadership& own = found->second;
  std::vector<Sample>& samples = own.samples;
  if (is_first) {
    own.won_with = effect.leading->last_entry;
    own.last_entry_at = at;
    samples.push_back({at, own.won_with.value_or(Position{}).index});
  }
  own.is_reused = own.is_reused || (effect.takes_office && !is_first);
  if (own.is_reused) {
    samples.front().at = std::min(own.began(), at);
    return;
  }
  const Sample last = samples.back();
  const Sample next{at, std::max(last.sent, end_of(message).value_or(Position{}).index),
                    std::max(last.committed, effect.leading->commit_index)};
  if (next.sent == last.sent && next.committed == last.committed) return;
  if (next.sent > last.sent) own.last_entry_at = at;
  if (samples.size() > 1 && at - samples[samples.size() - 2].at < kResolution) samples.pop_back();
  samples.push_back(next);
}

std::uint64_t Leaderships::Leadership::sent_at_most(raft::Time by) const {
  const auto next = std::ranges::upper_bound(samples, by, {}, &Sample::at);
  if (next == samples.begin()) return next->sent;
  const bool may_hide_earlier_ones =
      next != samples.end() && next->at - (next - 1)->at < kResolution;
  return may_hide_earlier_ones ? next->sent : (next - 1)->sent;
}

std::uint64_t Leaderships::Leadership::committed_at_least(raft::Time by) const {
  const auto next = std::ranges::upper_bound(samples, by, {}, &Sample::at);
  return next == samples.begin() ? 0 : (next - 1)->committed;
}

std::optional<raft::Time> Leaderships::reused_term_began() const {
  std::optional<raft::Time> first;
  for (const auto& [term, one] : by_term_)
    if (one.is_reused) first = std::min(first.value_or(one.began()), one.began());
  return first;
}

// By Log Matching, a log that ends with an entry has all that the leader of that entry had before.
bool Leaderships::has_entry(std::uint64_t term, Position entry) const {
  Position last{term, UINT64_MAX};
  while (last.term > entry.term) {
    const auto leader = by_term_.find(last.term);
    const auto before = leader == by_term_.end() ? std::nullopt : leader->second.won_with;
    if (!before || before->term >= last.term) return false;
    last = *before;
  }
  return last.term == entry.term && last.index >= entry.index;
}

bool Leaderships::commit_again(Interval write, Interval since) const {
  if (reused_term_began()) return false;
  // Any leader that sent a new entry meanwhile may have had the write.
  std::vector<Position> candidates;
  for (const auto& [term, one] : by_term_) {
    if (one.began() <= write.to && one.last_entry_at >= write.from)
      candidates.push_back({term, one.sent_at_most(write.to)});
  }
  const auto commits_it = [&](const auto& of_term) {
    const auto is_held = [&](Position entry) { return has_entry(of_term.first, entry); };
    const Leadership& leader = of_term.second;
    return leader.committed_at_least(since.to) > leader.sent_at_most(since.from) &&
           std::ranges::all_of(candidates, is_held);
  };
  return !candidates.empty() && std::ranges::any_of(by_term_, commits_it);
}

}  // namespace replay::wire
