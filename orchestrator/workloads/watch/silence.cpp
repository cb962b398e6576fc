// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/workloads/watch/silence.h"

#include <algorithm>

#include "raft/assert.h"

namespace workloads {

Silences::Silences(std::span<const Call* const> answers, const replay::Incidents& incidents)
    : answers_(answers),
      timeout_(
          std::max<raft::Duration>(10 * incidents.election_timeout(), std::chrono::seconds(1))),
      waited_(answers.size()) {
  RAFT_ASSERT(!answers.empty());
  Stretch open;
  const auto close = [this](const Stretch& stretch) {
    if (waited_[stretch.last] - waited_[stretch.first] > timeout_) of_streams_.push_back(stretch);
  };
  for (std::size_t i = 1; i < answers.size(); ++i) {
    const Call& before = *answers[i - 1];
    const Call& answer = *answers[i];
    // A long time without an answer counts only in part, since no stream may have been open.
    waited_[i] = waited_[i - 1] + std::min(answer.ended.at - before.ended.at, timeout_ / 4);
    const bool is_new_stream = answer.asked.stream != before.asked.stream;
    const bool breaks =
        !answer.reply.events.empty() || incidents.stable_since(answer.ended.at) > before.ended.at;
    if (breaks || is_new_stream) {
      close(open);
      open.first = i;
    }
    if (is_new_stream) open.opened = i;
    if (breaks) last_.first = i;
    open.last = last_.last = i;
  }
  close(open);
}

std::optional<Silence> Silences::since(raft::Time time, const Stretch& stretch) const {
  RAFT_ASSERT(stretch.first <= stretch.last && stretch.last < answers_.size());
  const auto from =
      std::ranges::lower_bound(answers_, time, {}, [](const Call* one) { return one->ended.at; });
  const auto first = std::max(stretch.first, static_cast<std::size_t>(from - answers_.begin()));
  if (first >= stretch.last) return std::nullopt;
  const raft::Duration excess = waited_[stretch.last] - waited_[first] - timeout_;
  if (excess <= raft::Duration{}) return std::nullopt;
  return Silence{answers_[first], answers_[stretch.last], excess};
}

std::optional<Silence> Silences::at_the_end(raft::Time written) const {
  return since(written, last_);
}

std::optional<Silence> Silences::of_open_stream(const Call& write, raft::Time written,
                                                const Call* until) const {
  for (const Stretch& stretch : of_streams_) {
    if (until != nullptr && answers_[stretch.last]->ended.line >= until->ended.line) break;
    if (!answers_[stretch.opened]->precedes(write)) break;
    if (const auto silence = since(written, stretch)) return silence;
  }
  return std::nullopt;
}

}  // namespace workloads
