// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/sentence.h"

#include <csignal>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "node/protocol/requests.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/report/fault_text.h"
#include "orchestrator/report/logs/wire_roles.h"
#include "orchestrator/report/operation_text.h"
#include "proxy/wire/utf8.h"

namespace report {
namespace {

using evidence::names_of_nodes;
using evidence::NodeEvent;

std::string range(raft::Index first, raft::Index last) {
  return first == last ? fmt::format("{}", first.value)
                       : fmt::format("{} to {}", first.value, last.value);
}

// "entry 5", "entries 5 to 7".
std::string entries(raft::Index first, raft::Index last) {
  return (first == last ? "entry " : "entries ") + range(first, last);
}

std::string vote_for(raft::NodeId node) {
  return node == raft::NodeId{} ? "no vote" : fmt::format("vote for {}", node::node_name(node));
}

struct NodeSentence {
  const NodeEvent& event;
  const NodeContext& context;

  std::string operator()(const evidence::Started& e) const {
    const std::string text = fmt::format("starts, incarnation {}", event.incarnation);
    return e.pid == 0 ? text : fmt::format("{}, pid {}", text, e.pid);  // 0: it is simulated
  }
  std::string operator()(const evidence::Recovered& e) const {
    std::string text = fmt::format("recovers term {}, {}, log up to {}", event.term.value,
                                   vote_for(e.voted_for), e.last.index.value);
    if (e.snapshot.index != raft::Index{}) {
      text += fmt::format(", snapshot up to {}", e.snapshot.index.value);
    }
    if (e.torn_bytes > 0) text += fmt::format(", {} torn bytes", e.torn_bytes);
    return text;
  }
  std::string operator()(const evidence::Persisted& e) const {
    return fmt::format("has persisted term {}, {}, log up to {}", event.term.value,
                       vote_for(e.voted_for), e.log_index.value);
  }
  std::string operator()(const evidence::TimedOut& e) const {
    const std::string reason = reason_of(event, e);
    return reason.empty() ? "times out" : "times out: " + reason;
  }
  std::string operator()(const evidence::TermAdvanced& e) const {
    return fmt::format("moves from term {} to term {}", e.from_term.value, event.term.value);
  }
  std::string operator()(const evidence::RoleChanged& e) const {
    if (e.reason == "unanswered") return "does not answer its driver, so its role is unknown";
    if (e.reason == "answered") return "answers its driver again, and still leads";
    const std::string of_term =
        event.term == raft::Term{} ? "" : fmt::format(" of term {}", event.term.value);
    if (e.reason == kWonOnWire) return "becomes leader" + of_term + ", as its messages show";
    if (e.reason == kShownOnWire) {
      return fmt::format(
          "is {}{}, as its messages show", evidence::words(raft::name_of(event.role)),
          event.term == raft::Term{} ? "" : fmt::format(" in term {}", event.term.value));
    }
    if (e.reason == "unreported") {  // by a node of another kind
      if (event.role == raft::Role::leader && !context.has_messages())
        return "becomes leader" + of_term;
      std::string text =
          event.has_role ? "is " + evidence::words(raft::name_of(event.role)) : "knows no leader";
      if (event.term != raft::Term{}) text += fmt::format(" in term {}", event.term.value);
      return text;
    }
    switch (event.role) {
      case raft::Role::leader:
        return fmt::format("becomes leader of term {} (votes {}), log up to {}", event.term.value,
                           names_of_nodes(e.votes), e.log_index.value);
      case raft::Role::candidate:
        return fmt::format("becomes candidate for term {}{}, log up to {}", event.term.value,
                           reason_to_stand(e), e.log_index.value);
      case raft::Role::pre_candidate:
        return fmt::format("asks for pre-votes for term {}, log up to {}", event.term.next().value,
                           e.log_index.value);
      case raft::Role::follower:
        break;
    }
    return fmt::format(
        "becomes follower in term {}, was {}: {}", event.term.value,
        e.from_role == raft::Role::pre_candidate ? "pre-candidate" : raft::name_of(e.from_role),
        reason_of(event, e));
  }
  std::string operator()(const evidence::VoteGranted& e) const {
    if (e.candidate == event.node && !e.pre_vote) {
      return fmt::format("votes for itself in term {}", e.candidate_term.value);
    }
    return fmt::format("grants its {} to {} for term {}", vote(e.pre_vote),
                       node::node_name(e.candidate), e.candidate_term.value);
  }
  std::string operator()(const evidence::VoteDenied& e) const {
    return fmt::format("denies its {} to {} for term {}: {}", vote(e.pre_vote),
                       node::node_name(e.candidate), e.candidate_term.value,
                       reason_of(event, e, context));
  }
  std::string operator()(const evidence::EntriesAppended& e) const {
    const auto* received = std::get_if<evidence::MessageCause>(&event.cause);
    const bool from_leader = evidence::message_of<evidence::AppendEntries>(event.cause) != nullptr;
    return fmt::format(
        "appends {} of term {}{}", entries(e.entries.front().index, e.entries.back().index),
        e.entries.back().term.value, from_leader ? " from " + node::node_name(received->src) : "");
  }
  std::string operator()(const evidence::LogTruncated& e) const {
    return fmt::format("truncates {}", entries(e.first, e.last));
  }
  std::string operator()(const evidence::AppendRejected& e) const {
    return fmt::format("rejects {}'s entries after {}: {}", node::node_name(e.leader),
                       e.prev_log_index.value, reason_of(event, e, context));
  }
  std::string operator()(const evidence::ProgressChanged& e) const {
    return fmt::format("replicates to {} in state {}, next entry {}", node::node_name(e.peer),
                       e.replication, e.next_index.value);
  }
  std::string operator()(const evidence::ConfigChanged& e) const {
    std::string text = fmt::format("uses the configuration of entry {}: voters {}",
                                   e.log_index.value, names_of_nodes(e.configuration.voters));
    if (e.configuration.joint()) {
      text += fmt::format(", old voters {}", names_of_nodes(e.configuration.old_voters));
    }
    if (!e.configuration.learners.empty()) {
      text += fmt::format(", learners {}", names_of_nodes(e.configuration.learners));
    }
    return text;
  }
  std::string operator()(const evidence::Transfer& e) const {
    const std::string target = node::node_name(e.target);
    switch (e.phase) {
      case evidence::Transfer::Phase::started:
        return fmt::format("starts to transfer leadership to {}, accepts no proposals", target);
      case evidence::Transfer::Phase::sent_timeout_now:
        return fmt::format("sends TimeoutNow to {}", target);
      case evidence::Transfer::Phase::deadline_passed:
        break;
    }
    return fmt::format("gives up the transfer to {}: deadline passed", target);
  }
  std::string operator()(const evidence::CommitAdvanced& e) const {
    std::vector<raft::NodeId> have;
    for (const evidence::CommitAdvanced::Match& match : e.match) {
      if (match.index >= e.commit_index) have.push_back(match.node);
    }
    return fmt::format("commits {}{}", entries(e.from_commit_index.next(), e.commit_index),
                       have.empty() ? "" : ": durable on " + names_of_nodes(have));
  }
  std::string operator()(const evidence::Applied& e) const {
    const evidence::AppliedEntry& first = e.entries.front();
    std::string text =
        fmt::format("applies {}", entries(first.entry.index, e.entries.back().entry.index));
    if (e.entries.size() > 1) return text;
    return fmt::format(
        "{}: {}", text,
        first.is_command() ? evidence::request_name(first.client, first.request) : first.kind);
  }
  std::string operator()(const evidence::ReadServed& e) const {
    return fmt::format("serves read {} of {} at index {}",
                       evidence::request_name(e.client, e.request), evidence::in_quotes(e.key),
                       e.log_index.value);
  }
  std::string operator()(const evidence::SnapshotTaken& e) const {
    return fmt::format("takes a snapshot up to {}, {} bytes", e.last.index.value,
                       evidence::grouped(e.bytes));
  }
  std::string operator()(const evidence::SnapshotInstalled& e) const {
    return fmt::format("replaces its log by {}'s snapshot up to {}", node::node_name(e.leader),
                       e.last.index.value);
  }
  std::string operator()(const evidence::Restored& e) const {
    return fmt::format("restores its state from the snapshot up to {}", e.log_index.value);
  }
  std::string operator()(const evidence::Refused& e) const {
    return fmt::format("drops an impossible message: {}", e.reason);
  }
  std::string operator()(const evidence::Discarded& e) const {
    return fmt::format("discards a damaged message of {} bytes: {}", e.bytes, e.reason);
  }
  std::string operator()(const evidence::Stalled& e) const {
    return fmt::format("woke up {} ms late", e.late_us / 1000);
  }
  std::string operator()(const evidence::Printed& e) const { return "prints: " + e.text; }
  std::string operator()(const evidence::MessageSent& e) const {
    return fmt::format("sends to {}: {}", e.to, e.body);
  }
  std::string operator()(const evidence::ReplicaSample& e) const {
    return fmt::format("has the digest {} at position {}", e.content, e.position);
  }
  std::string operator()(const evidence::NamedMembers& e) const {
    return "names the voters " + evidence::names_of_nodes(e.voters);
  }
  std::string operator()(const evidence::OnWire& e) const {
    return fmt::format("{} {}: {}", e.is_sent ? "sends to" : "gets from", node::node_name(e.peer),
                       node::text_of(e.message));
  }
  // A restarted node repeats its count, which is no new sync.
  std::string operator()(const evidence::LogSynced& e) const {
    return fmt::format("has synced its log {} so far", evidence::count(e.syncs, "time"));
  }
  std::string operator()(const evidence::WireTotals& e) const {
    return fmt::format("{} of {} bytes on its Raft port were decoded{}", e.decoded,
                       e.decoded + e.undecoded, e.problem.empty() ? "" : "; " + e.problem);
  }
  std::string operator()(const evidence::Noticed& e) const { return sentence_of(e.what); }
  std::string operator()(const evidence::NamedLeader& e) const {
    return fmt::format("names {} as the leader of term {}", node::node_name(e.leader),
                       e.term.value);
  }
  std::string operator()(const evidence::Forbidden& e) const {
    return e.is_assertion ? fmt::format("fails the assertion '{}' at {}", e.name, e.text)
                          : "prints a forbidden line: " + e.text;
  }
  std::string operator()(const evidence::Stopped& e) const {
    if (e.applied_index == raft::Index{}) return "stops";
    return fmt::format("stops, applied up to {}", e.applied_index.value);
  }

