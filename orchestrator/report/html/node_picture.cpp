// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/html/node_picture.h"

#include <algorithm>
#include <iterator>

namespace report {

std::optional<raft::Duration> NodePicture::on_event(const evidence::NodeEvent& event) {
  // This line has the durable term, which may be an older one.
  if (const auto* persisted = std::get_if<evidence::Persisted>(&event.detail)) {
    return persist(event, persisted->log_index);
  }
  term_ = event.term;
  if (const auto* appended = std::get_if<evidence::EntriesAppended>(&event.detail)) {
    for (const evidence::LogEntry& entry : appended->entries)
      append(entry);
    waiting_.push_back({event.at, term_, log_index_});
  } else if (std::holds_alternative<evidence::TermAdvanced>(event.detail)) {
    waiting_.push_back({event.at, term_, raft::Index{}});
  } else if (const auto* truncated = std::get_if<evidence::LogTruncated>(&event.detail)) {
    log_index_ = raft::Index{truncated->first.value - 1};
    std::erase_if(waiting_, [&](const Decision& one) { return one.log_index > log_index_; });
  } else if (const auto* advanced = std::get_if<evidence::CommitAdvanced>(&event.detail)) {
    commit_index_ = advanced->commit_index;
  } else if (const auto* installed = std::get_if<evidence::SnapshotInstalled>(&event.detail)) {
    terms_.emplace_back().emplace(installed->last.index, installed->last.term);
    log_index_ = commit_index_ = installed->last.index;
    waiting_.clear();
  } else if (const auto* recovered = std::get_if<evidence::Recovered>(&event.detail)) {
    recover(*recovered);
  }
  return std::nullopt;
}

void NodePicture::append(const evidence::LogEntry& entry) {
  constexpr std::size_t kMostTerms = 16;
  log_index_ = entry.index;
  if (!terms_.back().empty()) {
    const auto& [first, its_term] = *terms_.back().rbegin();
    if (first <= entry.index && its_term == entry.term) return;
  }
  Terms next(terms_.back().begin(), terms_.back().lower_bound(entry.index));
  next.emplace(entry.index, entry.term);
  if (next.size() > kMostTerms) next.erase(next.begin());
  terms_.push_back(std::move(next));
}

// A crash can undo a truncation, so the disk may hold an earlier version of the log.
void NodePicture::recover(const evidence::Recovered& recovered) {
  log_index_ = recovered.last.index;
  commit_index_ = recovered.snapshot.index;
  waiting_.clear();
  const auto found = std::find_if(terms_.rbegin(), terms_.rend(), [&](const Terms& version) {
    const auto after = version.upper_bound(log_index_);
    return after != version.begin() && std::prev(after)->second == recovered.last.term;
  });
  terms_.push_back(found == terms_.rend() ? Terms() : *found);
}

std::optional<raft::Duration> NodePicture::persist(const evidence::NodeEvent& event,
                                                   raft::Index log_index) {
  std::optional<raft::Duration> waited;
  while (!waiting_.empty() && waiting_.front().term <= event.term &&
         waiting_.front().log_index <= log_index) {
    if (!waited) waited = event.at - waiting_.front().at;
    waiting_.pop_front();
  }
  return waited;
}

}  // namespace report
