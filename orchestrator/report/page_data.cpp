// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/page_data.h"

#include <algorithm>
#include <array>
#include <numeric>
#include <tuple>
#include <unordered_map>

#include <fmt/format.h>

#include "orchestrator/evidence/reader.h"
#include "orchestrator/report/columns.h"
#include "orchestrator/report/fault_text.h"
#include "orchestrator/report/sentence.h"

namespace report {
namespace {

using evidence::NodeEvent;
using evidence::Time;

// Numbers texts in the order of their first use, from 0.
class Texts {
 public:
  std::uint64_t number(const std::string& text) {
    const auto [found, is_new] = numbers_.try_emplace(text, texts_.size());
    if (is_new) texts_.push_back(text);
    return found->second;
  }
  void write(proxy::JsonLine& line, std::string_view name) const {
    line.begin_array(name);
    for (const std::string& text : texts_)
      line.element(text);
    line.end_array();
  }

 private:
  std::unordered_map<std::string, std::uint64_t> numbers_;
  std::vector<std::string> texts_;
};

std::uint64_t us(Time time) {
  return static_cast<std::uint64_t>(time.count());
}
std::uint64_t row_of(raft::NodeId node) {
  return node.value - 1;
}

class MessageTable {
 public:
  void add(const evidence::NetworkEvent& event, const evidence::MessageEvent& e) {
    const Key key{e.src.value, e.incarnation, e.number, e.copy};
    const auto [found, is_new] = rows_.try_emplace(key, messages_.size());
    if (is_new) {
      const std::string type =
          fmt::format("{}{}", proxy::message_type_name(e.type), e.reply ? "_reply" : "");
      messages_.push_back(
          {event.at, event.at, e.src, e.dst, e.number, types_.number(type), e.bytes});
    }
    Message& message = messages_[found->second];
    message.until = event.at;
    // The first rule that touched the message explains it, unless it was lost in the end.
    if (event.name == "dropped" || (event.name != "forwarded" && message.fate == 0)) {
      message.fate = fate({event.name, e.reason, e.rule});
    }
  }

  // Call it once, after the last message.
  void sort() {
    order_.resize(messages_.size());
    std::iota(order_.begin(), order_.end(), std::size_t{0});
    std::stable_sort(order_.begin(), order_.end(), [&](std::size_t a, std::size_t b) {
      return messages_[a].at < messages_[b].at;
    });
    place_.resize(order_.size());
    for (std::size_t i = 0; i < order_.size(); ++i)
      place_[order_[i]] = i;
  }
  // The row of a received message, from 1; 0 if network.jsonl does not have it.
  std::uint64_t row(const evidence::MessageCause& cause) const {
    const auto found = rows_.find({cause.src.value, cause.incarnation, cause.number, 0});
    return found == rows_.end() ? 0 : place_[found->second] + 1;
  }

  void write(proxy::JsonLine& line, unsigned nodes, Time start) const {
    types_.write(line, "types");
    line.begin_array("fates");
    for (const Fate& fate : fates_) {
      line.begin_array();
      for (const std::string& word : fate)
        line.element(word);
      line.end_array();
    }
    line.end_array();
    Column at, link, type, took, fate, bytes, number;
    Distance since, since_last;
    since.to(us(start));
    for (const std::size_t i : order_) {
      const Message& m = messages_[i];
      at.add(since.up_to(us(m.at)));
      link.add(row_of(m.src) * nodes + row_of(m.dst));
      type.add(m.type);
      took.add(us(m.until - m.at));
      fate.add(m.fate);
      bytes.add(m.bytes);
      number.add_signed(since_last.to(m.number, m.src.value));
    }
    line.begin_object("messages").field("count", order_.size());
    line.field("at", at.text()).field("link", link.text()).field("type", type.text());
    line.field("took", took.text()).field("fate", fate.text()).field("bytes", bytes.text());
    line.field("number", number.text()).end_object();
  }

 private:
  struct Message {
    Time at{};
    Time until{};  // the network's last line about it
    raft::NodeId src;
    raft::NodeId dst;
    std::uint64_t number = 0;
    std::uint64_t type = 0;
    std::uint64_t bytes = 0;
    std::uint64_t fate = 0;
  };
  using Fate = std::array<std::string, 3>;
  // Source, its incarnation, number of the message, number of the copy.
  using Key = std::tuple<std::uint64_t, std::uint32_t, std::uint64_t, std::uint32_t>;
  struct Hash {
    std::size_t operator()(const Key& key) const {
      const auto& [src, incarnation, number, copy] = key;
      return ((number * 131 + incarnation) * 131 + src) * 31 + copy;
    }
  };

