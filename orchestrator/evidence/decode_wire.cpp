// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/evidence/decode_wire.h"

#include "proxy/wire/parameters.h"

namespace evidence {
namespace {

std::string text_if_any(Fields& f, std::string_view name) {
  return f.has(name) ? f.text(name) : "";
}

node::WireEntry wire_entry(Fields& f) {
  node::WireEntry entry{.term = f.number("term"),
                        .digest = text_if_any(f, "digest"),
                        .member = text_if_any(f, "member"),
                        .at_once = f.has("at_once") && f.flag("at_once"),
                        .write = text_if_any(f, "write")};
  if (f.has("change")) squall::read_value(f, "change", entry.change);
  if (f.has("nodes")) entry.nodes = f.nodes("nodes");
  return entry;
}

node::WireMessage wire_message(Fields&& f) {
  node::WireMessage message{.term = f.number("term"),
                            .read = text_if_any(f, "read"),
                            .sender_id = text_if_any(f, "sender_id"),
                            .group = text_if_any(f, "group"),
                            .ends_log = f.has("ends_log") && f.flag("ends_log"),
                            .quote = text_if_any(f, "quote"),
                            .question = text_if_any(f, "question")};
  squall::read_value(f, "type", message.type);
  if (f.has("log_index")) message.log_index = f.number("log_index");
  if (f.has("log_term")) message.log_term = f.number("log_term");
  if (f.has("commit_index")) message.commit_index = f.number("commit_index");
  if (f.has("success")) message.success = f.flag("success");
  if (f.has("claimed_index")) message.claimed_index = f.number("claimed_index");
  if (f.has("stored_index")) message.stored_index = f.number("stored_index");
  if (f.has("voters")) message.voters = f.nodes("voters");
  if (f.has("voter_ids")) message.voter_ids = f.texts("voter_ids");
  if (!f.has("entries")) return message;
  for (json::JsonValue element = f.array("entries").first(); element; element = element.next()) {
    Fields entry(element);
    message.entries.push_back(wire_entry(entry));
    if (const auto read = entry.result(); !read) f.fail(read.error());
  }
  return message;
}

}  // namespace

OnWire on_wire(Fields& f) {
  const bool is_sent = f.has("dst");
  OnWire wire{is_sent, f.node(is_sent ? "dst" : "src"), f.small("connection"), f.number("number"),
              wire_message(f.nested("message"))};
  if (f.has("written")) wire.written = f.number("written");
  if (f.has("durable")) wire.durable = f.number("durable");
  wire.is_after_close = f.has("after_close") && f.flag("after_close");
  return wire;
}

LogSynced log_synced(Fields& f) {
  return {f.number("syncs"), f.time("first_us")};
}

WireTotals wire_totals(Fields& f) {
  WireTotals totals{f.number("decoded"), f.number("undecoded"),     f.flag("sees_syncs"),
                    f.flag("built_in"),  text_if_any(f, "problem"), text_if_any(f, "why_no_syncs")};
  if (!f.has("mapping")) return totals;
  for (json::JsonValue type = f.object("mapping").first(); type; type = type.next()) {
    for (json::JsonValue role = type.first(); role; role = role.next())
      totals.mapping[std::string(type.name())][std::string(role.name())] =
          f.text_of(role, "mapping");
  }
  return totals;
}

}  // namespace evidence
