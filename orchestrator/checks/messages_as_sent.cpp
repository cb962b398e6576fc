// SPDX-License-Identifier: Apache-2.0
// Every received message agrees with the sender's own log. For example, if n2 handles an
// AppendEntries of term 5 from n1, then n1's log must say that n1 led term 5 and had committed at
// least up to leaderCommit. This finds a node that sends wrong messages even if they do no damage.
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "orchestrator/checks/checks.h"
#include "orchestrator/evidence/cause.h"
#include "orchestrator/evidence/describe.h"

namespace checks {
namespace {

const Rule kNotLeader{"messages_as_sent.not_leader", Rule::safety, "Figure 2",
                      "only the leader of a term sends a leader's requests in it."};
const Rule kFalseCommit{"messages_as_sent.false_commit", Rule::safety, "Figure 2",
                        "a leader sends only a commit index that it has."};
const Rule kFalseCandidate{"messages_as_sent.false_candidate", Rule::safety, "Figure 2",
                           "a vote request has the true log and role of its sender."};

constexpr const char* kLeaderRule =
    "AppendEntries RPC and InstallSnapshot RPC (Figures 2 and 13): invoked by the leader of the "
    "term.";
constexpr const char* kCandidate =
    "RequestVote RPC (Figure 2): invoked by candidates to gather votes; lastLogIndex and "
    "lastLogTerm are the index and the term of the candidate's last log entry.";
constexpr const char* kCommit =
    "AppendEntries RPC (Figure 2): leaderCommit is the leader's "
    "commitIndex.";

struct InTerm {
  raft::NodeId node;
  raft::Term term;
  friend auto operator<=>(const InTerm&, const InTerm&) = default;
};
struct LastEntry {
  raft::Index index;
  raft::Term term;
  friend auto operator<=>(const LastEntry&, const LastEntry&) = default;
};

class MessagesAsSent final : public Check {
 public:
  void on_node(const evidence::NodeEvent& event) override {
    remember(event);
    const auto* cause = std::get_if<evidence::MessageCause>(&event.cause);
    if (cause == nullptr) return;
    ++messages_;
    const Received received{event.node, event.where, event.at, cause->incarnation, cause->number};
    if (const auto* append = std::get_if<evidence::AppendEntries>(&cause->message)) {
      from_leader({cause->src, append->term}, append->leader_commit, received);
    } else if (const auto* snapshot = std::get_if<evidence::InstallSnapshot>(&cause->message)) {
      from_leader({cause->src, snapshot->term}, snapshot->last_included_index, received);
    } else if (const auto* now = std::get_if<evidence::TimeoutNow>(&cause->message)) {
      from_leader({cause->src, now->term}, {}, received);
    } else if (const auto* vote = std::get_if<evidence::RequestVote>(&cause->message)) {
      // A pre-candidate asks for the term after its own.
      const raft::Term own_term = vote->pre_vote ? raft::Term{vote->term.value - 1} : vote->term;
      vote_requests_.try_emplace(
          {{cause->src, own_term}, vote->pre_vote, {vote->last_log_index, vote->last_log_term}},
          received);
    }
  }

  Conclusion conclude(const Ending& ending) override {
    if (ending.whole) {
      judge_leaders();
      judge_candidates();
    }
    Conclusion conclusion;
    // A node alone, or a voter that appends nothing for its learners, sends nothing that another
    // node would log.
    conclusion.applies = messages_ > 0 || cooperated_ || !ending.whole;
    ledger().count({&kNotLeader, &kFalseCommit, &kFalseCandidate}, messages_);
    if (messages_ > 0) conclusion.saw = evidence::count(messages_, "received message");
    if (!ending.whole)
      conclusion.unknown = "the evidence is incomplete: lines of a sender may be missing";
    return conclusion;
  }

 private:
  struct Received {
    raft::NodeId by;
    evidence::Where where;
    raft::Time at{};
    std::uint32_t incarnation = 0;  // of the sender
    std::uint64_t number = 0;
  };
  // All messages that a node sent as the leader of one term.
  struct FromLeader {
    Received first;
    raft::Index commit;  // the highest commit index in them
    Received highest;    // the message that had it
  };
  struct Candidacy {
    InTerm candidate;
    bool pre_vote = false;
    LastEntry last;
    friend auto operator<=>(const Candidacy&, const Candidacy&) = default;
  };

