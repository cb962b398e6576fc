// SPDX-License-Identifier: Apache-2.0
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>

#include <fmt/format.h>

#include "orchestrator/report/logs/export.h"
#include "proxy/wire/seconds.h"

namespace report {
namespace {

using evidence::MessageEvent;

constexpr std::string_view kTables = R"(PRAGMA synchronous = OFF;
BEGIN;
CREATE TABLE events (t REAL, file TEXT, line INTEGER, node TEXT, inc INTEGER, term INTEGER,
  role TEXT, event TEXT, topic TEXT, text TEXT);
CREATE TABLE messages (t REAL, src TEXT, src_inc INTEGER, msg_id INTEGER, dst TEXT, type TEXT,
  kind TEXT, bytes INTEGER, fate TEXT, latency REAL, rule TEXT, reason TEXT);
CREATE TABLE operations (client TEXT, request INTEGER, op TEXT, key TEXT, invoked REAL, ended REAL,
  outcome TEXT, node TEXT, log_index INTEGER, value TEXT, PRIMARY KEY (client, request));
)";

constexpr std::string_view kEnd = R"(CREATE INDEX events_by_term ON events (term, t);
CREATE INDEX messages_by_link ON messages (src, dst, t);
COMMIT;
)";

// A row of an INSERT. Empty texts become NULL.
class Row {
 public:
  explicit Row(std::string_view table) : sql_(fmt::format("INSERT INTO {} VALUES (", table)) {}

  Row& add(std::string_view text) {
    if (text.empty()) return put("NULL");
    std::string quoted = "'";
    for (const char c : text) {
      if (c == '[' && quoted.ends_with("##")) quoted += "'||'";  // see workflow_guard.h
      if (c == '\'') quoted += '\'';
      if (c != '\0') quoted += c;  // SQLite would end the statement there
    }
    return put(quoted + '\'');
  }
  Row& add(std::uint64_t number) { return put(fmt::format("{}", number)); }
  Row& add(raft::Duration time) { return put(fmt::format("{:.6f}", squall::in_seconds(time))); }
  std::string end() { return std::move(sql_) + ");\n"; }

 private:
  Row& put(std::string_view value) {
    if (!first_) sql_ += ',';
    first_ = false;
    sql_ += value;
    return *this;
  }
  std::string sql_;
  bool first_ = true;
};

class SQLite final : public Export {
 public:
  void add_earlier(const LogEvent& event, const LogLine& line) override {
    std::string unused;
    if (const auto* operation = std::get_if<const evidence::Operation*>(&event))
      add_operation(**operation, line, unused);
  }
  void begin(raft::Duration /*from*/, std::string& out) override { out += kTables; }
  void end(raft::Duration /*to*/, std::string& out) override {
    for (const auto& [client, operation] : open_)
      out += row_of(operation.invoked, operation.at, nullptr, {});
    out += kEnd;
  }

  void add(const LogEvent& event, const LogLine& line, std::string& out) override {
    if (const auto* operation = std::get_if<const evidence::Operation*>(&event)) {
      return add_operation(**operation, line, out);
    }
    if (const auto* network = std::get_if<const evidence::NetworkEvent*>(&event)) {
      if (const auto* message = std::get_if<MessageEvent>(&(*network)->detail)) {
        out += row_of(*message, (*network)->name, line);
        return;
      }
    }
    const evidence::Where where = where_of(event);
    const auto* node = std::get_if<const evidence::NodeEvent*>(&event);
    Row row("events");
    row.add(line.at).add(evidence::file_name(where.file)).add(std::uint64_t{where.line});
    if (node) {
      row.add(node::node_name((*node)->node))
          .add(std::uint64_t{(*node)->incarnation})
          .add((*node)->term.value)
          .add(raft::name_of((*node)->role));
    } else {
      row.add("").add("").add("").add("");
    }
    out += row.add(name_of_event(event)).add(name_of(line.topic)).add(line.text).end();
  }

 private:
  struct Open {
    evidence::Operation invoked;
    raft::Duration at{};
  };

  static std::string row_of(const MessageEvent& message, std::string_view fate,
                            const LogLine& line) {
    return Row("messages")
        .add(line.at)
        .add(node::node_name(message.src))
        .add(std::uint64_t{message.incarnation})
        .add(message.number)
        .add(node::node_name(message.dst))
        .add(proxy::message_type_name(message.type))
        .add(message.reply ? "reply" : "request")
        .add(message.bytes)
        .add(fate)
        .add(message.latency)
        .add(message.rule)
        .add(message.reason)
        .end();
  }

  // A client has one open operation at a time.
  void add_operation(const evidence::Operation& event, const LogLine& line, std::string& out) {
    if (event.phase == evidence::Operation::Phase::invoke) {
      open_[event.client] = {event, line.at};
      return;
    }
    const auto open = open_.find(event.client);
    if (open == open_.end()) return;
    out += row_of(open->second.invoked, open->second.at, &event, line.at);
    open_.erase(open);
  }

  static std::string row_of(const evidence::Operation& invoked, raft::Duration at,
                            const evidence::Operation* outcome, raft::Duration ended) {
    Row row("operations");
    row.add(invoked.client)
        .add(invoked.request)
        .add(node::name_of(invoked.op))
        .add(invoked.key)
        .add(at);
    const raft::NodeId node = outcome ? outcome->node : invoked.node;
    const std::string name = node == raft::NodeId{} ? "" : node::node_name(node);
    if (!outcome) return row.add("").add("").add(name).add("").add(invoked.value).end();
    row.add(ended).add(evidence::name_of(outcome->phase)).add(name);
    if (outcome->log_index) {
      row.add(outcome->log_index->value);
    } else {
      row.add("");
    }
    return row.add(invoked.value.empty() ? outcome->value : invoked.value).end();
  }

  std::map<std::string, Open> open_;  // by client
};

}  // namespace

std::unique_ptr<Export> sqlite_export() {
  return std::make_unique<SQLite>();
}

std::unique_ptr<Export> export_from(std::string_view name) {
  if (name == "shiviz") return shiviz_export();
  if (name == "perfetto") return perfetto_export();
  if (name == "sqlite") return sqlite_export();
  return nullptr;
}

}  // namespace report
