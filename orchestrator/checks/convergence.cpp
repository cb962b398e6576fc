// SPDX-License-Identifier: Apache-2.0
// After the faults, all members of the latest committed configuration reach the same state: each
// has applied the final probe, or has a snapshot that covers it, and their logs and states are
// equal. The check compares the nodes' last lines with the index and digest that the orchestrator
// got from the nodes. Too little time is a failure unless a process ran late or the members were
// still catching up; then the verdict is unknown. The message says why there was no leader, or
// which member is behind.
#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "node/encoding/digest.h"
#include "orchestrator/checks/checks.h"
#include "orchestrator/checks/liveness/leaderless.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/replay/by_index.h"
#include "proxy/wire/seconds.h"

namespace checks {
namespace {

const Rule kNodeBehind{"convergence.node_behind", Rule::safety, "Section 2",
                       "in the end every node has applied all committed entries."};
const Rule kNodesDiffer{"convergence.nodes_differ", Rule::safety, "Section 2",
                        "in the end all nodes have the same log and state."};
const Rule kNoFinalLeader{"convergence.no_leader", Rule::timing, "Section 2",
                          "the nodes elect a leader after the faults have ended.",
                          by::kWipe | by::kUnclearReply};
const Rule kTimedOut{"convergence.timed_out", Rule::timing, "Section 2",
                     "the nodes agree in time after the faults have ended.",
                     by::kWipe | by::kUnclearReply};

constexpr const char* kConvergenceRule =
    "Convergence (section 5.3): the leader retries AppendEntries indefinitely until all followers "
    "eventually store all log entries.";

class Convergence final : public Check {
 public:
  void on_node(const evidence::NodeEvent& event) override {
    Server& server = servers_[event.node];
    if (std::holds_alternative<evidence::Started>(event.detail)) server = {};
    if (const auto* recovered = std::get_if<evidence::Recovered>(&event.detail)) {
      server.state_is(recovered->snapshot.index, recovered->snapshot.digest);
    } else if (const auto* restored = std::get_if<evidence::Restored>(&event.detail)) {
      server.state_is(restored->log_index, restored->digest);
      server.where = event.where;
    } else if (const auto* applied = std::get_if<evidence::Applied>(&event.detail)) {
      for (const evidence::AppliedEntry& entry : applied->entries) {
        if (entry.entry.index == server.applied().next())
          server.digests.push_back(entry.entry.digest);
      }
      server.where = event.where;
    } else if (const auto* stopped = std::get_if<evidence::Stopped>(&event.detail)) {
      server.stopped = *stopped;
      server.where = event.where;
    }
  }

  void on_fault(const evidence::FaultEvent& event) override {
    const auto* expectation = std::get_if<evidence::Expectation>(&event.detail);
    if (expectation && run().end().not_converged())
      too_short_ = expectation->about == evidence::Expectation::About::scenario;
  }

  void settle(const replay::Horizon& horizon) override {
    for (auto& [node, server] : servers_)
      server.digests.forget_before(std::min(horizon.index, server.applied()));
  }

  Conclusion conclude(const Ending& ending) override {
    if (run().end().convergence_not_wanted()) return {{}, {}, false};
    if (run().end().not_converged()) return not_converged();
    if (!run().end().converged()) return cannot_tell("the run ended before the nodes converged");
    if (!ending.whole) return cannot_tell("the evidence is incomplete");
    ledger().count({&kTimedOut, &kNoFinalLeader}, 1);
    ledger().count({&kNodeBehind, &kNodesDiffer}, run().remaining_members().size());
    return judge();
  }

 private:
  struct Server {  // the current incarnation
    // Of the applied entries, from the last one that is covered by the snapshot it started from.
    replay::ByIndex<std::uint64_t> digests;
    std::optional<evidence::Stopped> stopped;
    evidence::Where where;

    Server() { state_is({}, 0); }
    raft::Index applied() const { return digests.last_index(); }
    void state_is(raft::Index index, std::uint64_t digest) {
      digests.restart_at(index);
      digests.push_back(digest);
    }
  };

