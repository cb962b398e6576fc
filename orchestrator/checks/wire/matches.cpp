// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/wire/matches.h"

#include <fmt/format.h>

#include "raft/assert.h"

namespace checks::from_wire {
namespace {

constexpr std::size_t kKeptLeaderLogs = 1000;
constexpr std::size_t kKeptHeartbeats = 16;

// The last entry up to this index that the leader of the term is known to have.
Position entry_of_leader(const KnownLog& offered, std::uint64_t term, std::uint64_t index) {
  const Position known = offered.last_up_to(index);
  return known.term == term ? Position{term, index} : known;
}

}  // namespace

void Matches::on_node(const evidence::NodeEvent& event) {
  if (const auto* totals = std::get_if<evidence::WireTotals>(&event.detail)) {
    is_mapped_ = is_mapped_ || !totals->mapping.empty();
    has_unmapped_snapshot_ =
        has_unmapped_snapshot_ || totals->mapping.contains("unmapped_snapshot");
  }
  WireCheck::on_node(event);
}

void Matches::judge_matches(const Step& step) {
  const node::WireMessage& message = step.message;
  // A group's catch-up is not on the wire, and an external decoder may omit snapshots.
  const bool shows_snapshots =
      run().wire().is_built_in() || (is_mapped_ && !has_unmapped_snapshot_);
  if (!message.group.empty() || !shows_snapshots) {
    for (const Rule* rule : {&kPreviousEntry, &kMatchIndex})
      suspend(*rule, step.event.at, "entries may reach a node by calls that are not decoded");
    return;
  }
  Follower& follower = followers_.of(step);
  // What it has from before the first election that it has seen may come from its setup.
  if (message.term > 0 && !std::exchange(follower.has_spoken, true))
    follower.delivered.presume_terms_before(message.term);
  if (std::exchange(follower.incarnation, step.event.incarnation) != step.event.incarnation)
    follower.may_have_fetched = true;
  if (!step.wire.is_sent) {
    if (message.replicates()) on_request(step, follower);
    return;
  }
  if (message.type == WireType::request_vote || message.replicates())
    follower.delivered.presume_term(message.term);
  if (step.leading != nullptr) {
    leaders_[&step.cluster][message.term] = step.leading->log;
    keep_latest(leaders_[&step.cluster], kKeptLeaderLogs);
  }
  if (message.answers_leader() && message.success != true) follower.may_have_fetched = true;
  const bool answers_entries = message.type != WireType::install_snapshot_reply;
  if (message.answers_leader() && message.success == true && answers_entries &&
      message.term == follower.term)
    judge_acknowledgement(step, follower);
}

void Matches::on_request(const Step& step, Follower& follower) const {
  const node::WireMessage& message = step.message;
  follower.delivered.on_received(message);
  const std::optional<Position> previous = replay::wire::position_in(message);
  // A node that joins may get the log in the reply.
  if (previous && run().wire().is_forming(step.event.at)) follower.delivered.presume(*previous);
  if (message.term < follower.term) return;
  if (std::exchange(follower.term, message.term) != message.term) {
    follower.offered = {};
    follower.heartbeats.clear();
  }
  follower.request = Cited(step);
  if (message.is_append()) follower.offered.add(message);
  if (message.type != WireType::heartbeat || !previous) return;
  follower.heartbeats[previous->index] = {Cited(step), *previous, message.commit_index.value_or(0)};
  keep_latest(follower.heartbeats, kKeptHeartbeats);
}

void Matches::judge_acknowledgement(const Step& step, Follower& follower) {
  const node::WireMessage& reply = step.message;
  RAFT_ASSERT(step.wire.is_sent && reply.success == true);
  if (!reply.log_index) return;
  const Position own = step.before.last;
  const Position acknowledged = entry_of_leader(follower.offered, reply.term, *reply.log_index);
  ledger().count(kPreviousEntry);
  const bool answers_heartbeat =
      reply.type == WireType::heartbeat_reply || follower.heartbeats.contains(*reply.log_index);
  if (answers_heartbeat) {
    suspect_heartbeat(step, follower);
  } else if (!follower.delivered.may_have(acknowledged)) {
    const Position before = follower.offered.last_up_to(own.index);
    const bool has_own_entry = before.index > 0 && !follower.delivered.may_have(before) &&
                               follower.offered.conflict_with(own).has_value();
    if (has_own_entry || !follower.may_have_fetched) {
      broke(kPreviousEntry, Cited(step),
            fmt::format("acknowledged {} at {}. No append that fits its log had brought it that "
                        "entry: its log ended at {}, which {}",
                        entry_text(acknowledged), clock(step.event.at), entry_text(own),
                        has_own_entry ? "the leader does not have" : "leaves a gap"),
            {follower.request.where});
    }
    follower.delivered.presume(acknowledged);
  }
  if (!answers_heartbeat) follower.may_have_fetched = false;

  if (!reply.claimed_index) return;
  ledger().count(kMatchIndex);
  const Position claimed = entry_of_leader(follower.offered, reply.term, *reply.claimed_index);
  if (follower.delivered.may_have(claimed) || !follower.offered.conflict_with(own)) return;
  broke(kMatchIndex, Cited(step),
        fmt::format(
            "told its leader at {} that their logs match up to index {}, in its reply to an "
            "append that ends at {}. Its own entries after that were not compared, and it "
            "had never got {}",
            clock(step.event.at), *reply.claimed_index, *reply.log_index, entry_text(claimed)),
        {follower.request.where});
}

// The students' guide: a follower that accepts a heartbeat says that its log matches. That does
// harm if the heartbeat's commit index reaches an entry of its own.
void Matches::suspect_heartbeat(const Step& step, const Follower& follower) {
  const auto found = follower.heartbeats.find(step.message.log_index.value());
  if (found == follower.heartbeats.end()) return;
  const Heartbeat& heartbeat = found->second;
  const Position own = step.before.last;
  const bool has_other_entry = heartbeat.previous.index <= own.index &&
                               own.term < heartbeat.previous.term &&
                               !follower.delivered.may_have(heartbeat.previous);
  if (!has_other_entry || heartbeat.commit_index < heartbeat.previous.index) return;
  auto violation = first_violation(
      {kPreviousEntry, "in a heartbeat"}, Cited(step),
      fmt::format("accepted a heartbeat at {} whose previous entry is {}, although its own log "
                  "ended at {}. A heartbeat must pass that check too",
                  clock(step.event.at), entry_text(heartbeat.previous), entry_text(own)),
      {heartbeat.where});
  if (violation)
    suspicions_.push_back({&step.cluster, step.message.term, heartbeat.previous, *violation});
}

void Matches::judge_heartbeats() {
  for (Suspicion& suspicion : std::exchange(suspicions_, {})) {
    const KnownLog& log = leaders_[suspicion.cluster][suspicion.term];
    if (log.last_up_to(suspicion.previous.index) == suspicion.previous)
      report_if_decided(std::move(suspicion.violation));
  }
}

}  // namespace checks::from_wire
