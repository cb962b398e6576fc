// SPDX-License-Identifier: Apache-2.0
// When a leader may commit, and what it must have committed before it changes the members.
//
// A leader commits an entry of its own term once a majority has acknowledged it, and earlier
// entries only with such a one (section 5.4.2). Of five voters, n1 leads term 4 from entry 8:
//
//   acks that have reached n1   it announces commit index
//   n2: 8, n3: 8                8, or 7   pass
//   n2: 8                       8         no_quorum
//   n2: 8, n3: 7                7         old_term, unless an earlier leader has committed 7
//
// It sends a membership change only when the previous one is committed, and an entry of its own
// term too (dissertation, 4.1). Changes in entries 9 and 10, with commit index 8, are too_early.
#include <fmt/format.h>

#include "orchestrator/checks/wire/quorum_answers.h"
#include "raft/assert.h"

namespace checks::from_wire {
namespace {

constexpr std::string_view kInferredCommit =
    "a former follower may have inferred a commit, and no message shows whether its leader's copy "
    "was durable";

// What a leader may have counted by mistake: a match index from a term that it led before.
std::string acks_of_earlier_terms(std::uint64_t index, const Step& step) {
  const NodeSet holders = holders_of(index, step);
  std::map<raft::NodeId, std::string> sentences;
  for (const auto& [term, reign] : step.server.candidacies) {
    for (const auto& [node, follower] : reign.followers) {
      if (term >= step.message.term || follower.match_index < index || holders.contains(node))
        continue;
      sentences[node] = fmt::format(
          ". {} had acknowledged index {} only in term {}, and a match index does not outlast a "
          "term",
          node::node_name(node), follower.match_index, term);
    }
  }
  return sentences.empty() ? "" : sentences.begin()->second;
}

class Commits final : public QuorumAnswers {
 public:
  Commits() : QuorumAnswers({&kNoCommitQuorum, &kOldTermCommit, &kEarlyReply, &kUncommittedRead}) {}

 private:
  // A removal that has taken effect when its leader appended it.
  struct Removal : Cited {
    Position position;
    raft::NodeId removed;
    replay::wire::Configurations before;
  };

  // No other change can follow before it is committed, so its quorum is one of the other voters.
  void judge_removal(const Step& step) {
    Removal& last = removals_.of(step);
    const std::uint64_t index = last.position.index;
    const bool commits_it = last.position.term == step.message.term && step.commit_before < index &&
                            index <= step.leading->commit_index;
    if (commits_it && share_with(index, step) != Share::unknown) {
      const NodeSet holders = holders_of(index, step);
      const auto is_quorum = [&](NodeSet voters) {
        voters.erase(last.removed);
        return replay::wire::share_of(holders, {voters}) >= Share::majority;
      };
      if (std::ranges::none_of(last.before, is_quorum)) {
        broke(kNoCommitQuorum, Cited(step),
              fmt::format("announced the commit of entry {} at {}, when it knew of copies on only "
                          "{}. That entry removes {}, which no longer counts",
                          index, clock(step.event.at), names_of(holders),
                          node::node_name(last.removed)),
              {last.where});
      }
    }
    replay::wire::for_each_entry(step.message, [&](Position at, const node::WireEntry& entry) {
      const raft::NodeId removed = step.cluster.membership.node_of(entry);
      if (entry.at_once && entry.change == node::WireChange::remove && at > last.position &&
          removed != raft::NodeId{})
        last = {Cited(step), at, removed, run().wire().configurations(step)};
    });
  }

  // Section 7: a snapshot covers only committed entries.
  void judge_snapshot(const Step& step) {
    const Candidacy& leader = *step.leading;
    const Position last = replay::wire::position_in(step.message).value_or(Position{});
    const bool is_own = last.term == step.message.term && last.index > leader.commit_index;
    if (!is_own || !step.message.group.empty() ||
        step.cluster.membership.has_changed_since_formed() ||
        share_with(last.index, step) != Share::minority)
      return;
    broke_without_quorum(
        kNoCommitQuorum, step, holders_of(last.index, step),
        fmt::format("sent a snapshot up to {} at {}, when it knew of copies of that entry on",
                    entry_text(last), clock(step.event.at)));
  }

