// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <map>
#include <optional>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"
#include "orchestrator/report/fault_text.h"
#include "orchestrator/report/logs/export.h"
#include "proxy/wire/json.h"

namespace report {
namespace {

using evidence::MessageEvent;
using Message = std::tuple<raft::NodeId, std::uint32_t, std::uint64_t, std::uint32_t>;

// Processes of the trace. Node n3 is process 3.
constexpr std::uint64_t kFaults = 1'000;
constexpr std::uint64_t kClients = 1'001;
// Tracks of a node's process.
constexpr std::uint64_t kRole = 1;
constexpr std::uint64_t kMessages = 2;
constexpr std::uint64_t kEvents = 3;

class Perfetto final : public Export {
 public:
  // Keeps what lasts into the exported span: roles, counters, faults, operations, held messages.
  void add_earlier(const LogEvent& event, const LogLine& line) override {
    std::string unused;
    add(event, line, unused);
    out_ = nullptr;
  }

  void begin(raft::Duration from, std::string& out) override {
    out += "{\"traceEvents\":[\n";
    out_ = &out;
    from_ = now_ = from;
    first_ = true;
    flows_ = 0;
    for (const auto& [place, name] : std::exchange(names_, {}))
      name_track(place.first, place.second, name);
    for (const auto& [key, value] : std::exchange(counters_, {}))
      counter(key.first, key.second, value);
    for (const auto& [id, text] : faults_)
      fault("b", id, text);
  }

  void add(const LogEvent& event, const LogLine& line, std::string& out) override {
    out_ = &out;
    now_ = line.at;
    std::visit([&](const auto* e) { visit(*e, line); }, event);
  }

  void end(raft::Duration to, std::string& out) override {
    out_ = &out;
    now_ = std::max(now_, to);
    for (const auto& [client, operation] : open_)
      span_until_now(operation.name + ": open", kClients, clients_.at(client), operation.since);
    for (const auto& [id, held] : held_)
      at_node(std::get<0>(id), held.name, held.since);
    while (!roles_.empty())
      end_role(roles_.begin()->first);
    for (const auto& [id, text] : faults_)
      fault("e", id, text);
    out += "\n]}\n";
  }

 private:
  // Something that has begun and not ended.
  struct Lasting {
    std::string name;
    raft::Duration since{};
  };

