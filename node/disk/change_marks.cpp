// SPDX-License-Identifier: Apache-2.0
#include "node/disk/change_marks.h"

#include <algorithm>

#include "node/disk/undo_log.h"
#include "raft/assert.h"

namespace node {

void ChangeMarks::settle(FileId file) {
  if (const auto known = new_files_.extract(file))
    settled_ = std::max(settled_, known.mapped().synced);
}

std::uint64_t ChangeMarks::name_changed(const NameChange& change) {
  constexpr std::size_t kMaxNewFiles = 16;
  const bool is_creation = !change.from && !unsynced_.contains(change.file);
  unsynced_[change.file] = ++written_;
  if (!change.to) {
    settle(change.file);
    unsynced_.erase(change.file);
  }
  if (is_creation) {
    if (new_files_.size() == kMaxNewFiles) {
      const auto age = [](const auto& file) { return file.second.created; };
      settle(std::ranges::min_element(new_files_, {}, age)->first);
    }
    new_files_.try_emplace(change.file, NewFile{written_});
  }
  if (change.from && new_files_.contains(change.file))
    new_files_.at(change.file).was_renamed = true;
  if (!change.replaced) return written_;
  // Only the next version's sync has committed the rename of this one. That keeps the term of a
  // request, say, and still loses the vote that follows it.
  const auto old = new_files_.find(*change.replaced);
  if (old != new_files_.end() && old->second.was_renamed) new_files_.erase(old);
  settle(*change.replaced);
  unsynced_.erase(*change.replaced);
  return written_;
}

void ChangeMarks::file_synced(FileId file) {
  const auto latest = unsynced_.extract(file);
  if (!latest) return;
  const auto young = new_files_.find(file);
  if (young != new_files_.end() && young->second.synced == 0) {
    young->second.synced = latest.mapped();
    return;
  }
  settle(file);
  settled_ = std::max(settled_, latest.mapped());
}

void ChangeMarks::name_synced(const NameChange& change) {
  settle(change.file);
  if (unsynced_.contains(change.file) && unsynced_.at(change.file) == change.mark)
    unsynced_.erase(change.file);
  settled_ = std::max(settled_, change.mark);
}

void ChangeMarks::all_synced() {
  settled_ = written_;
  unsynced_.clear();
  new_files_.clear();
}

std::uint64_t ChangeMarks::durable(const std::vector<NameChange>& names) const {
  std::uint64_t latest = settled_;
  for (const auto& young : new_files_) {
    const auto hides_it = [&young](const NameChange& change) {
      return change.file == young.first && change.from && !change.durable_on_linux;
    };
    if (std::ranges::none_of(names, hides_it)) latest = std::max(latest, young.second.synced);
  }
  RAFT_ASSERT(latest <= written_);
  return latest;
}

}  // namespace node
