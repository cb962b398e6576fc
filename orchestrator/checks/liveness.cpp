// SPDX-License-Identifier: Apache-2.0
// The cluster makes progress whenever Raft can make it, whatever happened before. Two rules are
// about single nodes, and need nothing but the node itself and the settings:
//   - A server that hears no leader starts an election within its longest election timeout.
//   - With CheckQuorum, a leader that no quorum can answer steps down after the same time and one
//     heartbeat.
// Half a second is added for messages in flight and a busy machine.
//
// The other rules are about a quorum that nothing disturbs (obliged_quorum.h explains which quorum
// that is, for each set of features). None of these may last for ten of the longest election
// timeouts and half a second:
//   - there is no leader;
//   - a leader in this quorum has appended an entry and not committed it, and no node of the quorum
//     is still copying an older part of the log;
//   - all nodes are connected, and a client waits for an answer to a request that it sent since.
// Nor may a leader that waits for its own disk keep the others from serving for so long.
//
// Two rules need exact times, so they apply only where nothing causes friction
// (degraded_periods.h):
//   - A leader does not step down for lack of a quorum while a quorum answers it.
//   - After the last fault, writes become about as fast as they were (throughput.h).
//
// Why ten: the followers notice the loss of a leader after one timeout. Then votes may be split,
// and each time the next attempt begins at most one timeout later. Suppose n1 and n2 ask n3 and n4
// at the same time, and each gets one vote: nobody wins. This happens if the two timers fire within
// the time that a request needs. With timeouts between 150 and 300 ms and a request that takes 5
// ms, it happens in one of ten elections, and nine times in a row in one of a billion
// (section 9.3). Elections may fail for ever if the shortest and the longest timeout differ by less
// than a heartbeat interval or by less than 5 ms for each node, or if heartbeats are no more
// frequent than timeouts. Then no leader is owed.
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "orchestrator/catalog/shared_rules.h"
#include "orchestrator/checks/checks.h"
#include "orchestrator/checks/liveness/blocked_leaders.h"
#include "orchestrator/checks/liveness/degraded_periods.h"
#include "orchestrator/checks/liveness/leaderless.h"
#include "orchestrator/checks/liveness/obliged_quorum.h"
#include "orchestrator/checks/liveness/throughput.h"
#include "orchestrator/checks/liveness/waits.h"
#include "orchestrator/evidence/describe.h"
#include "proxy/wire/seconds.h"