  void remember(const evidence::NodeEvent& event) {
    if (const auto* changed = std::get_if<evidence::RoleChanged>(&event.detail)) {
      const InTerm now{event.node, event.term};
      if (event.role == raft::Role::leader) leaders_.insert(now);
      cooperated_ = cooperated_ || changed->votes.size() > 1;
      const bool pre_vote = event.role == raft::Role::pre_candidate;
      if (pre_vote || event.role == raft::Role::candidate) {
        candidacies_.insert({now, pre_vote, {changed->log_index, changed->log_term}});
      }
    } else if (std::holds_alternative<evidence::EntriesAppended>(event.detail)) {
      cooperated_ = cooperated_ || event.role != raft::Role::leader;
    } else if (const auto* advanced = std::get_if<evidence::CommitAdvanced>(&event.detail)) {
      committed(event, advanced->commit_index);
    } else if (const auto* recovered = std::get_if<evidence::Recovered>(&event.detail)) {
      committed(event, recovered->snapshot.index);
    } else if (const auto* installed = std::get_if<evidence::SnapshotInstalled>(&event.detail)) {
      committed(event, installed->last.index);
    }
  }

  void committed(const evidence::NodeEvent& event, raft::Index index) {
    raft::Index& highest = committed_[{event.node, event.term}];
    highest = std::max(highest, index);
  }

  void from_leader(const InTerm& leader, raft::Index commit, const Received& received) {
    const auto [at, is_new] =
        from_leaders_.try_emplace(leader, FromLeader{received, commit, received});
    if (is_new || commit <= at->second.commit) return;
    at->second.commit = commit;
    at->second.highest = received;
  }

  // The highest commit index that the node had up to the end of this term.
  raft::Index commit_index_by(const InTerm& leader) const {
    raft::Index highest;
    for (auto at = committed_.lower_bound({leader.node, raft::Term{}});
         at != committed_.end() && at->first <= leader; ++at)
      highest = std::max(highest, at->second);
    return highest;
  }

  static std::string text_of(const Received& received, const std::string& sender) {
    return fmt::format("message {}.{}.{}", sender, received.incarnation, received.number);
  }

  void judge_leaders() {
    for (const auto& [leader, sent] : from_leaders_) {
      const std::string name = evidence::name_of_node(leader.node);
      if (!leaders_.contains(leader)) {
        violated(
            {kNotLeader},
            fmt::format("{} {} sent {} a leader's request of term {} ({}), but {} did not lead "
                        "this term.",
                        kLeaderRule, name, node::node_name(sent.first.by), leader.term.value,
                        text_of(sent.first, name), name),
            {sent.first.where}, {{leader.node, sent.first.at}});
      } else if (const raft::Index had = commit_index_by(leader); sent.commit > had) {
        violated({kFalseCommit},
                 fmt::format("{} In term {}, {} sent {} the commit index {} ({}), but its own was "
                             "{}.",
                             kCommit, leader.term.value, name, node::node_name(sent.highest.by),
                             sent.commit.value, text_of(sent.highest, name), had.value),
                 {sent.highest.where}, {{leader.node, sent.highest.at}});
      }
    }
  }

  void judge_candidates() {
    for (const auto& [asked, received] : vote_requests_) {
      if (candidacies_.contains(asked)) continue;
      const std::string name = evidence::name_of_node(asked.candidate.node);
      violated(
          {kFalseCandidate},
          fmt::format("{} {} asked {} for its {} ({}), with a log that ends at entry {} of term "
                      "{}. But {} was no {} with this log in term {}.",
                      kCandidate, name, node::node_name(received.by),
                      asked.pre_vote ? "pre-vote" : "vote", text_of(received, name),
                      asked.last.index.value, asked.last.term.value, name,
                      asked.pre_vote ? "pre-candidate" : "candidate", asked.candidate.term.value),
          {received.where}, {{asked.candidate.node, received.at}});
    }
  }

  bool cooperated_ = false;  // a node got a vote or an entry from another one
  std::set<InTerm> leaders_;
  std::set<Candidacy> candidacies_;
  std::map<InTerm, raft::Index> committed_;  // highest commit index in the term
  std::map<InTerm, FromLeader> from_leaders_;
  std::map<Candidacy, Received> vote_requests_;  // with the first message of each
  std::uint64_t messages_ = 0;
};

}  // namespace

std::unique_ptr<Check> messages_as_sent() {
  return std::make_unique<MessagesAsSent>();
}

}  // namespace checks
