// SPDX-License-Identifier: Apache-2.0
// Cluster membership changes follow section 6:
//   - The voters change only from C_old through C_old,new to C_new, because the quorums of C_old
//   and
//     C_new may not overlap: "it is not safe to switch directly from the old configuration to the
//     new".
//   - A leader appends a configuration only if the previous one is committed, and also an entry of
//     the leader's own term (Ongaro's erratum to single-server changes, raft-dev, 2015-07-10).
//   - A server uses the latest configuration in its log as soon as it appends it. If it truncates
//     that entry, it goes back to the previous configuration.
//   - All servers read the same configuration from the same entry.
//   - A snapshot contains the configuration that was in force at its last entry.
#include <map>
#include <utility>

#include <fmt/format.h>

#include "orchestrator/checks/checks.h"
#include "orchestrator/evidence/describe.h"

namespace checks {
namespace {

const Rule kNotLatest{"configuration_changes.not_latest", Rule::safety, "Section 6",
                      "a node uses the latest configuration in its log."};
const Rule kNotJoint{"configuration_changes.not_joint", Rule::safety, "Section 6",
                     "the voters change only by joint consensus."};

constexpr const char* kJoint =
    "Joint consensus (section 6): the cluster first switches to the joint configuration C_old,new, "
    "and once that has been committed, to the new one.";
constexpr const char* kLeader =
    "Changes by a leader (section 6; raft-dev, 2015-07-10): it appends a configuration only if the "
    "one before is committed, and an entry of its own term is.";
constexpr const char* kLatest =
    "Configuration in use (section 6): a server always uses the latest configuration in its log, "
    "regardless of whether the entry is committed.";
constexpr const char* kSnapshot =
    "Snapshots and membership (section 7): the snapshot includes the latest configuration in the "
    "log as of last included index.";

class ConfigurationChanges final : public Check {
 public:
  void on_node(const evidence::NodeEvent& event) override {
    Server& server = servers_[event.node];
    if (server.pending != Pending::none) require_config_changed(server, event);
    std::visit([&](const auto& detail) { on_event(server, event, detail); }, event.detail);
    server.configuration = run().node(event.node).configuration.in_log();
  }

  Conclusion conclude(const Ending& ending) override {
    if (ending.whole) check_snapshots();
    Conclusion conclusion;
    conclusion.applies = appended_ + rolled_back_ > 0 || !from_snapshots_.empty();
    ledger().count({&kTooEarly, &kNotJoint}, appended_);
    ledger().count(kNotLatest, appended_ + rolled_back_ + from_snapshots_.size());
    if (conclusion.applies) {
      conclusion.saw =
          fmt::format("{}, {} rolled back, {} from snapshots", evidence::count(appended_, "change"),
                      rolled_back_, from_snapshots_.size());
    }
    return conclusion;
  }

 private:
  using Placed = replay::Placed;
  // The reason why the node's next line must be a config_changed.
  enum class Pending : std::uint8_t { none, truncation, snapshot };
  struct Server {
    replay::Configurations configuration;  // before the current line
    raft::Index recovered;                 // last entry of the snapshot found at the last restart
    raft::Index commit;                    // the commit index since the last restart
    raft::Term commit_term;                // of the entry at `commit`
    std::optional<raft::Index> committed;  // index of the latest committed configuration
    std::vector<evidence::LogEntry> appended;  // by the latest entries_appended line
    Pending pending = Pending::none;
    raft::Index cut;  // the first truncated entry, or the last entry that the snapshot covers
    evidence::Where pending_at;
  };
  struct Used {
    evidence::Configuration configuration;
    evidence::Where where;
  };
  struct FromSnapshot {
    raft::Index index;
    Used used;
    raft::NodeId node;
  };

