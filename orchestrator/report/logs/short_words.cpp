// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/logs/short_words.h"

#include <fmt/format.h>

#include "node/output/log_record.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/text/printable.h"

namespace report {
namespace {

using evidence::MessageEvent;
using evidence::NodeEvent;

std::string short_range(raft::Index first, raft::Index last) {
  return first == last ? fmt::format("{}", last.value)
                       : fmt::format("{}..{}", first.value, last.value);
}

struct ShortWords {
  const NodeEvent& event;

  std::string operator()(const evidence::Started&) const {
    return fmt::format("starts .{}", event.incarnation);
  }
  std::string operator()(const evidence::Recovered& e) const {
    return fmt::format("log {} t{}", e.last.index.value, event.term.value);
  }
  std::string operator()(const evidence::Persisted& e) const {
    return fmt::format("synced {}", e.log_index.value);
  }
  std::string operator()(const evidence::TimedOut&) const { return "times out"; }
  std::string operator()(const evidence::TermAdvanced&) const {
    return fmt::format("term {}", event.term.value);
  }
  std::string operator()(const evidence::RoleChanged& e) const {
    if (e.reason == "unanswered") return "role unknown";
    if (!event.has_role) return "no leader";
    if (event.term == raft::Term{} && event.role != raft::Role::pre_candidate)  // it reports none
      return event.role == raft::Role::leader ? "LEADER" : raft::name_of(event.role);
    switch (event.role) {
      case raft::Role::leader:
        return fmt::format("LEADER t{}", event.term.value);
      case raft::Role::candidate:
        return fmt::format("candidate t{}", event.term.value);
      case raft::Role::pre_candidate:
        return fmt::format("asks for t{}", event.term.next().value);
      case raft::Role::follower:
        break;
    }
    return fmt::format("follower t{}", event.term.value);
  }
  std::string operator()(const evidence::VoteGranted& e) const {
    if (e.pre_vote) return fmt::format("yes to {}", node::node_name(e.candidate));
    return fmt::format("vote {} t{}", node::node_name(e.candidate), e.candidate_term.value);
  }
  std::string operator()(const evidence::VoteDenied& e) const {
    return fmt::format("{} {}", e.pre_vote ? "no to" : "no vote", node::node_name(e.candidate));
  }
  std::string operator()(const evidence::EntriesAppended& e) const {
    return "+" + short_range(e.entries.front().index, e.entries.back().index);
  }
  std::string operator()(const evidence::LogTruncated& e) const {
    return "-" + short_range(e.first, e.last);
  }
  std::string operator()(const evidence::AppendRejected& e) const {
    return fmt::format("rejects {}", node::node_name(e.leader));
  }
  std::string operator()(const evidence::ProgressChanged& e) const {
    const std::string mode = e.replication == "replicate" ? "sends" : e.replication;
    return fmt::format("{} {}", mode, node::node_name(e.peer));
  }
  std::string operator()(const evidence::ConfigChanged& e) const {
    return fmt::format("config {}", e.log_index.value);
  }
  std::string operator()(const evidence::Transfer& e) const {
    return fmt::format("transfer {}", node::node_name(e.target));
  }
  std::string operator()(const evidence::CommitAdvanced& e) const {
    return fmt::format("commit {}", e.commit_index.value);
  }
  std::string operator()(const evidence::Applied& e) const {
    return fmt::format("apply {}", e.entries.back().entry.index.value);
  }
  std::string operator()(const evidence::ReadServed& e) const {
    return fmt::format("read {}", evidence::request_name(e.client, e.request));
  }
  std::string operator()(const evidence::SnapshotTaken& e) const {
    return fmt::format("snapshot {}", e.last.index.value);
  }
  std::string operator()(const evidence::SnapshotInstalled& e) const {
    return fmt::format("log := {}", e.last.index.value);
  }
  std::string operator()(const evidence::Restored& e) const {
    return fmt::format("restore {}", e.log_index.value);
  }
  std::string operator()(const evidence::Refused&) const { return "REFUSES"; }
  std::string operator()(const evidence::Discarded&) const { return "bad bytes"; }
  std::string operator()(const evidence::Stalled& e) const {
    return fmt::format("{} ms late", e.late_us / 1000);
  }
  std::string operator()(const evidence::Printed& e) const { return node::message_in_line(e.text); }
  std::string operator()(const evidence::MessageSent& e) const {
    return fmt::format(">{} {}", e.to, e.type);
  }
  std::string operator()(const evidence::ReplicaSample& e) const {
    return fmt::format("@{} {}", e.position, e.content);
  }
  std::string operator()(const evidence::NamedMembers& e) const {
    return "voters " + evidence::names_of_nodes(e.voters);
  }
  std::string operator()(const evidence::OnWire& e) const {
    return fmt::format("{}{} {}", e.is_sent ? '>' : '<', node::node_name(e.peer),
                       squall::json_value(e.message.type));
  }
  std::string operator()(const evidence::LogSynced&) const { return "synced"; }
  std::string operator()(const evidence::WireTotals& e) const {
    return fmt::format("{} B decoded", e.decoded);
  }
  std::string operator()(const evidence::Noticed& e) const { return sentence_of(e.what); }
  std::string operator()(const evidence::NamedLeader& e) const {
    return fmt::format("{} leads {}", node::node_name(e.leader), e.term.value);
  }
  std::string operator()(const evidence::Forbidden&) const { return "FORBIDDEN"; }
  std::string operator()(const evidence::Stopped&) const { return "stops"; }
};

const char* short_name(proxy::MessageType type) {
  switch (type) {
    case proxy::MessageType::absent:
      break;
    case proxy::MessageType::request_vote:
      return "vote";
    case proxy::MessageType::append_entries:
      return "append";
    case proxy::MessageType::install_snapshot:
      return "snap";
    case proxy::MessageType::pre_vote:
      return "prevote";
    case proxy::MessageType::timeout_now:
      return "now";
    case proxy::MessageType::read_index:
      return "read";
    case proxy::MessageType::client:
      return "client";
  }
  return "?";
}

std::string words_of(const NodeEvent& event, raft::NodeId) {
  return printable(std::visit(ShortWords{event}, event.detail));
}
std::string words_of(const evidence::FaultEvent&, raft::NodeId) {
  return {};
}
std::string words_of(const evidence::Operation& event, raft::NodeId) {
  return fmt::format("{} {}", evidence::request_name(event.client, event.request),
                     name_of(event.phase));
}
// ">n2 append" is a request to n2, "=n2 append" a reply. "X" follows a lost one, "~" a delayed one,
// "H" a held one, "2" a copy, "!" a damaged one.
std::string words_of(const evidence::NetworkEvent& event, raft::NodeId column) {
  const auto* message = std::get_if<MessageEvent>(&event.detail);
  if (!message) return {};
  if (column == message->dst) return fmt::format("late {}", short_name(message->type));
  const char* fate = message->fate == MessageEvent::Fate::dropped      ? " X"
                     : message->fate == MessageEvent::Fate::delayed    ? " ~"
                     : message->fate == MessageEvent::Fate::held       ? " H"
                     : message->fate == MessageEvent::Fate::duplicated ? " 2"
                     : message->fate == MessageEvent::Fate::corrupted  ? " !"
                                                                       : "";
  return fmt::format("{}{} {}{}", message->reply ? '=' : '>', node::node_name(message->dst),
                     short_name(message->type), fate);
}

}  // namespace

std::string short_words(const LogEvent& event, raft::NodeId column) {
  return std::visit([column](const auto* e) { return words_of(*e, column); }, event);
}

}  // namespace report