  Conclusion not_converged() {
    if (run().end().not_converged()->damaged)
      return cannot_tell(run().end().not_converged()->observed);
    const raft::Time end = run().end().at();
    const Leaderless leaderless = Leaderless::at(run().course(), end);
    std::string message = fmt::format("{} The nodes did not converge: {}.",
                                      leaderless.holds() ? kSteadyLeaderRule : kConvergenceRule,
                                      run().end().not_converged()->observed);
    std::vector<evidence::Where> lines{run().end().where()};
    if (leaderless.holds()) {
      message += fmt::format(" There had been no leader for {:.1f} s.{}",
                             squall::in_seconds(end - leaderless.since()),
                             leaderless.why(run().members()));
      for (const evidence::Where line : leaderless.lines())
        lines.push_back(line);
    }
    if (run().end().not_converged()->catching_up) {
      return cannot_tell(fmt::format(
          "{} But they were still catching up: `finish: {{timeout: ...}}` gives them more time.",
          message));
    }
    if (too_short_) return cannot_tell(message + " But the scenario gave them too little time.");
    const replay::ElectionSettings& settings = run().course().settings();
    if (leaderless.holds() && settings.spread() < settings.heartbeat_interval) {
      return cannot_tell(fmt::format(
          "{} But the election timeouts of the nodes hardly differ, so votes can split for ever.",
          message));
    }
    report({.broken = {leaderless.holds() ? kNoFinalLeader : kTimedOut},
            .account = std::move(message),
            .lines = std::move(lines),
            .seen = end,
            .nodes = first_and_last(end),
            .late = Timing{end}});
    return {};
  }

  // The members that have applied the fewest and the most entries.
  std::vector<Involved> first_and_last(raft::Time time) {
    const std::vector<raft::NodeId> members = run().members();
    if (members.empty()) return {};
    const auto [least, most] =
        std::minmax_element(members.begin(), members.end(), [this](raft::NodeId a, raft::NodeId b) {
          return servers_[a].applied() < servers_[b].applied();
        });
    return {{*least, time}, {*most, time}};
  }

  Conclusion judge() {
    const evidence::Converged& converged = *run().end().converged();
    if (!run().end().probe()) return cannot_tell("no probe was committed");
    if (run().members().empty()) return cannot_tell("no node logged the members of the cluster");
    const raft::Index required = std::max(converged.log_index, *run().end().probe());
    for (const raft::NodeId node : run().remaining_members()) {
      const Server& server = servers_[node];
      if (!server.stopped) {
        return cannot_tell(fmt::format("{} did not stop when asked to", node::node_name(node)));
      }
      check_applied(node, server, required, converged);
    }
    return compare_states(required);
  }

  void check_applied(raft::NodeId node, const Server& server, raft::Index required,
                     const evidence::Converged& converged) {
    if (server.stopped->applied_index < required || server.applied() < required) {
      violated(
          {kNodeBehind},
          fmt::format("{} {} stopped after applying entry {}, but entry {} was committed (the "
                      "probe is entry {}).",
                      kConvergenceRule, node::node_name(node), server.stopped->applied_index.value,
                      required.value, run().end().probe()->value),
          {server.where, run().end().where()});
      return;
    }
    const raft::Index index = converged.log_index;
    if (!server.digests.has(index)) return;  // a later snapshot covers the entry
    const std::uint64_t digest = server.digests.at(index);
    if (digest != converged.digest) {
      violated({kNodesDiffer},
               fmt::format("{} {} logged the digest {} for its entries up to {}, but all nodes had "
                           "reported {} to the orchestrator.",
                           kConvergenceRule, node::node_name(node), node::digest_text(digest),
                           index.value, node::digest_text(converged.digest)),
               {server.where, run().end().where()});
    }
  }

  // Nodes may stop after different entries: if the leader stops first, the next leader appends a
  // no-op. So only the states after the same entry are compared.
  Conclusion compare_states(raft::Index required) {
    std::map<raft::Index, raft::NodeId> firsts;
    std::size_t compared = 0;
    for (const raft::NodeId node : run().remaining_members()) {
      const Server& server = servers_[node];
      const auto [place, first] = firsts.try_emplace(server.stopped->applied_index, node);
      const Server& other = servers_[place->second];
      if (first) continue;
      compared += compared == 0 ? 2 : 1;
      if (other.stopped->digest == server.stopped->digest &&
          other.stopped->state_digest == server.stopped->state_digest) {
        continue;
      }
      violated({kNodesDiffer},
               fmt::format("{} {} and {} both stopped after entry {}, but with different {}.",
                           kConvergenceRule, node::node_name(place->second), node::node_name(node),
                           place->first.value,
                           other.stopped->digest == server.stopped->digest ? "states" : "logs"),
               {server.where, other.where});
    }
    return having_seen(fmt::format("{} at {}, {} compared",
                                   evidence::count(run().remaining_members().size(), "node"),
                                   required.value, evidence::count(compared, "state")));
  }

  replay::ByNode<Server> servers_;
  bool too_short_ = false;  // the timeout of finish, for these settings
};

}  // namespace

std::unique_ptr<Check> convergence() {
  return std::make_unique<Convergence>();
}

}  // namespace checks
