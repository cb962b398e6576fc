// SPDX-License-Identifier: Apache-2.0
// "Election Safety: at most one leader can be elected in a given term" (Figure 3, section 5.2). The
// check also judges the rules that ensure this:
//   - A server votes for at most one candidate in a term, even if it crashes and restarts.
//   - A leader has the votes of a quorum of the configuration that it uses. Each of these servers
//   did
//     vote for it, and its vote was durable before the leader counted it.
//   - The term of a server never decreases.
// Pre-votes (dissertation, 9.6) are not votes.
#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "orchestrator/checks/checks.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/replay/deferred_until.h"

namespace checks {
namespace {

constexpr const char* kOneLeader =
    "Election Safety (Figure 3, section 5.2): at most one leader can be elected in a given term.";
constexpr const char* kOneVote =
    "One vote (section 5.2): each server votes for at most one candidate in a given term.";
constexpr const char* kMajority =
    "Majority (section 5.2, section 6): a candidate wins if it receives votes from a majority of "
    "the servers, of the old and of the new ones while the configuration is joint.";
constexpr const char* kDurableVote =
    "Persistent state (Figure 2): currentTerm and votedFor are updated on stable storage before "
    "responding to RPCs.";
constexpr const char* kTerms =
    "Terms (section 5.1, Figure 2): currentTerm increases monotonically.";

class ElectionSafety final : public Check {
 public:
  void on_node(const evidence::NodeEvent& event) override {
    counted_.on_node(event, [this](const Counted& vote) { check_vote(vote); });
    Server& server = servers_[event.node];
    std::visit([&](const auto& detail) { on_event(server, event, detail); }, event.detail);
    const replay::NodeHardState& hard_state = run().node(event.node).hard_state;
    if (!hard_state.problem()) return;
    violated(
        {kVoteNotDurable},
        fmt::format("{} {} {}.", kDurableVote, node::node_name(event.node), *hard_state.problem()),
        {event.where, hard_state.durable_before()});
  }

  Conclusion conclude(const Ending& ending) override {
    if (ending.whole) counted_.answer_all([this](const Counted& vote) { check_vote(vote); });
    ledger().count({&kTwoLeaders, &kNoVoteQuorum}, leaders_.size());
    ledger().count({&kTwoVotes, &kVoteNotDurable}, votes_.size());
    ledger().count(kTermFell, terms_seen());
    if (leaders_.empty() && votes_.empty()) return {};
    return having_seen(
        fmt::format("{} in {}, {}", evidence::count(leaders_.size(), "leader"),
                    evidence::count(terms_seen(), "term"), evidence::count(votes_.size(), "vote")),
        unknown_);
  }

 private:
  struct Server {
    raft::Term term;  // the latest one that this incarnation logged
    evidence::Where term_at;
    std::vector<raft::Term> unsynced;  // terms of votes that are not known to be durable
  };
  struct Leader {
    raft::NodeId node;
    std::uint32_t incarnation = 0;
    raft::Time at{};
    evidence::Where where;
  };
  struct Vote {
    raft::NodeId candidate;
    std::uint32_t incarnation = 0;
    evidence::Where where;
    raft::Time durable =
        raft::Time::max();  // since when; a crash may undo a vote that is not durable
  };
  struct Counted {  // a vote that the leader of `term` counted
    raft::Term term;
    raft::NodeId voter;
  };

  void on_event(Server& server, const evidence::NodeEvent& event,
                const evidence::Started& started) {
    server = {.term = {}, .term_at = event.where, .unsynced = {}};
    if (started.wiped) new_disks_[event.node] = event.incarnation;
  }
  void on_event(Server& server, const evidence::NodeEvent& event,
                const evidence::Recovered& recovered) {
    check_term(server, event);
    voted(event, recovered.voted_for, true);
  }
  // One sync may cover several writes, and the line shows the state of the last one. Example: n2
  // votes for n3 in term 8 and enters term 9; when term 9 is durable, so is the vote. But term 8
  // may become durable before the vote, which then still waits.
  void on_event(Server& server, const evidence::NodeEvent& event,
                const evidence::Persisted& persisted) {
    voted(event, persisted.voted_for, true);
    const bool has_vote = persisted.voted_for != raft::NodeId{};
    std::erase_if(server.unsynced, [&](raft::Term term) {
      if (term >= event.term) return term == event.term && has_vote;
      raft::Time& durable = votes_.at({term, event.node}).durable;
      durable = std::min(durable, event.at);
      return true;
    });
  }
  void on_event(Server& server, const evidence::NodeEvent& event,
                const evidence::VoteGranted& granted) {
    check_term(server, event);
    if (granted.pre_vote) return;
    voted(event, granted.candidate, false);
    server.unsynced.push_back(event.term);
  }
  void on_event(Server& server, const evidence::NodeEvent& event,
                const evidence::RoleChanged& changed) {
    check_term(server, event);
    if (event.role == raft::Role::leader) elected(event, changed);
  }
  template <class Other>
  void on_event(Server& server, const evidence::NodeEvent& event, const Other&) {
    check_term(server, event);
  }

  void check_term(Server& server, const evidence::NodeEvent& event) {
    if (event.term < server.term) {
      violated({kTermFell},
               fmt::format("{} {} went from term {} back to term {}.", kTerms,
                           node::node_name(event.node), server.term.value, event.term.value),
               {event.where, server.term_at});
    }
    if (event.term != server.term) server.term_at = event.where;
    server.term = event.term;
  }

