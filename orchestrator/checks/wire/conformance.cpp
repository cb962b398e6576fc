// SPDX-License-Identifier: Apache-2.0
// A voter keeps what it has acknowledged, and a leader confirms a read index.
//
// The wire does not show a follower's log, but its acks give a lower bound. After n2 has
// acknowledged entry 7 of term 2, and no later leader has sent it anything:
//
//   it votes for a candidate whose log ends at entry 6 of term 2   up_to_date
//   it votes for a candidate whose log ends at entry 4 of term 3   pass: the term decides first
//   it asks for votes with a log that ends at entry 6 of term 2    persistent_state
//   the same, after a late append that ends at entry 6             conflict
//
// A leader grants a read index only when it has committed an entry of its own term, and a majority
// has answered it since the request (dissertation, 6.4).
#include <deque>

#include <fmt/format.h>

#include "orchestrator/checks/wire/matches.h"
#include "orchestrator/checks/wire/wasted_wins.h"
#include "raft/assert.h"

namespace checks::from_wire {
namespace {

// The least up-to-date log that a server can have, given what it has acknowledged.
struct LogBound {
  Position last;
  std::uint64_t term = 0;  // of that acknowledgement
  Cited acknowledged;
  std::optional<std::pair<Cited, std::uint64_t>> late_append;  // since then, with its last index
  std::uint64_t offered_term = 0;
  KnownLog offered;  // by the leader of that term
  KnownLog held;     // up to `last`, once a later leader has come

  void on_request(const Step& step) {
    const node::WireMessage& message = step.message;
    const std::uint64_t end = message.log_index.value_or(last.index) + message.entries.size();
    const bool may_accept = message.term == term && step.before.sent_term <= term;
    if (message.is_append() && may_accept && end < last.index) late_append = {Cited(step), end};
    if (message.term > offered_term) {
      if (offered_term == term) held = std::move(offered);
      offered_term = message.term;
      offered = {};
    }
    if (message.term == offered_term && message.is_append()) offered.add(message);
    // A later leader may delete all that follows the entry before its own, and a snapshot all that
    // follows its last one.
    const bool may_delete =
        message.is_append()
            ? message.term > term && (message.log_index || message.type == WireType::append_entries)
            : message.term >= term;
    if (!may_delete) return;
    const Position before = replay::wire::position_in(message).value_or(Position{});
    // An entry that fails the consistency check is not committed, so it may go too.
    const bool may_mismatch = message.is_append() && 0 < before.index &&
                              before.index <= last.index && before.term != last.term &&
                              !held.has(before);
    if (may_mismatch) last = message.group.empty() ? held.last_up_to(before.index - 1) : Position{};
    last = std::min(last, before);
  }

  void on_acknowledged(const Step& step) {
    if (step.message.term != offered_term || step.message.type == WireType::install_snapshot_reply)
      return;
    const Position end = offered.last_up_to(step.message.promised_index());
    if (end >= last) late_append.reset();
    if (term == offered_term && end <= last) return;
    last = end;
    term = offered_term;
    acknowledged = Cited(step);
  }
};

class VotesAndReads final : public Matches {
 public:
  VotesAndReads()
      : Matches({&kUpToDate, &kPersistentState, &kReadOwnTerm, &kReadQuorum, &kConflictingEntry,
                 &kPreviousEntry, &kMatchIndex}) {}

 private:
  static constexpr std::size_t kKeptRequests = 1000;
  static constexpr std::size_t kKeptReads = 20'000;
  struct Request : Cited {
    Position last;
  };
  struct State {
    LogBound log;
    std::map<std::pair<std::uint64_t, raft::NodeId>, Request> candidates;
    std::map<std::string, Cited> reads;  // when each first arrived
    std::deque<std::string> read_order;
  };

