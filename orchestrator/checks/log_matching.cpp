// SPDX-License-Identifier: Apache-2.0
// "Log Matching: if two logs contain an entry with the same index and term, then the logs are
// identical in all entries up through the given index" (Figure 3, section 5.3). The digest of an
// entry covers all entries before it. So it is enough that all lines of all nodes give the same
// digest for the same index and term.
//
// The lines of each node must also describe one consistent log:
//   - New entries go to its end, and only followers truncate it.
//   - A snapshot from the leader replaces the whole log.
//   - After a restart, the log is the one that was durable at the crash.
//   - The node commits and applies only entries of its log.
#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "node/encoding/digest.h"
#include "orchestrator/checks/checks.h"
#include "orchestrator/evidence/describe.h"

namespace checks {
namespace {

const Rule kBrokenLog{"log_matching.broken_log", Rule::safety, "Section 5.3",
                      "a log has no gap and no decreasing term, and is what its node has stored."};
const Rule kNotInLog{"log_matching.not_in_log", Rule::safety, "Section 5.3",
                     "a node uses only entries that its own log has."};

constexpr const char* kLogMatchingRule =
    "Log Matching (Figure 3, section 5.3): if two logs contain an entry with the same index and "
    "term, then the logs are identical in all entries up through the given index.";
constexpr const char* kOwnLog =
    "Log (Figure 2, section 5.3): entries follow one another, terms never decrease along them, "
    "and a restart recovers the log from stable storage.";

class LogMatching final : public Check {
 public:
  void on_node(const evidence::NodeEvent& event) override {
    Server& server = servers_[event.node];
    const replay::NodeLog& node = run().node(event.node).log;
    server.log = node.log();
    std::visit([&](const auto& detail) { on_event(server, event, detail); }, event.detail);
    if (!node.problem() || !server.followed) return;
    server.followed = false;
    violated({kBrokenLog},
             fmt::format("{} The log of {} breaks this: {}.", kOwnLog, node::node_name(event.node),
                         *node.problem()),
             {event.where, server.changed_at});
  }

  void settle(const replay::Horizon& horizon) override {
    forgotten_ = horizon.index;
    seen_.erase(seen_.begin(), seen_.lower_bound(horizon.index));
  }

  Conclusion conclude(const Ending&) override {
    ledger().count({&kLogsDiffer, &kBrokenLog}, entries_);
    ledger().count(kNotInLog, run().committed().size());
    if (entries_ == 0) return {};
    return having_seen(
        fmt::format("{} in {}, {} truncated", evidence::count(entries_, "entry", "entries"),
                    evidence::count(servers_.size(), "log"), evidence::grouped(truncated_)));
  }

 private:
  struct Server {
    replay::Log log;
    evidence::Where changed_at;  // the last line that changed the log
    bool followed = true;        // so far, its lines describe one log without contradiction
  };
  struct Seen {
    raft::Term term;
    std::uint64_t digest = 0;
    evidence::Where where;
  };

