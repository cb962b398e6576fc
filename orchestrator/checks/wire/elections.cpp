// SPDX-License-Identifier: Apache-2.0
// One durable vote and one leader in each term. A pre-vote binds nobody.
//
//   n1 grants n2 its vote in term 3, and later n3              two_votes
//   n1 asks for votes in term 3, then grants n3 its vote       two_votes: it has voted for itself
//   the same, but it has heard n3 lead term 3                  pass: the vote decides nothing
//   n1 asks for votes in term 3, restarts, then grants n3      pass: see may_be_undone()
//   n1 gets a request and grants it, with nothing new on disk  the vote is not durable
//   n1 sends appends in term 3, and so does n2                 two_leaders
//   n1 sends appends before a majority's votes have reached it no_quorum
//   n1 votes in term 4, then gets and acks an entry of term 3  its term fell
//   n1 leads term 4, restarts, and asks for votes in term 4    its term fell
#include <fmt/format.h>

#include "orchestrator/checks/servers/named_leaders.h"
#include "orchestrator/checks/wire/wire_check.h"
#include "raft/assert.h"

namespace checks::from_wire {
namespace {

class Elections final : public WireCheck {
 public:
  Elections()
      : WireCheck({&kTwoLeaders, &kTwoVotes, &kNoVoteQuorum, &kVoteNotDurable, &kTermFell}) {}

  void on_node(const evidence::NodeEvent& event) override {
    named_.on_node(event);
    WireCheck::on_node(event);
  }

 private:
  static constexpr std::size_t kKeptTerms = 1000;
  struct Request : Arrival {
    std::optional<Cited> later_promise;  // by the time when it first arrived
  };
  struct Vote : Cited {
    raft::NodeId candidate;
    bool is_tentative = false;
  };
  // A reply to a candidate.
  struct Ballot : Cited {
    std::uint64_t term = 0;
    bool is_pre_vote = false;
    bool is_granted = false;
    bool is_repeated = false;

    std::string text() const {
      if (!is_granted) return "a denial";
      if (is_pre_vote) return "a pre-vote";
      return is_repeated ? "a second copy of a vote" : fmt::format("a vote in term {}", term);
    }
  };
  struct Offers {
    std::uint64_t highest_index = 0;  // that the server may rightly have
    // By their term and last index, the appends that have come after a promise in a later term.
    std::map<Position, std::pair<Cited, Cited>> outdated;
  };

  // The newest term that a server has led.
  struct Reign {
    std::uint64_t term = 0;
    Cited began;
    std::uint64_t last_pre_vote = 0;
    std::uint64_t last_campaign = 0;
    bool names_next_term = false;  // in a pre-vote; others name their present term
  };

  // A later process has written all its messages after it has read its disk.
  void judge_term_after_restart(const Step& step) {
    const node::WireMessage& message = step.message;
    Reign& reign = reigns_.of(step);
    const bool is_pre_vote = message.type == WireType::pre_vote;
    const bool asks = message.type == WireType::request_vote;
    if (is_pre_vote && message.term > reign.last_campaign) reign.last_pre_vote = message.term;
    if (asks) reign.last_campaign = std::max(reign.last_campaign, message.term);
    if (step.takes_office && message.term > reign.term) {
      reign.term = message.term;
      reign.began = Cited(step);
      reign.names_next_term = reign.last_pre_vote == message.term;
    }
    if (reign.term == 0 || reign.began.incarnation == step.event.incarnation || message.term == 0 ||
        !message.group.empty())
      return;
    const bool names_next_term = asks || (is_pre_vote && reign.names_next_term);
    const bool accepts = message.grants_vote() ||
                         (message.type == WireType::append_entries_reply && message.acknowledges());
    if (!names_next_term && !is_pre_vote && !accepts) return;
    ledger().count(kTermFell);
    if (message.term - (names_next_term ? 1 : 0) >= reign.term) return;
    broke(kTermFell, Cited(step),
          fmt::format("led term {} at {}, and restarted. At {} it {} term {}, so it has not stored "
                      "the term that it led, or does not send its current one",
                      reign.term, clock(reign.began.at), clock(step.event.at),
                      !accepts                ? "campaigned for"
                      : message.grants_vote() ? "voted in"
                                              : "accepted entries of the leader of",
                      message.term),
          {reign.began.where});
  }