  void on_step(const Step& step) override {
    if (step.server.is_blind) {
      for (const Rule* rule : rules())
        suspend(*rule, step.event.at, kUndecoded);
      return;
    }
    const node::WireMessage& message = step.message;
    judge_matches(step);
    judge_wins(step);
    State& state = states_.of(step);
    // If its replies are mere receipts, they bind a server only until its process ends.
    const bool has_restarted = state.log.acknowledged.incarnation != step.event.incarnation;
    if (has_restarted && state.log.last != Position{} && status(kEarlyAck).is_left_to_experiment())
      state.log = {};
    if (!step.wire.is_sent) return on_received(step, state);
    if (message.type == WireType::request_vote && !replay::wire::position_in(message)) {
      suspend(kUpToDate, step.event.at, kFieldMissing);
      suspend(kPersistentState, step.event.at, kFieldMissing);
    }
    if (message.acknowledges()) state.log.on_acknowledged(step);
    if (step.leading != nullptr && step.leading->commit_index > step.commit_before)
      on_commit(step, state.log);
    // Terms only grow, so the server has acknowledged in an earlier term before it wrote this.
    if (state.log.last != Position{} && state.log.term < message.term) judge_election(step, state);
    if (step.leading == nullptr) return;
    const bool grants_read = message.type == WireType::read_index_reply;
    if (grants_read || !message.read.empty()) judge_read_index(step);
    if (grants_read) judge_read_quorum(step, state);
  }

  void judge_wins(const Step& step) {
    if (!run().wire().has_first_voters(step)) return;
    const auto series = wins_.of(step).on_step(step, run().wire().first_voters());
    if (!series) return;
    ledger().count(kWinnerLeads);
    const auto was_held_up = [&incidents = run().incidents(), from = series->first_win.at,
                              to = step.event.at] {
      return may_hold_up_a_winner(incidents, from, to);
    };
    broke_unless(was_held_up, kWinnerLeads, step,
                 fmt::format("got the votes of a majority in {} terms since {}, and led none of "
                             "them. At {} it asked for votes in term {}",
                             series->rounds, clock(series->first_win.at), clock(step.event.at),
                             step.message.term),
                 {series->first_win.where});
  }

  // A leader that needs its own copy for the quorum has acknowledged the entry to itself.
  void on_commit(const Step& step, LogBound& own) const {
    const Position entry = step.leading->log.last_up_to(step.leading->commit_index);
    if (entry.term != step.message.term || share_with(entry.index, step) != Share::majority) return;
    NodeSet others = holders_of(entry.index, step);
    others.erase(step.event.node);
    if (share_of(others, step) != Share::minority) return;
    if (own.term != entry.term) own.held = step.leading->log;
    own.last = entry;
    own.late_append.reset();
    own.term = entry.term;
    own.acknowledged = Cited(step);
  }

  static void on_received(const Step& step, State& state) {
    const node::WireMessage& message = step.message;
    if (message.replicates()) state.log.on_request(step);
    if (const auto last = replay::wire::position_in(message);
        last && message.type == WireType::request_vote) {
      Request& request = state.candidates[{message.term, step.wire.peer}];
      if (*last >= request.last) request = {Cited(step), *last};
      keep_latest(state.candidates, kKeptRequests);
    }
    const bool asks_for_read = message.type == WireType::read_index && !message.read.empty();
    if (!asks_for_read || state.reads.contains(message.read)) return;
    state.reads.try_emplace(message.read, step);
    state.read_order.push_back(message.read);
    RAFT_ASSERT(state.read_order.size() == state.reads.size());
    if (state.read_order.size() <= kKeptReads) return;
    state.reads.erase(state.read_order.front());
    state.read_order.pop_front();
  }