  void on_event(Server& server, const evidence::NodeEvent&, const evidence::Started&) {
    server.pending = Pending::none;
    server.commit = {};
    server.commit_term = {};
  }
  void on_event(Server& server, const evidence::NodeEvent&, const evidence::Recovered& recovered) {
    server.recovered = recovered.snapshot.index;
    server.commit = recovered.snapshot.index;
    server.commit_term = recovered.snapshot.term;
  }
  void on_event(Server& server, const evidence::NodeEvent&,
                const evidence::CommitAdvanced& advanced) {
    server.commit = advanced.commit_index;
    server.commit_term = advanced.log_term;
    const Placed* placed = server.configuration.in_force_at(advanced.commit_index);
    if (!placed || placed->index == server.committed) return;
    const auto before = std::exchange(server.committed, placed->index);
    for (; placed && (!before || placed->index > *before); placed = placed->before) {
      if (placed->by_snapshot) continue;
      committed_.try_emplace(placed->index, Used{placed->configuration, placed->where});
    }
  }
  void on_event(Server& server, const evidence::NodeEvent&,
                const evidence::EntriesAppended& appended) {
    server.appended = appended.entries;
  }
  void on_event(Server& server, const evidence::NodeEvent& event,
                const evidence::LogTruncated& truncated) {
    const Placed* latest = server.configuration.latest();
    if (!latest || truncated.first > latest->index) return;
    server.pending = Pending::truncation;
    server.cut = truncated.first;
    server.pending_at = event.where;
  }
  void on_event(Server& server, const evidence::NodeEvent& event,
                const evidence::SnapshotInstalled& installed) {
    server.commit = installed.last.index;
    server.commit_term = installed.last.term;
    server.pending = Pending::snapshot;
    server.cut = installed.last.index;
    server.pending_at = event.where;
  }
  void on_event(Server& server, const evidence::NodeEvent& event,
                const evidence::ConfigChanged& changed) {
    const Placed* latest = server.configuration.latest();
    switch (std::exchange(server.pending, Pending::none)) {
      case Pending::truncation:
        ++rolled_back_;
        return rolled_back(server, event, changed);
      case Pending::snapshot:
        from_snapshots_.push_back(
            {changed.log_index, {changed.configuration, event.where}, event.node});
        return;
      case Pending::none:
        if (latest) appended(server, event, changed, *latest);
    }
  }
  void on_event(Server& server, const evidence::NodeEvent& event,
                const evidence::Applied& applied) {
    for (const evidence::AppliedEntry& entry : applied.entries) {
      if (entry.kind != "configuration") continue;
      const Placed* placed = server.configuration.in_force_at(entry.entry.index);
      if (!placed || placed->index == entry.entry.index) continue;
      violated(
          {kNotLatest},
          fmt::format(
              "{} {} applied the configuration at {}, but has no config_changed line for it. "
              "It still used the configuration at {}.",
              kLatest, node::node_name(event.node), entry.entry.index.value, placed->index.value),
          {event.where, placed->where});
    }
  }
  template <class Other>
  void on_event(Server&, const evidence::NodeEvent&, const Other&) {}

  // The previous line of the node requires that this one is a config_changed.
  void require_config_changed(Server& server, const evidence::NodeEvent& event) {
    if (std::holds_alternative<evidence::ConfigChanged>(event.detail) ||
        std::holds_alternative<evidence::Started>(event.detail)) {
      return;
    }
    const char* why = server.pending == Pending::truncation
                          ? "deleted its latest configuration when it truncated its log from entry"
                          : "replaced its log by a snapshot up to entry";
    violated({kNotLatest},
             fmt::format("{} {} {} {}, but has no config_changed line for it.", kLatest,
                         node::node_name(event.node), why, server.cut.value),
             {event.where, server.pending_at});
    server.pending = Pending::none;
  }

