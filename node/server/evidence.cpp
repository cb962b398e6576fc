// SPDX-License-Identifier: Apache-2.0
#include "node/server/evidence.h"

#include <algorithm>
#include <array>

#include <fmt/compile.h>

#include "node/encoding/digest.h"
#include "node/protocol/json_nodes.h"

namespace node {
namespace {

using proxy::JsonLine;
using raft::NodeId;

void add_message(JsonLine& line, const raft::RequestVote& m, std::size_t) {
  line.field("term", m.term.value)
      .field("last_log_index", m.last_log_index.value)
      .field("last_log_term", m.last_log_term.value)
      .field("transfer", m.transfer);
}

void add_message(JsonLine& line, const raft::RequestVoteReply& m, std::size_t) {
  line.field("term", m.term.value)
      .field("asked_in", m.asked_in.value)
      .field("vote_granted", m.vote_granted);
}

void add_message(JsonLine& line, const raft::AppendEntries& m, std::size_t entries) {
  line.field("term", m.term.value)
      .field("prev_log_index", m.prev_log_index.value)
      .field("prev_log_term", m.prev_log_term.value)
      .field("entries", entries)
      .field("leader_commit", m.leader_commit.value)
      .field("round", m.round.value);
}

void add_message(JsonLine& line, const raft::AppendEntriesReply& m, std::size_t) {
  line.field("term", m.term.value)
      .field("asked_in", m.asked_in.value)
      .field("prev_log_index", m.prev_log_index.value)
      .field("success", m.success)
      .field("match_index", m.match_index.value)
      .field("conflict_index", m.conflict_index.value)
      .field("conflict_term", m.conflict_term.value)
      .field("round", m.round.value);
}

void add_message(JsonLine& line, const raft::InstallSnapshot& m, std::size_t) {
  line.field("term", m.term.value)
      .field("last_included_index", m.last_included_index.value)
      .field("last_included_term", m.last_included_term.value);
  add_configuration(line, m.configuration);
  line.field("size", m.size)
      .field("offset", m.offset)
      .field("bytes", m.data ? m.data->size() : 0)
      .field("round", m.round.value);
}

void add_message(JsonLine& line, const raft::InstallSnapshotReply& m, std::size_t) {
  line.field("term", m.term.value)
      .field("asked_in", m.asked_in.value)
      .field("last_included_index", m.last_included_index.value)
      .field("next_offset", m.next_offset)
      .field("installed", m.installed)
      .field("round", m.round.value);
}

void add_message(JsonLine& line, const raft::TimeoutNow& m, std::size_t) {
  line.field("term", m.term.value);
}

void add_message(JsonLine& line, const raft::ReadIndex& m, std::size_t) {
  line.field("term", m.term.value).field("read", m.read.value);
}

void add_message(JsonLine& line, const raft::ReadIndexReply& m, std::size_t) {
  line.field("term", m.term.value)
      .field("asked_in", m.asked_in.value)
      .field("read", m.read.value)
      .field("granted", m.granted)
      .field("log_index", m.index.value);
}

void add(JsonLine& line, const MessageCause& cause) {
  add_sender(line, cause);
  add_message_fields(line, *cause.message, cause.entries);
}
void add(JsonLine& line, const TimerCause&) {
  line.field("kind", "timer");
}
void add(JsonLine& line, const RequestCause&) {
  line.field("kind", "request");
}
void add(JsonLine& line, const BeginCause&) {
  line.field("kind", "begin");
}
void add(JsonLine& line, const WriteCause& cause) {
  line.field("kind", "write").field("write", cause.up_to.value);
}

JsonLine begin_line(const TransitionContext& c, std::string_view event, std::string_view message) {
  return c.evidence.line(event, message, c.term, c.role);
}

void end_line(const TransitionContext& c, JsonLine& line) {
  add_cause(line, c.cause, c.before);
  line.end_line();
}

}  // namespace

Evidence::Evidence(NodeId node, std::uint32_t incarnation)
    : identity_(fmt::format("\"{}\",\"inc\":{}", node_name(node), incarnation)),
      sentence_(node_name(node) + ' '),
      subject_size_(sentence_.size()) {}

void Evidence::set_time(Instant now) {
  has_time_ = has_time_ && now.wall == now_.wall;
  now_ = now;
}

void Evidence::add(std::uint64_t number) {
  const fmt::format_int digits(number);
  sentence_.append(digits.data(), digits.size());
}

void Evidence::note_if_watched(std::string_view event) {
  if (std::find(watches_.begin(), watches_.end(), event) != watches_.end()) {
    watched_.emplace_back(event);
  }
}

JsonLine Evidence::line(std::string_view event, std::string_view message, raft::Term term,
                        raft::Role role, std::string_view level) {
  note_if_watched(event);
  if (!has_time_) time_ = proxy::utc_json(now_.wall);
  has_time_ = true;
  JsonLine line(lines_);
  line.raw("time", {time_.data(), time_.size()})
      .field("level", level)
      .field("msg", message)
      .raw("node", identity_)
      .field("mono_us", (now_.mono - now_.error).count());
  if (now_.error != raft::Duration::zero()) line.field("clock_us", now_.mono.count());
  line.field("event", event);
  known_.term ? line.field("term", term.value) : line.raw("term", "null");
  known_.role ? line.field("role", raft::name_of(role)) : line.raw("role", "null");
  return line;
}

raft::Message without_entries(raft::Message& message) {
  auto* append = std::get_if<raft::AppendEntries>(&message);
  if (append == nullptr) return message;
  std::vector<raft::Entry> kept = std::exchange(append->entries, {});
  raft::Message fields = message;
  append->entries = std::move(kept);
  return fields;
}

void add_sender(JsonLine& line, const MessageCause& cause) {
  const std::string src = node_name(cause.src);
  std::array<char, 64> msg_id{};
  const auto end =
      fmt::format_to(msg_id.begin(), FMT_COMPILE("{}.{}.{}"), src, cause.incarnation, cause.id);
  line.word("kind", "message").word("msg_id", {msg_id.begin(), end}).word("src", src);
}

void add_message_fields(JsonLine& line, const raft::Message& message, std::size_t entries) {
  line.field("type", raft::name_of(message));
  std::visit([&](const auto& m) { add_message(line, m, entries); }, message);
}

void add_node(JsonLine& line, std::string_view name, NodeId node) {
  if (node == NodeId{}) {
    line.raw(name, "null");
  } else {
    line.field(name, node_name(node));
  }
}

void add_configuration(JsonLine& line, const raft::Configuration& configuration) {
  add_nodes(line, "voters", configuration.voters);
  if (configuration.joint()) add_nodes(line, "old_voters", configuration.old_voters);
  add_nodes(line, "learners", configuration.learners);
}

void add_cause(JsonLine& line, const Cause& cause) {
  line.begin_object("cause");
  std::visit([&](const auto& c) { add(line, c); }, cause);
  line.end_object();
}

void add_cause(JsonLine& line, const Cause& cause, const raft::HardState& before) {
  add_cause(line, cause);
  line.begin_object("before").field("term", before.current_term.value);
  add_node(line, "voted_for", before.voted_for);
  line.end_object();
}

void write_line(const TransitionContext& c, const raft::TimedOut& t) {
  auto line = begin_line(c, "timed_out",
                         c.evidence.sentence("reaches its election timeout as ",
                                             raft::name_of(t.role), " in term ", t.term.value));
  add_node(line, "leader", t.leader);
  line.field("waited_us", t.waited.count()).field("timeout_us", t.timeout.count());
  end_line(c, line);
}

void write_line(const TransitionContext& c, const raft::TermAdvanced& t) {
  auto line = begin_line(
      c, "term_advanced",
      c.evidence.sentence("moves from term ", t.before.value, " to term ", t.after.value));
  line.field("from_term", t.before.value);
  end_line(c, line);
}

void write_line(const TransitionContext& c, const raft::RoleChanged& t) {
  auto line = begin_line(
      c, "role_changed",
      c.evidence.sentence("becomes ", raft::name_of(t.after), " in term ", t.term.value));
  line.field("from_role", raft::name_of(t.before)).field("reason", raft::name_of(t.reason));
  if (!t.votes.empty()) add_nodes(line, "votes", t.votes);
  line.field("log_index", t.last_log_index.value)
      .field("log_term", t.last_log_term.value)
      .field("digest", DigestText(c.digest));
  end_line(c, line);
}

void write_line(const TransitionContext& c, const raft::VoteGranted& t) {
  auto line =
      begin_line(c, "vote_granted",
                 c.evidence.sentence("grants its ", t.pre_vote ? "pre-vote" : "vote", " to ",
                                     node_name(t.candidate), " for term ", t.term.value));
  line.field("candidate", node_name(t.candidate))
      .field("candidate_term", t.term.value)
      .field("pre_vote", t.pre_vote);
  end_line(c, line);
}

void write_line(const TransitionContext& c, const raft::VoteDenied& t) {
  auto line =
      begin_line(c, "vote_denied",
                 c.evidence.sentence("denies its ", t.pre_vote ? "pre-vote" : "vote", " to ",
                                     node_name(t.candidate), " for term ", t.term.value));
  line.field("candidate", node_name(t.candidate))
      .field("candidate_term", t.term.value)
      .field("pre_vote", t.pre_vote)
      .field("reason", raft::name_of(t.reason));
  end_line(c, line);
}

void write_line(const TransitionContext& c, const raft::AppendRejected& t) {
  auto line = begin_line(c, "append_rejected",
                         c.evidence.sentence("rejects entries after index ", t.prev_log_index.value,
                                             " from ", node_name(t.leader)));
  line.field("leader", node_name(t.leader))
      .field("leader_term", t.term.value)
      .field("prev_log_index", t.prev_log_index.value)
      .field("reason", raft::name_of(t.reason));
  end_line(c, line);
}

void write_line(const TransitionContext& c, const raft::ProgressChanged& t) {
  auto line =
      begin_line(c, "progress_changed",
                 c.evidence.sentence("sends to ", node_name(t.peer), " in mode ",
                                     raft::name_of(t.after), " from index ", t.next_index.value));
  line.field("peer", node_name(t.peer))
      .field("from_replication", raft::name_of(t.before))
      .field("replication", raft::name_of(t.after))
      .field("match_index", t.match_index.value)
      .field("next_index", t.next_index.value);
  end_line(c, line);
}

void write_line(const TransitionContext& c, const raft::CommitAdvanced& t) {
  evidence::CommitAdvanced event{t.before, t.after, *c.raft.log().term_at(t.after),
                                 c.digest, {},      {}};
  event.match.reserve(t.match.size());
  for (const raft::Match& m : t.match)
    event.match.push_back({m.node, m.index});
  c.evidence.record({c.term, c.role, &c.cause, &c.before}, std::move(event));
}

void write_line(const TransitionContext& c, const raft::ConfigurationChanged& t) {
  auto line =
      begin_line(c, "config_changed",
                 c.evidence.sentence("uses the configuration ", raft::encode(t.configuration)));
  line.field("log_index", t.index.value);
  add_configuration(line, t.configuration);
  end_line(c, line);
}

void write_line(const TransitionContext& c, const raft::TransferChanged& t) {
  auto line = begin_line(c, "transfer",
                         c.evidence.sentence("transfers its leadership to ", node_name(t.target),
                                             ": ", raft::name_of(t.phase)));
  line.field("phase", raft::name_of(t.phase)).field("target", node_name(t.target));
  end_line(c, line);
}

}  // namespace node
