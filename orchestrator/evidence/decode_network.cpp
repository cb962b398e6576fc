// SPDX-License-Identifier: Apache-2.0
// Reads the lines of network.jsonl, which squall-proxy writes.
#include <algorithm>
#include <iterator>
#include <optional>
#include <string_view>

#include <fmt/format.h>

#include "orchestrator/evidence/decode.h"
#include "orchestrator/evidence/fields.h"
#include "orchestrator/evidence/plain_fields.h"

namespace evidence {
namespace {

template <class Fields>
void read_type(Fields& f, MessageEvent& e) {
  const auto type = proxy::message_type_from(f.view("type"));
  if (!type) f.fail("type is not a message");
  e.type = type.value_or(proxy::MessageType::absent);
  e.reply = f.view("kind") == "reply";
}

// A node, or NodeId{} for the clients.
template <class Fields>
NodeId end_of_link(Fields& f, std::string_view name) {
  const auto end = proxy::node_from(f.view(name));
  if (!end) f.fail(fmt::format("{} is not a node", name));
  return {static_cast<std::uint64_t>(end.value_or(proxy::kClients))};
}

template <class Fields>
MessageEvent message(Fields& f, MessageEvent::Fate fate) {
  MessageEvent e;
  e.fate = fate;
  e.src = end_of_link(f, "src");
  e.incarnation = f.small("src_inc");
  e.number = f.number("msg_id");
  if (f.has("copy")) e.copy = f.small("copy");
  e.dst = end_of_link(f, "dst");
  read_type(f, e);
  e.bytes = f.number("bytes");
  using Fate = MessageEvent::Fate;
  if (fate == Fate::delayed || fate == Fate::duplicated) e.latency = f.time("latency_us");
  if (fate == Fate::dropped) e.reason = f.view("reason");
  if (f.has("rule")) e.rule = f.view("rule");
  return e;
}

// Nullopt for other events, and for bytes that the proxy dropped because they are no message.
template <class Fields>
std::optional<MessageEvent::Fate> fate_of(std::string_view event, Fields& f) {
  if (event == "forwarded") return MessageEvent::Fate::forwarded;
  if (event == "delayed") return MessageEvent::Fate::delayed;
  if (event == "held") return MessageEvent::Fate::held;
  if (event == "duplicated") return MessageEvent::Fate::duplicated;
  if (event == "corrupted") return MessageEvent::Fate::corrupted;
  if (event == "dropped" && f.has("src")) return MessageEvent::Fate::dropped;
  return std::nullopt;
}

RuleTotal rule_total(Fields& f) {
  return {f.text("rule"), f.number("matched"), f.number("affected")};
}

TypeTotal type_total(Fields& f) {
  TypeTotal e;
  e.type = f.text("type");
  e.request = f.text("kind") != "reply";
  Fields sent = f.nested("sent");
  e.messages = sent.number("messages");
  e.bytes = sent.number("bytes");
  Fields delivered = f.nested("delivered");
  e.delivered = delivered.number("messages");
  return e;
}

LinkTotal link_total(Fields& f) {
  const auto count = [](Fields& in, std::string_view name) {
    Fields pair = in.nested(name);
    return proxy::Count{pair.number("messages"), pair.number("bytes")};
  };
  LinkTotal e{
      end_of_link(f, "src"),
      end_of_link(f, "dst"),
      {count(f, "sent"), count(f, "duplicated"), count(f, "delivered"), count(f, "in_flight")}};
  Fields dropped = f.nested("dropped");
  for (std::size_t reason = 0; reason < proxy::kDropReasons; ++reason) {
    const std::string_view name = proxy::drop_reason_name(static_cast<proxy::DropReason>(reason));
    if (dropped.has(name)) e.outcomes.dropped[reason] = count(dropped, name);
  }
  return e;
}

NetworkTotal network_total(Fields& f) {
  const auto messages_of = [&f](json::JsonValue count) {
    return f.number_of(count.field("messages"), "messages");
  };
  Fields sent = f.nested("sent");
  NetworkTotal e{sent.number("messages"), sent.number("bytes"), f.flag("balanced")};
  std::uint64_t became = messages_of(f.object("delivered")) + messages_of(f.object("in_flight"));
  for (json::JsonValue reason = f.object("dropped").first(); reason; reason = reason.next())
    became += messages_of(reason);
  e.balanced = e.balanced && became == e.messages + messages_of(f.object("duplicated"));
  return e;
}

}  // namespace

squall::Result<void> decode(const json::JsonRecord& line, NetworkEvent& event) {
  Fields f(line.root());
  event.at = f.time("mono_us");
  event.name = f.text("event");
  if (const auto fate = fate_of(event.name, f)) {
    event.detail = message(f, *fate);
  } else if (event.name == "capped") {
    event.detail = Capped{f.text("lines")};
  } else if (event.name == "node_up") {
    event.detail = NodeUp{end_of_link(f, "node"), f.small("inc")};
  } else if (event.name == "rule_added") {
    event.detail = RuleAdded{f.text("rule")};
  } else if (event.name == "rule_total") {
    event.detail = rule_total(f);
  } else if (event.name == "link_total") {
    event.detail = link_total(f);
  } else if (event.name == "type_total") {
    event.detail = type_total(f);
  } else if (event.name == "network_total") {
    event.detail = network_total(f);
  } else if (event.name == "stalled") {
    event.detail = Stalled{f.integer("late_us")};
  } else {
    constexpr std::string_view kOthers[] = {"connection", "dropped",      "healed",
                                            "node_down",  "rule_removed", "released"};
    if (std::find(std::begin(kOthers), std::end(kOthers), event.name) == std::end(kOthers)) {
      return unknown_event(event.name);
    }
    event.detail = OtherNetworkEvent{};
  }
  return f.result();
}

[[gnu::flatten]] bool decode_plain(std::string_view line, NetworkEvent& event) {
  PlainFields f(line);
  f.skip_text("time");
  event.at = f.time("mono_us");
  event.name = f.view("event");
  const auto fate = fate_of(event.name, f);
  if (!fate) return false;
  event.detail = message(f, *fate);
  return f.finish();
}

}  // namespace evidence