  void judge_election(const Step& step, const State& state) {
    const node::WireMessage& message = step.message;
    const LogBound& own = state.log;
    RAFT_ASSERT(own.term < message.term);
    const bool has_restarted = own.acknowledged.incarnation != step.event.incarnation;
    const auto although = [&](bool may_blame_restart = true) {
      std::string since;
      if (own.late_append) {
        since = fmt::format(
            ". At {} it got a late append that ends at entry {}, and must not have cut its log "
            "there",
            clock(own.late_append->first.at), own.late_append->second);
      } else if (has_restarted && may_blame_restart) {
        since = ". It has restarted since, and may have read back another log than it had";
      }
      return fmt::format("although it had acknowledged or committed {} by {}{}",
                         entry_text(own.last), clock(own.acknowledged.at), since);
    };
    Lines proof{own.acknowledged.where};
    if (own.late_append) proof.push_back(own.late_append->first.where);
    const bool asks = message.type == WireType::request_vote;
    const std::optional<Position> last = replay::wire::position_in(message);
    const bool shows_end_of_log = last && (asks || message.ends_log);
    // Without a late append, it may as well have lost its log, or have sent another index.
    const bool states_nothing = last == Position{} && !has_restarted;
    const bool was_cut = asks && own.late_append && !has_restarted && !states_nothing;
    const Rule& rule = was_cut ? kConflictingEntry : kPersistentState;
    if (shows_end_of_log) ledger().count({&kPersistentState, &kConflictingEntry}, 1);
    if (shows_end_of_log && last < own.last) {
      broke(rule, Cited(step),
            fmt::format("asked for {} in term {} with a log that ends at {}, {}",
                        asks ? "votes" : "entries", message.term, entry_text(last.value()),
                        states_nothing ? "so it may not fill in those fields. It had acknowledged "
                                         "or committed " +
                                             entry_text(own.last)
                                       : although()),
            proof);
    }
    const auto request = state.candidates.find({message.term, step.wire.peer});
    if (!message.grants_vote() || request == state.candidates.end()) return;
    judged("vote");
    ledger().count(kUpToDate);
    if (request->second.last >= own.last) return;
    proof.insert(proof.begin(), request->second.where);
    // Then the comparison is a likelier mistake than the recovery.
    const bool is_longer = request->second.last.index > own.last.index;
    broke(kUpToDate, Cited(step),
          fmt::format("voted in term {} for {}, whose log ends at {}, {}", message.term,
                      node::node_name(step.wire.peer), entry_text(request->second.last),
                      although(!is_longer)),
          proof);
  }

  // A leader has chosen the index of a read when it asks its followers to confirm that read. This
  // also shows the reads of its own clients, whose answers are not on the wire.
  void judge_read_index(const Step& step) {
    const node::WireMessage& message = step.message;
    const Share alone = share_of({step.event.node}, step);
    if (alone == Share::majority) return;
    const bool is_judged =
        judges_quorum(kReadOwnTerm, step, step.leading->last_entry ? alone : Share::unknown);
    if (!is_judged) return;
    const std::uint64_t first = step.leading->last_entry.value().index + 1;
    if (message.type == WireType::read_index_reply && message.log_index.value_or(first) < first) {
      broke(kReadOwnTerm, Cited(step),
            fmt::format("granted the read index {} at {}, but its term {} begins with entry {}",
                        *message.log_index, clock(step.event.at), message.term, first));
    } else if (message.is_append() && step.leading->commit_index < first &&
               share_with(first, step) < Share::majority) {
      broke_without_quorum(kReadOwnTerm, step, holders_of(first, step),
                           fmt::format("chose a read index by {}. Its term {} begins with entry "
                                       "{}, of which it knew copies on",
                                       clock(step.event.at), message.term, first));
    }
  }

  void judge_read_quorum(const Step& step, const State& state) {
    const auto request = state.reads.find(step.message.read);
    if (request == state.reads.end() || step.leading->followers.empty()) return;
    NodeSet confirming{step.event.node};
    for (const auto& [node, follower] : step.leading->followers)
      if (follower.answered > request->second.where) confirming.insert(node);
    const Share share = share_of(confirming, step);
    const bool is_judged = judges_quorum(kReadQuorum, step, share);
    if (is_judged) judged("read");
    if (share >= Share::majority) return;
    broke_without_quorum(kReadQuorum, step, confirming,
                         fmt::format("granted {} a read index at {}. Since the request arrived at "
                                     "{}, its leadership was confirmed by",
                                     node::node_name(step.wire.peer), clock(step.event.at),
                                     clock(request->second.at)),
                         {request->second.where});
  }

  Conclusion conclude(const Ending& ending) override {
    judge_heartbeats();
    return WireCheck::conclude(ending);
  }

  Known<kWhileRemembered, State> states_;
  Known<kOfServer, WastedWins> wins_;
};

}  // namespace

std::unique_ptr<Check> conformance() {
  return std::make_unique<VotesAndReads>();
}

}  // namespace checks::from_wire
