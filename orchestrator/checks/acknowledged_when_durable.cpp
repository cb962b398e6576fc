// SPDX-License-Identifier: Apache-2.0
// Nodes acknowledge an entry only when a crash can no longer undo it:
//   - When a leader counts n3's copy of an entry to commit it, n3 had synced the entry to disk
//     ("updated on stable storage before responding to RPCs", Figure 2). This includes the leader's
//     own copy.
//   - When a node answers a client, it has applied the client's entry ("respond after entry applied
//     to state machine", Figure 2).
//
// The check compares times by mono_us, the clock that all processes of a run share. A node logs
// `persisted` before it sends the acknowledgement, and the leader reads the clock after receiving
// it. So a copy that became durable only after the commit was acknowledged too early, even if no
// crash came in between.
#include <algorithm>
#include <deque>
#include <iterator>

#include <fmt/format.h>

#include "orchestrator/checks/checks.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/replay/deferred_until.h"
#include "orchestrator/replay/durable_log.h"

namespace checks {
namespace {

const Rule kNotApplied{"acknowledged_when_durable.not_applied", Rule::safety, "Figure 2",
                       "a node answers a client only after it has applied the entry."};

constexpr const char* kDurable =
    "Persistent state (Figure 2, section 5.3): the log is updated on stable storage before "
    "responding to RPCs.";
constexpr const char* kApplied =
    "Leaders (Figure 2, section 5.3): if command received from client: append entry to local log, "
    "respond after entry applied to state machine.";

constexpr std::size_t kLastLines = 100;

class AcknowledgedWhenDurable final : public Check {
 public:
  void on_node(const evidence::NodeEvent& event) override {
    copies_.on_node(event, [this](const Copy& copy) { was_durable(copy); });
    answers_.on_node(event, [this](const Answer& answer) { was_applied(answer); });
    Server& server = servers_[event.node];
    const replay::NodeLog& node = run().node(event.node).log;
    if (server.followed) follow(server, event, node);
    if (const auto* advanced = std::get_if<evidence::CommitAdvanced>(&event.detail)) {
      if (!advanced->match.empty()) counted(event, *advanced);
    } else if (const auto* progress = std::get_if<evidence::ProgressChanged>(&event.detail)) {
      if (server.followed) acknowledged(node.log(), event, *progress);
    } else if (const auto* applied = std::get_if<evidence::Applied>(&event.detail)) {
      server.has_applied(applied->entries.back().entry.index, event);
    } else if (const auto* restored = std::get_if<evidence::Restored>(&event.detail)) {
      server.has_applied(restored->log_index, event);
    } else if (const auto* recovered = std::get_if<evidence::Recovered>(&event.detail)) {
      server.has_applied(recovered->snapshot.index, event);
    }
  }

  void on_operation(const evidence::Operation& operation) override {
    if (operation.phase != evidence::Operation::Phase::ok || !operation.log_index) return;
    ++answered_;
    answers_.ask(operation.where, operation.node, operation.at,
                 {operation.client, operation.request, operation.node, *operation.log_index,
                  operation.at, operation.where},
                 [this](const Answer& answer) { was_applied(answer); });
  }

  void settle(const replay::Horizon& horizon) override {
    for (auto& [node, server] : servers_) {
      server.durable.forget_before(run().node(node).log.needed_from(horizon.index));
      server.forget_applied(horizon.index);
    }
  }

  Conclusion conclude(const Ending& ending) override {
    if (ending.whole) {
      copies_.answer_all([this](const Copy& copy) { was_durable(copy); });
      answers_.answer_all([this](const Answer& answer) { was_applied(answer); });
    }
    ledger().count(kEarlyAck, judged_);
    ledger().count(kNotApplied, answered_);
    if (judged_ == 0) return cannot_tell(unknown_);
    std::string unknown = unknown_;
    if (!ending.whole)
      unknown = "the evidence is incomplete: a line that makes an entry durable may be missing";
    return having_seen(
        fmt::format("{} counted for {}, {}", evidence::count(judged_, "copy", "copies"),
                    evidence::count(commits_, "commit"), evidence::count(answered_, "answer")),
        unknown);
  }

 private:
  struct Reached {
    raft::Index up_to;
    raft::Time at{};
    evidence::Where where;
  };
  struct Server {
    bool followed = true;  // so far, its lines describe one log without contradiction
    replay::DurableLog durable;
    std::vector<Reached> installed;  // snapshots that replaced its log; ascending
    std::deque<Reached> applied;     // ascending; when it first reached each index
    raft::Index applied_from;        // the first index that `applied` covers

    void has_applied(raft::Index up_to, const evidence::NodeEvent& event) {
      if (up_to == raft::Index{} || (!applied.empty() && up_to <= applied.back().up_to)) return;
      applied.push_back({up_to, event.at, event.where});
    }
    // Keeps the last lines of a node that is down: answers of that time may still be judged.
    void forget_applied(raft::Index horizon) {
      for (; applied.size() > kLastLines && applied.front().up_to < horizon; applied.pop_front())
        applied_from = applied.front().up_to.next();
    }
  };
  struct Copy {           // a copy of an entry on `node`, known to `leader`
    bool counted = true;  // to commit the entry; false: only in the leader's matchIndex
    raft::NodeId leader;
    raft::NodeId node;
    raft::Index index;
    std::uint64_t digest = 0;
    raft::Time at{};
    evidence::Where where;
    raft::Term term{};
    // The node's message that caused the leader's step, if one did.
    std::uint32_t incarnation = 0;
    std::uint64_t message = 0;
  };
  struct Answer {
    std::string client;
    std::uint64_t request = 0;
    raft::NodeId node;
    raft::Index index;
    raft::Time at{};
    evidence::Where where;
  };

