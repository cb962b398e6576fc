// SPDX-License-Identifier: Apache-2.0
// "State Machine Safety: if a server has applied a log entry at a given index to its state machine,
// no other server will ever apply a different log entry for the same index" (Figure 3, section
// 5.4.3). The same holds for one server before and after a restart.
//
// The check also judges how each server applies its log:
//   - After a start, it applies all entries in order, from index 1 or from the end of its snapshot.
//   - It applies only committed entries. Its commitIndex never decreases, and it never deletes a
//     committed entry.
//   - It answers a read from a state that is at least as new as the read index.
//   - Servers that have applied the same log have the same state.
#include <deque>
#include <functional>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "node/encoding/digest.h"
#include "orchestrator/checks/checks.h"
#include "orchestrator/evidence/describe.h"

namespace checks {
namespace {

const Rule kCommitUndone{"state_machine_safety.commit_undone", Rule::safety, "Figure 2",
                         "a node never lowers its commit index or drops a committed entry."};
const Rule kOutOfTurn{"state_machine_safety.out_of_order", Rule::safety, "Figure 2",
                      "a node applies each entry once, in order, and reports how far it is."};
const Rule kBadRestore{"state_machine_safety.bad_restore", Rule::safety, "Figure 13",
                       "a node restores its state from its snapshot."};
const Rule kBadRead{"state_machine_safety.bad_read", Rule::safety, "Section 8",
                    "a node serves a read from the state that it has applied."};
const Rule kEntriesDiffer{"state_machine_safety.entries_differ", Rule::safety, "Figure 3",
                          "all nodes apply the same entry at an index."};
const Rule kStatesDiffer{"state_machine_safety.states_differ", Rule::safety, "Section 2",
                         "nodes have the same state after the same entries."};

constexpr const char* kStateMachineRule =
    "State Machine Safety (Figure 3, section 5.4.3): if a server has applied a log entry at a "
    "given index, no other server will ever apply a different log entry for the same index.";
constexpr const char* kOrder =
    "All servers (Figure 2): if commitIndex > lastApplied, increment lastApplied and apply "
    "log[lastApplied].";
constexpr const char* kCommitRule =
    "Volatile state (Figure 2): commitIndex is the highest log entry known to be committed and "
    "increases monotonically.";
constexpr const char* kSnapshotRule =
    "InstallSnapshot (Figure 13): discard the entire log, and reset state machine using snapshot "
    "contents.";
constexpr const char* kRead =
    "Reads (dissertation, 6.4): the server waits for its state machine to advance at least as far "
    "as the readIndex, and replies with the results.";
constexpr const char* kStateRule =
    "State machines (section 2): since they are deterministic and are given the same commands, "
    "each computes the same state.";

class StateMachineSafety final : public Check {
 public:
  void on_node(const evidence::NodeEvent& event) override {
    Server& server = servers_[event.node];
    std::visit([&](const auto& detail) { on_event(server, event, detail); }, event.detail);
  }

  // The digest of a program's entry need not depend on the entries before it, so only a
  // fingerprint of each can still show that a restarted node applies another one.
  void settle(const replay::Horizon& horizon) override {
    if (run().offers(evidence::offer::kStore)) return;
    const replay::CommittedSequence& entries = run().committed();
    for (raft::Index index = entries.first_index();
         index < horizon.index && index <= entries.last_index(); ++index) {
      const replay::CommittedSequence::Entry& entry = entries.at(index);
      if (index.value > forgotten_.size())
        forgotten_.push_back({entry.digest, fingerprint_of(entry, entry.term)});
    }
  }

  Conclusion conclude(const Ending&) override {
    for (auto& [node, server] : servers_)
      note_unchecked(server);
    const bool has_states = !states_.empty() && run().offers(evidence::offer::kStore);
    ledger().count({&kEntriesDiffer, &kOutOfTurn, &kCommitUndone}, run().committed().size());
    ledger().count(kStatesDiffer, compared_);
    if (run().committed().size() == 0 && !has_states) return {};
    return having_seen(fmt::format("{} applied, {} compared",
                                   evidence::count(run().committed().size(), "entry", "entries"),
                                   evidence::count(compared_, "state")));
  }

