// SPDX-License-Identifier: Apache-2.0
#include "proxy/network_log.h"

#include <array>
#include <charconv>
#include <cstring>

namespace proxy {
namespace {

constexpr std::uint64_t kMalformedCap = std::uint64_t{1} << 20;  // bytes
constexpr std::uint64_t kUsualLine = 175;  // bytes that a note for a sink counts
constexpr std::string_view kLineEnd = "}\n";

// Each message has a line, so its fields are written without the checks of JsonLine. They are
// numbers and words of the program, 300 bytes at most.
using MessageText = std::array<char, 384>;

[[gnu::always_inline]] inline char* put_text(char* at, std::string_view text) {
  std::memcpy(at, text.data(), text.size());
  return at + text.size();
}

template <class Number>
[[gnu::always_inline]] inline char* put_number(char* at, Number number) {
  const auto value = static_cast<std::uint64_t>(number);
  if (value >= 10) return std::to_chars(at, at + 20, value).ptr;
  *at = static_cast<char>('0' + value);
  return at + 1;
}

char* put_address(char* at, Address node) {
  return node == kClients ? put_text(at, node_name(node)) : put_number(put_text(at, "n"), node);
}

// Returns the end of the text.
char* put_message(MessageText& text, std::string_view time, std::string_view event,
                  const Flight& flight) {
  const Envelope& envelope = flight.envelope;
  char* at = put_text(text.data(), time);
  at = put_text(put_text(at, R"(,"event":")"), event);
  at = put_address(put_text(at, R"(","src":")"), envelope.src);
  at = put_number(put_text(at, R"(","src_inc":)"), envelope.src_incarnation);
  at = put_number(put_text(at, R"(,"msg_id":)"), envelope.id);
  if (flight.copy != 0) at = put_number(put_text(at, R"(,"copy":)"), flight.copy);
  at = put_address(put_text(at, R"(,"dst":")"), envelope.dst);
  at = put_text(put_text(at, R"(","type":")"), message_type_name(envelope.type));
  at = put_text(put_text(at, R"(","kind":")"), message_kind_name(envelope.kind));
  return put_number(put_text(at, R"(","bytes":)"), flight.bytes);
}

}  // namespace

std::string_view event_name(Fate fate) {
  constexpr std::array<std::string_view, 6> kNames{"forwarded",  "delayed",   "held",
                                                   "duplicated", "corrupted", "dropped"};
  return kNames.at(static_cast<std::size_t>(fate));
}

NetworkLog::NetworkLog(const Settings& settings)
    : settings_(settings), forwarded_{settings.cap_bytes}, malformed_{kMalformedCap} {}

void NetworkLog::dropped(const Flight& flight, DropReason reason, std::string_view rule, Time now) {
  record({Fate::dropped, &flight, now, rule, {}, drop_reason_name(reason)});
}

void NetworkLog::malformed(std::string_view peer, std::string_view detail, std::uint64_t bytes,
                           Time now) {
  if (malformed_.spent) return;
  const std::size_t start = lines_.size();
  begin("dropped", now)
      .field("reason", drop_reason_name(DropReason::malformed))
      .field("peer", peer)
      .field("what", detail)
      .field("bytes", bytes)
      .end_line();
  charge(malformed_, start, "malformed", now);
}

void NetworkLog::affected(const Flight& flight, std::string_view rule, const Effect& effect,
                          Time now) {
  if (effect.delay > Duration::zero()) record({Fate::delayed, &flight, now, rule, effect.delay});
  if (effect.holds) record({Fate::held, &flight, now, rule});
  if (effect.copy) record({Fate::duplicated, &flight, now, rule, *effect.copy});
  if (effect.damage != 0) record({Fate::corrupted, &flight, now, rule});
}

void NetworkLog::forwarded(const Flight& flight, Time now) {
  if (forwarded_.spent) return;
  if (settings_.sink != nullptr) {
    forwarded_.used += kUsualLine;
    if (forwarded_.used <= forwarded_.cap) return record({Fate::forwarded, &flight, now});
    return charge(forwarded_, lines_.size(), "forwarded", now);
  }
  const std::size_t start = lines_.size();
  record({Fate::forwarded, &flight, now});
  charge(forwarded_, start, "forwarded", now);
}

void NetworkLog::node_up(Address node, Incarnation incarnation, Time now) {
  begin("node_up", now)
      .field("node", node_name(node))
      .field("inc", static_cast<std::uint32_t>(incarnation))
      .end_line();
}

void NetworkLog::node_down(Address node, Incarnation incarnation, Time now) {
  begin("node_down", now)
      .field("node", node_name(node))
      .field("inc", static_cast<std::uint32_t>(incarnation))
      .end_line();
}

void NetworkLog::rule_added(std::string_view rule, Time now) {
  begin("rule_added", now).field("rule", rule).end_line();
}

void NetworkLog::rule_removed(std::string_view rule, Time now) {
  begin("rule_removed", now).field("rule", rule).end_line();
}

void NetworkLog::released(std::string_view rule, Time now) {
  begin("released", now).field("rule", rule).end_line();
}

void NetworkLog::healed(Time now) {
  begin("healed", now).end_line();
}

void NetworkLog::connection(std::string_view state, std::int64_t pid, Time now) {
  if (malformed_.spent) return;
  const std::size_t start = lines_.size();
  JsonLine line = begin("connection", now);
  line.word("state", state);
  if (pid != 0) line.field("pid", pid);
  line.end_line();
  charge(malformed_, start, "malformed", now);
}

void NetworkLog::stalled(Duration late, Time now) {
  begin("stalled", now).field("late_us", late.count()).end_line();
}

void NetworkLog::totals(const Sums& sums, Time now) {
  for (const LinkSum& link : sums.links) {
    JsonLine line = begin("link_total", now);
    line.field("src", node_name(link.src)).field("dst", node_name(link.dst));
    append_outcomes(line, link.outcomes);
    line.end_line();
  }
  for (const TypeSum& type : sums.types) {
    JsonLine line = begin("type_total", now);
    line.field("type", message_type_name(type.type)).field("kind", message_kind_name(type.kind));
    append_outcomes(line, type.outcomes);
    line.end_line();
  }
  for (const RuleSum& rule : sums.rules) {
    begin("rule_total", now)
        .field("rule", rule.rule)
        .field("matched", rule.matched)
        .field("affected", rule.affected)
        .end_line();
  }
  JsonLine line = begin("network_total", now);
  append_outcomes(line, sums.total());
  line.field("balanced", sums.balanced()).end_line();
}

void NetworkLog::charge(Budget& budget, std::size_t start, std::string_view kind, Time now) {
  budget.used += lines_.size() - start;
  if (budget.used <= budget.cap) return;
  budget.spent = true;
  lines_.resize(start);
  begin("capped", now).field("lines", kind).field("cap_bytes", budget.cap).end_line();
}

std::string_view NetworkLog::time_fields(Time now) {
  if (now != time_ || time_fields_.empty()) {
    time_ = now;
    time_fields_.clear();
    JsonLine(time_fields_)
        .utc("time", now + settings_.wall_offset)
        .field("mono_us", now.count())
        .end_line();
    time_fields_.resize(time_fields_.size() - kLineEnd.size());
  }
  return time_fields_;
}

JsonLine NetworkLog::begin(std::string_view event, Time now) {
  JsonLine line(lines_, time_fields(now));
  line.word("event", event);
  return line;
}

void NetworkLog::record(const MessageNote& note) {
  if (settings_.sink != nullptr) {
    if (!lines_.empty()) settings_.sink->on_lines(lines_);
    lines_.clear();
    return settings_.sink->on_message(note);
  }
  MessageText text;
  char* end = put_message(text, time_fields(note.at), event_name(note.fate), *note.flight);
  if (note.fate == Fate::forwarded) {
    lines_.append(text.data(), static_cast<std::size_t>(put_text(end, kLineEnd) - text.data()));
    return;
  }
  JsonLine line(lines_, {text.data(), end});
  if (note.fate == Fate::delayed || note.fate == Fate::duplicated)
    line.field("latency_us", note.latency.count());
  if (note.fate == Fate::dropped) line.word("reason", note.reason);
  if (note.fate != Fate::dropped || !note.rule.empty()) line.field("rule", note.rule);
  line.end_line();
}

}  // namespace proxy