  // Of three voters, a follower and its leader are a quorum. If that leader syncs before it sends,
  // the follower knows that an entry of that term is committed, and may say so when it leads. No
  // message shows whether the leader does.
  void note_commit_by_pair(const Step& step) {
    const Position held = step.server.shown.last;
    if (!step.wire.is_sent || !step.message.acknowledges() || held.term != step.message.term)
      return;
    const NodeSet pair{step.event.node, step.wire.peer};
    if (run().wire().hides_changes(step) ||
        replay::wire::share_of(pair, {run().wire().first_voters()}) == Share::majority)
      committed_by_pair_.of(step) = std::max(committed_by_pair_.of(step), held.index);
  }

  // A leader may announce less than it has committed, so an index of an earlier term is right if an
  // entry of its own term has a quorum.
  void on_step(const Step& step) override {
    if (step.leading == nullptr) return note_commit_by_pair(step);
    judge_removal(step);
    if (step.message.type == WireType::install_snapshot) judge_snapshot(step);
    if (step.message.type == WireType::append_entries && !step.message.commit_index) {
      suspend(kNoCommitQuorum, step.event.at, kFieldMissing);
      suspend(kOldTermCommit, step.event.at, kFieldMissing);
    }
    if (step.leading->commit_index == step.commit_before) return;
    const Candidacy& leader = *step.leading;
    const std::uint64_t index = leader.commit_index;
    const std::uint64_t term = step.message.term;
    const bool is_own = leader.log.last_up_to(index).term == term;
    const bool was_committed_before =
        index <= std::max(leader.may_inherit, step.cluster.founding_index);
    // After a loss of committed entries, new ones take their indexes.
    if (was_committed_before && (!is_own || run().wire().may_have_forgotten(step.event.at))) return;
    const std::uint64_t needed =
        is_own || !leader.last_entry ? index : leader.last_entry->index + 1;
    const Share share = share_with(needed, step);
    judges_quorum(kOldTermCommit, step, share);
    const bool is_judged = judges_quorum(kNoCommitQuorum, step, share);
    if (!is_judged) return;
    judged("commit");
    if (share == Share::majority) return;
    RAFT_ASSERT(share != Share::unknown);
    // Section 5.4.2: an entry that every server has is committed, whatever its term.
    const auto is_on_all = [holders = holders_of(index, step)](const NodeSet& voters) {
      return std::ranges::includes(holders, voters);
    };
    if (std::ranges::any_of(run().wire().configurations(step), is_on_all)) return;
    const bool may_be_inferred = !is_own && index <= committed_by_pair_.of(step);
    if (may_be_inferred) {
      suspend(kNoCommitQuorum, step.event.at, kInferredCommit);
      return suspend(kOldTermCommit, step.event.at, kInferredCommit);
    }
    // A voter may have told it. A group's place may be reused, so it is asked at once.
    const auto was_committed_by_another = [cluster = &step.cluster, term, index] {
      return cluster->may_be_committed_before(term, index);
    };
    if (!is_own && was_committed_by_another()) return;
    const IsCleared is_cleared =
        !is_own && step.message.group.empty() ? IsCleared(was_committed_by_another) : IsCleared();
    Lines replies;
    for (const auto& [node, follower] : leader.followers)
      replies.push_back(follower.acknowledged);
    const bool commits_old_log =
        step.event.incarnation > 1 && leader.last_entry && leader.last_entry->index == index;
    const std::string deed = fmt::format(
        "announced the commit of entry {}{} in term {} at {}", index,
        commits_old_log ? ", the end of the log that it had when it won after a restart," : "",
        term, clock(step.event.at));
    if (share_with(index, step) < Share::majority)
      return broke_without_quorum(kNoCommitQuorum, step, holders_of(index, step),
                                  deed + ", when it knew of copies on", replies,
                                  acks_of_earlier_terms(index, step), is_cleared);
    broke_without_quorum(
        kOldTermCommit, step, holders_of(needed, step),
        fmt::format("{}. Its own term begins with entry {}, of which it knew copies on", deed,
                    needed),
        replies, {}, is_cleared);
  }

