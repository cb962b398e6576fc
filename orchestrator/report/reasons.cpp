// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/reasons.h"

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"

namespace report {
namespace {

using evidence::MessageCause;
using evidence::NodeEvent;

std::string entry(raft::Index index, raft::Term term) {
  if (index == raft::Index{}) return "no entry";
  return term == raft::Term{} ? fmt::format("entry {}", index.value)
                              : fmt::format("entry {} of term {}", index.value, term.value);
}

// The node whose message caused the event; NodeId{} if no message did.
raft::NodeId sender_of(const NodeEvent& event) {
  const auto* received = std::get_if<MessageCause>(&event.cause);
  return received ? received->src : raft::NodeId{};
}

struct MessageText {
  std::string operator()(const evidence::RequestVote& m) const {
    return fmt::format("{}: term {}, last {}{}", m.pre_vote ? "pre_vote" : "request_vote",
                       m.term.value, entry(m.last_log_index, m.last_log_term),
                       m.transfer ? ", leadership transfer" : "");
  }
  std::string operator()(const evidence::RequestVoteReply& m) const {
    return fmt::format("{}: term {}, {}, asked in term {}",
                       m.pre_vote ? "pre_vote_reply" : "request_vote_reply", m.term.value,
                       m.vote_granted ? "granted" : "denied", m.asked_in.value);
  }
  std::string operator()(const evidence::AppendEntries& m) const {
    return fmt::format(
        "append_entries: term {}, {} after {}, leader_commit {}", m.term.value,
        m.entries == 0 ? "no entries" : evidence::count(m.entries, "entry", "entries"),
        entry(m.prev_log_index, m.prev_log_term), m.leader_commit.value);
  }
  std::string operator()(const evidence::AppendEntriesReply& m) const {
    const std::string result = m.success ? fmt::format("match_index {}", m.match_index.value)
                                         : fmt::format("rejected, conflict at {}",
                                                       entry(m.conflict_index, m.conflict_term));
    return fmt::format("append_entries_reply: term {}, {}, asked in term {}", m.term.value, result,
                       m.asked_in.value);
  }
  std::string operator()(const evidence::InstallSnapshot& m) const {
    return fmt::format("install_snapshot: term {}, up to {}, bytes {} to {} of {}", m.term.value,
                       entry(m.last_included_index, m.last_included_term), m.offset,
                       m.offset + m.bytes, m.size);
  }
  std::string operator()(const evidence::InstallSnapshotReply& m) const {
    return fmt::format("install_snapshot_reply: term {}, up to entry {}, {}, asked in term {}",
                       m.term.value, m.last_included_index.value,
                       m.installed ? "installed" : "not yet installed", m.asked_in.value);
  }
  std::string operator()(const evidence::TimeoutNow& m) const {
    return fmt::format("timeout_now: term {}", m.term.value);
  }
  std::string operator()(const evidence::ReadIndex& m) const {
    return fmt::format("read_index: term {}", m.term.value);
  }
  std::string operator()(const evidence::ReadIndexReply& m) const {
    return fmt::format("read_index_reply: term {}, {}, asked in term {}", m.term.value,
                       m.granted ? fmt::format("index {}", m.log_index.value) : "refused",
                       m.asked_in.value);
  }
};

}  // namespace

void NodeContext::log_ends_at(raft::Index index, raft::Term term) {
  last_index_ = index;
  last_term_ = term;
  knows_log_ = true;
}

void NodeContext::on_event(const NodeEvent& event) {
  const auto* wire = std::get_if<evidence::OnWire>(&event.detail);
  has_messages_ = has_messages_ || (wire != nullptr && wire->message.group.empty());
  if (const auto* recovered = std::get_if<evidence::Recovered>(&event.detail)) {
    log_ends_at(recovered->last.index, recovered->last.term);
    leader_ = {};
  } else if (const auto* appended = std::get_if<evidence::EntriesAppended>(&event.detail)) {
    log_ends_at(appended->entries.back().index, appended->entries.back().term);
  } else if (const auto* truncated = std::get_if<evidence::LogTruncated>(&event.detail)) {
    log_ends_at(truncated->first.previous(), {});
  } else if (const auto* installed = std::get_if<evidence::SnapshotInstalled>(&event.detail)) {
    log_ends_at(installed->last.index, installed->last.term);
  } else if (const auto* changed = std::get_if<evidence::RoleChanged>(&event.detail)) {
    log_ends_at(changed->log_index, changed->log_term);
    leader_ = event.role == raft::Role::leader ? event.node : raft::NodeId{};
  } else if (std::holds_alternative<evidence::TermAdvanced>(event.detail)) {
    leader_ = {};
  }
  const auto* append = evidence::message_of<evidence::AppendEntries>(event.cause);
  const auto* snapshot = evidence::message_of<evidence::InstallSnapshot>(event.cause);
  const raft::Term led = append ? append->term : snapshot ? snapshot->term : raft::Term{};
  if ((append || snapshot) && led == event.term) leader_ = sender_of(event);
}

std::string reason_of(const NodeEvent& event, const evidence::VoteDenied& denied,
                      const NodeContext& context) {
  if (denied.reason == "old_term") {
    return fmt::format("it is in term {}", event.term.value);
  }
  if (denied.reason == "voted_for_other" && event.before &&
      event.before->voted_for != raft::NodeId{}) {
    return fmt::format("it has voted for {}", node::node_name(event.before->voted_for));
  }
  const auto* request = evidence::message_of<evidence::RequestVote>(event.cause);
  if (denied.reason == "log_behind" && request && context.knows_log()) {
    return fmt::format(
        "its log ends with {}, {}'s with {}", entry(context.last_index(), context.last_term()),
        node::node_name(denied.candidate), entry(request->last_log_index, request->last_log_term));
  }
  if (denied.reason == "leader_alive" && context.leader() != raft::NodeId{}) {
    return context.leader() == event.node
               ? "it leads, and a quorum answers it"
               : fmt::format("it heard from {}, the leader, within an election timeout",
                             node::node_name(context.leader()));
  }
  return evidence::words(denied.reason);
}

std::string reason_of(const NodeEvent& event, const evidence::AppendRejected& rejected,
                      const NodeContext& context) {
  if (rejected.reason == "old_term") return fmt::format("it is in term {}", event.term.value);
  if (rejected.reason == "log_too_short" && context.knows_log()) {
    return fmt::format("its log ends with {}", entry(context.last_index(), context.last_term()));
  }
  const auto* request = evidence::message_of<evidence::AppendEntries>(event.cause);
  if (rejected.reason == "term_mismatch" && request) {
    return fmt::format("its entry {} is not of term {}", rejected.prev_log_index.value,
                       request->prev_log_term.value);
  }
  return evidence::words(rejected.reason);
}

std::string reason_of(const NodeEvent& event, const evidence::RoleChanged& changed) {
  const raft::NodeId sender = sender_of(event);
  if (changed.reason == "newer_term" && sender != raft::NodeId{}) {
    return fmt::format("{} is in term {}", node::node_name(sender), event.term.value);
  }
  if (changed.reason == "current_leader" && sender != raft::NodeId{}) {
    return fmt::format("{} leads this term", node::node_name(sender));
  }
  if (changed.reason == "quorum_silent") return "no quorum answered it for an election timeout";
  if (changed.reason == "disk_stalled") return "its disk stood still for an election timeout";
  if (changed.reason == "removed") return "it is no longer a voter";
  return evidence::words(changed.reason);
}

std::string reason_of(const NodeEvent& event, const evidence::TimedOut& timed_out) {
  if (timed_out.timeout == raft::Duration{}) return {};
  const std::string waited = fmt::format("for {} (timeout {})", milliseconds(timed_out.waited),
                                         milliseconds(timed_out.timeout));
  if (event.role != raft::Role::follower) return fmt::format("no quorum of votes {}", waited);
  if (timed_out.leader == raft::NodeId{}) return fmt::format("no leader heard {}", waited);
  return fmt::format("nothing heard from {} (leader, term {}) {}",
                     node::node_name(timed_out.leader), event.term.value, waited);
}

std::string milliseconds(raft::Duration duration) {
  const double ms = static_cast<double>(duration.count()) / 1000;
  return fmt::format("{:.{}f} ms", ms, ms < 10 ? 1 : 0);
}

std::string message_text(const evidence::Cause& cause) {
  const auto* received = std::get_if<MessageCause>(&cause);
  if (!received) return {};
  const std::string text = std::visit(MessageText{}, received->message);
  const std::size_t colon = text.find(':');
  return fmt::format("{} {}.{}.{}{}", text.substr(0, colon), node::node_name(received->src),
                     received->incarnation, received->number, text.substr(colon));
}

}  // namespace report