  void appended(const Server& server, const evidence::NodeEvent& event,
                const evidence::ConfigChanged& changed, const Placed& latest) {
    if (event.role == raft::Role::leader) {
      ++appended_;
      by_leader(server, event, changed, latest);
    }
    const evidence::LogEntry* entry = nullptr;
    for (const evidence::LogEntry& e : server.appended)
      if (e.index == changed.log_index) entry = &e;
    if (!entry || changed.log_index <= latest.index) {
      violated({kNotLatest},
               fmt::format("{} {} switched to a configuration at {}, but has appended no new entry "
                           "there. The previous configuration is at {}.",
                           kLatest, node::node_name(event.node), changed.log_index.value,
                           latest.index.value),
               {event.where, latest.where});
      return;
    }
    const auto follows = check_successor(latest.configuration, changed.configuration);
    if (!follows) {
      violated({kNotJoint},
               fmt::format("{} In the log of {}, {} at {} is followed by {} at {}: {}.", kJoint,
                           node::node_name(event.node), text_of(latest.configuration),
                           latest.index.value, text_of(changed.configuration),
                           changed.log_index.value, follows.error()),
               {event.where, latest.where});
    }
    same_for_all(event, entry->digest, changed);
  }

  void by_leader(const Server& server, const evidence::NodeEvent& event,
                 const evidence::ConfigChanged& changed, const Placed& latest) {
    std::string why;
    if (latest.index > server.commit) {
      why = fmt::format("the previous one, at {}, is not committed", latest.index.value);
    } else if (server.commit_term != event.term) {
      why = "no entry of its term is committed";
    }
    if (why.empty()) return;
    violated({kTooEarly},
             fmt::format("{} {}, the leader of term {}, appended a configuration at {}, but {}.",
                         kLeader, node::node_name(event.node), event.term.value,
                         changed.log_index.value, why),
             {event.where, latest.where});
  }

  void rolled_back(const Server& server, const evidence::NodeEvent& event,
                   const evidence::ConfigChanged& changed) {
    const Placed* before = server.configuration.in_force_at(server.cut.previous());
    if (!before) return;
    // After a restart, the configuration in the snapshot has the index of the snapshot's last
    // entry, whatever its own index was.
    const bool same_index =
        changed.log_index == before->index ||
        (changed.log_index == server.recovered && before->index < server.recovered);
    if (same_index && changed.configuration == before->configuration) return;
    violated({kNotLatest},
             fmt::format("{} {} deleted the entries from {} on and went back to {} at {}, but the "
                         "latest configuration left in its log is {} at {}.",
                         kLatest, node::node_name(event.node), server.cut.value,
                         text_of(changed.configuration), changed.log_index.value,
                         text_of(before->configuration), before->index.value),
             {event.where, before->where});
  }

  // Compares the configuration with the one that other nodes have for the entry with this digest.
  void same_for_all(const evidence::NodeEvent& event, std::uint64_t digest,
                    const evidence::ConfigChanged& changed) {
    const auto [place, first] =
        entries_.try_emplace(digest, Used{changed.configuration, event.where});
    const Used& other = place->second;
    if (first || other.configuration == changed.configuration) return;
    violated({kNotLatest},
             fmt::format("{} The entry at {} is the configuration {} on {}, but {} on {}.", kLatest,
                         changed.log_index.value, text_of(changed.configuration),
                         node::node_name(event.node), text_of(other.configuration),
                         writer_of(other.where)),
             {event.where, other.where});
  }

  void check_snapshots() {
    for (const FromSnapshot& snapshot : from_snapshots_) {
      const auto after = committed_.upper_bound(snapshot.index);
      if (after == committed_.begin()) continue;
      const auto& [index, in_force] = *std::prev(after);
      if (in_force.configuration == snapshot.used.configuration) continue;
      violated(
          {kNotLatest},
          fmt::format(
              "{} The snapshot up to {} that {} installed has the configuration {}, but the "
              "log has {} there, committed at {}.",
              kSnapshot, snapshot.index.value, node::node_name(snapshot.node),
              text_of(snapshot.used.configuration), text_of(in_force.configuration), index.value),
          {snapshot.used.where, in_force.where});
    }
  }

  replay::ByNode<Server> servers_;
  std::map<raft::Index, Used> committed_;  // by log index, as the first node reported them
  std::map<std::uint64_t, Used> entries_;  // by the entry's digest
  std::vector<FromSnapshot> from_snapshots_;
  std::uint64_t appended_ = 0;
  std::uint64_t rolled_back_ = 0;
};

}  // namespace

std::unique_ptr<Check> configuration_changes() {
  return std::make_unique<ConfigurationChanges>();
}

}  // namespace checks