 private:
  static const char* vote(bool pre_vote) { return pre_vote ? "pre-vote" : "vote"; }
  static std::string reason_to_stand(const evidence::RoleChanged& e) {
    if (e.reason == "transfer") return " (leadership transfer)";
    return e.votes.empty() ? "" : fmt::format(" (pre-votes {})", names_of_nodes(e.votes));
  }
};

// The value in quotes, or its end: values grow with each append, and a line has 80 columns.
std::string end_of(const std::string& value) {
  constexpr std::size_t kLongest = 20;
  return '"' + evidence::telling_part(value, kLongest) + '"';
}

// What an operation on a register writes, or has found.
std::string values_text(const evidence::Operation& event) {
  using node::OpKind;
  using Phase = evidence::Operation::Phase;
  if (event.deletes) return {};
  if (event.phase == Phase::invoke && event.op != OpKind::get) {
    if (event.op != OpKind::cas) return end_of(event.value);
    return fmt::format("from {} to {}", end_of(event.expected), end_of(event.value));
  }
  if (event.phase != Phase::ok) return {};
  const std::string found = event.value.empty() ? "no value" : end_of(event.value);
  if (event.op == OpKind::cas) return event.swapped ? "swapped" : "not swapped, found " + found;
  return event.op == OpKind::get ? found : "";
}

struct FaultSentence {
  std::string operator()(const evidence::RunStarted& e) const {
    const bool has_roles = (e.offers() & evidence::offer::kRoles) != 0;
    const bool is_asked = e.offered && std::ranges::count(*e.offered, "leader") > 0;
    return fmt::format(
        "{} starts: {} ({}), seed {}{}", e.scenario, evidence::count(e.nodes, "node"), e.cluster,
        e.seed, has_roles || is_asked ? "" : "; the kind reports no roles, terms or entries");
  }
  std::string operator()(const evidence::NodeStarted& e) const {
    return fmt::format("{} started, incarnation {}{}", node::node_name(e.node), e.incarnation,
                       e.address.empty() ? "" : ", at the address " + e.address);
  }
  std::string operator()(const evidence::NodeReady& e) const {
    return fmt::format("{} ready", node::node_name(e.node));
  }
  std::string operator()(const evidence::NodeKilled& e) const {
    return fmt::format("{} {}", node::node_name(e.node), words_for(e.how));
  }
  std::string operator()(const evidence::DiskEvent& e) const { return e.sentence(); }
  std::string operator()(const evidence::NodeExited& e) const {
    std::string how = evidence::how_ended(e.exit_code, e.signal);
    // The reason is then only the last line of the process, and no cause of its end.
    const bool is_as_asked = e.expected && !e.hung && (e.signal == SIGKILL || e.exit_code == 0);
    if (!e.reason.empty() && !is_as_asked) how += ": " + e.reason;
    return fmt::format("{} ended{}, {}", node::node_name(e.node), why_ended(e), how);
  }
  std::string operator()(const evidence::StepFired& e) const {
    return fmt::format("step {}: {}", e.number, e.text);
  }
  std::string operator()(const evidence::FaultStarted& e) const {
    return fmt::format("{} '{}': {}", e.fault, e.id, fault_text(e));
  }
  std::string operator()(const evidence::FaultEnded& e) const {
    return fmt::format("healed '{}'", e.id);
  }
  std::string operator()(const evidence::Decided& e) const {
    return fmt::format("step {}: {}", e.number, e.text);
  }
  std::string operator()(const evidence::TargetResolved& e) const {
    return fmt::format("{} is {}{}", e.word, e.nodes.empty() ? "no node" : names_of_nodes(e.nodes),
                       e.is_guessed ? ", guessed from the traffic" : "");
  }
  std::string operator()(const evidence::Expectation& e) const {
    return fmt::format("{}: {}; {}", e.met ? "as expected" : "NOT as expected", e.text, e.observed);
  }
  std::string operator()(const evidence::ProbeCommitted& e) const {
    return fmt::format("probe committed at index {}", e.log_index.value);
  }
  std::string operator()(const evidence::Finishing& e) const {
    return e.converge ? "end of the steps: heal, restart, converge" : "end of the steps";
  }
  std::string operator()(const evidence::Converged& e) const {
    if (e.log_index == raft::Index{}) return "the cluster has answered the final reads";
    return fmt::format("{} applied {} entries", evidence::subject_of(e.nodes), e.log_index.value);
  }
  std::string operator()(const evidence::NotConverged& e) const {
    return fmt::format("NOT converged: {}", e.observed);
  }
  std::string operator()(const evidence::Stalled& e) const {
    return fmt::format("the orchestrator ran {} ms late{}", e.late_us / 1000,
                       e.span_us != 0 ? ", in many short delays" : "");
  }
  std::string operator()(const evidence::AnsweredLate& e) const {
    return fmt::format("{} served {} after its timeout", node::node_name(e.node), e.client);
  }
  std::string operator()(const evidence::RepliedUnclearly& e) const {
    return fmt::format("the reply {} to `{}` is indeterminate ({} so far)", e.reply.condition,
                       e.reply.request, e.count);
  }
  std::string operator()(const evidence::ServiceProbed& e) const {
    const char* const request = e.reads ? "read" : "write";
    if (e.node != raft::NodeId{})
      return fmt::format("{} serves {} {}", node::node_name(e.node), e.served ? "a" : "no",
                         request);
    return fmt::format("{} node serves a {}", e.served ? "a" : "no", request);
  }
  std::string operator()(const evidence::LimitExtended& e) const {
    return node::node_name(e.node) + " gets more time, since it is receiving a snapshot";
  }
  std::string operator()(const evidence::LeftUnchecked& e) const {
    return fmt::format("{} is not checked in full, because {}", e.rule, e.reason);
  }
  std::string operator()(const evidence::TestEvent& e) const { return evidence::sentence_of(e); }
  std::string operator()(const evidence::RunEnded& e) const {
    return fmt::format("end of the run: {}", evidence::words(name_of(e.reason)));
  }
  std::string operator()(const evidence::LogsClosed&) const { return "all logs are complete"; }
};

}  // namespace

std::string sentence(const NodeEvent& event, const NodeContext& context) {
  return std::visit(NodeSentence{event, context}, event.detail);
}

std::string sentence(const evidence::FaultEvent& event) {
  return std::visit(FaultSentence{}, event.detail);
}

std::string error_text(const evidence::Operation& event, unsigned offers) {
  const node::ClientError error = event.error.value();
  if (!node::is_of_register(event.op) && event.phase == evidence::Operation::Phase::fail) {
    if (error == node::ClientError::mismatch) return shape_of(event.op).refusal;
    if (error == node::ClientError::malformed) return "not supported";
    if (error == node::ClientError::not_leader) return "no effect";
  }
  const bool gives_reasons = (offers & evidence::offer::kStore) != 0;
  const std::string text = error == node::ClientError::not_leader && !gives_reasons
                               ? "refused"
                               : evidence::words(node::name_of(error));
  // The outcome is then open because of another attempt, perhaps on another node.
  const bool is_of_one_attempt = event.phase == evidence::Operation::Phase::info &&
                                 node::is_certain(error) && event.attempts > 1;
  return is_of_one_attempt ? text + " in one attempt" : text;
}

std::string sentence(const evidence::Operation& event, unsigned offers) {
  using Phase = evidence::Operation::Phase;
  std::string text = event.verb();
  // The steps of a transaction name its keys.
  if (shape_of(event.op).has_key()) text += " of " + evidence::in_quotes(event.key);
  if (event.node != raft::NodeId{}) text += " on " + node::node_name(event.node);
  switch (event.phase) {
    case Phase::invoke:
      text = "invokes " + text;
      break;
    case Phase::ok:
      text += " succeeds";
      break;
    case Phase::fail:
      text += " fails";
      break;
    case Phase::info:
      text += " has no known outcome";
      break;
  }
  if (event.log_index) text += fmt::format(" at {}", event.log_index->value);
  if (event.error) text += ": " + error_text(event, offers);
  const std::string fields =
      node::is_of_register(event.op) ? values_text(event) : fields_text(event);
  return fields.empty() ? text : text + ", " + fields;
}

}  // namespace report
