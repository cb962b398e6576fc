// SPDX-License-Identifier: Apache-2.0
// Compares each node's persistent state with the node's log, as if the node started once more: the
// check computes the `recovered` line that such a start would write and passes it to the checks
// that judge recovery. They require that term, vote, log and snapshot are the last durable ones, or
// later ones that the node had already decided on. Entries are compared by the chained digest of
// the commands on disk.
//
// Files that are damaged, or that belong to another node, prove nothing: the check is unknown then.
//
// For a node that stopped when asked to, the check also executes the commands on disk. The result
// must be the state that the node reported. This finds a node that logs other commands than it
// executed.
#include "orchestrator/checks/disk/files.h"

#include <map>

#include <fmt/format.h>

#include "node/encoding/digest.h"
#include "orchestrator/checks/disk/node_files.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/evidence/run_folder.h"
#include "orchestrator/replay/replicated_state.h"

namespace checks {
namespace {

const Rule kInvalidFiles{"files.invalid", Rule::safety, "Figure 2",
                         "a node's files can be read as a log and a snapshot."};
const Rule kUnsafeRestart{"files.unsafe_restart", Rule::safety, "Figure 2",
                          "restarting from a node's files violates no rule."};
const Rule kWrongFiles{"files.wrong_state", Rule::safety, "Figure 2",
                       "a node's files yield the state that it reported."};

constexpr const char* kFiles =
    "Persistent state (Figure 2, section 7): a node's files must match its log.";

class Files final : public Check {
 public:
  explicit Files(const std::filesystem::path& folder)
      : folder_{folder},
        rules_(*make_checks({"election_safety", "log_matching", "state_machine_safety"}, replay_)) {
  }

  void on_fault(const evidence::FaultEvent& event) override { replay_.on_fault(event); }

  void on_node(const evidence::NodeEvent& event) override {
    feed_rules(event);
    Server& server = servers_[event.node];
    server.last_line = event;
    if (const auto* started = std::get_if<evidence::Started>(&event.detail))
      server.started = *started;
    if (const auto* stopped = std::get_if<evidence::Stopped>(&event.detail)) {
      server.stopped = *stopped;
    } else {
      server.stopped.reset();
    }
  }

  void settle(const replay::Horizon& horizon) override {
    for (const NamedCheck& rule : rules_)
      rule.check->settle(horizon);
    replay_.forget(horizon);
  }

  Conclusion conclude(const Ending& ending) override {
    if (!ending.whole) return cannot_tell("the evidence is incomplete");
    std::string unknown;
    for (const auto& [node, server] : servers_) {
      const std::filesystem::path files = folder_.node_state(node);
      if (!server.started || failed() || replay_.disks().is_damaged(node)) continue;
      const std::string why = std::filesystem::is_directory(files)
                                  ? judge(node, server, files)
                                  : fmt::format("{} is missing", files.string());
      if (unknown.empty()) unknown = why;
    }
    ledger().count({&kInvalidFiles, &kUnsafeRestart, &kWrongFiles}, nodes_);
    if (nodes_ == 0) return {{}, unknown, true};
    return having_seen(
        fmt::format("{}, {}, {}, {}", evidence::count(nodes_, "node"),
                    evidence::count(entries_, "entry", "entries"),
                    evidence::count(snapshots_, "snapshot"), evidence::count(states_, "state")),
        unknown);
  }

 private:
  struct Server {
    evidence::NodeEvent last_line;
    std::optional<evidence::Started> started;  // of the last incarnation
    std::optional<evidence::Stopped> stopped;  // if it is the node's last line
  };
  struct Found {
    evidence::LogEntry last;
    evidence::LogEntry snapshot;
    replay::ReplicatedState state;  // of the snapshot
  };

  struct Violation {
    Offence rule;
    std::string message;
    std::vector<evidence::Where> lines;
  };

  void feed_rules(const evidence::NodeEvent& event) {
    replay_.on_node(event);
    for (const NamedCheck& rule : rules_)
      rule.check->on_node(event);
  }

  // Returns why the node's files can't be judged; empty if they were.
  std::string judge(raft::NodeId node, const Server& server, const std::filesystem::path& folder) {
    const squall::Result<NodeFiles> stored = read_node_files(folder);
    if (!stored) return invalid(node, server, stored.error());
    const std::string name = node::node_name(node);
    if (!stored->damage.empty()) return fmt::format("the files of {}: {}", name, stored->damage);
    for (const FileOwner& owner : stored->owners) {
      if (owner.cluster != server.started->cluster) {
        return fmt::format("nodes/{} has files of another run", name);
      }
      if (owner.node != node) {
        return fmt::format("nodes/{} has files of {}", name, node::node_name(owner.node));
      }
    }
    Found found;
    found.state.limit_sessions(server.started->max_sessions);
    const squall::Result<void> digested = digest_all(*stored, found);
    if (!digested) return invalid(node, server, digested.error());
    ++nodes_;
    entries_ += stored->entries.size();
    if (stored->snapshot) ++snapshots_;
    std::optional<Violation> violation = check_recovery(server, *stored, found);
    if (!violation && server.stopped) violation = check_final_state(node, server, *stored, found);
    if (!violation) return {};
    if (stored->torn) {
      return fmt::format("the last record in the log of {} is not whole: it may be damaged", name);
    }
    violated(std::move(violation->rule), std::move(violation->message),
             std::move(violation->lines));
    return {};
  }