  std::uint64_t fate(const Fate& wanted) {
    const auto found = std::find(fates_.begin(), fates_.end(), wanted);
    const auto number = static_cast<std::uint64_t>(found - fates_.begin());
    if (found == fates_.end()) fates_.push_back(wanted);
    return number;
  }

  std::vector<Message> messages_;
  std::unordered_map<Key, std::size_t, Hash> rows_;
  std::vector<std::size_t> order_;  // of messages_, by time
  std::vector<std::size_t> place_;  // the inverse of order_
  Texts types_;
  std::vector<Fate> fates_{{"delivered", "", ""}};
};

class EventTable {
 public:
  void add(const NodeEvent& event) {
    Row row{event.at,   event.node, event.where.line,   kinds_.number(event.name),
            event.role, event.term, event.cause.index()};
    if (const auto* cause = std::get_if<evidence::MessageCause>(&event.cause)) row.message = *cause;
    std::visit([&](const auto& detail) { describe(event, detail, row); }, event.detail);
    rows_.push_back(std::move(row));
  }

  void write(proxy::JsonLine& line, const MessageTable& messages, Time start) {
    std::stable_sort(rows_.begin(), rows_.end(), [](const Row& a, const Row& b) {
      return std::tie(a.at, a.node, a.line) < std::tie(b.at, b.node, b.line);
    });
    texts_.write(line, "texts");
    kinds_.write(line, "kinds");
    Column at, node, number, kind, role, term, why, message, a, b, text;
    Distance since, lines, terms, rows, indexes;
    since.to(us(start));
    for (const Row& row : rows_) {
      const std::uint64_t its = row_of(row.node);
      at.add(since.up_to(us(row.at)));
      node.add(its);
      number.add(lines.up_to(row.line, its));
      kind.add(row.kind);
      role.add(static_cast<std::uint64_t>(row.role));
      term.add_signed(terms.to(row.term.value, its));
      why.add(row.why);
      const std::uint64_t cause = row.message ? messages.row(*row.message) : 0;
      cause == 0 ? message.add(1) : message.add_signed(rows.to(cause));
      a.add_signed(indexes.to(row.first.value, its * 256 + row.kind));
      b.add(row.last.value - row.first.value);
      text.add(row.text);
    }
    line.begin_object("events").field("count", rows_.size());
    line.field("at", at.text()).field("node", node.text()).field("line", number.text());
    line.field("kind", kind.text()).field("role", role.text()).field("term", term.text());
    line.field("why", why.text()).field("message", message.text()).field("a", a.text());
    line.field("b", b.text()).field("text", text.text()).end_object();
  }

 private:
  struct Row {
    Time at{};
    raft::NodeId node;
    std::uint32_t line = 0;
    std::uint64_t kind = 0;
    raft::Role role = raft::Role::follower;
    raft::Term term;
    std::uint64_t why = 0;
    std::optional<evidence::MessageCause> message{};
    raft::Index first{};
    raft::Index last{};
    std::uint64_t text = 0;  // from 1; 0: the page makes the sentence from the numbers
  };

  // Frequent events have numbers instead of a text of their own.
  void describe(const NodeEvent&, const evidence::EntriesAppended& e, Row& row) {
    row.first = e.entries.front().index;
    row.last = e.entries.back().index;
    if (e.entries.front().term == row.term && e.entries.back().term == row.term) return;
    std::string terms = "terms";
    for (std::size_t i = 0, end = 0; i < e.entries.size(); i = end) {
      while (end < e.entries.size() && e.entries[end].term == e.entries[i].term)
        ++end;
      terms += fmt::format(" {}x{}", e.entries[i].term.value, end - i);
    }
    row.text = texts_.number(terms) + 1;
  }
  void describe(const NodeEvent&, const evidence::LogTruncated& e, Row& row) {
    row.first = e.first;
    row.last = e.last;
  }
  void describe(const NodeEvent&, const evidence::CommitAdvanced& e, Row& row) {
    row.first = e.from_commit_index;
    row.last = e.commit_index;
  }
  void describe(const NodeEvent&, const evidence::Applied& e, Row& row) {
    row.first = e.entries.front().entry.index;
    row.last = e.entries.back().entry.index;
  }
  void describe(const NodeEvent&, const evidence::Persisted& e, Row& row) {
    row.first = row.last = e.log_index;
  }
  void describe(const NodeEvent&, const evidence::ReadServed&, Row&) {}
  template <class Detail>
  void describe(const NodeEvent& event, const Detail& e, Row& row) {
    if constexpr (requires { e.last.index; }) row.first = row.last = e.last.index;
    row.text = texts_.number(sentence(event)) + 1;
  }