  void elected(const evidence::NodeEvent& event, const evidence::RoleChanged& changed) {
    const auto [place, first] = leaders_.try_emplace(
        event.term, Leader{event.node, event.incarnation, event.at, event.where});
    // A foreign kind need not name its voters, and its only voter may keep its term for ever.
    const bool unexplained = changed.votes.empty() && !run().offers(evidence::offer::kCauses);
    if (unexplained && place->second.node == event.node) return;
    if (!first) {
      const Leader& other = place->second;
      violated({kTwoLeaders},
               fmt::format("{} In term {} both {} (incarnation {}) and {} (incarnation {}) became "
                           "leader.",
                           kOneLeader, event.term.value, node::node_name(other.node),
                           other.incarnation, node::node_name(event.node), event.incarnation),
               {event.where, other.where});
    }
    for (const raft::NodeId voter : changed.votes) {
      counted_.ask(event.where, voter, event.at, {event.term, voter},
                   [this](const Counted& vote) { check_vote(vote); });
    }
    const replay::Placed* used = run().node(event.node).configuration.in_log().latest();
    if (!used) {
      unknown_ =
          fmt::format("no line shows which configuration {} used when it became leader of term {}",
                      node::node_name(event.node), event.term.value);
    }
    if (!used || evidence::is_quorum(used->configuration, changed.votes)) return;
    violated(
        {kNoVoteQuorum},
        fmt::format("{} {} became leader of term {} by the votes of {}, which are no quorum of "
                    "{}.",
                    kMajority, node::node_name(event.node), event.term.value,
                    changed.votes.empty() ? "nobody" : evidence::names_of_nodes(changed.votes),
                    text_of(used->configuration)),
        {event.where, used->where});
  }

  void voted(const evidence::NodeEvent& event, raft::NodeId candidate, bool durable) {
    if (candidate == raft::NodeId{}) return;
    const Vote vote{candidate, event.incarnation, event.where,
                    durable ? event.at : raft::Time::max()};
    const Vote* earlier = &standing(votes_.try_emplace({event.term, event.node}, vote), vote);
    // With a new disk it is a new server. Its first vote does harm only if a leader counts it.
    if (const std::uint32_t disk = new_disks_[event.node]; earlier->incarnation < disk)
      earlier = &standing(later_votes_.try_emplace({event.term, event.node, disk}, vote), vote);
    if (earlier->candidate == candidate) return;
    violated({kTwoVotes},
             fmt::format("{} In term {}, {} voted for {} (incarnation {}) and for {} "
                         "(incarnation {}).",
                         kOneVote, event.term.value, node::node_name(event.node),
                         evidence::name_of_node(earlier->candidate), earlier->incarnation,
                         evidence::name_of_node(candidate), event.incarnation),
             {event.where, earlier->where});
  }

  // The vote that binds the server in a term, once it has cast `vote` too.
  static const Vote& standing(const auto& recorded, const Vote& vote) {
    Vote& earlier = recorded.first->second;
    if (earlier.candidate == vote.candidate) {
      earlier.durable = std::min(earlier.durable, vote.durable);
    } else if (earlier.durable == raft::Time::max() && earlier.incarnation < vote.incarnation) {
      earlier = vote;
    }
    return earlier;
  }

  // The voter did vote for the leader, and its vote was durable when the leader counted it. A voter
  // logs both before it sends the vote.
  void check_vote(const Counted& counted) {
    const Leader& leader = leaders_.at(counted.term);
    const auto vote = votes_.find({counted.term, counted.voter});
    const bool granted = vote != votes_.end() && vote->second.candidate == leader.node;
    if (granted && vote->second.durable <= leader.at) return;
    if (came_from_a_new_disk(counted, leader)) return;
    std::vector<evidence::Where> lines{leader.where};
    if (vote != votes_.end()) lines.push_back(vote->second.where);
    const std::string instead =
        granted ? "had not made its vote durable yet"
                : fmt::format("voted for {}", vote == votes_.end()
                                                  ? "nobody"
                                                  : evidence::name_of_node(vote->second.candidate));
    violated({granted ? kVoteNotDurable : kNoVoteQuorum},
             fmt::format("{} {} became leader of term {} counting a vote of {}, which {}.",
                         granted ? kDurableVote : kMajority, node::node_name(leader.node),
                         counted.term.value, node::node_name(counted.voter), instead),
             std::move(lines), {{counted.voter, leader.at}});
  }

  bool came_from_a_new_disk(const Counted& counted, const Leader& leader) const {
    return std::ranges::any_of(later_votes_, [&](const auto& later) {
      const auto& [term, voter, disk] = later.first;
      return term == counted.term && voter == counted.voter &&
             later.second.candidate == leader.node && later.second.durable <= leader.at;
    });
  }

  std::size_t terms_seen() const {
    std::size_t terms = 0;
    raft::Term last;
    for (const auto& [key, vote] : votes_) {
      if (key.first != last) ++terms;
      last = key.first;
    }
    return std::max(terms, leaders_.size());
  }

  replay::ByNode<Server> servers_;
  std::map<raft::Term, Leader> leaders_;
  std::map<std::pair<raft::Term, raft::NodeId>, Vote> votes_;
  replay::DeferredUntil<Counted> counted_;
  // Of servers that had voted in the term before they got a new disk, by its first incarnation.
  std::map<std::tuple<raft::Term, raft::NodeId, std::uint32_t>, Vote> later_votes_;
  std::map<raft::NodeId, std::uint32_t> new_disks_;  // the first incarnation after the last wipe
  std::string unknown_;
};

}  // namespace

std::unique_ptr<Check> election_safety() {
  return std::make_unique<ElectionSafety>();
}

}  // namespace checks
