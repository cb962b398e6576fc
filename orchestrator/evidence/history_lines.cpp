// SPDX-License-Identifier: Apache-2.0
// The lines of history.jsonl, written and read.
#include <string_view>

#include <fmt/format.h>

#include "orchestrator/evidence/decode.h"
#include "orchestrator/evidence/fields.h"
#include "orchestrator/evidence/plain_fields.h"
#include "orchestrator/evidence/run_lines.h"
#include "proxy/wire/json.h"

namespace evidence {
namespace {

using Phase = Operation::Phase;

bool returns_value(const Operation& event) {
  return event.op != node::OpKind::put && event.op != node::OpKind::append;
}

void write_request(proxy::JsonLine& line, const Operation& event) {
  if (event.op == node::OpKind::get) return;
  line.field("value", event.value);
  if (event.op == node::OpKind::cas) line.field("expected", event.expected);
}
template <class Fields>
void read_request(Fields& f, Operation& event) {
  if (event.op == node::OpKind::get) return;
  event.value = f.view("value");
  if (event.op == node::OpKind::cas) event.expected = f.view("expected");
}

void write_reply(proxy::JsonLine& line, const Operation& event) {
  if (event.op == node::OpKind::cas) line.field("swapped", event.swapped);
  if (returns_value(event)) line.field("value", event.value);
  if (event.log_index) line.field("log_index", event.log_index->value);
  line.field("term", event.term.value);
}
template <class Fields>
void read_reply(Fields& f, Operation& event) {
  if (event.op == node::OpKind::cas) event.swapped = f.flag("swapped");
  if (returns_value(event)) event.value = f.view("value");
  if (f.has("log_index")) event.log_index = f.index("log_index");
  if (f.has("term")) event.term = f.term("term");
}

void write_unsent(proxy::JsonLine& line, const std::vector<Arrivals>& unsent) {
  line.begin_array("unsent");
  for (const Arrivals& one : unsent) {
    line.begin_array().element(one.first.count()).element(one.interval.count());
    line.element(one.count).end_array();
  }
  line.end_array();
}
template <class Fields>
void read_unsent(Fields& f, Operation& event) {
  f.each_array("unsent", [&](Fields& values) {
    const std::uint64_t first = values.next_number("the time of unsent operations");
    const std::uint64_t interval = values.next_number("their interval");
    const std::uint64_t count = values.next_number("their number");
    const auto now = static_cast<std::uint64_t>(std::max(event.at, raft::Time{}).count());
    const bool are_overdue = first <= now && interval > 0 && interval <= INT64_MAX && count > 0 &&
                             count - 1 <= (now - first) / interval;
    if (!are_overdue) return values.fail("unsent has operations that are not due yet");
    event.unsent.push_back({raft::Time(first), raft::Duration(interval), count});
  });
}

std::optional<Phase> phase_from(std::string_view name) {
  for (const Phase phase : {Phase::invoke, Phase::ok, Phase::fail, Phase::info}) {
    if (name == name_of(phase)) return phase;
  }
  return std::nullopt;
}

template <class Fields>
std::optional<node::ClientError> read_error(Fields& f) {
  const std::string_view name = f.view("error");
  for (auto i = 0; i <= static_cast<int>(node::ClientError::truncated); ++i) {
    const auto error = static_cast<node::ClientError>(i);
    if (name == node::name_of(error)) return error;
  }
  f.fail(fmt::format("error '{}' is unknown", name));
  return std::nullopt;
}

template <class Fields>
squall::Result<void> read_operation(Fields& f, Operation& event) {
  f.skip_text("time");
  event.at = f.time("mono_us");
  const std::string_view name = f.view("event");
  const auto phase = phase_from(name);
  if (!phase) return unknown_event(name);
  event.phase = *phase;
  event.client = f.view("client");
  event.request = f.number("request");
  const auto op = node::op_kind_from(f.view("op"));
  if (!op) return squall::Error{"op is unknown"};
  event.op = *op;
  event.key = f.view("key");
  event.deletes = f.has("deletes") && f.flag("deletes");
  event.value.clear();
  event.expected.clear();
  event.swapped = false;
  event.log_index.reset();
  event.term = {};
  event.node = {};
  event.since.reset();
  event.error.reset();
  if (event.phase == Phase::invoke) read_request(f, event);
  if (event.phase == Phase::ok) read_reply(f, event);
  // Earlier releases named only the node of a success.
  if (event.phase == Phase::ok || f.has("node")) event.node = f.node("node");
  if (f.has("since")) event.since = f.index("since");
  const bool failed = event.phase == Phase::fail || event.phase == Phase::info;
  if (failed && f.has("error")) event.error = read_error(f);
  event.attempts = f.has("attempts") ? f.number("attempts") : 1;
  event.due = f.has("due_us") ? std::optional(f.time("due_us")) : std::nullopt;
  if (event.due && (*event.due < raft::Time{} || *event.due > event.at))
    f.fail("due_us is not before the invocation");
  event.stuck_until =
      f.has("stuck_until_us") ? std::optional(f.time("stuck_until_us")) : std::nullopt;
  if (event.stuck_until > event.at) f.fail("stuck_until_us is after the outcome");
  event.unsent.clear();
  if (f.has("unsent")) read_unsent(f, event);
  return {};
}

}  // namespace

const char* name_of(Phase phase) {
  switch (phase) {
    case Phase::invoke:
      return "invoke";
    case Phase::ok:
      return "ok";
    case Phase::fail:
      return "fail";
    case Phase::info:
      return "info";
  }
  return "";
}

void append_line(std::string& out, const Operation& event, raft::Duration wall_offset) {
  proxy::JsonLine line(out);
  line.utc("time", event.at + wall_offset)
      .field("mono_us", event.at.count())
      .field("event", name_of(event.phase))
      .field("client", event.client)
      .field("request", event.request)
      .field("op", node::name_of(event.op))
      .field("key", event.key);
  if (event.deletes) line.field("deletes", true);
  if (event.phase == Phase::invoke) write_request(line, event);
  if (event.phase == Phase::ok) write_reply(line, event);
  if (event.phase == Phase::ok || event.node != raft::NodeId{})
    line.field("node", node::node_name(event.node));
  if (event.since) line.field("since", event.since->value);
  if (event.error) line.field("error", node::name_of(*event.error));
  if (event.attempts > 1) line.field("attempts", event.attempts);
  if (event.due) line.field("due_us", event.due->count());
  if (event.stuck_until) line.field("stuck_until_us", event.stuck_until->count());
  if (!event.unsent.empty()) write_unsent(line, event.unsent);
  line.end_line();
}

void copy_logged_fields(const Operation& event, Operation& logged) {
  const Where where = logged.where;
  logged = event;
  logged.where = where;
  const bool invokes = event.phase == Phase::invoke;
  const bool is_ok = event.phase == Phase::ok;
  const bool is_cas = event.op == node::OpKind::cas;
  if (invokes ? event.op == node::OpKind::get : !is_ok || !returns_value(event))
    logged.value.clear();
  if (!invokes || !is_cas) logged.expected.clear();
  logged.swapped = is_ok && is_cas && event.swapped;
  logged.attempts = std::max<std::uint64_t>(event.attempts, 1);
  if (invokes || is_ok) logged.error.reset();
  if (is_ok) return;
  logged.log_index.reset();
  logged.term = {};
}

squall::Result<void> decode(const json::JsonRecord& line, Operation& event) {
  Fields f(line.root());
  const squall::Result<void> known = read_operation(f, event);
  return known ? f.result() : known;
}

[[gnu::flatten]] bool decode_plain(std::string_view line, Operation& event) {
  PlainFields f(line);
  return read_operation(f, event) && f.finish();
}

}  // namespace evidence
