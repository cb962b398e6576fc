// SPDX-License-Identifier: Apache-2.0
// The nodes' digests match the commands that the clients sent. If all nodes make the same error, a
// check that compares them with each other can't find it. So this check starts from the clients'
// history. It recomputes
//   - the chained digest of each committed entry, from the command as the client invoked it, and
//   - the digest of the state, at each index for which a node logged one, such as a snapshot's.
// It finds a command that was altered on its way into the log, and a session that the nodes forgot
// too early or too late.
#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "node/encoding/digest.h"
#include "orchestrator/checks/checks.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/replay/by_index.h"
#include "orchestrator/replay/replicated_state.h"

namespace checks {
namespace {

const Rule kWrongEntry{"digests_recomputed.wrong_entry", Rule::safety, "Section 2",
                       "an applied entry's digest matches its command."};
const Rule kWrongState{"digests_recomputed.wrong_state", Rule::safety, "Section 2",
                       "a node's state is the result of executing its log."};

constexpr const char* kLog =
    "Replicated log (section 2): the state machines process the commands that the consensus module "
    "received from clients, each as it was sent.";
constexpr const char* kState =
    "State machines (section 2, section 7): they are deterministic, so executing the log "
    "up to an index gives the state, or the snapshot, at this index.";

class DigestsRecomputed final : public Check {
 public:
  void on_operation(const evidence::Operation&) override { recompute_chain(); }

  void on_node(const evidence::NodeEvent& event) override {
    if (const auto* started = std::get_if<evidence::Started>(&event.detail)) {
      max_sessions_ = started->max_sessions;
      now_.state.limit_sessions(max_sessions_);
      settled_.state.limit_sessions(max_sessions_);
    } else if (const auto* changed = std::get_if<evidence::ConfigChanged>(&event.detail)) {
      configurations_.emplace(changed->log_index, replay::bytes_of(changed->configuration));
    } else if (const auto* recovered = std::get_if<evidence::Recovered>(&event.detail)) {
      compare_state(event, {recovered->snapshot.index, recovered->state_digest});
    } else if (const auto* taken = std::get_if<evidence::SnapshotTaken>(&event.detail)) {
      compare_state(event, {taken->last.index, taken->state_digest});
    } else if (const auto* restored = std::get_if<evidence::Restored>(&event.detail)) {
      compare_state(event, {restored->log_index, restored->state_digest});
    } else if (const auto* stopped = std::get_if<evidence::Stopped>(&event.detail)) {
      compare_state(event, {stopped->applied_index, stopped->state_digest});
    } else if (const auto* applied = std::get_if<evidence::Applied>(&event.detail)) {
      if (applied->state) compare_state(event, *applied->state);
      recompute_chain();
    }
  }

  // Executes the entries before the horizon once more, and compares the digests that were read when
  // the state had passed their index.
  void settle(const replay::Horizon& horizon) override {
    const raft::Index last = std::min(horizon.index.previous(), chain_.last_index());
    recompute_states(settled_, last);
    replay(settled_, last);
    if (now_.index < settled_.index) now_ = settled_;
    chain_.forget_before(settled_.index.next());
  }

  Conclusion conclude(const Ending& ending) override {
    ended_ = true;
    recompute_chain();
    if (!failed()) replay(now_, chain_.last_index());
    if (!failed() && !pending_.empty()) recompute_states(settled_, chain_.last_index());
    ledger().count(kWrongEntry, recomputed_);
    ledger().count(kWrongState, states_.size());
    if (recomputed_ == 0) return {};
    std::string unknown;
    if (!ending.whole) {
      unknown = "the evidence is incomplete";
    } else if (chain_.last_index() < run().committed().last_index()) {
      unknown = fmt::format("the command at index {} is not in the clients' history",
                            chain_.last_index().next().value);
    }
    return having_seen(fmt::format("{}, {}", evidence::count(recomputed_, "entry", "entries"),
                                   evidence::count(states_.size(), "state")),
                       unknown);
  }