  void on_event(Server& server, const evidence::NodeEvent& event,
                const evidence::EntriesAppended& appended) {
    for (const evidence::LogEntry& entry : appended.entries)
      has_one_digest(server, event, entry);
    server.changed_at = event.where;
  }
  void on_event(Server& server, const evidence::NodeEvent& event,
                const evidence::Applied& applied) {
    for (const evidence::AppliedEntry& a : applied.entries)
      is_in_log(server, event, a.entry, "applied");
  }
  void on_event(Server& server, const evidence::NodeEvent& event,
                const evidence::Recovered& recovered) {
    // A foreign node that is alone may keep its term, and use the index of a lost entry again.
    if (servers_.size() == 1 && !run().offers(evidence::offer::kCauses))
      seen_.erase(seen_.upper_bound(recovered.last.index), seen_.end());
    has_one_digest(server, event, recovered.last);
    has_one_digest(server, event, recovered.snapshot);
    server.changed_at = event.where;
  }
  void on_event(Server& server, const evidence::NodeEvent& event,
                const evidence::SnapshotTaken& taken) {
    is_in_log(server, event, taken.last, "took a snapshot up to");
  }
  void on_event(Server& server, const evidence::NodeEvent& event,
                const evidence::SnapshotInstalled& installed) {
    has_one_digest(server, event, installed.last);
    server.changed_at = event.where;
  }
  void on_event(Server& server, const evidence::NodeEvent& event,
                const evidence::RoleChanged& changed) {
    is_in_log(server, event, {changed.log_index, changed.log_term, changed.digest},
              "changed its role with");
  }
  void on_event(Server& server, const evidence::NodeEvent& event,
                const evidence::CommitAdvanced& advanced) {
    is_in_log(server, event, {advanced.commit_index, advanced.log_term, advanced.digest},
              "committed");
  }
  void on_event(Server& server, const evidence::NodeEvent& event,
                const evidence::LogTruncated& truncated) {
    if (truncated.first <= truncated.last) truncated_ += truncated.last - truncated.first + 1;
    server.changed_at = event.where;
  }
  template <class Other>
  void on_event(Server&, const evidence::NodeEvent&, const Other&) {}

  static bool is_same(const replay::Entry& there, const evidence::LogEntry& entry) {
    return there.digest == entry.digest && there.term == entry.term;
  }

  void has_one_digest(const Server& server, const evidence::NodeEvent& event,
                      const evidence::LogEntry& entry) {
    if (entry.index == raft::Index{} || entry.index < forgotten_) return;
    // Logs share equal entries (log_tree.h). If an earlier line added this one, it was compared
    // then.
    const replay::Entry* known = server.log.find(entry.index);
    if (known && is_same(*known, entry) && known->where != event.where) return;
    std::vector<Seen>& there = seen_[entry.index];
    for (const Seen& s : there) {
      if (s.term != entry.term) continue;
      if (s.digest != entry.digest) differs(event, entry, s);
      return;
    }
    there.push_back({entry.term, entry.digest, event.where});
    ++entries_;
  }

  void differs(const evidence::NodeEvent& event, const evidence::LogEntry& entry,
               const Seen& other) {
    violated(
        {kLogsDiffer},
        fmt::format("{} At index {}, term {}, the log of {} has digest {}, but that of {} has {}.",
                    kLogMatchingRule, entry.index.value, entry.term.value,
                    node::node_name(event.node), node::digest_text(entry.digest),
                    writer_of(other.where), node::digest_text(other.digest)),
        {event.where, other.where});
  }

  void is_in_log(const Server& server, const evidence::NodeEvent& event,
                 const evidence::LogEntry& entry, const char* did) {
    const raft::Index first = std::max(server.log.base_index(), raft::Index{1});
    const bool known = server.followed && entry.index >= first;
    const replay::Entry* there = known ? server.log.find(entry.index) : nullptr;
    if (there && is_same(*there, entry)) return;
    has_one_digest(server, event, entry);
    if (!known) return;
    if (!there) {
      violated({kNotInLog},
               fmt::format("{} {} {} entry {}, but its log ends at {}.", kOwnLog,
                           node::node_name(event.node), did, entry.index.value,
                           server.log.last_index().value),
               {event.where, server.changed_at});
      return;
    }
    violated({kNotInLog},
             fmt::format("{} {} {} entry {} of term {} with digest {}, but its log has an entry of "
                         "term {} with digest {} there.",
                         kOwnLog, node::node_name(event.node), did, entry.index.value,
                         entry.term.value, node::digest_text(entry.digest), there->term.value,
                         node::digest_text(there->digest)),
             {event.where, server.changed_at});
  }

  replay::ByNode<Server> servers_;
  std::map<raft::Index, std::vector<Seen>> seen_;
  raft::Index forgotten_;  // `seen_` lacks the entries before this one
  std::uint64_t entries_ = 0;
  std::uint64_t truncated_ = 0;
};

}  // namespace

std::unique_ptr<Check> log_matching() {
  return std::make_unique<LogMatching>();
}

}  // namespace checks
