// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/evidence/memory_logs.h"

#include "orchestrator/evidence/decode.h"
#include "orchestrator/evidence/harness_error.h"
#include "orchestrator/evidence/line_reader.h"
#include "orchestrator/evidence/run_lines.h"

namespace evidence {
namespace {

// A message as `cause` shows it.
struct AsLogged {
  using Logged = decltype(MessageCause::message);

  std::uint64_t entries = 0;

  Logged operator()(const raft::RequestVote& m) const {
    return RequestVote{m.term, m.last_log_index, m.last_log_term, m.transfer, m.pre_vote};
  }
  Logged operator()(const raft::RequestVoteReply& m) const {
    return RequestVoteReply{m.term, m.asked_in, m.vote_granted, m.pre_vote};
  }
  Logged operator()(const raft::AppendEntries& m) const {
    return AppendEntries{m.term, m.prev_log_index, m.prev_log_term, entries, m.leader_commit};
  }
  Logged operator()(const raft::AppendEntriesReply& m) const {
    return AppendEntriesReply{m.term,        m.asked_in,       m.prev_log_index, m.success,
                              m.match_index, m.conflict_index, m.conflict_term};
  }
  Logged operator()(const raft::InstallSnapshot& m) const {
    const raft::Configuration& members = m.configuration;
    return InstallSnapshot{m.term,
                           m.last_included_index,
                           m.last_included_term,
                           {members.voters, members.old_voters, members.learners},
                           m.size,
                           m.offset,
                           m.data ? m.data->size() : 0};
  }
  Logged operator()(const raft::InstallSnapshotReply& m) const {
    return InstallSnapshotReply{m.term, m.asked_in, m.last_included_index, m.installed};
  }
  Logged operator()(const raft::TimeoutNow& m) const { return TimeoutNow{m.term}; }
  Logged operator()(const raft::ReadIndex& m) const { return ReadIndex{m.term}; }
  Logged operator()(const raft::ReadIndexReply& m) const {
    return ReadIndexReply{m.term, m.asked_in, m.granted, m.index};
  }
};

Cause logged_cause(const node::Cause* cause) {
  if (cause == nullptr) return UnknownCause{};
  if (const auto* received = std::get_if<node::MessageCause>(cause)) {
    return MessageCause{received->src, received->incarnation, received->id,
                        std::visit(AsLogged{received->entries}, *received->message)};
  }
  if (const auto* write = std::get_if<node::WriteCause>(cause))
    return WriteCause{write->up_to.value};
  if (std::holds_alternative<node::TimerCause>(*cause)) return TimerCause{};
  if (std::holds_alternative<node::RequestCause>(*cause)) return RequestCause{};
  return BeginCause{};
}

}  // namespace

template <class Event>
void LineDecoder::add_lines(std::string_view lines, EventQueue<Event>& queue) {
  while (!lines.empty()) {
    const std::string_view line = lines.substr(0, lines.find('\n'));
    lines.remove_prefix(std::min(line.size() + 1, lines.size()));
    padded_.assign(line).append(LineReader::kOverrun, ' ');
    if (!record_.parse({padded_.data(), line.size()}))
      throw HarnessError(fmt::format("a line of the evidence is not JSON: {}", line));
    if (const auto decoded = decode(record_, queue.add()); !decoded)
      throw HarnessError(fmt::format("{}: {}", decoded.error(), line));
  }
}

void NodeMemoryLog::on_lines(std::string_view lines) {
  decoder_.add_lines(lines, events);
}

void NodeMemoryLog::on_event(node::Instant now, const node::StepFacts& step,
                             node::FrequentEvent&& frequent) {
  NodeEvent& event = events.add();
  event.at = now.mono - now.error;
  event.clock = now.mono;
  event.node = node_;
  event.incarnation = incarnation_;
  event.term = step.term;
  event.role = step.role;
  event.name = node::event_name(frequent);
  event.cause = logged_cause(step.cause);
  event.before.reset();
  if (step.before != nullptr)
    event.before = Before{step.before->current_term, step.before->voted_for};
  if (auto* advanced = std::get_if<CommitAdvanced>(&frequent))
    advanced->leader_limit = commit_limit(event.cause);
  std::visit([&event](auto& detail) { event.detail = std::move(detail); }, frequent);
}

void NetworkMemoryLog::on_lines(std::string_view lines) {
  decoder_.add_lines(lines, events);
}

void NetworkMemoryLog::on_message(const proxy::MessageNote& note) {
  const proxy::Envelope& envelope = note.flight->envelope;
  NetworkEvent& event = events.add();
  event.at = note.at;
  event.name = proxy::event_name(note.fate);
  auto* kept = std::get_if<MessageEvent>(&event.detail);
  MessageEvent& message = kept != nullptr ? *kept : event.detail.emplace<MessageEvent>();
  message.fate = note.fate;
  message.src = {static_cast<std::uint64_t>(envelope.src)};
  message.incarnation = static_cast<std::uint32_t>(envelope.src_incarnation);
  message.number = envelope.id;
  message.copy = note.flight->copy;
  message.dst = {static_cast<std::uint64_t>(envelope.dst)};
  message.type = envelope.type;
  message.reply = envelope.kind == proxy::MessageKind::reply;
  message.bytes = note.flight->bytes;
  message.latency = note.latency;
  message.rule.clear();  // most are empty, and this is faster than assigning nothing
  message.reason.clear();
  if (!note.rule.empty()) message.rule = note.rule;
  if (!note.reason.empty()) message.reason = note.reason;
}

MemoryLogs::MemoryLogs(unsigned cluster_size) {
  for (NodeId node{1}; node.value <= cluster_size; ++node)
    nodes.emplace_back(node, decoder_);
}

void MemoryLogs::add_fault_lines(std::string_view lines) {
  decoder_.add_lines(lines, faults);
}

void MemoryLogs::add(const Operation& operation) {
  copy_logged_fields(operation, history.add());
}

void MemoryLogs::publish() {
  faults.publish();
  history.publish();
  network.events.publish();
  for (NodeMemoryLog& node : nodes)
    node.events.publish();
}

}  // namespace evidence
