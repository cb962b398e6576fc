// SPDX-License-Identifier: Apache-2.0
// Guards of votes: RequestVote (Figure 2, section 5.2, 5.4), with pre-votes (dissertation, 9.6) and
// leader stickiness (4.2.3).
#include <algorithm>

#include "orchestrator/catalog/shared_rules.h"
#include "orchestrator/checks/conformance/guards.h"

namespace checks::spec {
namespace {

const Rule kOneVote{"conformance.one_vote", Rule::safety,
                    "RequestVote (Figure 2, section 5.2, 5.4)",
                    "\"If votedFor is null or candidateId, and candidate's log is at least as "
                    "up-to-date as receiver's log, grant vote\"."};
const Rule kOldTerm{"conformance.old_candidate", Rule::safety,
                    "RequestVote (Figure 2, section 5.1)",
                    "\"Reply false if term < currentTerm\"."};
const Rule kOwnVote{"conformance.own_vote", Rule::safety, "Candidates (Figure 2, section 5.2)",
                    "\"On conversion to candidate, start election: [...] Vote for self\"."};
const Rule kTrueReason{
    "conformance.false_denial", Rule::safety, "Evidence",
    "the reason for denying a vote must be true (docs/reference/evidence.md, vote_denied)."};

bool free_to_vote(const State& s, const evidence::RequestVote& request, raft::NodeId candidate) {
  const bool later = request.pre_vote && request.term > s.term;
  return later || s.voted_for == raft::NodeId{} || s.voted_for == candidate;
}

bool up_to_date(const State& s, const evidence::RequestVote& request) {
  const raft::Index last = s.log.last_index();
  const raft::Term last_term = s.log.term_at(last);
  if (request.last_log_term != last_term) return request.last_log_term > last_term;
  return request.last_log_index >= last;
}

// The vote request that the event answers; null if the event has another cause.
const evidence::RequestVote* request_of(const evidence::NodeEvent& event, raft::NodeId candidate,
                                        raft::Term term, bool pre_vote) {
  const auto* request = message_of<evidence::RequestVote>(event.cause);
  const bool fits = request && std::get<evidence::MessageCause>(event.cause).src == candidate &&
                    request->term == term && request->pre_vote == pre_vote;
  return fits ? request : nullptr;
}

// The latest time T for which it is certain that a quorum, which includes the leader, has answered
// messages that the leader sent at T or later.
raft::Time quorum_contact(const State& s, raft::Time now) {
  const evidence::Configuration* members = s.members();
  raft::Time latest{};
  if (members == nullptr) return latest;
  for (const auto& [node, peer] : s.leading->peers) {
    const raft::Time at = node == s.self ? now : peer.contact;
    std::vector<raft::NodeId> heard{s.self};
    for (const auto& [other, its] : s.leading->peers)
      if (its.contact >= at) heard.push_back(other);
    if (at > latest && is_quorum(*members, heard)) latest = at;
  }
  return latest;
}

}  // namespace

bool hears_a_leader(const State& s, const evidence::NodeEvent& event, raft::NodeId candidate) {
  const auto recent = [&](raft::Time at) {
    return event.clock < at + s.protocol->election_timeout_min;
  };
  if (s.leading) return recent(quorum_contact(s, event.clock));
  return s.contact && s.contact->term == s.term && s.contact->leader != candidate &&
         recent(s.contact->at);
}

void guard(Rules& rules, const State& s, const evidence::NodeEvent& event,
           const evidence::VoteGranted& e) {
  if (e.candidate == s.self) {
    const bool campaigns =
        s.role == raft::Role::candidate && follows<evidence::RoleChanged>(s, event);
    rules.require(
        campaigns && !e.pre_vote && e.candidate_term == s.term && s.voted_for == raft::NodeId{},
        kOwnVote, "it votes for itself without becoming a candidate");
    return;
  }
  const auto* request = request_of(event, e.candidate, e.candidate_term, e.pre_vote);
  rules.require(request != nullptr, kOneVote, "it received no such vote request");
  if (request == nullptr) return;
  rules.require(request->term >= s.term, kOldTerm, "the request has an older term than the node");
  rules.require(e.pre_vote || request->term == s.term, kOneVote,
                "the request has another term than the node");
  rules.require(free_to_vote(s, *request, e.candidate), kOneVote,
                "it has voted for another candidate in this term");
  rules.require(up_to_date(s, *request), kUpToDate, "its own log is more up-to-date");
  // If the request has a newer term, the node has adopted it in this step, and the guard of that
  // transition (elections.cpp) has already checked leader stickiness.
  const bool asked = e.pre_vote || (s.protocol->leader_stickiness && event.before->term == s.term);
  rules.require(!asked || request->transfer || !hears_a_leader(s, event, e.candidate), kSticky,
                "it heard from a leader recently");
}

void guard(Rules& rules, const State& s, const evidence::NodeEvent& event,
           const evidence::VoteDenied& e) {
  const auto* request = request_of(event, e.candidate, e.candidate_term, e.pre_vote);
  rules.require(request != nullptr, kTrueReason, "it received no such vote request");
  if (request == nullptr) return;
  if (e.reason == "leader_alive") {
    rules.require(!request->transfer && (e.pre_vote || s.protocol->leader_stickiness), kTrueReason,
                  "leader stickiness does not apply to this request");
    if (!hears_a_leader(s, event, e.candidate)) rules.rely_on(Reliance::leader);
  } else if (e.reason == "old_term") {
    rules.require(request->term < s.term, kTrueReason, "the request does not have an older term");
  } else if (e.reason == "voted_for_other") {
    rules.require(!free_to_vote(s, *request, e.candidate), kTrueReason,
                  "it has not voted for another candidate");
  } else if (e.reason == "log_behind") {
    rules.require(!up_to_date(s, *request), kTrueReason, "the candidate's log is not behind");
  } else {
    rules.require(false, kTrueReason, "the reason is unknown");
  }
}

}  // namespace checks::spec
