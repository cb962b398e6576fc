// SPDX-License-Identifier: Apache-2.0
// "Leader Completeness: if a log entry is committed in a given term, then that entry will be
// present in the logs of the leaders for all higher-numbered terms" (Figure 3, section 5.4).
//
// If a server in term 3 logs that entry 7 is committed, the entry was committed in term 3 or
// before. So the log of every leader of term 4 or later must contain it. All entries of a snapshot
// are committed. The digest of an entry covers all entries before it, so one comparison at an index
// is enough for the whole log up to there, even if a snapshot hides the single entries.
//
// The check compares a leader's log with the committed entries at the leader's election, and again
// at the end of the run, when all committed entries are known. To find a violation sooner, it also
// compares the next leader whenever a node logs a commit in an earlier term.
#include <algorithm>
#include <iterator>
#include <map>

#include <fmt/format.h>

#include "orchestrator/checks/checks.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/replay/by_index.h"

namespace checks {
namespace {

constexpr const char* kLeaderCompletenessRule =
    "Leader Completeness (Figure 3, section 5.4): if a log entry is committed in a given term, "
    "then that entry will be present in the logs of the leaders for all higher-numbered terms.";

class LeaderCompleteness final : public Check {
 public:
  void on_node(const evidence::NodeEvent& event) override {
    log_of(event);  // notes a contradiction also in lines that this check does not judge
    if (const auto* advanced = std::get_if<evidence::CommitAdvanced>(&event.detail)) {
      committed(event, advanced->commit_index);
    } else if (const auto* applied = std::get_if<evidence::Applied>(&event.detail)) {
      committed(event, applied->entries.back().entry.index);
    } else if (const auto* installed = std::get_if<evidence::SnapshotInstalled>(&event.detail)) {
      committed(event, installed->last.index);
    } else if (std::holds_alternative<evidence::RoleChanged>(event.detail)) {
      if (event.role == raft::Role::leader) elected(event);
    }
  }

  void settle(const replay::Horizon& horizon) override {
    compare_leaders();
    committed_.forget_before(horizon.index);
    while (!hidden_.empty() && hidden_.begin()->first < horizon.index) {
      const raft::Index last = hidden_.begin()->second;
      hidden_.erase(hidden_.begin());
      if (last >= horizon.index) hidden_[horizon.index] = last;
    }
  }

  Conclusion conclude(const Ending&) override {
    compare_leaders();
    const std::uint64_t committed = committed_.last_index().value;
    if (leaders_.empty() || committed == 0) return cannot_tell(unknown_log_);
    ledger().count(kMissingEntry, leaders_.size());
    return having_seen(
        fmt::format("{}, {}", evidence::count(leaders_.size(), "leader"),
                    evidence::count(committed, "committed entry", "committed entries")),
        unknown_log_);
  }

 private:
  struct Committed {
    raft::Term in_term;  // it was committed in this term or before; never decreases along the log
    evidence::Where where;  // the line that reports it
    bool known = false;     // false: only snapshots contain it, so far
    raft::Term term{};
    std::uint64_t digest = 0;
  };
  struct Leader {
    raft::NodeId node;
    raft::Term term;
    replay::Log log;       // when it was elected
    raft::Index compared;  // the log has all committed entries up to here
    evidence::Where where;
  };

  // The log of the node that wrote the line; null if the node's lines contradict each other.
  const replay::Log* log_of(const evidence::NodeEvent& event) {
    const replay::NodeLog& node = run().node(event.node).log;
    if (!node.problem()) return &node.log();
    if (unknown_log_.empty()) {
      unknown_log_ = fmt::format("can't tell what the log of {} is: {}",
                                 node::node_name(event.node), *node.problem());
    }
    return nullptr;
  }

  void elected(const evidence::NodeEvent& event) {
    const replay::Log* log = log_of(event);
    if (!log) return;
    Leader leader{event.node, event.term, *log, {}, event.where};
    has_committed_entries(leader);
    leaders_.emplace(event.term, leader);
  }

  void committed(const evidence::NodeEvent& event, raft::Index last) {
    const replay::Log* log = log_of(event);
    if (!log || last == raft::Index{}) return;
    const replay::Entry* entry = log->find(last);
    if (!entry) return;  // log_matching reports this
    const raft::Index known = committed_.last_index();
    if (const raft::Index compared = last_known(std::min(last, known));
        committed_.has(compared) && compared >= log->base_index() &&
        committed_.at(compared).digest != log->digest_at(compared)) {
      two_logs_committed(event, compared);
      return;
    }
    if (last > known) add(event, *log, *entry);
    if (!hidden_.empty()) fill_entries(*log, last);
    for (raft::Index i = std::min(last, known); committed_.has(i); i = i.previous()) {
      Committed& entry_at = committed_.at(i);
      if (entry_at.in_term <= event.term) break;
      entry_at.in_term = event.term;
      entry_at.where = event.where;
    }
    const auto next = leaders_.upper_bound(event.term);
    if (next != leaders_.end() && next->second.compared < last) compare(next->second, last);
  }

