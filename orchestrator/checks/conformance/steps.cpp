// SPDX-License-Identifier: Apache-2.0
// Rules for every step. Each line must follow from the state before it and from the earlier lines
// of the step, and a node must not act on a message whose term forbids it.
#include "orchestrator/checks/conformance/guards.h"

namespace checks::spec {
namespace {

const Rule kStaleRequest{
    "conformance.stale_request", Rule::safety, "Terms (section 5.1)",
    "\"If a server receives a request with a stale term number, it rejects the request.\""};
const Rule kReply{"conformance.stale_reply", Rule::safety,
                  "Term confusion (students' guide, paraphrased)",
                  "a reply counts only if it comes from a member, and if the server still has the "
                  "term and role in which it sent the request."};
const Rule kCurrentLeader{
    "conformance.current_leader", Rule::safety, "Candidates (Figure 2, section 5.2)",
    "\"If AppendEntries RPC received from new leader: convert to follower\"."};
const Rule kComplete{"conformance.incomplete_step", Rule::safety,
                     "Rules for servers (Figure 2, paraphrased)",
                     "a server completes all actions that a rule requires in the same step."};

template <class Event>
bool is(const evidence::NodeEvent& event) {
  return std::holds_alternative<Event>(event.detail);
}

const char* missing(Due due) {
  switch (due) {
    case Due::nothing:
      break;
    case Due::follow:
      return "it adopted a newer term but did not become a follower";
    case Due::campaign:
      return "its election timer ran out but it started no election";
    case Due::new_term:
      return "its own pre-vote is a quorum but it started no term";
    case Due::candidacy:
      return "it started a term but did not become a candidate";
    case Due::own_vote:
      return "it became a candidate but did not vote for itself";
    case Due::first_entry:
      return "it became leader but did not append its no-op";
    case Due::configuration:
      return "it did not switch to the latest configuration in its log";
    case Due::replacement:
      return "it deleted conflicting entries but did not append the leader's";
    case Due::c_new:
      return "it committed C_old,new but did not append C_new";
    case Due::step_down:
      return "it committed a configuration that excludes it but did not step down";
  }
  return "";
}

bool is_due(const State& s, const evidence::NodeEvent& event) {
  if (!s.same_step(event)) return false;
  const auto* granted = std::get_if<evidence::VoteGranted>(&event.detail);
  switch (s.due) {
    case Due::nothing:
      return true;
    case Due::follow:
      return is<evidence::RoleChanged>(event) && event.role == raft::Role::follower;
    case Due::campaign:
      return s.protocol->pre_vote
                 ? is<evidence::RoleChanged>(event) && event.role == raft::Role::pre_candidate
                 : is<evidence::TermAdvanced>(event);
    case Due::new_term:
      return is<evidence::TermAdvanced>(event);
    case Due::candidacy:
      return is<evidence::RoleChanged>(event) && event.role == raft::Role::candidate;
    case Due::own_vote:
      return granted && !granted->pre_vote && granted->candidate == s.self;
    case Due::step_down:
      return is<evidence::ProgressChanged>(event) ||
             (is<evidence::RoleChanged>(event) && event.role == raft::Role::follower);
    case Due::first_entry:
    case Due::c_new:
    case Due::replacement:
      return is<evidence::EntriesAppended>(event);
    case Due::configuration:
      return is<evidence::ConfigChanged>(event);
  }
  return false;
}

bool asks_for_pre_vote(const evidence::Cause& cause) {
  const auto* vote = message_of<evidence::RequestVote>(cause);
  return vote && vote->pre_vote;
}

// A node adopts a newer term before it does anything else for the message.
void guard_term_of_message(Rules& rules, const evidence::NodeEvent& event, raft::Term before) {
  const std::optional<raft::Term> term = term_of(event.cause);
  if (!term || is<evidence::Refused>(event)) return;
  const bool stuck_to_leader =
      is<evidence::VoteDenied>(event) &&
      std::get<evidence::VoteDenied>(event.detail).reason == "leader_alive";
  rules.require(*term <= event.term || asks_for_pre_vote(event.cause) || stuck_to_leader,
                kNewerTerm, "it did not adopt the newer term of the message");
  const bool rejects = is<evidence::AppendRejected>(event) || is<evidence::VoteDenied>(event);
  const auto* vote = message_of<evidence::RequestVoteReply>(event.cause);
  const bool pre_vote = vote && vote->pre_vote;  // it carries the voter's term, which may be older
  rules.require(*term >= before || rejects || pre_vote, kStaleRequest,
                "the message has an older term than the node");
}

// A node that gets a request from the leader of its term must be a follower, or become one first.
void guard_current_leader(Rules& rules, const State& s, const evidence::NodeEvent& event) {
  const auto* append = message_of<evidence::AppendEntries>(event.cause);
  const auto* chunk = message_of<evidence::InstallSnapshot>(event.cause);
  if ((!append && !chunk) || is<evidence::Refused>(event)) return;
  const raft::Term term = append ? append->term : chunk->term;
  if (term != s.term || is<evidence::RoleChanged>(event) || is<evidence::TermAdvanced>(event))
    return;
  rules.require(s.role == raft::Role::follower, kCurrentLeader,
                "it received a request from the leader of its term but did not become a follower");
}

void guard_reply(Rules& rules, const State& s, const evidence::NodeEvent& event,
                 raft::Term before) {
  const bool steps_down = is<evidence::TermAdvanced>(event) || is<evidence::RoleChanged>(event);
  if (steps_down && term_of(event.cause) == event.term && event.term > before) return;
  if (is<evidence::Refused>(event)) return;
  if (const auto* vote = message_of<evidence::RequestVoteReply>(event.cause)) {
    rules.require(vote->asked_in == (vote->pre_vote ? before.next() : before), kReply,
                  "the vote belongs to another election");
    rules.require(vote->vote_granted, kReply, "the reply does not grant the vote");
  }
  const auto* appended = message_of<evidence::AppendEntriesReply>(event.cause);
  const auto* installed = message_of<evidence::InstallSnapshotReply>(event.cause);
  if (!appended && !installed) return;
  const raft::Term asked_in = appended ? appended->asked_in : installed->asked_in;
  rules.require(asked_in == before, kReply, "the reply answers a request from another term");
  rules.require(s.role == raft::Role::leader, kReply, "only a leader can act on this reply");
  const raft::NodeId sender = std::get<evidence::MessageCause>(event.cause).src;
  rules.require(!s.leading || !s.leading->knows_peers || s.peer(sender), kReply,
                "the reply comes from a node that is not a member");
}

}  // namespace

void guard_step(Rules& rules, const State& s, const evidence::NodeEvent& event) {
  if (is<evidence::Started>(event)) return;
  if (s.due != Due::nothing) rules.require(is_due(s, event), kComplete, missing(s.due));
  if (!event.before) return;
  rules.require(s.same_step(event) || *event.before == s.hard(), kStepState,
                "the step starts from a hard state that the node did not have");
  const raft::Term before = event.before->term;
  guard_term_of_message(rules, event, before);
  guard_current_leader(rules, s, event);
  guard_reply(rules, s, event, before);
}

void guard_outcome(Rules& rules, const State& s, const evidence::NodeEvent& event) {
  if (is<evidence::Started>(event)) return;
  rules.require(event.role == s.role, kStepState, "the line's role is not the node's role");
  if (is<evidence::Persisted>(event)) return;  // the line has the term on disk
  rules.require(event.term == s.term, kStepState, "the line's term is not the node's term");
  if (const auto* recovered = std::get_if<evidence::Recovered>(&event.detail)) {
    rules.require(recovered->last.term == s.log.last_term(), kStepState,
                  "its last entry has another term than before the restart");
  }
}

void guard(Rules& rules, const State&, const evidence::NodeEvent& event, const evidence::Refused&) {
  rules.require(evidence::is<evidence::MessageCause>(event.cause), kStepState,
                "it refused an input that is not a message");
}

void guard(Rules& rules, const State& s, const evidence::NodeEvent&, const evidence::Stopped& e) {
  rules.require(e.log_index == s.log.last_index() && e.commit_index == s.commit &&
                    e.applied_index == s.applied,
                kStepState, "its last line disagrees with its log, commit index or applied index");
}

}  // namespace checks::spec