 private:
  struct Server {  // the current incarnation
    raft::Index applied;
    std::uint64_t digest = 0;  // of the log up to `applied`
    raft::Index commit;
    std::optional<evidence::LogEntry> installed;  // a snapshot whose state is not restored yet
    evidence::Where applied_at;
    evidence::Where commit_at;
    // It has applied a forgotten entry then, and no later one, whose chained digest would cover it.
    std::optional<raft::Time> unchecked_at;
  };
  struct Forgotten {
    std::uint64_t digest = 0;
    std::size_t fingerprint = 0;  // of its other fields
  };

  template <class Entry>
  static std::size_t fingerprint_of(const Entry& entry, raft::Term term) {
    return std::hash<std::string>{}(fmt::format("{} {} {} {} {}", term.value, entry.request,
                                                std::to_underlying(entry.effect), entry.kind,
                                                entry.client));
  }
  const Forgotten* forgotten_at(raft::Index index) const {
    return index.value - 1 < forgotten_.size() ? &forgotten_[index.value - 1] : nullptr;
  }
  void note_unchecked(Server& server) {
    if (const auto at = std::exchange(server.unchecked_at, {}))
      suspend(kEntriesDiffer, *at, "a node has applied only entries that the checks had discarded");
  }
  struct State {
    std::uint64_t digest = 0;
    raft::NodeId node;
    evidence::Where where;
    bool compared = false;
  };