  // Begins an event with the fields that all have.
  proxy::JsonLine begin(const char* phase, std::string_view name, std::uint64_t process,
                        std::uint64_t track, raft::Duration at) {
    if (!first_) *out_ += ",\n";
    first_ = false;
    proxy::JsonLine json(*out_);
    json.field("ph", phase)
        .field("name", name)
        .field("pid", process)
        .field("tid", process * 100'000 + track)  // no two processes share a thread
        .field("ts", *phase == 'M' ? 0 : std::max(at, from_).count());
    return json;
  }
  // Ends the event without a newline, which would follow the comma.
  void finish(proxy::JsonLine& json) {
    json.end_line();
    out_->pop_back();
  }

  void name_process(std::uint64_t process, const std::string& name) {
    name_track(process, 0, name);
  }
  // Track 0 stands for the process.
  void name_track(std::uint64_t process, std::uint64_t track, const std::string& name) {
    if (!names_.try_emplace({process, track}, name).second) return;
    proxy::JsonLine json =
        begin("M", track == 0 ? "process_name" : "thread_name", process, track, {});
    json.begin_object("args").field("name", name).end_object();
    finish(json);
  }
  void span_until_now(std::string_view name, std::uint64_t process, std::uint64_t track,
                      raft::Duration since) {
    span(name, process, track, since, now_ - std::max(since, from_));
  }
  void span(std::string_view name, std::uint64_t process, std::uint64_t track, raft::Duration since,
            raft::Duration length) {
    proxy::JsonLine json = begin("X", name, process, track, since);
    json.field("dur", length.count());
    finish(json);
  }
  void instant(const LogLine& line, std::uint64_t process, std::uint64_t track) {
    proxy::JsonLine json = begin("i", line.text, process, track, line.at);
    json.field("s", "t").field("cat", name_of(line.topic));
    finish(json);
  }
  void counter(std::string_view name, raft::NodeId node, std::uint64_t value) {
    counters_[{name, node}] = value;
    proxy::JsonLine json = begin("C", name, node.value, 0, now_);
    json.begin_object("args").field("value", value).end_object();
    finish(json);
  }

  void visit(const evidence::NodeEvent& event, const LogLine& line) {
    const std::uint64_t process = event.node.value;
    name_process(process, node::node_name(event.node));
    name_track(process, kRole, "role");
    name_track(process, kEvents, "events");
    const bool starts = std::holds_alternative<evidence::Recovered>(event.detail);
    if (starts || std::holds_alternative<evidence::RoleChanged>(event.detail) ||
        std::holds_alternative<evidence::TermAdvanced>(event.detail)) {
      end_role(event.node);
      std::string name = raft::name_of(event.role);
      if (starts || event.term != raft::Term{}) {  // a server may report no terms
        name += fmt::format(", term {}", event.term.value);
        counter("term", event.node, event.term.value);
      }
      roles_[event.node] = {std::move(name), now_};
    }
    if (const auto* advanced = std::get_if<evidence::CommitAdvanced>(&event.detail)) {
      return counter("commit_index", event.node, advanced->commit_index.value);
    }
    if (std::holds_alternative<evidence::Stopped>(event.detail)) end_role(event.node);
    const bool frequent =
        line.topic == Topic::log || line.topic == Topic::commit || line.topic == Topic::disk;
    if (!frequent) instant(line, process, kEvents);
  }

  void end_role(raft::NodeId node) {
    const auto role = roles_.find(node);
    if (role == roles_.end()) return;
    span_until_now(role->second.name, node.value, kRole, role->second.since);
    roles_.erase(role);
  }

  void visit(const evidence::FaultEvent& event, const LogLine& line) {
    name_process(kFaults, "squall");
    name_track(kFaults, kEvents, "events");
    if (const auto* started = std::get_if<evidence::FaultStarted>(&event.detail)) {
      const std::string text = fmt::format("{}: {}", started->fault, fault_text(*started));
      if (!started->traits().lasts()) return instant(line, kFaults, kEvents);
      faults_[started->id] = text;
      return fault("b", started->id, text);
    }
    if (const auto* ended = std::get_if<evidence::FaultEnded>(&event.detail)) {
      const auto started = faults_.find(ended->id);
      if (started == faults_.end()) return;
      fault("e", started->first, started->second);
      faults_.erase(started);
      return;
    }
    if (const auto* killed = std::get_if<evidence::NodeKilled>(&event.detail)) {
      end_role(killed->node);
    } else if (const auto* exited = std::get_if<evidence::NodeExited>(&event.detail)) {
      end_role(exited->node);
    }
    instant(line, kFaults, kEvents);
  }

  // Faults overlap, so each has a track of its own.
  void fault(const char* phase, const std::string& id, const std::string& text) {
    proxy::JsonLine json = begin(phase, text, kFaults, kEvents, now_);
    json.field("cat", "fault").field("id", id);
    finish(json);
  }

  void visit(const evidence::Operation& event, const LogLine& line) {
    name_process(kClients, "clients");
    const auto track = clients_.emplace(event.client, clients_.size() + 1).first->second;
    name_track(kClients, track, event.client);
    if (event.phase == evidence::Operation::Phase::invoke) {
      open_[event.client] = {fmt::format("{} {}", event.verb(), event.key), line.at};
      return;
    }
    const auto operation = open_.find(event.client);
    if (operation == open_.end()) return;
    span_until_now(fmt::format("{}: {}", operation->second.name, evidence::name_of(event.phase)),
                   kClients, track, operation->second.since);
    open_.erase(operation);
  }

  void visit(const evidence::NetworkEvent& event, const LogLine& line) {
    const auto* message = std::get_if<MessageEvent>(&event.detail);
    if (!message) return instant(line, kFaults, kEvents);
    using Fate = MessageEvent::Fate;
    if (message->fate == Fate::corrupted) return instant(line, kFaults, kEvents);
    const Message id{message->src, message->incarnation, message->number, message->copy};
    const raft::Duration sent = held_.try_emplace(id, Lasting{line.text, now_}).first->second.since;
    if (message->fate != Fate::forwarded && message->fate != Fate::dropped) return;
    held_.erase(id);
    at_node(message->src, line.text, sent);
    if (message->fate == Fate::dropped) return;
    ++flows_;
    flow("s", message->src, sent);
    at_node(message->dst, line.text, now_);
    flow("f", message->dst, now_);
  }

  // A flow connects two spans, so each end of a message is a short one.
  void at_node(raft::NodeId node, const std::string& text, raft::Duration at) {
    name_process(node.value, node == raft::NodeId{} ? "clients' network" : node::node_name(node));
    name_track(node.value, kMessages, "messages");
    span(text, node.value, kMessages, at, raft::Duration(1));
  }
  void flow(const char* phase, raft::NodeId node, raft::Duration at) {
    proxy::JsonLine json = begin(phase, "message", node.value, kMessages, at);
    json.field("cat", "message").field("id", flows_);  // Perfetto needs a number
    if (*phase == 'f') json.field("bp", "e");
    finish(json);
  }

  std::string* out_ = nullptr;
  raft::Duration from_{};  // the trace shows earlier things as if they began then
  raft::Duration now_{};
  bool first_ = true;
  std::map<std::pair<std::uint64_t, std::uint64_t>, std::string> names_;  // by process and track
  std::map<std::pair<std::string_view, raft::NodeId>, std::uint64_t> counters_;
  std::map<raft::NodeId, Lasting> roles_;
  std::map<std::string, std::string> faults_;  // that last, by id
  std::map<std::string, std::uint64_t> clients_;
  std::map<std::string, Lasting> open_;  // by client
  std::map<Message, Lasting> held_;
  std::uint64_t flows_ = 0;
};

}  // namespace

std::unique_ptr<Export> perfetto_export() {
  return std::make_unique<Perfetto>();
}

}  // namespace report
