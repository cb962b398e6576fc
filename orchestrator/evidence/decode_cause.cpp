// SPDX-License-Identifier: Apache-2.0
// Reads `cause`: the input that a node handled in the step that the line belongs to.
#include <algorithm>
#include <string_view>
#include <unordered_map>

#include <fmt/format.h>

#include "orchestrator/evidence/decode.h"
#include "orchestrator/evidence/fields.h"
#include "orchestrator/evidence/plain_fields.h"
#include "proxy/wire/numbers.h"

namespace evidence {
namespace {

RequestVote request_vote(Fields& f) {
  return {f.term("term"), f.index("last_log_index"), f.term("last_log_term"), f.flag("transfer"),
          false};
}
RequestVote pre_vote(Fields& f) {
  RequestVote m = request_vote(f);
  m.pre_vote = true;
  return m;
}
RequestVoteReply request_vote_reply(Fields& f) {
  return {f.term("term"), f.term("asked_in"), f.flag("vote_granted"), false};
}
RequestVoteReply pre_vote_reply(Fields& f) {
  RequestVoteReply m = request_vote_reply(f);
  m.pre_vote = true;
  return m;
}
template <class Fields>
AppendEntries append_entries(Fields& f) {
  const AppendEntries m{f.term("term"), f.index("prev_log_index"), f.term("prev_log_term"),
                        f.number("entries"), f.index("leader_commit")};
  f.skip_number("round");
  return m;
}
template <class Fields>
AppendEntriesReply append_entries_reply(Fields& f) {
  const AppendEntriesReply m{
      f.term("term"),         f.term("asked_in"),     f.index("prev_log_index"),
      f.flag("success"),      f.index("match_index"), f.index("conflict_index"),
      f.term("conflict_term")};
  f.skip_number("round");
  return m;
}
InstallSnapshot install_snapshot(Fields& f) {
  InstallSnapshot m;
  m.term = f.term("term");
  m.last_included_index = f.index("last_included_index");
  m.last_included_term = f.term("last_included_term");
  m.configuration = read_configuration(f);
  m.size = f.number("size");
  m.offset = f.number("offset");
  m.bytes = f.number("bytes");
  return m;
}
InstallSnapshotReply install_snapshot_reply(Fields& f) {
  return {f.term("term"), f.term("asked_in"), f.index("last_included_index"), f.flag("installed")};
}
TimeoutNow timeout_now(Fields& f) {
  return {f.term("term")};
}
ReadIndex read_index(Fields& f) {
  return {f.term("term")};
}
ReadIndexReply read_index_reply(Fields& f) {
  return {f.term("term"), f.term("asked_in"), f.flag("granted"), f.index("log_index")};
}

template <auto read>
void read_into(Fields& f, MessageCause& cause) {
  cause.message = read(f);
}

using CauseReader = void (*)(Fields&, MessageCause&);

const std::unordered_map<std::string_view, CauseReader>& messages() {
  static const std::unordered_map<std::string_view, CauseReader> all = {
      {"request_vote", read_into<request_vote>},
      {"pre_vote", read_into<pre_vote>},
      {"request_vote_reply", read_into<request_vote_reply>},
      {"pre_vote_reply", read_into<pre_vote_reply>},
      {"append_entries", read_into<append_entries<Fields>>},
      {"append_entries_reply", read_into<append_entries_reply<Fields>>},
      {"install_snapshot", read_into<install_snapshot>},
      {"install_snapshot_reply", read_into<install_snapshot_reply>},
      {"timeout_now", read_into<timeout_now>},
      {"read_index", read_into<read_index>},
      {"read_index_reply", read_into<read_index_reply>},
  };
  return all;
}

// Removes ".17" from the front of `text`.
template <class Number>
bool pop_number(std::string_view& text, Number& number) {
  if (text.empty() || text.front() != '.') return false;
  text.remove_prefix(1);
  const auto taken = squall::take_number<Number>(text);
  number = taken.value_or(number);
  return taken.has_value();
}

// "n2.1.17" is message 17 that n2 sent in its first incarnation.
template <class Fields>
MessageCause read_message_id(Fields& f) {
  MessageCause cause;
  std::string_view id = f.view("msg_id");
  cause.src = f.node("src");
  const std::string_view sender = id.substr(0, id.find('.'));
  id.remove_prefix(sender.size());
  const bool whole = node::node_from_name(sender) == cause.src &&
                     pop_number(id, cause.incarnation) && pop_number(id, cause.number) &&
                     id.empty();
  if (!whole) f.fail("msg_id does not belong to src");
  return cause;
}

Cause received(Fields& f) {
  MessageCause cause = read_message_id(f);
  const std::string_view type = f.view("type");
  const auto message = messages().find(type);
  if (message == messages().end()) {
    f.fail(fmt::format("type '{}' is not a message", type));
  } else {
    message->second(f, cause);
  }
  return cause;
}

}  // namespace

Cause read_cause(Fields& f) {
  const std::string_view kind = f.view("kind");
  if (kind == "message") return received(f);
  if (kind == "timer") return TimerCause{};
  if (kind == "request") return RequestCause{};
  if (kind == "write") return WriteCause{f.number("write")};
  if (kind == "opaque") return UnknownCause{};
  if (kind == "begin") return BeginCause{};
  f.fail(fmt::format("kind '{}' is not a cause", kind));
  return UnknownCause{};
}

// The causes of the frequent events.
Cause read_cause(PlainFields& f) {
  const std::string_view kind = f.view("kind");
  if (kind == "request") return RequestCause{};
  if (kind == "write") return WriteCause{f.number("write")};
  if (kind == "opaque") return UnknownCause{};
  if (kind != "message") f.decline();
  MessageCause cause = read_message_id(f);
  const std::string_view type = f.view("type");
  if (type == "append_entries") {
    cause.message = append_entries(f);
  } else if (type == "append_entries_reply") {
    cause.message = append_entries_reply(f);
  } else {
    f.decline();
  }
  return cause;
}

std::optional<Term> term_of(const Cause& cause) {
  const auto* received = std::get_if<MessageCause>(&cause);
  if (received == nullptr) return std::nullopt;
  return std::visit([](const auto& message) { return message.term; }, received->message);
}

std::optional<Index> commit_limit(const Cause& cause) {
  if (const auto* m = message_of<AppendEntries>(cause)) {
    return std::min(m->leader_commit, m->last_new());
  }
  if (const auto* m = message_of<InstallSnapshot>(cause)) return m->last_included_index;
  return std::nullopt;
}

bool same_input(const Cause& a, const Cause& b) {
  if (a.index() != b.index()) return false;
  if (const auto* write = std::get_if<WriteCause>(&a)) {
    return write->write == std::get<WriteCause>(b).write;
  }
  const auto* message = std::get_if<MessageCause>(&a);
  if (!message) return true;
  const auto& other = std::get<MessageCause>(b);
  return message->src == other.src && message->incarnation == other.incarnation &&
         message->number == other.number && message->message.index() == other.message.index();
}

}  // namespace evidence