  std::vector<Row> rows_;
  Texts texts_;
  Texts kinds_;
};

class OperationTable {
 public:
  void add(const evidence::Operation& event) {
    const std::uint64_t client = clients_.number(event.client);
    if (event.phase == evidence::Operation::Phase::invoke) {
      open_[client] = rows_.size();
      rows_.push_back(
          {event.at, client, event.request, event.op, keys_.number(event.key), event.where.line});
      return;
    }
    const auto open = open_.find(client);
    if (open == open_.end()) return;
    Row& row = rows_[open->second];
    row.took = us(event.at - row.at) + 1;
    row.outcome = static_cast<std::uint64_t>(event.phase);
    row.node = event.node.value;
    row.index = event.log_index.value_or(raft::Index{});
    row.end = event.where.line;
    open_.erase(open);
  }
  void write(proxy::JsonLine& line, Time start) const {
    clients_.write(line, "clients");
    keys_.write(line, "keys");
    Column at, client, request, op, key, took, outcome, node, index, number, end;
    Distance since, requests, indexes, lines;
    since.to(us(start));
    for (const Row& row : rows_) {
      at.add(since.up_to(us(row.at)));
      client.add(row.client);
      request.add_signed(requests.to(row.request, row.client));
      op.add(static_cast<std::uint64_t>(row.op));
      key.add(row.key);
      took.add(row.took);
      outcome.add(row.outcome);
      node.add(row.node);
      index.add_signed(indexes.to(row.index.value));
      number.add(lines.up_to(row.line));
      end.add(row.end == 0 ? 0 : row.end - row.line);
    }
    line.begin_object("operations").field("count", rows_.size());
    line.field("at", at.text()).field("client", client.text()).field("request", request.text());
    line.field("op", op.text()).field("key", key.text()).field("took", took.text());
    line.field("outcome", outcome.text()).field("node", node.text()).field("index", index.text());
    line.field("line", number.text()).field("end", end.text()).end_object();
  }

 private:
  struct Row {
    Time at{};
    std::uint64_t client = 0;
    std::uint64_t request = 0;
    node::OpKind op = node::OpKind::get;
    std::uint64_t key = 0;
    std::uint32_t line = 0;
    std::uint64_t took = 0;     // 1 plus the time; 0: no answer
    std::uint64_t outcome = 0;  // Operation::Phase
    std::uint64_t node = 0;
    raft::Index index{};
    std::uint32_t end = 0;
  };
  std::vector<Row> rows_;
  std::unordered_map<std::uint64_t, std::size_t> open_;  // by client
  Texts clients_;
  Texts keys_;
};

// What the orchestrator did: few lines, written as objects.
class Story {
 public:
  void add(const evidence::FaultEvent& event) {
    end_ = std::max(end_, event.at);
    std::visit([&](const auto& detail) { on(event, detail); }, event.detail);
  }
  void stalled(Time at, std::uint32_t file, std::int64_t late_us) {
    stalls_.push_back({at, evidence::file_name(file), late_us});
  }

  Time start() const { return start_; }
  unsigned nodes() const { return nodes_; }

  void write(proxy::JsonLine& line) const {
    line.field("nodes", nodes_).field("start", us(start_)).field("end", us(end_));
    line.begin_array("faults");
    for (const Fault& fault : faults_) {
      line.begin_object()
          .field("id", fault.id)
          .field("fault", fault.fault)
          .field("at", us(fault.at));
      if (fault.until) line.field("to", us(*fault.until));
      line.begin_array("nodes");
      for (const raft::NodeId node : fault.nodes)
        line.element(row_of(node));
      line.end_array().field("text", fault.text).field("line", fault.line).end_object();
    }
    line.end_array().begin_array("marks");
    for (const Mark& mark : marks_) {
      line.begin_object().field("at", us(mark.at)).field("kind", mark.kind);
      line.field("text", mark.text).field("line", mark.line).end_object();
    }
    line.end_array().begin_array("processes");
    for (const Process& process : processes_) {
      line.begin_object().field("at", us(process.at)).field("node", row_of(process.node));
      line.field("incarnation", process.incarnation).field("event", process.event);
      line.field("line", process.line).end_object();
    }
    line.end_array().begin_array("stalls");
    for (const Late& stall : stalls_) {
      line.begin_object().field("at", us(stall.at)).field("file", stall.file);
      line.field("late_us", stall.late_us).end_object();
    }
    line.end_array();
  }