  void on_event(Server& server, const evidence::NodeEvent&, const evidence::Started&) {
    note_unchecked(server);
    server = {};
  }
  void on_event(Server& server, const evidence::NodeEvent& event,
                const evidence::Recovered& recovered) {
    const evidence::LogEntry& snapshot = recovered.snapshot;
    if (snapshot.index == raft::Index{}) return;
    server.commit = server.applied = snapshot.index;
    server.digest = snapshot.digest;
    server.commit_at = server.applied_at = event.where;
    compare_state(event, {snapshot.index, recovered.state_digest});
  }
  void on_event(Server& server, const evidence::NodeEvent& event,
                const evidence::CommitAdvanced& advanced) {
    if (advanced.from_commit_index != server.commit || advanced.commit_index <= server.commit) {
      violated(
          {kCommitUndone},
          fmt::format("{} {} changed its commitIndex from {} to {}, but it was {} before.",
                      kCommitRule, node::node_name(event.node), advanced.from_commit_index.value,
                      advanced.commit_index.value, server.commit.value),
          {event.where, server.commit_at});
    }
    server.commit = advanced.commit_index;
    server.commit_at = event.where;
  }
  void on_event(Server& server, const evidence::NodeEvent& event,
                const evidence::LogTruncated& truncated) {
    if (truncated.first > server.commit) return;
    violated({kCommitUndone},
             fmt::format("{} {} deleted entries {} to {}, but had committed all entries up to "
                         "{}.",
                         kCommitRule, node::node_name(event.node), truncated.first.value,
                         truncated.last.value, server.commit.value),
             {event.where, server.commit_at});
  }
  void on_event(Server& server, const evidence::NodeEvent& event,
                const evidence::SnapshotTaken& taken) {
    if (taken.last.index > server.applied) {
      violated(
          {kOutOfTurn},
          fmt::format("{} {} took a snapshot of its state after entry {}, but had applied only "
                      "the entries up to {}.",
                      kOrder, node::node_name(event.node), taken.last.index.value,
                      server.applied.value),
          {event.where, server.applied_at});
    }
    compare_state(event, {taken.last.index, taken.state_digest});
  }
  void on_event(Server& server, const evidence::NodeEvent& event,
                const evidence::SnapshotInstalled& installed) {
    if (installed.last.index <= server.commit) {
      violated({kCommitUndone},
               fmt::format("{} {} replaced its log by a snapshot up to {}, but had committed all "
                           "entries up to {}.",
                           kCommitRule, node::node_name(event.node), installed.last.index.value,
                           server.commit.value),
               {event.where, server.commit_at});
    }
    server.commit = installed.last.index;
    server.commit_at = event.where;
    server.installed = installed.last;
  }
  void on_event(Server& server, const evidence::NodeEvent& event,
                const evidence::Restored& restored) {
    // A program that cannot look into its snapshots reports no digest.
    const bool is_known = restored.digest != 0 || run().offers(evidence::offer::kStore);
    const bool is_installed = server.installed && server.installed->index == restored.log_index &&
                              server.installed->digest == restored.digest;
    if (!run().offers(evidence::offer::kStore)) {  // a program does not report its log
      server.commit = std::max(server.commit, restored.log_index);
      if (is_known) check_same_digest(event, restored);
    } else if (!is_installed) {
      violated({kBadRestore},
               fmt::format(
                   "{} {} restored the state of a snapshot up to {} with digest {}, but {}.",
                   kSnapshotRule, node::node_name(event.node), restored.log_index.value,
                   node::digest_text(restored.digest),
                   server.installed
                       ? fmt::format("the snapshot that it installed goes up to {} with digest {}",
                                     server.installed->index.value,
                                     node::digest_text(server.installed->digest))
                       : "it had installed no snapshot"),
               {event.where, server.commit_at});
    }
    note_unchecked(server);
    server.installed.reset();
    server.applied = restored.log_index;
    server.digest = restored.digest;
    server.applied_at = event.where;
    if (is_known) compare_state(event, {restored.log_index, restored.state_digest});
  }
  void on_event(Server& server, const evidence::NodeEvent& event,
                const evidence::ReadServed& read) {
    if (read.log_index < read.read_index) {
      violated(
          {kBadRead},
          fmt::format("{} {} answered {} from the state after entry {}, but the read index is {}.",
                      kRead, node::node_name(event.node),
                      evidence::request_name(read.client, read.request), read.log_index.value,
                      read.read_index.value),
          {event.where, server.applied_at});
    }
    if (read.log_index == server.applied && read.digest == server.digest) return;
    violated({kBadRead},
             fmt::format("{} {} answered {} from the state after entry {} with digest {}, but had "
                         "applied the entries up to {}, with digest {}.",
                         kRead, node::node_name(event.node),
                         evidence::request_name(read.client, read.request), read.log_index.value,
                         node::digest_text(read.digest), server.applied.value,
                         node::digest_text(server.digest)),
             {event.where, server.applied_at});
  }
  void on_event(Server& server, const evidence::NodeEvent& event,
                const evidence::Applied& applied) {
    if (server.installed) {
      violated({kBadRestore},
               fmt::format(
                   "{} {} applied entry {} before it restored the state of the snapshot up to {} "
                   "that had replaced its log.",
                   kSnapshotRule, node::node_name(event.node),
                   applied.entries.front().entry.index.value, server.installed->index.value),
               {event.where, server.commit_at});
    }
    for (const evidence::AppliedEntry& entry : applied.entries) {
      check_order(server, event, entry);
      check_same_entry(server, event, entry);
    }
    if (server.applied > server.commit || server.commit != applied.commit_index) {
      violated(
          {kOutOfTurn},
          fmt::format("{} {} applied the entries up to {} with commitIndex {}, but had advanced "
                      "its commitIndex to {}.",
                      kOrder, node::node_name(event.node), server.applied.value,
                      applied.commit_index.value, server.commit.value),
          {event.where, server.commit_at});
    }
    server.applied_at = event.where;
    if (applied.state) compare_state(event, *applied.state);
  }
  void on_event(Server& server, const evidence::NodeEvent& event,
                const evidence::Stopped& stopped) {
    if (stopped.applied_index != server.applied || stopped.commit_index != server.commit) {
      violated({kOutOfTurn},
               fmt::format("{} {} logged at its stop that it had applied the entries up to {} and "
                           "committed those up to {}, but its earlier lines say {} and {}.",
                           kOrder, node::node_name(event.node), stopped.applied_index.value,
                           stopped.commit_index.value, server.applied.value, server.commit.value),
               {event.where, server.applied_at, server.commit_at});
    }
    compare_state(event, {stopped.applied_index, stopped.state_digest});
  }
  template <class Other>
  void on_event(Server&, const evidence::NodeEvent&, const Other&) {}

  void check_order(Server& server, const evidence::NodeEvent& event,
                   const evidence::AppliedEntry& entry) {
    const raft::Index index = entry.entry.index;
    if (index != server.applied.next()) {
      violated({kOutOfTurn},
               fmt::format("{} {} applied entry {} right after entry {} in its incarnation {}.",
                           kOrder, node::node_name(event.node), index.value, server.applied.value,
                           event.incarnation),
               {event.where, server.applied_at});
    }
    server.applied = index;
    server.digest = entry.entry.digest;
  }