  // The entries after those known to be committed, up to `last`.
  void add(const evidence::NodeEvent& event, const replay::Log& log, const replay::Entry& last) {
    const raft::Index first = committed_.last_index().next();
    while (committed_.last_index() < last.index)
      committed_.push_back({.in_term = event.term, .where = event.where});
    fill(last, first);
    if (first < log.base_index()) hidden_[first] = log.base_index().previous();
  }

  // Fills in the entries of this log from `first` to `last`.
  void fill(const replay::Entry& last, raft::Index first) {
    for (const replay::Entry* e = &last; e && e->index >= first; e = e->before) {
      Committed& committed = committed_.at(e->index);
      committed.known = true;
      committed.term = e->term;
      committed.digest = e->digest;
    }
  }

  // The last known entry up to this index, or 0. Entries that only snapshots contain are unknown.
  raft::Index last_known(raft::Index index) const {
    while (true) {
      const auto after = hidden_.upper_bound(index);
      if (after == hidden_.begin()) return index;
      const auto& [first, last] = *std::prev(after);
      if (index > last) return index;
      index = first.previous();
    }
  }
  // Fills in entries that were hidden in snapshots, if this log has them.
  void fill_entries(const replay::Log& log, raft::Index last) {
    const raft::Index base = std::max(log.base_index(), raft::Index{1});
    for (;;) {
      const auto after = hidden_.upper_bound(last);
      if (after == hidden_.begin()) return;
      const auto [first, end] = *std::prev(after);
      if (end < base) return;
      hidden_.erase(first);
      const raft::Index from = std::max(first, base);
      const raft::Index to = std::min(end, last);
      fill(log.at(to), from);
      if (to < end) hidden_[to.next()] = end;
      if (first < from) hidden_[first] = from.previous();
      last = first.previous();
    }
  }

  void compare_leaders() {
    for (auto& [term, leader] : leaders_)
      has_committed_entries(leader);
  }

  void has_committed_entries(Leader& leader) {
    const auto required =
        std::partition_point(committed_.begin(), committed_.end(),
                             [&](const Committed& c) { return c.in_term < leader.term; });
    const auto count = static_cast<std::uint64_t>(required - committed_.begin());
    compare(leader, last_known((committed_.first_index() + count).previous()));
  }

  // If the leader's log begins with a snapshot, the comparison at the snapshot's last entry covers
  // all entries before it.
  void compare(Leader& leader, raft::Index last) {
    if (failed() || !committed_.has(last)) return;
    if (last <= leader.compared || last < leader.log.base_index()) return;
    const auto has = [&](raft::Index index) {
      const replay::Entry* entry = leader.log.find(index);
      return entry && entry->digest == committed_.at(index).digest;
    };
    if (has(last)) {
      leader.compared = last;
      return;
    }
    raft::Index first =
        std::max({leader.compared.next(), leader.log.base_index(), committed_.first_index()});
    while (!committed_.at(first).known || has(first))
      ++first;
    lacks(leader, first);
  }

  void lacks(const Leader& leader, raft::Index index) {
    const Committed& committed = committed_.at(index);
    const replay::Entry* instead = leader.log.find(index);
    const std::string there =
        instead ? fmt::format("has an entry of term {} there", instead->term.value)
                : fmt::format("has a log that ends at {}", leader.log.last_index().value);
    violated({kMissingEntry},
             fmt::format("{} Entry {} of term {} was committed in term {} or before, but {}, "
                         "which became leader of term {}, {}.",
                         kLeaderCompletenessRule, index.value, committed.term.value,
                         committed.in_term.value, node::node_name(leader.node), leader.term.value,
                         there),
             {leader.where, committed.where});
  }

  void two_logs_committed(const evidence::NodeEvent& event, raft::Index index) {
    const Committed& other = committed_.at(index);
    violated({kMissingEntry},
             fmt::format(
                 "{} Two logs are committed up to {}, and they differ: {} logged one in term {}, "
                 "and {} the other in term {}. So the leader of the later term lacked a "
                 "committed entry.",
                 kLeaderCompletenessRule, index.value, node::node_name(event.node),
                 event.term.value, writer_of(other.where), other.in_term.value),
             {event.where, other.where});
  }

  replay::ByIndex<Committed> committed_;
  // Ranges of committed entries that only snapshots contain: the last index by the first one.
  std::map<raft::Index, raft::Index> hidden_;
  std::multimap<raft::Term, Leader> leaders_;
  std::string unknown_log_;
};

}  // namespace

std::unique_ptr<Check> leader_completeness() {
  return std::make_unique<LeaderCompleteness>();
}

}  // namespace checks