 private:
  struct Fault {
    std::string id;
    std::string fault;
    Time at{};
    std::optional<Time> until;
    std::vector<raft::NodeId> nodes;
    std::string text;
    std::uint32_t line = 0;
  };
  struct Mark {
    Time at{};
    std::string kind;
    std::string text;
    std::uint32_t line = 0;
  };
  struct Process {
    Time at{};
    raft::NodeId node;
    std::uint32_t incarnation = 0;
    std::string event;
    std::uint32_t line = 0;
  };
  struct Late {
    Time at{};
    std::string file;
    std::int64_t late_us = 0;
  };

  void mark(const evidence::FaultEvent& event, std::string kind, std::string text) {
    marks_.push_back({event.at, std::move(kind), std::move(text), event.where.line});
  }
  void on(const evidence::FaultEvent& event, const evidence::RunStarted& e) {
    start_ = event.at;
    nodes_ = e.nodes;
  }
  void on(const evidence::FaultEvent& event, const evidence::FaultStarted& e) {
    // A kill is over at once; the processes show how long the node is down.
    const std::optional<Time> until =
        node::process_fault(e.fault) ? std::optional(event.at) : std::nullopt;
    faults_.push_back({e.id, e.fault, event.at, until, e.targets,
                       fmt::format("{} {}: {}", e.fault, e.id, fault_text(e)), event.where.line});
  }
  void on(const evidence::FaultEvent& event, const evidence::FaultEnded& e) {
    for (Fault& fault : faults_) {
      if (fault.id == e.id && !fault.until) fault.until = event.at;
    }
  }
  void on(const evidence::FaultEvent& event, const evidence::StepFired& e) {
    mark(event, "step", e.text);
  }
  void on(const evidence::FaultEvent& event, const evidence::Expectation& e) {
    mark(event, e.met ? "met" : "not_met", fmt::format("{}: {}", e.text, e.observed));
  }
  void on(const evidence::FaultEvent& event, const evidence::Stalled& e) {
    stalled(event.at, event.where.file, e.late_us);
  }
  template <class Detail>
  void on(const evidence::FaultEvent& event, const Detail& e) {
    if constexpr (requires { e.incarnation; }) {
      processes_.push_back({event.at, e.node, e.incarnation, event.name, event.where.line});
    } else if (event.name != "target_resolved") {
      mark(event, event.name, sentence(event));
    }
  }

  Time start_{};
  Time end_{};
  unsigned nodes_ = 0;
  std::vector<Fault> faults_;
  std::vector<Mark> marks_;
  std::vector<Process> processes_;
  std::vector<Late> stalls_;
};

class PageData final : public evidence::Observer {
 public:
  void on_node(const NodeEvent& event) override {
    if (const auto* late = std::get_if<evidence::Stalled>(&event.detail)) {
      story_.stalled(event.at, event.where.file, late->late_us);
    } else {
      events_.add(event);
    }
  }
  void on_operation(const evidence::Operation& event) override { operations_.add(event); }
  void on_fault(const evidence::FaultEvent& event) override { story_.add(event); }
  void on_network(const evidence::NetworkEvent& event) override {
    if (const auto* message = std::get_if<evidence::MessageEvent>(&event.detail)) {
      const bool of_clients = message->src == raft::NodeId{} || message->dst == raft::NodeId{};
      if (!of_clients) messages_.add(event, *message);
    } else if (const auto* late = std::get_if<evidence::Stalled>(&event.detail)) {
      story_.stalled(event.at, event.where.file, late->late_us);
    }
  }

  std::string json(std::string_view result) {
    std::string out;
    proxy::JsonLine line(out);
    line.field("squall", 1).raw("result", result.substr(0, result.find('\n')));
    messages_.sort();
    story_.write(line);
    events_.write(line, messages_, story_.start());
    messages_.write(line, story_.nodes(), story_.start());
    operations_.write(line, story_.start());
    line.end_line();
    return out;
  }

 private:
  Story story_;
  EventTable events_;
  MessageTable messages_;
  OperationTable operations_;
};

}  // namespace

std::string page_data(const std::filesystem::path& folder, std::string_view result) {
  PageData data;
  evidence::RunReader(folder).read(data);
  return data.json(result);
}

}  // namespace report