  std::string invalid(raft::NodeId node, const Server& server, const std::string& error) {
    violated(
        {kInvalidFiles},
        fmt::format("{} The files of {} are invalid: {}.", kFiles, node::node_name(node), error),
        {server.last_line.where});
    return {};
  }

  // Loads the snapshot's state and computes the chained digest of the log.
  static squall::Result<void> digest_all(const NodeFiles& stored, Found& found) {
    if (const auto& snapshot = stored.snapshot) {
      found.snapshot = {snapshot->index, snapshot->term, snapshot->digest};
      if (!found.state.load(snapshot->state)) {
        return squall::Error{"the state in the snapshot can't be decoded"};
      }
    }
    if (stored.base != found.snapshot.index) {
      return squall::Error{fmt::format("the log starts at entry {}, but the snapshot ends at {}",
                                       stored.base.next().value, found.snapshot.index.value)};
    }
    found.last = found.snapshot;
    for (const StoredEntry& entry : stored.entries) {
      const raft::Index index = found.last.index.next();
      found.last = {index, entry.term,
                    replay::chained(found.last.digest, index, entry.term, entry.kind, entry.bytes)};
    }
    return {};
  }

  // Shows the other checks one more start of the node, with these files.
  std::optional<Violation> check_recovery(const Server& server, const NodeFiles& stored,
                                          const Found& found) {
    evidence::NodeEvent line = server.last_line;
    ++line.incarnation;
    line.role = raft::Role::follower;
    // The last term of a snapshot may be newer than the durable term, since the node writes the
    // snapshot first. A starting node then adopts the snapshot's term.
    const bool newer = found.snapshot.term > stored.term;
    line.term = newer ? found.snapshot.term : stored.term;
    const raft::NodeId voted_for = newer ? raft::NodeId{} : stored.voted_for;
    std::vector<const NamedCheck*> held;
    for (const NamedCheck& rule : rules_) {
      if (!rule.check->failed()) held.push_back(&rule);
    }
    line.detail.emplace<evidence::Started>(*server.started).wiped = false;
    feed_rules(line);
    line.detail =
        evidence::Recovered{voted_for, found.last, found.snapshot, found.state.digest(), 0};
    feed_rules(line);
    for (const NamedCheck* rule : held) {
      if (!rule->check->failed()) continue;
      const CheckResult result = rule->check->finish(rule->name, {false});
      return Violation{
          {kUnsafeRestart, result.broken.empty() ? "" : result.broken.front().rule},
          fmt::format("{} If {} started from its files, it would violate this rule: {}", kFiles,
                      node::node_name(line.node), result.message),
          result.lines};
    }
    return std::nullopt;
  }

  std::optional<Violation> check_final_state(raft::NodeId node, const Server& server,
                                             const NodeFiles& stored, Found& found) {
    const evidence::Stopped& stopped = *server.stopped;
    if (stopped.applied_index < stored.base || stopped.applied_index > stored.last_index()) {
      return Violation{
          {kWrongFiles},
          fmt::format("{} {} reported entry {} as its last applied one, but its files have entries "
                      "{} to {}.",
                      kFiles, node::node_name(node), stopped.applied_index.value,
                      stored.base.next().value, stored.last_index().value),
          {server.last_line.where}};
    }
    for (raft::Index i = stored.base.next(); i <= stopped.applied_index; ++i) {
      const StoredEntry& entry = stored.at(i);
      if (entry.kind != replay::EntryKind::command) continue;
      if (const auto command = replay::parse_command(entry.bytes))
        found.state.apply(i, *command, command->since);
    }
    ++states_;
    const std::uint64_t digest = found.state.digest();
    if (digest == stopped.state_digest) return std::nullopt;
    return Violation{
        {kWrongFiles},
        fmt::format("{} {} reported the state digest {} after entry {}, but the commands in its "
                    "files result in {}.",
                    kFiles, node::node_name(node), node::digest_text(stopped.state_digest),
                    stopped.applied_index.value, node::digest_text(digest)),
        {server.last_line.where}};
  }

  evidence::RunFolder folder_;
  replay::Replay replay_;  // of the run, and then of one more start of each node
  std::vector<NamedCheck> rules_;
  std::map<raft::NodeId, Server> servers_;
  std::uint64_t nodes_ = 0;
  std::uint64_t entries_ = 0;
  std::uint64_t snapshots_ = 0;
  std::uint64_t states_ = 0;
};

}  // namespace

std::unique_ptr<Check> files(const std::filesystem::path& folder) {
  return std::make_unique<Files>(folder);
}

}  // namespace checks