 private:
  // An entry of the recomputed chain.
  struct Link {
    const replay::Request* request = nullptr;  // null: no command, or it is unknown which
    raft::Index since;
  };
  // A state, after the entry at `index`.
  struct Replayed {
    replay::ReplicatedState state;
    raft::Index index;
  };
  struct Logged {  // the digest that a node logged for its state
    std::uint64_t digest = 0;
    raft::NodeId node;
    evidence::Where where;
  };
  // Does the recomputed digest of an entry match the logged one?
  enum class Match : std::uint8_t {
    same,
    different,
    not_yet,  // it depends on lines that are still to come
    unknown,  // the evidence lacks the bytes of the entry
  };

  void compare_state(const evidence::NodeEvent& event, const evidence::StateDigest& state) {
    const Logged logged{state.digest, event.node, event.where};
    const auto known = states_.find(state.log_index);
    if (known != states_.end()) return compare(logged, state.log_index, known->second);
    if (state.log_index < settled_.index) return;  // the entries up to there are forgotten
    std::vector<Logged>& pending = pending_[state.log_index];
    for (const Logged& other : pending)
      if (other.digest == logged.digest) return;
    pending.push_back(logged);
    recompute_states(now_, chain_.last_index());
  }

  // Recomputes the chain up to the first entry that depends on lines still to come.
  void recompute_chain() {
    while (!failed() && chain_.last_index() < run().committed().last_index()) {
      const raft::Index index = chain_.last_index().next();
      // It has waited so long that the entry is forgotten: a line is missing.
      if (std::max(index.previous(), raft::Index{1}) < run().committed().first_index()) return;
      const replay::CommittedSequence::Entry& entry = run().committed().at(index);
      Link link;
      const Match match =
          entry.is_command() ? match_command(index, entry, link) : match_other(index, entry);
      if (match == Match::not_yet) break;
      if (match == Match::different) return differs(index, entry);
      if (match == Match::same) ++recomputed_;
      chain_.push_back(link);
    }
    recompute_states(now_, chain_.last_index());
  }

  bool has_digest_of(raft::Index index, const replay::CommittedSequence::Entry& entry,
                     replay::EntryKind kind, std::string_view bytes) const {
    const std::uint64_t before =
        index == raft::Index{1} ? 0 : run().committed().at(index.previous()).digest;
    return replay::chained(before, index, entry.term, kind, bytes) == entry.digest;
  }

  Match match_command(raft::Index index, const replay::CommittedSequence::Entry& entry,
                      Link& link) const {
    if (!entry.sent) return Match::unknown;
    const replay::Request& request = *entry.sent;
    if (!request.is_known()) return Match::not_yet;
    link = {&request, request.command.since};
    if (has_digest_of(index, entry, replay::EntryKind::command,
                      replay::bytes_of(request.command))) {
      return Match::same;
    }
    // The client repeats an attempt that was refused as expired, with a higher `since`. The entry
    // may be this later attempt.
    if (request.later_since) {
      replay::ClientCommand command = request.command;
      command.since = link.since = *request.later_since;
      if (has_digest_of(index, entry, replay::EntryKind::command, replay::bytes_of(command)))
        return Match::same;
    }
    link = {};
    if (!request.ended && !ended_) return Match::not_yet;
    const bool attempt_between = entry.effect == evidence::Effect::expired && request.later_since;
    return attempt_between || !request.ended ? Match::unknown : Match::different;
  }

  Match match_other(raft::Index index, const replay::CommittedSequence::Entry& entry) const {
    if (entry.kind == "noop") {
      return has_digest_of(index, entry, replay::EntryKind::noop, {}) ? Match::same
                                                                      : Match::different;
    }
    if (entry.kind != "configuration")
      return Match::unknown;  // the evidence doesn't define its bytes
    const auto [first, last] = configurations_.equal_range(index);
    for (auto bytes = first; bytes != last; ++bytes) {
      if (has_digest_of(index, entry, replay::EntryKind::configuration, bytes->second))
        return Match::same;
    }
    return ended_ ? Match::different : Match::not_yet;
  }