  void on_step(const Step& step) override {
    const node::WireMessage& message = step.message;
    const bool asks = message.type == WireType::request_vote;
    if (step.wire.is_sent) judge_term_after_restart(step);
    if (message.replicates()) on_offer(step);
    if (message.replicates() && !step.wire.is_sent)
      heard_leaders_.of(step) = std::max(heard_leaders_.of(step), {message.term, step.wire.peer});
    if (step.wire.is_sent && message.acknowledges()) judge_term(step);
    if (!step.wire.is_sent) {
      note_ballot(step);
      if (!asks) return;
      auto& requests = requests_.of(step);
      const Cited* promise = promise_after(message.term, step);
      requests.try_emplace(
          {message.term, step.wire.peer},
          Request{Arrival(step), promise != nullptr ? std::optional(*promise) : std::nullopt});
      return keep_latest(requests, kKeptTerms);
    }
    if (asks || step.takes_office) on_vote(step, {Cited(step), step.event.node, asks});
    if (step.takes_office) on_leader(step);
    const bool may_grant = message.type == WireType::request_vote_reply && message.success != false;
    if (may_grant && (!message.success || message.term == 0)) {
      suspend(kTwoVotes, step.event.at, kFieldMissing);
      suspend(kVoteNotDurable, step.event.at, kFieldMissing);
    } else if (may_grant) {
      judge_granted_vote(step);
    }
  }

  void note_ballot(const Step& step) {
    const node::WireMessage& reply = step.message;
    if (reply.type != WireType::request_vote_reply && reply.type != WireType::pre_vote_reply)
      return;
    Ballot& last = ballots_.of(step)[step.wire.peer];
    const bool is_pre_vote = reply.type == WireType::pre_vote_reply;
    const bool is_repeated = last.is_granted && !last.is_pre_vote && last.term == reply.term;
    last = {Cited(step), reply.term, is_pre_vote, reply.success == true, is_repeated};
  }

  // The newest reply that a leader without a quorum may have taken for a vote of another node.
  std::string miscounted_ballot(const Step& step, Lines& lines) {
    const Ballot* newest = nullptr;
    raft::NodeId voter;
    for (const auto& [peer, ballot] : ballots_.of(step)) {
      const bool is_counted_rightly = step.leading->votes.contains(peer) && !ballot.is_repeated;
      if (is_counted_rightly || ballot.incarnation != step.event.incarnation) continue;
      if (newest == nullptr || ballot.at > newest->at)
        std::tie(newest, voter) = std::pair(&ballot, peer);
    }
    if (newest == nullptr) return {};
    lines.push_back(newest->where);
    return fmt::format(". At {} it had got {} from {}, which does not count", clock(newest->at),
                       newest->text(), node::node_name(voter));
  }

  void judge_granted_vote(const Step& step) {
    const node::WireMessage& message = step.message;
    RAFT_ASSERT(step.wire.is_sent && message.grants_vote());
    judged("vote");
    // Only the first reply makes the promise. A server may give it unasked, to the term's leader.
    const auto earlier = votes_.of(step).find(message.term);
    const bool is_repeated =
        earlier != votes_.of(step).end() && earlier->second.candidate == step.wire.peer;
    const bool is_for_leader = heard_leaders_.of(step) == std::pair(message.term, step.wire.peer);
    if (!is_for_leader || earlier == votes_.of(step).end())
      on_vote(step, {Cited(step), step.wire.peer});
    if (is_repeated) return;
    const auto& requests = requests_.of(step);
    const auto request = requests.find({message.term, step.wire.peer});
    if (request == requests.end()) return;
    const std::optional<Cited>& promise = request->second.later_promise;
    if (promise && request->second.incarnation == step.event.incarnation && message.group.empty()) {
      broke(kTermFell, Cited(step),
            fmt::format("voted for {} in term {}. That request had first arrived at {}, after its "
                        "vote or acknowledgement in a later term at {}",
                        node::node_name(step.wire.peer), message.term, clock(request->second.at),
                        clock(promise->at)),
            {request->second.where, promise->where});
    }
    const bool is_judged = judges_syncs(kVoteNotDurable, step);
    // No other candidate can win a term that has a leader.
    const bool decides_nothing = step.server.newest_leader_term >= message.term;
    if (!is_judged || decides_nothing) return;
    const bool is_durable = request->second.is_durable_by(step);
    ledger().note_chance(kVoteNotDurable, /*is_broken=*/!is_durable);
    if (!is_durable) {
      broke_before_sync(
          kVoteNotDurable, step,
          fmt::format("voted for {} in term {}", node::node_name(step.wire.peer), message.term),
          request->second);
    }
  }

  // A candidate may ask for votes while it stores its own. Until it has counted that, a crash or a
  // disk error may undo it.
  bool may_be_undone(const Vote& vote, const Step& step) const {
    return vote.is_tentative &&
           (vote.incarnation != step.event.incarnation ||
            run().disks().reason_to_stop(vote.node, node::DiskExcuse::error,
                                         step.event.at + replay::Incidents::kLogDelay));
  }

  // The message by which the server has bound itself to a later term than this one, if any.
  const Cited* promise_after(std::uint64_t term, const Step& step) {
    const auto& votes = votes_.of(step);
    if (!votes.empty() && votes.rbegin()->first > term &&
        !may_be_undone(votes.rbegin()->second, step))
      return &votes.rbegin()->second;
    // Some servers store a new term only with a vote or an entry.
    const auto& [acknowledged_term, acknowledgement] = acknowledgements_.of(step);
    const bool binds =
        acknowledged_term > term && acknowledgement.incarnation == step.event.incarnation;
    return binds ? &acknowledgement : nullptr;
  }

