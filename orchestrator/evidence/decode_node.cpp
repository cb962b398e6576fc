// SPDX-License-Identifier: Apache-2.0
// Reads the lines of nodes/n1.jsonl, which squall-node writes.
#include <algorithm>
#include <string_view>
#include <unordered_map>

#include <fmt/format.h>

#include "node/server/evidence.h"
#include "orchestrator/evidence/decode.h"
#include "orchestrator/evidence/decode_wire.h"
#include "orchestrator/evidence/fields.h"
#include "orchestrator/evidence/plain_fields.h"
#include "orchestrator/evidence/printed_lines.h"

namespace evidence {
namespace {

// The value as JSON. A text must need no escape.
std::string text_of(json::JsonValue value) {
  if (const auto number = value.integer()) return fmt::to_string(*number);
  if (const auto number = value.number()) return fmt::to_string(*number);
  if (const auto flag = value.flag()) return *flag ? "true" : "false";
  if (const auto text = value.text()) return fmt::format("\"{}\"", *text);
  if (!value.is_array() && !value.is_object()) return "null";
  std::string inside;
  for (json::JsonValue element = value.first(); element; element = element.next()) {
    if (!inside.empty()) inside += ',';
    if (value.is_object()) inside += fmt::format("\"{}\":", element.name());
    inside += text_of(element);
  }
  return value.is_object() ? '{' + inside + '}' : '[' + inside + ']';
}

template <class Fields>
Role role_from(std::string_view name, Fields& f) {
  for (const Role role : {Role::follower, Role::leader, Role::candidate, Role::pre_candidate}) {
    if (name == raft::name_of(role)) return role;
  }
  f.fail(fmt::format("'{}' is not a role", name));
  return Role::follower;
}

template <class Fields>
LogEntry log_entry(Fields& f) {
  LogEntry entry;
  entry.index = {f.next_number("an entry's log_index")};
  entry.term = {f.next_number("an entry's term")};
  entry.digest = f.next_digest("an entry's digest");
  return entry;
}

template <class Fields>
Effect read_effect(Fields& f) {
  if (!f.has_next()) return Effect::effective;
  const std::string_view name = f.next_text("an entry's effect");
  if (name == "duplicate") return Effect::duplicate;
  if (name == "stale") return Effect::stale;
  if (name == "expired") return Effect::expired;
  f.fail("the sixth element of an entry is not duplicate, stale or expired");
  return Effect::effective;
}

template <class Fields>
AppliedEntry applied_entry(Fields& f) {
  AppliedEntry applied;
  applied.entry = log_entry(f);
  const std::string_view name = f.next_text("an entry's client or kind");
  if (!f.has_next()) {
    applied.kind = name;
    return applied;
  }
  applied.client = name;
  if (applied.client.empty()) f.fail("an entry's client is empty");
  applied.request = f.next_number("an entry's request");
  applied.effect = read_effect(f);
  return applied;
}

std::optional<Protocol> protocol(Fields& f) {
  if (!f.has("pre_vote")) return std::nullopt;
  Protocol p;
  p.election_timeout_min = f.time("election_timeout_min_us");
  p.noop_on_election = f.flag("noop_on_election");
  p.pre_vote = f.flag("pre_vote");
  p.check_quorum = f.flag("check_quorum");
  p.leader_stickiness = f.flag("leader_stickiness");
  if (f.has("trailing_entries")) p.trailing_entries = f.number("trailing_entries");
  const std::string_view reads = f.view("reads");
  if (reads == "read_index") {
    p.reads = Protocol::Reads::read_index;
  } else if (reads == "lease") {
    p.reads = Protocol::Reads::lease;
  } else if (reads != "log") {
    f.fail("reads is not log, read_index or lease");
  }
  return p;
}

std::optional<Compaction> compaction(Fields& f) {
  if (!f.has("snapshot_threshold")) return std::nullopt;
  return Compaction{f.number("snapshot_threshold"), f.number("snapshot_chunk_bytes"),
                    f.number("max_snapshot_bytes")};
}

Started started(Fields& f) {
  Started e;
  e.pid = f.integer("pid");
  e.cluster = f.digest("cluster");
  Fields settings = f.nested("settings");
  e.first_configuration = read_configuration(settings);
  e.protocol = protocol(settings);
  e.compaction = compaction(settings);
  e.max_sessions = settings.number("max_sessions");
  e.election_timeout_min = settings.time("election_timeout_min_us");
  e.election_timeout_max = settings.time("election_timeout_max_us");
  e.heartbeat_interval = settings.time("heartbeat_interval_us");
  e.settings = text_of(f.object("settings"));
  return e;
}
Recovered recovered(Fields& f) {
  Recovered e;
  e.voted_for = f.node_or_null("voted_for");
  e.last = {f.index("log_index"), f.term("log_term"), f.digest("digest")};
  e.snapshot = {f.index("snapshot_index"), f.term("snapshot_term"), f.digest("snapshot_digest")};
  e.state_digest = f.digest("state_digest");
  e.torn_bytes = f.number("torn_bytes");
  return e;
}
template <class Fields>
Persisted persisted(Fields& f) {
  f.skip_number("write");
  return {f.node_or_null("voted_for"), f.index("log_index"), f.digest("digest"),
          f.index("snapshot_index")};
}
TimedOut timed_out(Fields& f) {
  if (!f.has("timeout_us")) return {};
  return {f.node_or_null("leader"), f.time("waited_us"), f.time("timeout_us")};
}
TermAdvanced term_advanced(Fields& f) {
  return {f.term("from_term")};
}
RoleChanged role_changed(Fields& f) {
  RoleChanged e;
  e.from_role = role_from(f.text("from_role"), f);
  e.reason = f.text("reason");
  if (f.has("votes")) e.votes = f.nodes("votes");
  e.log_index = f.index("log_index");
  e.log_term = f.term("log_term");
  e.digest = f.digest("digest");
  return e;
}
VoteGranted vote_granted(Fields& f) {
  return {f.node("candidate"), f.term("candidate_term"), f.flag("pre_vote")};
}
VoteDenied vote_denied(Fields& f) {
  return {f.node("candidate"), f.term("candidate_term"), f.flag("pre_vote"), f.text("reason")};
}
template <class Fields>
EntriesAppended entries_appended(Fields& f) {
  EntriesAppended e;
  f.each_array("entries", [&](Fields& entry) { e.entries.push_back(log_entry(entry)); });
  if (e.entries.empty()) f.fail("entries is empty");
  return e;
}
LogTruncated log_truncated(Fields& f) {
  return {f.index("first_log_index"), f.index("last_log_index")};
}
AppendRejected append_rejected(Fields& f) {
  return {f.node("leader"), f.term("leader_term"), f.index("prev_log_index"), f.text("reason")};
}
std::string replication(Fields& f, std::string_view name) {
  std::string word = f.text(name);
  if (word != "probe" && word != "replicate" && word != "snapshot") {
    f.fail(fmt::format("{} is not probe, replicate or snapshot", name));
  }
  return word;
}
ProgressChanged progress_changed(Fields& f) {
  return {f.node("peer"), replication(f, "from_replication"), replication(f, "replication"),
          f.index("match_index"), f.index("next_index")};
}
ConfigChanged config_changed(Fields& f) {
  return {f.index("log_index"), read_configuration(f)};
}

Transfer transfer(Fields& f) {
  Transfer e;
  const std::string phase = f.text("phase");
  if (phase == "sent_timeout_now") {
    e.phase = Transfer::Phase::sent_timeout_now;
  } else if (phase == "deadline_passed") {
    e.phase = Transfer::Phase::deadline_passed;
  } else if (phase != "started") {
    f.fail("phase is not started, sent_timeout_now or deadline_passed");
  }
  e.target = f.node("target");
  return e;
}

template <class Fields>
CommitAdvanced commit_advanced(Fields& f) {
  CommitAdvanced e;
  e.from_commit_index = f.index("from_commit_index");
  e.commit_index = f.index("commit_index");
  e.log_term = f.term("log_term");
  e.digest = f.digest("digest");
  if (!f.has("match")) return e;
  f.each_field("match", [&](std::string_view name, Fields& match) {
    const NodeId node = node::node_from_name(name).value_or(NodeId{});
    if (node == NodeId{}) match.fail("match has a key that is not a node");
    e.match.push_back({node, {match.next_number("a match")}});
  });
  return e;
}
template <class Fields>
Applied applied(Fields& f) {
  Applied e;
  e.commit_index = f.index("commit_index");
  Index checkpoint;
  f.each_array("entries", [&](Fields& entry) {
    e.entries.push_back(applied_entry(entry));
    const Index index = e.entries.back().entry.index;
    if (index.value % node::kStateDigestEvery == 0) checkpoint = index;
  });
  if (e.entries.empty()) f.fail("entries is empty");
  if (f.has("state_digest")) {
    if (checkpoint == Index{})
      f.fail("state_digest without an entry whose index is a multiple of 1000");
    e.state = StateDigest{checkpoint, f.digest("state_digest")};
  }
  return e;
}
template <class Fields>
ReadServed read_served(Fields& f) {
  return {std::string(f.view("client")), f.number("request"),  std::string(f.view("key")),
          f.index("read_index"),         f.index("log_index"), f.digest("digest")};
}
SnapshotTaken snapshot_taken(Fields& f) {
  return {{f.index("log_index"), f.term("log_term"), f.digest("digest")},
          f.digest("state_digest"),
          f.number("bytes")};
}
SnapshotInstalled snapshot_installed(Fields& f) {
  return {f.node("leader"), {f.index("log_index"), f.term("log_term"), f.digest("digest")}};
}
Restored restored(Fields& f) {
  return {f.index("log_index"), f.digest("digest"), f.digest("state_digest")};
}
Refused refused(Fields& f) {
  return {f.text("reason")};
}
Discarded discarded(Fields& f) {
  return {f.text("reason"), f.number("bytes")};
}
Stalled stalled(Fields& f) {
  return {f.integer("late_us")};
}
ReplicaSample replica_sample(Fields& f) {
  return {f.number("position"), f.text("content"), f.has("from_files") && f.flag("from_files"),
          f.has("members_confirmed") && f.flag("members_confirmed")};
}
NamedMembers named_members(Fields& f) {
  return {f.nodes("voters"), f.nodes("learners")};
}

Noticed noticed(Fields& f) {
  Noticed e;
  squall::read_value(f, "what", e.what);
  if (f.has("process")) e.process = f.text("process");
  return e;
}

NamedLeader named_leader(Fields& f) {
  return {f.node("leader"), f.term("leader_term")};
}
Forbidden forbidden(Fields& f) {
  return {f.flag("assertion"), f.text("name"), f.text("text"), f.texts("explained_by")};
}
Stopped stopped(Fields& f) {
  return {f.index("log_index"), f.index("commit_index"), f.index("applied_index"),
          f.digest("digest"), f.digest("state_digest")};
}

// The input and the hard state of the step that the line belongs to.
template <class Fields>
void read_step(Fields& f, NodeEvent& event) {
  event.cause = UnknownCause{};
  event.before.reset();
  const bool has_cause = f.has("cause");
  if (has_cause) {
    f.object("cause", [&](Fields& cause) { event.cause = read_cause(cause); });
  }
  if (f.has("before")) {
    f.object("before", [&](Fields& before) {
      const Term term = before.term("term");
      event.before = Before{term, before.node_or_null("voted_for")};
    });
  }
  auto* advanced = std::get_if<CommitAdvanced>(&event.detail);
  const bool caused = advanced || std::holds_alternative<ReadServed>(event.detail);
  if (caused && !has_cause) f.fail("cause is missing");
  if (advanced) advanced->leader_limit = commit_limit(event.cause);
}

template <auto read>
void read_into(Fields& f, NodeEvent& event) {
  event.detail = read(f);
}

using Reader = void (*)(Fields&, NodeEvent&);

const std::unordered_map<std::string_view, Reader>& events() {
  static const std::unordered_map<std::string_view, Reader> all = {
      {"started", read_into<started>},
      {"recovered", read_into<recovered>},
      {"persisted", read_into<persisted<Fields>>},
      {"timed_out", read_into<timed_out>},
      {"term_advanced", read_into<term_advanced>},
      {"role_changed", read_into<role_changed>},
      {"vote_granted", read_into<vote_granted>},
      {"vote_denied", read_into<vote_denied>},
      {"entries_appended", read_into<entries_appended<Fields>>},
      {"log_truncated", read_into<log_truncated>},
      {"append_rejected", read_into<append_rejected>},
      {"progress_changed", read_into<progress_changed>},
      {"config_changed", read_into<config_changed>},
      {"transfer", read_into<transfer>},
      {"commit_advanced", read_into<commit_advanced<Fields>>},
      {"applied", read_into<applied<Fields>>},
      {"read_served", read_into<read_served<Fields>>},
      {"snapshot_taken", read_into<snapshot_taken>},
      {"snapshot_installed", read_into<snapshot_installed>},
      {"restored", read_into<restored>},
      {"refused", read_into<refused>},
      {"discarded", read_into<discarded>},
      {"stalled", read_into<stalled>},
      {"stopped", read_into<stopped>},
      {"printed", read_into<read_printed>},
      {"sent", read_into<read_message_sent>},
      {"replica", read_into<replica_sample>},
      {"named_leader", read_into<named_leader>},
      {"named_members", read_into<named_members>},
      {"noticed", read_into<noticed>},
      {"forbidden", read_into<forbidden>},
      {"wire_message", read_into<on_wire>},
      {"log_synced", read_into<log_synced>},
      {"wire_totals", read_into<wire_totals>},
  };
  return all;
}

template <class Fields>
void read_beginning(Fields& f, NodeEvent& event) {
  f.skip_text("time");
  f.skip_text("level");
  f.skip_text("msg");
  event.node = f.node("node");
  event.incarnation = f.small("inc");
  event.at = f.time("mono_us");
  event.clock = f.has("clock_us") ? f.time("clock_us") : event.at;
  event.name = f.view("event");
  event.term = f.is_null("term") ? Term{} : f.term("term");
  event.has_role = !f.is_null("role");
  event.role = event.has_role ? role_from(f.view("role"), f) : Role::follower;
}

}  // namespace

Configuration read_configuration(Fields& f) {
  Configuration c{f.nodes("voters"), {}, {}};
  if (f.has("old_voters")) c.old_voters = f.nodes("old_voters");
  c.learners = f.nodes("learners");
  if (c.voters.empty()) f.fail("voters is empty");
  return c;
}

squall::Error unknown_event(std::string_view name) {
  return squall::Error{fmt::format("event '{}' is unknown", name)};
}

std::vector<std::string_view> names_of_node_events() {
  std::vector<std::string_view> names;
  for (const auto& [name, reader] : events())
    names.push_back(name);
  return names;
}

squall::Result<void> decode(const json::JsonRecord& line, NodeEvent& event) {
  Fields f(line.root());
  read_beginning(f, event);
  const auto reader = events().find(event.name);
  if (reader == events().end()) return unknown_event(event.name);
  reader->second(f, event);
  read_step(f, event);
  return f.result();
}

[[gnu::flatten]] bool decode_plain(std::string_view line, NodeEvent& event) {
  PlainFields f(line);
  read_beginning(f, event);
  if (event.name == "entries_appended") {
    event.detail = entries_appended(f);
  } else if (event.name == "persisted") {
    event.detail = persisted(f);
  } else if (event.name == "commit_advanced") {
    event.detail = commit_advanced(f);
  } else if (event.name == "applied") {
    event.detail = applied(f);
  } else if (event.name == "read_served") {
    event.detail = read_served(f);
  } else {
    return false;
  }
  read_step(f, event);
  return f.finish();
}

}  // namespace evidence