namespace checks {
namespace {

const Rule kNoElection{"liveness.no_election", Rule::timing, "Figure 2",
                       "a node that hears from no leader starts an election."};
const Rule kLeaderResigns{"liveness.leader_resigns", Rule::timing, "Section 5.6",
                          "a leader stays while a quorum is connected to it."};
const Rule kSlowRecovery{"liveness.slow_recovery", Rule::timing, "Section 2",
                         "throughput recovers after the faults have ended.",
                         by::kWipe | by::kUnclearReply};
const Rule kLeaderBlocked{"liveness.leader_blocked", Rule::timing, "Figure 2",
                          "a leader applies an entry that the others have committed."};
const Rule kNoLeader{"liveness.no_leader", Rule::timing, "Section 5.6",
                     "a connected quorum elects a leader."};
const Rule kNoAnswer{"liveness.no_answer", Rule::timing, "Section 2",
                     "a client gets a response while all nodes are connected.",
                     by::kWipe | by::kUnclearReply};
const Rule kNoCommit{"liveness.no_commit", Rule::timing, "Section 2",
                     "a leader with a connected quorum commits its entries."};

constexpr const char* kTimeoutRule =
    "Followers (Figure 2, section 5.2): if election timeout elapses without receiving "
    "AppendEntries RPC from current leader or granting vote to candidate: convert to candidate; "
    "candidates: if election timeout elapses: start new election.";
constexpr const char* kCheckQuorumRule =
    "CheckQuorum (dissertation, 6.2): a leader steps down if an election timeout elapses without a "
    "successful round of heartbeats to a majority of its cluster.";
constexpr int kElectionTimeouts = 10;
constexpr raft::Duration kInFlight{500'000};
constexpr std::size_t kShownNodes = 3;
// The more voters there are, the more often two of their timers fire at the same time.
constexpr raft::Duration kSpreadPerNode{5'000};

std::string seconds(raft::Duration time) {
  return fmt::format("{:.1f} s", squall::in_seconds(time));
}

class Liveness final : public Check {
 public:
  void on_fault(const evidence::FaultEvent& event) override {
    if (const auto* started = std::get_if<evidence::RunStarted>(&event.detail))
      nodes_ = started->nodes;
    if (std::holds_alternative<evidence::RunEnded>(event.detail)) end_ = event.at;
    blocked_.on_fault(event);
    friction_.on_fault(event);
    throughput_.on_fault(event);
  }
  void on_operation(const evidence::Operation& operation) override {
    waits_.on_operation(operation);
    throughput_.on_operation(operation);
  }
  void on_network(const evidence::NetworkEvent& event) override {
    const auto* message = std::get_if<evidence::MessageEvent>(&event.detail);
    if (!message || message->type != proxy::MessageType::client || message->rule.empty()) return;
    clients_disturbed_.insert(std::chrono::floor<std::chrono::seconds>(event.at));
  }
  void on_node(const evidence::NodeEvent& event) override {
    waits_.on_node(event);
    blocked_.on_node(event);
    friction_.on_node(event);
    throughput_.on_node(event);
    const auto* changed = std::get_if<evidence::RoleChanged>(&event.detail);
    if (changed && changed->reason == "quorum_silent") resignations_.emplace(event.node, event.at);
    std::vector<Life>& lives = lives_[event.node];
    if (lives.empty() || std::holds_alternative<evidence::Started>(event.detail)) {
      lives.push_back({event.at, {}});
    }
    lives.back().to = event.at;
  }

  void settle(const replay::Horizon&) override {
    waits_.forget_shorter_than(kElectionTimeouts * run().course().settings().longest_timeout);
    throughput_.forget_old_periods();
  }

  Conclusion conclude(const Ending& ending) override {
    if (!ending.whole) return cannot_tell("the evidence is incomplete");
    settings_ = run().course().settings();
    patience_ = kElectionTimeouts * settings_.longest_timeout + kInFlight;
    replay::Surroundings now(run().course(), harmless_delay());
    now_ = &now;
    follow_waits();
    judge_blocked_leaders();
    judge_throughput();
    Conclusion conclusion;
    conclusion.applies = judged_;
    conclusion.judged = judged_ ? 1 : 0;
    if (!can_elect()) {
      for (const Rule* rule : {&kNoLeader, &kNoAnswer, &kNoCommit})
        suspend(*rule, {}, "votes may split for ever with these election timeouts");
    }
    conclusion.saw = seconds(connected_) + " with a connected quorum";
    // An election is timed only if a quorum was connected from its start.
    if (elections_ > 0)
      conclusion.saw += fmt::format(", {} timed, the slowest after {}",
                                    evidence::count(elections_, "election"), seconds(slowest_));
    return conclusion;
  }

 private:
  struct Life {  // of one incarnation
    raft::Time from{};
    raft::Time to{};
  };
  using Nodes = std::vector<raft::NodeId>;

  bool can_elect() const {
    return settings_.spread() >= settings_.heartbeat_interval &&
           settings_.spread() >= nodes_ * kSpreadPerNode &&
           settings_.heartbeat_interval < settings_.shortest_timeout;
  }
  // With requests that take longer, more than two of five elections may fail.
  raft::Duration harmless_delay() const {
    return settings_.spread() / (2 * std::max<std::int64_t>(nodes_, 1));
  }

  // ---- The run in the order of its times

  // Judges the run at the beginning and the end of each long wait, and before each change.
  void follow_waits() {
    std::vector<Wait> waits = waits_.until(end_);
    std::erase_if(waits, [&](const Wait& wait) { return wait.to - wait.from < patience_; });
    std::sort(waits.begin(), waits.end(),
              [](const Wait& a, const Wait& b) { return a.from < b.from; });
    std::multimap<raft::Time, const Wait*> open;  // by their ends
    for (const Wait& wait : waits) {
      close(open, wait.from);
      follow(wait.from);
      open.emplace(wait.to, &wait);
      waiting_.push_back(&wait);
    }
    close(open, end_);
    follow(end_);
  }

  void close(std::multimap<raft::Time, const Wait*>& open, raft::Time up_to) {
    while (!open.empty() && open.begin()->first <= up_to) {
      follow(open.begin()->first);
      std::erase(waiting_, open.begin()->second);
      open.erase(open.begin());
    }
  }

  void follow(raft::Time up_to) {
    while (!failed() && now_->next() && now_->next()->at <= std::min(up_to, end_)) {
      const replay::Change& change = *now_->next();
      judge(change.at);
      judge_resignation(change);
      now_->step();
      const bool elects = leaderless_.holds();
      const raft::Time since = leaderless_.since();
      leaderless_.on_change(*now_, change);
      if (elects && !leaderless_.holds()) elected(change.at, since);
    }
    if (!failed()) judge(std::min(up_to, end_));
  }

  void elected(raft::Time at, raft::Time since) {
    if (obliged_quorum(*now_, settings_, since).empty()) return;
    ++elections_;
    slowest_ = std::max(slowest_, at - since);
  }

  void judge(raft::Time at) {
    const raft::Time before = std::exchange(judged_to_, at);
    if (at == before) return;
    now_->pass(at);
    for (const auto& [node, server] : now_->servers())
      judge_timer(at, node, server);
    if (!can_elect()) return;
    if (!obliged_quorum(*now_, settings_, before).empty()) connected_ += at - before;
    const raft::Time since = at - patience_;
    if (since < raft::Time{}) return;
    const Nodes quorum = obliged_quorum(*now_, settings_, since);
    if (quorum.empty()) return;
    judged_ = true;
    if (can_elect()) ledger().count({&kNoLeader, &kNoAnswer, &kNoCommit}, 1);
    if (leaderless_.holds() && leaderless_.since() <= since) judge_election(at, since);
    for (const Wait* wait : waiting_)
      if (wait->from <= since) judge_wait(at, *wait);
  }

  // ---- The rules

  void judge_timer(raft::Time at, raft::NodeId node, const replay::Surroundings::Server& server) {
    const raft::Time steady = now_->network().steady_since(node);
    if (steady == replay::Surroundings::kNever) return;
    const auto clock =
        static_cast<std::int64_t>(static_cast<double>(settings_.longest_timeout.count()) *
                                  (1 + replay::Connectivity::kHarmlessDrift));
    const raft::Duration patience = raft::Duration(clock) + kInFlight;
    if (server.leads) {
      const raft::Time alone = std::max(server.answered, steady);
      if (!settings_.check_quorum || at - alone < patience + settings_.heartbeat_interval) return;
      judged_ = true;
      return found({kLeaderStays}, at, {node},
                   fmt::format("{} {} led term {} for {} in which no quorum could answer it.",
                               kCheckQuorumRule, node::node_name(node), server.term.value,
                               seconds(at - alone)),
                   {server.where});
    }
    if (!server.uses.campaigns) return;
    const raft::Time alone = std::max(now_->heard_until(node), steady);
    if (at - alone < patience) return;
    judged_ = true;
    ledger().count(kNoElection);
    const raft::Time silent = std::max(alone, server.timer_reset);
    if (at - silent < patience) return;
    found({kNoElection}, at, {node},
          fmt::format("{} {} could hear no leader for {}, but started no election in this time.",
                      kTimeoutRule, node::node_name(node), seconds(at - silent)),
          {server.where});
  }

  void judge_resignation(const replay::Change& change) {
    const auto* role = std::get_if<replay::Leads>(&change.detail);
    if (!role || role->leads || !resignations_.contains({role->node, change.at})) return;
    // Each timeout must leave room for a heartbeat and its reply, also on a clock that drifts.
    const raft::Duration round = settings_.heartbeat_interval + 2 * DegradedPeriods::kSlowWrite;
    if (5 * round > 4 * settings_.shortest_timeout) return;
    const raft::Time since = change.at - settings_.longest_timeout;
    const replay::Connectivity& network = now_->network();
    Nodes answering = network.nodes();
    std::erase_if(answering, [&](raft::NodeId node) {
      return network.steady_since(node) > since || network.steady_since(role->node, node) > since;
    });
    if (network.steady_since(role->node) > since ||
        !evidence::is_quorum(now_->servers().at(role->node).uses.configuration, answering) ||
        friction_.occurs_between(since, change.at))
      return;
    judged_ = true;
    found({kLeaderResigns}, change.at, {role->node},
          fmt::format("{} {} stepped down in term {}, although {} were a quorum, and had been "
                      "connected to it for an election timeout.",
                      kCheckQuorumRule, node::node_name(role->node), role->term.value,
                      evidence::names_of_nodes(answering)),
          {change.where});
  }

  void judge_throughput() {
    if (failed()) return;
    const auto slow = throughput_.collapse(all_connected_since(), patience_);
    if (!slow || friction_.occurs_between(slow->from, slow->to)) return;
    if (!waits_.behind(slow->from, slow->to).empty()) return;
    judged_ = true;
    found({kSlowRecovery}, slow->to, {},
          fmt::format("Availability (section 2): a cluster recovers from its faults. All nodes had "
                      "been connected for {}, under one leader. Then clients waited {} in all, and "
                      "got {} done. Earlier, a write took {:.1f} ms.",
                      seconds(patience_), seconds(slow->busy), evidence::count(slow->done, "write"),
                      static_cast<double>(slow->earlier_latency.count()) / 1e3),
          {slow->where});
  }

  void judge_blocked_leaders() {
    const auto block = blocked_.longer_than(patience_);
    if (!block) return;
    judged_ = true;
    found({kLeaderBlocked}, block->from + patience_, {block->leader},
          fmt::format("Availability (section 2): a cluster works as long as a majority of its "
                      "servers does. For {}, {} went on leading but did not apply entry {}, which "
                      "the others had committed.",
                      seconds(block->to - block->from), node::node_name(block->leader),
                      block->index.value),
          {block->where});
  }

  // Stickiness protects only a leader that exists. Until then, a candidate that is heard but hears
  // nothing gets the votes, and each one resets a voter's timer.
  void judge_election(raft::Time at, raft::Time since) {
    replay::ElectionSettings without_a_leader = settings_;
    without_a_leader.leader_stickiness = false;
    const Nodes quorum = obliged_quorum(*now_, without_a_leader, since);
    if (quorum.empty()) return;
    found({kNoLeader}, at, quorum,
          fmt::format("{} For {}, there was no leader, although {} were connected and a quorum.{}",
                      kSteadyLeaderRule, seconds(at - leaderless_.since()),
                      evidence::names_of_nodes(quorum), leaderless_.why(quorum)),
          leaderless_.lines());
  }

  void judge_wait(raft::Time at, const Wait& wait) {
    const std::string time = seconds(at - wait.from);
    const Nodes quorum =
        obliged_quorum(*now_, settings_, at - patience_, waits_.behind(at - patience_, at));
    if (wait.leader == raft::NodeId{}) {
      // One lost message costs a client its whole request_timeout, however rare losses are.
      const auto hit =
          clients_disturbed_.lower_bound(std::chrono::floor<std::chrono::seconds>(wait.from));
      if (hit != clients_disturbed_.end() && *hit <= at) return;
      if (waits_.had_backlog(at - patience_, at)) return;
      // An earlier fault may have swallowed the request, and not every client sends it again.
      if (quorum.empty() || all_connected_since() > std::min(wait.from, at - patience_)) return;
      return found(
          {kNoAnswer}, at, quorum,
          fmt::format("{} For {}, {} got no answer, although all nodes were connected.",
                      kSteadyLeaderRule, time, evidence::request_name(wait.client, wait.request)),
          {wait.where});
    }
    if (std::find(quorum.begin(), quorum.end(), wait.leader) == quorum.end()) return;
    found({kNoCommit}, at, quorum,
          fmt::format("{} For {}, the leader {} had entry {} in its log and did not commit it, "
                      "although {} were connected and a quorum.",
                      kSteadyLeaderRule, time, node::node_name(wait.leader), wait.index.value,
                      evidence::names_of_nodes(quorum)),
          {wait.where});
  }

  raft::Time all_connected_since() const {
    const replay::Connectivity& network = now_->network();
    if (std::ssize(network.nodes()) != nodes_) return replay::Connectivity::kNever;
    raft::Time since{};
    for (const raft::NodeId a : network.nodes()) {
      for (const raft::NodeId b : network.nodes())
        since = std::max(since, a == b ? network.steady_since(a) : network.steady_since(a, b));
    }
    return since;
  }

  // A process that got no processor time writes nothing, not even that it is late. So a node is
  // accused only if it has a line of a later time, before which it would have said so.
  bool wrote_after(raft::NodeId node, raft::Time at) const {
    const std::vector<Life>* lives = lives_.find(node);
    return lives && std::any_of(lives->begin(), lives->end(),
                                [&](const Life& life) { return life.from <= at && at <= life.to; });
  }

  void found(Offence rule, raft::Time at, const Nodes& nodes, std::string message,
             std::vector<evidence::Where> lines) {
    const bool alive = std::all_of(nodes.begin(), nodes.end(),
                                   [&](raft::NodeId node) { return wrote_after(node, at); });
    if (!alive || failed()) return;
    std::vector<Involved> involved;
    for (std::size_t i = 0; i < std::min(nodes.size(), kShownNodes); ++i)
      involved.push_back({nodes[i], at});
    report({.broken = std::move(rule),
            .account = std::move(message),
            .lines = std::move(lines),
            .seen = at,
            .nodes = std::move(involved),
            .late = Timing{at}});
  }

  Waits waits_;
  BlockedLeaders blocked_;
  DegradedPeriods friction_;
  Throughput throughput_;
  std::set<std::pair<raft::NodeId, raft::Time>> resignations_;  // by CheckQuorum
  std::set<std::chrono::seconds> clients_disturbed_;  // when a fault met a message of theirs
  replay::ByNode<std::vector<Life>> lives_;
  std::int64_t nodes_ = 0;  // of the run
  raft::Time end_{};

  replay::ElectionSettings settings_;
  raft::Duration patience_{};
  replay::Surroundings* now_ = nullptr;
  raft::Time judged_to_{};
  Leaderless leaderless_;
  std::vector<const Wait*> waiting_;

  bool judged_ = false;  // there was a time in which a rule could have been broken
  raft::Duration connected_{};
  std::uint64_t elections_ = 0;
  raft::Duration slowest_{};
};

}  // namespace

std::unique_ptr<Check> liveness() {
  return std::make_unique<Liveness>();
}

}  // namespace checks
