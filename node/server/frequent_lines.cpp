// SPDX-License-Identifier: Apache-2.0
// The lines of the events in node/protocol/frequent_events.h.
#include <array>

#include "node/encoding/digest.h"
#include "node/server/evidence.h"
#include "node/server/store.h"

namespace node {
namespace {

std::string_view sentence_of(Evidence& log, const evidence::EntriesAppended& e) {
  return log.sentence("appends entries ", e.entries.front().index.value, " to ",
                      e.entries.back().index.value);
}

std::string_view sentence_of(Evidence& log, const evidence::Persisted& e) {
  return log.sentence("has durable log entries up to index ", e.log_index.value);
}

std::string_view sentence_of(Evidence& log, const evidence::CommitAdvanced& e) {
  return log.sentence("advances its commit index to ", e.commit_index.value);
}

std::string_view sentence_of(Evidence& log, const evidence::Applied& e) {
  return log.sentence("applies entries up to index ", e.entries.back().entry.index.value);
}

std::string_view sentence_of(Evidence& log, const evidence::ReadServed& e) {
  return log.sentence("serves a read at index ", e.read_index.value);
}

proxy::JsonLine& begin_entry(proxy::JsonLine& line, const evidence::LogEntry& entry) {
  return line.begin_array()
      .element(entry.index.value)
      .element(entry.term.value)
      .element(DigestText(entry.digest));
}

void add_fields(proxy::JsonLine& line, const evidence::EntriesAppended& e) {
  line.begin_array("entries");
  for (const evidence::LogEntry& entry : e.entries)
    begin_entry(line, entry).end_array();
  line.end_array();
}

void add_fields(proxy::JsonLine& line, const evidence::Persisted& e) {
  line.field("write", e.write.value);
  add_node(line, "voted_for", e.voted_for);
  line.field("log_index", e.log_index.value)
      .field("digest", DigestText(e.digest))
      .field("snapshot_index", e.snapshot_index.value);
}

void add_fields(proxy::JsonLine& line, const evidence::CommitAdvanced& e) {
  line.field("from_commit_index", e.from_commit_index.value)
      .field("commit_index", e.commit_index.value)
      .field("log_term", e.log_term.value)
      .field("digest", DigestText(e.digest));
  if (e.match.empty()) return;
  line.begin_object("match");
  for (const auto& match : e.match)
    line.field(node_name(match.node), match.index.value);
  line.end_object();
}

void add_fields(proxy::JsonLine& line, const evidence::Applied& e) {
  line.field("commit_index", e.commit_index.value).begin_array("entries");
  for (const evidence::AppliedEntry& applied : e.entries) {
    begin_entry(line, applied.entry);
    if (applied.kind.empty()) {
      line.element(applied.client).element(applied.request);
    } else {
      line.element(applied.kind);
    }
    if (applied.effect != evidence::Effect::effective) line.element(name_of(applied.effect));
    line.end_array();
  }
  line.end_array();
  if (e.state) line.field("state_digest", DigestText(e.state->digest));
}

void add_fields(proxy::JsonLine& line, const evidence::ReadServed& e) {
  line.field("client", e.client)
      .field("request", e.request)
      .field("key", e.key)
      .field("read_index", e.read_index.value)
      .field("log_index", e.log_index.value)
      .field("digest", DigestText(e.digest));
}

}  // namespace

std::string_view event_name(const FrequentEvent& event) {
  constexpr std::array<std::string_view, std::variant_size_v<FrequentEvent>> kNames{
      "entries_appended", "persisted", "commit_advanced", "applied", "read_served"};
  return kNames.at(event.index());
}

void Evidence::record(const StepFacts& step, FrequentEvent&& event) {
  if (sink_ != nullptr) {
    note_if_watched(event_name(event));
    if (!lines_.empty()) sink_->on_lines(lines_);
    lines_.clear();
    return sink_->on_event(now_, step, std::move(event));
  }
  const bool is_commit = std::holds_alternative<evidence::CommitAdvanced>(event);
  const std::string_view message =
      std::visit([this](const auto& e) { return sentence_of(*this, e); }, event);
  proxy::JsonLine text =
      line(event_name(event), message, step.term, step.role, is_commit ? "info" : "debug");
  std::visit([&text](const auto& e) { add_fields(text, e); }, event);
  if (step.before != nullptr) {
    add_cause(text, *step.cause, *step.before);
  } else if (step.cause != nullptr) {
    add_cause(text, *step.cause);
  }
  text.end_line();
}

}  // namespace node
