// SPDX-License-Identifier: Apache-2.0
// Guards of terms and roles (section 5.1, 5.2; Figure 2, box "Rules for Servers"), PreVote
// (dissertation, 9.6), CheckQuorum (6.2) and elections that a leadership transfer starts (3.10).
#include <algorithm>

#include "orchestrator/catalog/shared_rules.h"
#include "orchestrator/checks/conformance/guards.h"

namespace checks::spec {
namespace {

const Rule kTimeout{"conformance.election_timeout", Rule::safety,
                    "Followers (Figure 2, section 5.2)",
                    "\"If election timeout elapses without receiving AppendEntries RPC from "
                    "current leader or granting vote to candidate: convert to candidate\"; "
                    "candidates: \"If election timeout elapses: start new election\"."};
const Rule kTermsAscend{
    "conformance.term_fell", Rule::safety, "currentTerm (Figure 2)",
    "\"latest term server has seen (initialized to 0 on first boot, increases monotonically)\"."};
const Rule kTermOfElection{
    "conformance.election_term", Rule::safety, "Candidates (Figure 2, section 5.2)",
    "\"On conversion to candidate, start election: Increment currentTerm\"."};
const Rule kPreVote{
    "conformance.pre_vote", Rule::safety, "PreVote (dissertation, 9.6)",
    "\"a candidate only increments its term if it first learns from a majority of the cluster that "
    "they would be willing to grant the candidate their votes (if the candidate's log is "
    "sufficiently up-to-date, and the voters have not received heartbeats from a valid leader for "
    "at least a baseline election timeout)\"."};
const Rule kDurable{"conformance.durable_vote", Rule::safety, "Persistent state (Figure 2)",
                    "\"Updated on stable storage before responding to RPCs\"; a candidate's own "
                    "vote must be durable, too, before it counts."};
const Rule kStepDown{"conformance.step_down", Rule::safety,
                     "Stepping down (section 5.1, 5.2, paraphrased)",
                     "leaders and candidates become followers when they see a newer term; a "
                     "candidate also does when it hears from the leader of its own term."};
const Rule kCheckQuorum{"conformance.check_quorum", Rule::safety, "CheckQuorum (dissertation, 6.2)",
                        "\"a leader in Raft steps down if an election timeout elapses without a "
                        "successful round of heartbeats to a majority of its cluster\"."};
const Rule kRemoved{"conformance.removed_leader", Rule::safety, "Membership (section 6)",
                    "\"the leader steps down (returns to follower state) once it has committed the "
                    "C_new log entry\"; this applies if C_new does not include the leader."};
const Rule kTransferElection{
    "conformance.timeout_now", Rule::safety,
    "Leadership transfer (dissertation, 3.10, paraphrased)",
    "the target starts an election when it receives TimeoutNow from the leader of its term."};

raft::NodeId sender(const evidence::NodeEvent& event) {
  const auto* received = std::get_if<evidence::MessageCause>(&event.cause);
  return received ? received->src : raft::NodeId{};
}

// Guards a term that the node starts itself: after an election timeout, a quorum of pre-votes, or
// TimeoutNow from its leader.
void guard_own_term(Rules& rules, const State& s, const evidence::NodeEvent& event) {
  rules.require(event.term == s.term.next(), kTermOfElection, "the new term is not the next one");
  rules.require(s.role != raft::Role::leader, kTermOfElection, "a leader can't start an election");
  if (const auto* timeout_now = message_of<evidence::TimeoutNow>(event.cause)) {
    rules.require(timeout_now->term == s.term && s.may_campaign(), kTransferElection,
                  "its leader did not send TimeoutNow in this term, or it is not a voter");
    return;
  }
  if (!s.protocol->pre_vote) {
    rules.require(follows<evidence::TimedOut>(s, event), kTermOfElection,
                  "its election timer has not run out");
    return;
  }
  const auto* vote = message_of<evidence::RequestVoteReply>(event.cause);
  const bool alone = is<evidence::TimerCause>(event.cause) && s.is_quorum_alone();
  rules.require(s.role == raft::Role::pre_candidate && (alone || (vote && vote->pre_vote)),
                kPreVote, "no quorum granted its pre-vote");
}

void guard_candidate(Rules& rules, const State& s, const evidence::NodeEvent& event,
                     const evidence::RoleChanged& e) {
  rules.require(follows<evidence::TermAdvanced>(s, event) && term_of(event.cause) != s.term,
                kTermOfElection, "it did not start a new term");
  if (e.reason == "transfer") {
    rules.require(message_of<evidence::TimeoutNow>(event.cause) != nullptr, kTransferElection,
                  "its leader did not send TimeoutNow");
  } else if (s.protocol->pre_vote) {
    rules.require(e.reason == "votes" && s.role == raft::Role::pre_candidate, kPreVote,
                  "it did not run a pre-vote");
  } else {
    rules.require(e.reason == "election_timeout" && is<evidence::TimerCause>(event.cause), kTimeout,
                  "its election timer has not run out");
  }
}

// Guards the set of nodes whose votes were counted: all are voters, together they are a quorum, and
// the set contains the sender of the vote that completed it.
void guard_votes(Rules& rules, const State& s, const evidence::NodeEvent& event,
                 const evidence::RoleChanged& e) {
  if (const evidence::Configuration* members = s.members()) {
    rules.require(evidence::is_quorum(*members, e.votes), kWinnerLeads,
                  "its votes are not a quorum of its configuration");
    const bool voters_all = std::all_of(e.votes.begin(), e.votes.end(), [&](raft::NodeId node) {
      return has(members->voters, node) || has(members->old_voters, node);
    });
    rules.require(voters_all, kWinnerLeads, "it counts the vote of a node that is not a voter");
  }
  if (const raft::NodeId voter = sender(event); voter != raft::NodeId{}) {
    rules.require(has(e.votes, voter), kWinnerLeads,
                  "it does not count the vote that it received in this step");
  } else {
    rules.require(has(e.votes, s.self), kWinnerLeads,
                  "it received no vote in this step and does not count its own");
  }
}

void guard_leader(Rules& rules, const State& s, const evidence::NodeEvent& event,
                  const evidence::RoleChanged& e) {
  rules.require(s.role == raft::Role::candidate && e.reason == "votes", kWinnerLeads,
                "it was not a candidate");
  const auto* vote = message_of<evidence::RequestVoteReply>(event.cause);
  rules.require(is<evidence::WriteCause>(event.cause) || (vote && !vote->pre_vote), kWinnerLeads,
                "it received no vote in this step");
  guard_votes(rules, s, event, e);
  if (has(e.votes, s.self)) {
    rules.require(s.durable_hard_state == s.hard(), kDurable,
                  "it counts its own vote before the vote is durable");
  }
}

void guard_follower(Rules& rules, const State& s, const evidence::NodeEvent& event,
                    const evidence::RoleChanged& e) {
  const bool campaigns = s.role == raft::Role::candidate || s.role == raft::Role::pre_candidate;
  if (e.reason == "newer_term") {
    rules.require(follows<evidence::TermAdvanced>(s, event) && term_of(event.cause) == s.term,
                  kStepDown, "it received no newer term");
  } else if (e.reason == "current_leader") {
    const auto* append = message_of<evidence::AppendEntries>(event.cause);
    const auto* chunk = message_of<evidence::InstallSnapshot>(event.cause);
    const bool leads = (append && append->term == s.term) || (chunk && chunk->term == s.term);
    rules.require(campaigns && leads, kStepDown,
                  "it is not a candidate that received a message from the leader of its term");
  } else if (e.reason == "quorum_silent") {
    rules.require(s.role == raft::Role::leader && s.protocol->check_quorum &&
                      is<evidence::TimerCause>(event.cause),
                  kCheckQuorum, "it is not a leader with CheckQuorum whose timer ran out");
  } else if (e.reason == "disk_stalled") {
    rules.require(s.role == raft::Role::leader && s.commit > s.durable_up_to, kStepDown,
                  "it is not a leader with committed entries that its disk lacks");
  } else if (e.reason == "removed") {
    const auto* latest = s.configuration.latest();
    const bool removed = latest == nullptr || (latest->index <= s.commit && !s.may_campaign());
    rules.require(s.role == raft::Role::leader && removed, kRemoved,
                  "no committed configuration removes it");
  } else {
    rules.require(false, kStepDown, "the reason is unknown");
  }
}

}  // namespace

void guard(Rules& rules, const State& s, const evidence::NodeEvent& event,
           const evidence::TimedOut&) {
  rules.require(s.role != raft::Role::leader, kTimeout, "a leader has no election timer");
  rules.require(is<evidence::TimerCause>(event.cause), kTimeout,
                "the step was not caused by a timer");
  rules.require(s.may_campaign(), kTimeout, "it is not a voter");
  rules.require(event.clock >= s.timer_since + s.protocol->election_timeout_min, kTimeout,
                "no election timeout has elapsed since its timer was set");
}

void guard(Rules& rules, const State& s, const evidence::NodeEvent& event,
           const evidence::TermAdvanced& e) {
  rules.require(e.from_term == s.term && event.term > s.term, kTermsAscend,
                "it does not move from its current term to a later one");
  if (term_of(event.cause) != event.term) return guard_own_term(rules, s, event);
  const auto* vote = message_of<evidence::RequestVote>(event.cause);
  if (vote == nullptr) return;
  rules.require(!vote->pre_vote, kNewerTerm,
                "a pre-vote names a term that has not begun (dissertation, 9.6)");
  const bool hears_leader =
      s.protocol->leader_stickiness && !vote->transfer && hears_a_leader(s, event, sender(event));
  rules.require(!hears_leader, kSticky,
                "it heard from a leader recently but adopts a candidate's term");
}

void guard(Rules& rules, const State& s, const evidence::NodeEvent& event,
           const evidence::RoleChanged& e) {
  rules.require(e.from_role == s.role, kStepState, "the old role is not the node's role");
  const raft::Index last = s.log.last_index();
  rules.require(
      e.log_index == last && e.log_term == s.log.term_at(last) && e.digest == s.log.digest_at(last),
      kStepState, "the last log entry is not the one in the node's log");
  switch (event.role) {
    case raft::Role::follower:
      return guard_follower(rules, s, event, e);
    case raft::Role::pre_candidate:
      return rules.require(follows<evidence::TimedOut>(s, event) && s.protocol->pre_vote, kTimeout,
                           "its election timer has not run out");
    case raft::Role::candidate:
      guard_candidate(rules, s, event, e);
      if (e.reason == "votes") guard_votes(rules, s, event, e);
      return;
    case raft::Role::leader:
      return guard_leader(rules, s, event, e);
  }
}

}  // namespace checks::spec