  Conclusion conclude(const Ending& ending) override {
    judge_answers();
    return WireCheck::conclude(ending);
  }

  Known<kOfServer, Removal> removals_;
  Known<kOfServer, std::uint64_t> committed_by_pair_;
};

class OneChangeAtATime final : public WireCheck {
 public:
  OneChangeAtATime() : WireCheck({&kTooEarly}) {}

 private:
  // A young group may add its founders as it discovers them, and has counted them from the start.
  bool is_founding(const node::WireEntry& entry, const Step& step) const {
    if (step.message.group.empty() || entry.change == node::WireChange::remove) return false;
    const replay::wire::Configurations voters = run().wire().configurations(step);
    return run().wire().is_forming(step.event.at) || voters.size() == 1 || voters.contains({});
  }

  // A rival may have an uncommitted change from an earlier term, and a quorum that is disjoint from
  // the new one. Only a commit in the leader's own term rules that out. A server that uses a
  // configuration only once it is committed has no such problem.
  void judge_own_term(Position at, const node::WireEntry& entry, const Step& step) {
    const bool takes_effect_at_once = entry.change == node::WireChange::set || entry.at_once;
    // Some leaders begin their term with a copy of the configuration.
    const bool changes_voters = run().wire().configurations(step).size() > 1;
    if (!takes_effect_at_once || !changes_voters || !step.leading->last_entry) return;
    const std::uint64_t first_own = step.leading->last_entry->index + 1;
    // A leader may announce less than it has committed.
    if (step.leading->commit_index >= first_own || share_with(first_own, step) >= Share::majority)
      return;
    broke(kTooEarly, Cited(step),
          fmt::format(
              "sent the change in entry {} at {}, although its term begins with entry {}, of "
              "which it knew copies only on {}",
              at.index, clock(step.event.at), first_own, names_of(holders_of(first_own, step))));
  }

  void on_step(const Step& step) override {
    if (step.leading == nullptr) return;
    replay::wire::for_each_entry(step.message, [&](Position at, const node::WireEntry& entry) {
      if (entry.change == node::WireChange::none || at.term != step.message.term) return;
      const bool is_retransmit = !seen_.of(step).insert(at).second;
      if (is_retransmit) return;
      if (is_founding(entry, step)) {
        if (!run().wire().is_forming(step.event.at))
          suspend(kTooEarly, step.event.at, "an added node may have been a founder of its group");
        return;
      }
      const bool is_judged =
          judges(kTooEarly, step.event.at, step.message.commit_index ? "" : kFieldMissing);
      if (!is_judged) return;
      judged("membership change");
      judge_own_term(at, entry, step);
      const auto previous = step.cluster.membership.change_before(at.index, step.leading->log);
      const std::uint64_t committed =
          std::max(step.leading->commit_index, step.leading->may_inherit);
      const bool overlaps_previous = previous && previous->index > committed;
      if (!overlaps_previous) return;
      broke(
          kTooEarly, Cited(step),
          fmt::format("sent the change in entry {} at {} with the commit index {}, although entry "
                      "{} is a change too",
                      at.index, clock(step.event.at), step.leading->commit_index, previous->index));
    });
  }

  Known<kOfCluster, std::set<Position>> seen_;
};

}  // namespace

std::unique_ptr<Check> commit_safety() {
  return std::make_unique<Commits>();
}

std::unique_ptr<Check> configuration_changes() {
  return std::make_unique<OneChangeAtATime>();
}

}  // namespace checks::from_wire
