// SPDX-License-Identifier: Apache-2.0
// All log entries that the nodes' lines mention, as one tree: each entry points to the entry before
// it. A log is the path from an entry back to where the log begins, so one pointer names a whole
// log, nodes with equal logs share their memory, and a truncated log can still be read. Example: n1
// appends 1 2 3, truncates 3 and appends 3'. Both 1 2 3 and 1 2 3' are then logs in the tree.
// Any entry of a log is found in O(log n) steps (jump.h). The beginnings of long logs can be
// forgotten; such a log looks like one that begins with a snapshot.
#pragma once

#include <map>
#include <memory>
#include <tuple>
#include <utility>
#include <vector>

#include "orchestrator/evidence/events.h"
#include "orchestrator/replay/jump.h"

namespace replay {

struct Entry {
  raft::Index index;
  raft::Term term;
  std::uint64_t digest = 0;       // chained over all entries up to this one
  const Entry* before = nullptr;  // null if the log begins here
  const Entry* jump = nullptr;
  std::uint64_t depth = 0;  // entries before it
  evidence::Where where;    // the first line that mentions the entry

 private:
  friend class Log;
  friend class LogTree;
  mutable const Entry* next_ = nullptr;  // the first entry that was appended after this one
  mutable std::uint32_t logs_ = 0;       // the Log objects that end here
  mutable bool needed_ = false;          // used by LogTree::forget()
};

// One log, by its last entry. Copies are cheap, and stay valid as long as the tree.
class Log {
 public:
  Log();  // the empty log
  explicit Log(const Entry& last) : last_(&last) { ++last_->logs_; }
  Log(const Log& other) : Log(*other.last_) {}
  Log& operator=(const Log& other) {
    if (this == &other) return *this;
    ++other.last_->logs_;
    --last_->logs_;
    last_ = other.last_;
    return *this;
  }
  ~Log() { --last_->logs_; }

  const Entry& last() const { return *last_; }
  raft::Index last_index() const { return last_->index; }
  raft::Term last_term() const { return last_->term; }
  // The first index whose term and digest are known: 0, the last entry of an installed snapshot, or
  // the first one that is not forgotten.
  raft::Index base_index() const { return last_->index - last_->depth; }

  // The entry at `index`, from base_index() to last_index(). Index 0 has term 0 and digest 0.
  const Entry& at(raft::Index index) const {
    return *last_where(last_, [=](const Entry& entry) { return entry.index <= index; });
  }
  raft::Term term_at(raft::Index index) const { return at(index).term; }
  std::uint64_t digest_at(raft::Index index) const { return at(index).digest; }
  // Null if the index is outside the log.
  const Entry* find(raft::Index index) const {
    return index < base_index() || index > last_index() ? nullptr : &at(index);
  }
  bool contains(const Entry& entry) const { return find(entry.index) == &entry; }
  // The last entry whose term is at most `term`; null if the log begins with a later one.
  const Entry* last_up_to(raft::Term term) const {
    return last_where(last_, [=](const Entry& entry) { return entry.term <= term; });
  }
  // The last entry that both logs have; null if they have none.
  const Entry* last_common(const Log& other) const;

 private:
  const Entry* last_;
};

class LogTree {
 public:
  LogTree() = default;
  LogTree(const LogTree&) = delete;
  LogTree& operator=(const LogTree&) = delete;

  // The empty log.
  const Entry& empty() { return beginning({}, {}); }
  // A log that begins with this entry, the last one of a snapshot.
  const Entry& beginning(const evidence::LogEntry& entry, evidence::Where where);
  // The entry that follows `last`, which must belong to this tree.
  const Entry& append(const Entry& last, const evidence::LogEntry& entry, evidence::Where where);

  // A part of a log: its entries from `from` on.
  struct Part {
    const Entry* last = nullptr;
    raft::Index from;
  };
  // Forgets all entries but those of these parts, and the last entry of each Log. Pointers to other
  // entries become invalid.
  void forget_all_but(std::vector<Part> parts);

 private:
  using Fork = std::tuple<const Entry*, raft::Term, std::uint64_t>;

  const Entry& add(Entry entry);

  std::vector<std::unique_ptr<Entry>> entries_;  // each after the one before it in its log
  std::map<std::tuple<raft::Index, raft::Term, std::uint64_t>, const Entry*> beginnings_;
  std::map<Fork, const Entry*> forks_;  // entries that were not the first to follow theirs
};

}  // namespace replay
