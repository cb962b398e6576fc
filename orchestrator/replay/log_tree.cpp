// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/replay/log_tree.h"

#include <algorithm>

namespace replay {
namespace {

const Entry& empty_log() {
  static const Entry empty = [] {
    Entry entry;
    entry.jump = &empty;
    return entry;
  }();
  return empty;
}

// Sets what follows from the entry before this one.
void place(Entry& entry) {
  entry.depth = entry.before ? entry.before->depth + 1 : 0;
  entry.jump = entry.before ? jump_after(*entry.before) : &entry;
}

}  // namespace

Log::Log() : Log(empty_log()) {}

const Entry* Log::last_common(const Log& other) const {
  if (base_index() != other.base_index()) return nullptr;
  const raft::Index shorter = std::min(last_index(), other.last_index());
  // The jump pointers of both logs are at the same indexes, since both begin at the same one.
  const Entry* a = &at(shorter);
  const Entry* b = &other.at(shorter);
  while (a != b) {
    if (!a->before) return nullptr;
    const bool jumps = a->jump != b->jump;
    a = jumps ? a->jump : a->before;
    b = jumps ? b->jump : b->before;
  }
  return a;
}

const Entry& LogTree::beginning(const evidence::LogEntry& entry, evidence::Where where) {
  const Entry*& known = beginnings_[{entry.index, entry.term, entry.digest}];
  if (!known) {
    Entry first;
    first.index = entry.index;
    first.term = entry.term;
    first.digest = entry.digest;
    first.where = where;
    known = &add(first);
  }
  return *known;
}

const Entry& LogTree::add(Entry entry) {
  const auto& added = entries_.emplace_back(std::make_unique<Entry>(entry));
  place(*added);
  return *added;
}

const Entry& LogTree::append(const Entry& last, const evidence::LogEntry& entry,
                             evidence::Where where) {
  const auto is_it = [&](const Entry* next) {
    return next->term == entry.term && next->digest == entry.digest;
  };
  if (last.next_ && is_it(last.next_)) return *last.next_;
  const Entry*& known = last.next_ ? forks_[{&last, entry.term, entry.digest}] : last.next_;
  if (known) return *known;
  Entry next;
  next.index = last.index.next();
  next.term = entry.term;
  next.digest = entry.digest;
  next.before = &last;
  next.where = where;
  return *(known = &add(next));
}

void LogTree::forget_all_but(std::vector<Part> parts) {
  // The part that begins first comes first. Where another one meets it, the rest is needed already.
  std::sort(parts.begin(), parts.end(),
            [](const Part& a, const Part& b) { return a.from < b.from; });
  for (const Part& part : parts) {
    part.last->needed_ = true;
    for (const Entry* e = part.last->before; e && !e->needed_ && e->index >= part.from;
         e = e->before)
      e->needed_ = true;
  }
  for (const auto& entry : entries_)
    entry->needed_ = entry->needed_ || entry->logs_ > 0 || entry->index == raft::Index{};

  std::erase_if(beginnings_, [](const auto& known) { return !known.second->needed_; });
  std::erase_if(forks_, [](const auto& known) {
    return !std::get<0>(known.first)->needed_ || !known.second->needed_;
  });
  for (const auto& entry : entries_) {
    if (entry->before && !entry->before->needed_) entry->before = nullptr;
    if (entry->next_ && !entry->next_->needed_) entry->next_ = nullptr;
    if (entry->needed_) place(*entry);
  }
  std::erase_if(entries_, [](const auto& entry) { return !entry->needed_; });
  for (const auto& entry : entries_)
    entry->needed_ = false;
}

}  // namespace replay