  void differs(raft::Index index, const replay::CommittedSequence::Entry& entry) {
    std::vector<evidence::Where> lines{entry.where};
    std::string detail = entry.kind;
    if (entry.is_command()) {
      detail = evidence::request_name(entry.client, entry.request);
      lines.push_back(entry.sent->invoked);
    }
    violated({kWrongEntry},
             fmt::format(
                 "{} {} applied {} at index {} with digest {}, but this is not the digest of {}.",
                 kLog, evidence::name_of_node(entry.node), detail, index.value,
                 node::digest_text(entry.digest),
                 entry.is_command() ? "the command that its client invoked"
                                    : "any entry of this kind that a node logged"),
             std::move(lines));
  }

  // Compares the logged states up to `last`, an index of the recomputed chain. The replayed state
  // stops at the last of them, because it can't go back if the next line has a digest for an
  // earlier index.
  void recompute_states(Replayed& replayed, raft::Index last) {
    for (auto pending = pending_.lower_bound(replayed.index);
         pending != pending_.end() && pending->first <= last; pending = pending_.erase(pending)) {
      const raft::Index index = pending->first;
      replay(replayed, index);
      const std::uint64_t digest = states_.emplace(index, replayed.state.digest()).first->second;
      for (const Logged& logged : pending->second)
        compare(logged, index, digest);
    }
  }

  void replay(Replayed& replayed, raft::Index last) {
    while (replayed.index < last) {
      ++replayed.index;
      const Link& link = chain_.at(replayed.index);
      if (link.request) execute(replayed, link);
    }
  }

  void execute(Replayed& replayed, const Link& link) {
    const raft::Index index = replayed.index;
    const replay::CommittedSequence::Entry& entry = run().committed().at(index);
    const evidence::Effect effect = replayed.state.apply(index, link.request->command, link.since);
    if (effect == entry.effect) return;
    violated({kWrongState},
             fmt::format("{} {} applied {} at index {} {}, but executing the log applies it {}.",
                         kState, evidence::name_of_node(entry.node),
                         evidence::request_name(entry.client, entry.request), index.value,
                         text_of(entry.effect), text_of(effect)),
             {entry.where, link.request->invoked});
  }

  static const char* text_of(evidence::Effect effect) {
    switch (effect) {
      case evidence::Effect::effective:
        return "with effect";
      case evidence::Effect::duplicate:
        return "as a duplicate";
      case evidence::Effect::stale:
        return "as stale";
      case evidence::Effect::expired:
        return "as expired";
    }
    return "";
  }

  void compare(const Logged& logged, raft::Index index, std::uint64_t digest) {
    if (logged.digest == digest) return;
    violated(
        {kWrongState},
        fmt::format("{} {} logged the digest {} for its state after entry {}, but executing the "
                    "clients' commands gives {}.",
                    kState, node::node_name(logged.node), node::digest_text(logged.digest),
                    index.value, node::digest_text(digest)),
        {logged.where});
  }

  std::multimap<raft::Index, std::string> configurations_;  // encoded, by log index
  std::map<raft::Index, std::vector<Logged>> pending_;      // logged, but not recomputed yet
  std::map<raft::Index, std::uint64_t> states_;             // recomputed digests
  replay::ByIndex<Link> chain_;
  Replayed now_;      // as far as the last digest that was compared
  Replayed settled_;  // the state before the entries that may still be needed
  std::uint64_t max_sessions_ = 0;
  std::uint64_t recomputed_ = 0;
  bool ended_ = false;
};

}  // namespace

std::unique_ptr<Check> digests_recomputed() {
  return std::make_unique<DigestsRecomputed>();
}

}  // namespace checks