  void follow(Server& server, const evidence::NodeEvent& event, const replay::NodeLog& node) {
    if (const auto& problem = node.problem()) {
      server.followed = false;
      unknown_ = fmt::format("can't tell what the log of {} is: {}", node::node_name(event.node),
                             *problem);
    } else if (std::holds_alternative<evidence::Persisted>(event.detail)) {
      // The log may have been truncated since this write began.
      const replay::Entry* still_there = node.log().last_common(replay::Log(node.durable()));
      if (still_there) server.durable.persisted(*still_there, event.at);
    } else if (const auto* truncated = std::get_if<evidence::LogTruncated>(&event.detail)) {
      server.durable.truncated_to(truncated->first.previous(), event.at);
    } else if (const auto* installed = std::get_if<evidence::SnapshotInstalled>(&event.detail)) {
      server.durable.truncated_to(installed->last.index, event.at);
      server.installed.push_back({installed->last.index, event.at, event.where});
    } else if (std::holds_alternative<evidence::Recovered>(event.detail)) {
      server.durable.truncated_to(node.log().last_index(), event.at);
      server.durable.persisted(node.log().last(), event.at);
    }
  }

  void counted(const evidence::NodeEvent& event, const evidence::CommitAdvanced& advanced) {
    ++commits_;
    for (const evidence::CommitAdvanced::Match& match : advanced.match) {
      if (match.index < advanced.commit_index) continue;
      ask(event, {true, event.node, match.node, advanced.commit_index, advanced.digest, event.at,
                  event.where, advanced.log_term});
    }
  }

  // The leader raised the peer's matchIndex, so the peer has acknowledged all entries up to there.
  // The peer may have truncated them since, for a later leader. This is correct as long as the old
  // leader doesn't commit them.
  void acknowledged(const replay::Log& log, const evidence::NodeEvent& event,
                    const evidence::ProgressChanged& progress) {
    const raft::Index match = progress.match_index;
    const replay::Entry* entry = log.find(match);
    if (!entry || match == raft::Index{}) return;
    ask(event, {false, event.node, progress.peer, match, entry->digest, event.at, event.where,
                entry->term});
  }

  void ask(const evidence::NodeEvent& event, Copy copy) {
    const auto* received = std::get_if<evidence::MessageCause>(&event.cause);
    if (received && received->src == copy.node) {
      copy.incarnation = received->incarnation;
      copy.message = received->number;
    }
    copies_.ask(event.where, copy.node, event.at, copy,
                [this](const Copy& asked) { was_durable(asked); });
  }

  // Was the entry covered by a snapshot that the node had installed by then? The digest is known
  // only for the last entry of a snapshot. The indexes of snapshots ascend, so the latest one
  // covers most.
  static bool was_compacted(const Server& server, const Copy& copy) {
    const auto& installed = server.installed;
    const auto after = std::partition_point(installed.begin(), installed.end(),
                                            [&](const Reached& r) { return r.at <= copy.at; });
    return after != installed.begin() && copy.index < std::prev(after)->up_to;
  }

  void was_durable(const Copy& copy) {
    const Server& server = servers_[copy.node];
    if (!server.followed) return;
    using When = replay::DurableLog::When;
    const bool durable = server.durable.was_durable(
        copy.index, copy.digest, copy.at,
        copy.counted ? When::at_that_time : When::at_that_time_or_before);
    if (!durable && was_compacted(server, copy)) return;
    if (copy.counted) ++judged_;
    if (durable) return;
    const std::string leader = node::node_name(copy.leader);
    const std::string holder = node::node_name(copy.node);
    std::string message = fmt::format(
        "{} {} {} entry {} {} {}", kDurable, leader, copy.counted ? "committed" : "recorded",
        copy.index.value, copy.counted ? "by counting the copy on" : "as stored on", holder);
    const replay::Entry* other = server.durable.find(copy.index, copy.at);
    if (other) {
      const bool same_term = other->term == copy.term;
      message += fmt::format(
          ", but {} had another entry {} on disk, {}.", holder, copy.index.value,
          same_term ? "with other content"
                    : fmt::format("of term {} and not {}", other->term.value, copy.term.value));
    } else {
      message += ", but this copy was not durable yet.";
    }
    if (copy.message != 0) {
      message += fmt::format(" {} had acknowledged the entry falsely, in its message {}.{}.{}.",
                             holder, holder, copy.incarnation, copy.message);
    }
    violated({kEarlyAck}, std::move(message), {copy.where}, {{copy.node, copy.at}});
  }

  void was_applied(const Answer& answer) {
    const Server* server = servers_.find(answer.node);
    if (!server || answer.index < server->applied_from) return;
    const auto& applied = server->applied;
    const auto reached =
        std::lower_bound(applied.begin(), applied.end(), answer.index,
                         [](const Reached& a, raft::Index index) { return a.up_to < index; });
    if (reached != applied.end() && reached->at <= answer.at) return;
    std::vector<evidence::Where> lines{answer.where};
    if (reached != applied.end()) lines.push_back(reached->where);
    violated({kNotApplied},
             fmt::format("{} {} answered {} with index {}, but had not applied this entry yet.",
                         kApplied, node::node_name(answer.node),
                         evidence::request_name(answer.client, answer.request), answer.index.value),
             std::move(lines));
  }

  replay::ByNode<Server> servers_;
  replay::DeferredUntil<Copy> copies_;
  replay::DeferredUntil<Answer> answers_;
  std::uint64_t commits_ = 0;
  std::uint64_t judged_ = 0;  // counted copies
  std::uint64_t answered_ = 0;
  std::string unknown_;
};

}  // namespace

std::unique_ptr<Check> acknowledged_when_durable() {
  return std::make_unique<AcknowledgedWhenDurable>();
}

}  // namespace checks