  void on_offer(const Step& step) {
    const node::WireMessage& message = step.message;
    const std::uint64_t last =
        message.log_index ? *message.log_index + message.entries.size() : UINT64_MAX;
    if (message.type == WireType::heartbeat) return;
    Offers& offers = offers_.of(step);
    const Cited* promise = promise_after(message.term, step);
    if (step.wire.is_sent || promise == nullptr) {
      offers.highest_index = std::max(offers.highest_index, last);
    } else if (last > offers.highest_index) {
      const bool is_judged =
          judges(kTermFell, step.event.at, step.server.is_blind ? kUndecoded : "");
      if (!is_judged) return;
      offers.outdated.try_emplace({message.term, last}, Cited(step), *promise);
      keep_latest(offers.outdated, kKeptTerms);
    }
  }

  void judge_term(const Step& step) {
    auto& newest = acknowledgements_.of(step);
    if (step.message.group.empty() && step.message.term > newest.first)
      newest = {step.message.term, Cited(step)};
    const Offers& offers = offers_.of(step);
    const auto found = offers.outdated.find({step.message.term, *step.message.log_index});
    if (found == offers.outdated.end() || found->first.index <= offers.highest_index) return;
    const auto& [append, vote] = found->second;
    if (append.incarnation != step.event.incarnation) return;
    broke(kTermFell, Cited(step),
          fmt::format("acknowledged entry {} in term {}. That had first arrived at {}, after its "
                      "vote or acknowledgement in a later term at {}",
                      found->first.index, step.message.term, clock(append.at), clock(vote.at)),
          {append.where, vote.where});
  }

  void on_vote(const Step& step, const Vote& vote) {
    ledger().count(kTwoVotes);
    auto& votes = votes_.of(step);
    Vote& first = votes.try_emplace(step.message.term, vote).first->second;
    const bool are_both_binding = !may_be_undone(first, step) && !may_be_undone(vote, step);
    if (first.candidate != vote.candidate && are_both_binding) {
      broke(kTwoVotes, vote,
            fmt::format("voted for {} in term {} at {}, and{} for {} at {}",
                        node::node_name(first.candidate), step.message.term, clock(first.at),
                        first.incarnation == vote.incarnation ? "" : ", after a restart,",
                        node::node_name(vote.candidate), clock(vote.at)),
            {first.where});
    }
    if (first.is_tentative) first = vote;
    keep_latest(votes, kKeptTerms);
  }

  void on_leader(const Step& step) {
    RAFT_ASSERT(step.leading != nullptr);
    const std::uint64_t term = step.message.term;
    judged("leader");
    ledger().count(kTwoLeaders);
    auto& leaders = leaders_.of(step);
    const Cited other = leaders.try_emplace(term, step).first->second;
    keep_latest(leaders, kKeptTerms);
    if (other.node != step.event.node) {
      contradicted(kTwoLeaders, Cited(step),
                   fmt::format("led term {} at {}, as {} did at {}", term, clock(step.event.at),
                               node::node_name(other.node), clock(other.at)),
                   other);
    }
    const bool shows_votes = step.cluster.has_votes || run().wire().is_built_in();
    const Share share = shows_votes ? share_of(step.leading->votes, step) : Share::unknown;
    const bool is_judged = judges_quorum(kNoVoteQuorum, step, share);
    if (is_judged && share < Share::majority) {
      Lines lines;
      const std::string miscounted = miscounted_ballot(step, lines);
      broke_without_quorum(
          kNoVoteQuorum, step, step.leading->votes,
          fmt::format("led term {} at {} with the votes of", term, clock(step.event.at)), lines,
          miscounted);
    }
  }

  Conclusion conclude(const Ending& ending) override {
    const Findings of_wire = WireCheck::conclude(ending);
    Findings all = named_.findings(run().incidents());
    if (of_wire.applies) all.saw = of_wire.saw + (all.applies ? "; " + all.saw : "");
    if (all.unknown.empty()) all.unknown = of_wire.unknown;
    all.applies = all.applies || of_wire.applies;
    return all;
  }

  from_servers::NamedLeaders named_;
  Known<kWhileRemembered, std::pair<std::uint64_t, Cited>> acknowledgements_;  // the newest term
  Known<kWhileRemembered, Reign> reigns_;
  Known<kOfServer, Offers> offers_;
  Known<kOfServer, std::pair<std::uint64_t, raft::NodeId>> heard_leaders_;  // the newest, by term
  Known<kOfServer, std::map<raft::NodeId, Ballot>> ballots_;  // the last one of each peer
  Known<kOfServer, std::map<std::pair<std::uint64_t, raft::NodeId>, Request>> requests_;
  Known<kWhileRemembered, std::map<std::uint64_t, Vote>> votes_;  // by term
  Known<kOfCluster, std::map<std::uint64_t, Cited>> leaders_;
};

}  // namespace

std::unique_ptr<Check> election_safety() {
  return std::make_unique<Elections>();
}

}  // namespace checks::from_wire