  void check_forgotten_entry(Server& server, const evidence::NodeEvent& event,
                             const evidence::AppliedEntry& entry) {
    const Forgotten* first = forgotten_at(entry.entry.index);
    if (first == nullptr) {
      server.unchecked_at = server.unchecked_at.value_or(event.at);
    } else if (first->digest != entry.entry.digest ||
               first->fingerprint != fingerprint_of(entry, entry.entry.term)) {
      violated({kEntriesDiffer},
               fmt::format("{} The first entry that differs is {}: {} (incarnation {}) applied {}, "
                           "but another entry had been applied there, with digest {}.",
                           kStateMachineRule, entry.entry.index.value, node::node_name(event.node),
                           event.incarnation, text_of(entry), node::digest_text(first->digest)),
               {event.where});
    }
  }

  void check_same_entry(Server& server, const evidence::NodeEvent& event,
                        const evidence::AppliedEntry& entry) {
    const replay::CommittedSequence::Entry* first = run().committed().find(entry.entry.index);
    if (!first) return check_forgotten_entry(server, event, entry);
    server.unchecked_at.reset();
    if (first->where == event.where) return;
    const bool same = first->term == entry.entry.term && first->digest == entry.entry.digest &&
                      first->client == entry.client && first->request == entry.request &&
                      first->effect == entry.effect && first->kind == entry.kind;
    if (same) return;
    const evidence::AppliedEntry other{{entry.entry.index, first->term, first->digest},
                                       first->client,
                                       first->request,
                                       first->effect,
                                       first->kind};
    violated(
        {kEntriesDiffer},
        fmt::format("{} The first entry that differs is {}: {} applied {}, {} (incarnation "
                    "{}) {}.",
                    kStateMachineRule, entry.entry.index.value, node::node_name(first->node),
                    text_of(other), node::node_name(event.node), event.incarnation, text_of(entry)),
        {event.where, first->where});
  }

  void check_same_digest(const evidence::NodeEvent& event, const evidence::Restored& restored) {
    const replay::CommittedSequence::Entry* first = run().committed().find(restored.log_index);
    const Forgotten* old = forgotten_at(restored.log_index);
    if (!first && old && old->digest != restored.digest) {
      violated(
          {kEntriesDiffer},
          fmt::format("{} {} restored a snapshot up to {} of other entries than were applied.",
                      kStateMachineRule, node::node_name(event.node), restored.log_index.value),
          {event.where});
    }
    if (!first || first->digest == restored.digest) return;
    violated({kEntriesDiffer},
             fmt::format("{} {} restored a snapshot up to {} of other entries than {} had applied.",
                         kStateMachineRule, node::node_name(event.node), restored.log_index.value,
                         node::node_name(first->node)),
             {event.where, first->where});
  }

  static std::string text_of(const evidence::AppliedEntry& entry) {
    const char* effect = entry.effect == evidence::Effect::effective   ? ""
                         : entry.effect == evidence::Effect::duplicate ? " as a duplicate"
                         : entry.effect == evidence::Effect::stale     ? " as stale"
                                                                       : " as expired";
    return fmt::format(
        "{}{}{} with digest {}",
        entry.is_command() ? evidence::request_name(entry.client, entry.request) : entry.kind,
        effect,
        entry.entry.term == raft::Term{} ? "" : fmt::format(" of term {}", entry.entry.term.value),
        node::digest_text(entry.entry.digest));
  }

  void compare_state(const evidence::NodeEvent& event, const evidence::StateDigest& state) {
    const auto [place, first] =
        states_.try_emplace(state.log_index, State{state.digest, event.node, event.where});
    State& other = place->second;
    if (first) return;
    if (!other.compared) ++compared_;
    other.compared = true;
    if (other.digest == state.digest) return;
    violated({kStatesDiffer},
             fmt::format("{} After entry {}, the state of {} has digest {}, but that of {} "
                         "(incarnation {}) has {}.",
                         kStateRule, state.log_index.value, node::node_name(other.node),
                         node::digest_text(other.digest), node::node_name(event.node),
                         event.incarnation, node::digest_text(state.digest)),
             {event.where, other.where});
  }

  replay::ByNode<Server> servers_;
  std::map<raft::Index, State> states_;
  std::deque<Forgotten> forgotten_;  // from index 1 on
  std::uint64_t compared_ = 0;
};

}  // namespace

std::unique_ptr<Check> state_machine_safety() {
  return std::make_unique<StateMachineSafety>();
}

}  // namespace checks
