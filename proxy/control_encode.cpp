// SPDX-License-Identifier: Apache-2.0
#include "proxy/control.h"
#include "proxy/wire/json.h"

namespace proxy {
namespace {

struct CommandWriter {
  JsonLine& line;
  std::uint64_t id;

  JsonLine& head(std::string_view type) const { return line.field("type", type).field("id", id); }
  void operator()(const NodeUp& up) const {
    head("node_up").field("node", node_name(up.node));
    line.field("incarnation", static_cast<std::uint32_t>(up.incarnation));
    if (!up.peer.empty()) line.field("peer", up.peer);
  }
  void operator()(const NodeDown& down) const {
    head("node_down").field("node", node_name(down.node));
    if (down.unread.empty()) return;
    line.begin_array("unread");
    for (const auto& [peer, ports] : down.unread) {
      line.begin_object().field("peer", static_cast<std::uint32_t>(peer));
      line.field("port", unsigned{ports.src}).field("peer_port", unsigned{ports.dst}).end_object();
    }
    line.end_array();
  }
  void operator()(const KeepMachineUp& keep) const {
    head(keep.is_up ? "keep_machine_up" : "machine_down").field("node", node_name(keep.node));
  }
  void operator()(const AddRule& add) const {
    head(add.replaces ? "replace_rule" : "add_rule").begin_object("rule").field("id", add.rule.id);
    append_rule(line.field("fault", squall::name_of(add.rule.fault)), add.rule);
    line.end_object();
  }
  void operator()(const RemoveRule& remove) const { head("remove_rule").field("rule", remove.id); }
  void operator()(const Release& release) const {
    head("release").field("rule", release.rule);
    if (!release.places.empty()) line.array("places", release.places);
  }
  void operator()(const HealAll&) const { head("heal_all"); }
  void operator()(const WatchLinks& watch) const {
    head("watch").field("watch", watch.watch);
    if (watch.replaces != 0) line.field("replaces", watch.replaces);
    append_match(line, watch.match);
  }
  void operator()(const Change& change) const { std::visit(*this, change); }
  void operator()(const AskTotals&) const { head("totals"); }
  void operator()(const Stop&) const { head("stop"); }
};

void write_sums(JsonLine& line, const Sums& sums) {
  line.begin_array("links");
  for (const LinkSum& link : sums.links) {
    line.begin_object().field("src", node_name(link.src)).field("dst", node_name(link.dst));
    append_outcomes(line, link.outcomes);
    line.end_object();
  }
  line.end_array().begin_array("types");
  for (const TypeSum& type : sums.types) {
    line.begin_object().field("type", message_type_name(type.type));
    line.field("kind", message_kind_name(type.kind));
    append_outcomes(line, type.outcomes);
    line.end_object();
  }
  line.end_array().begin_array("rules");
  for (const RuleSum& rule : sums.rules) {
    line.begin_object().field("rule", rule.rule).field("matched", rule.matched);
    line.field("affected", rule.affected).field("held", rule.held).end_object();
  }
  line.end_array().begin_object("malformed");
  line.field("messages", sums.malformed.messages).field("bytes", sums.malformed.bytes).end_object();
}

struct ReportWriter {
  JsonLine& line;

  void operator()(const Ready& ready) const {
    line.field("type", "ready").field("endpoint", ready.endpoint);
  }
  void operator()(const Done& done) const { line.field("type", "done").field("id", done.id); }
  void operator()(const Seen& seen) const { line.field("type", "seen").field("watch", seen.watch); }
  void operator()(const Lost& lost) const {
    line.field("type", "lost").field("request", lost.request);
  }
  void operator()(const Totals& totals) const {
    write_sums(line.field("type", "totals").field("id", totals.id), totals.sums);
  }
  void operator()(const Refused& refused) const {
    line.field("type", "error");
    if (refused.id) line.field("id", *refused.id);
    line.field("reason", refused.reason);
  }
};

}  // namespace

std::string encode(const Command& command) {
  std::string text;
  JsonLine line(text);
  std::visit(CommandWriter{line, command.id}, command.request);
  line.end_line();
  return text;
}

std::string encode(const Report& report) {
  std::string text;
  JsonLine line(text);
  std::visit(ReportWriter{line}, report);
  line.end_line();
  return text;
}

}  // namespace proxy
