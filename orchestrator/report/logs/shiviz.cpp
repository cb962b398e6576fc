// SPDX-License-Identifier: Apache-2.0
#include <map>
#include <optional>
#include <set>
#include <tuple>

#include <fmt/format.h>

#include "orchestrator/report/logs/export.h"
#include "proxy/wire/json.h"

namespace report {
namespace {

using evidence::MessageEvent;
using Clock = std::map<std::string, std::uint64_t>;  // by process
using Sending = std::tuple<raft::NodeId, std::uint32_t, std::uint64_t>;

std::string process_name(raft::NodeId node, std::uint32_t incarnation) {
  return fmt::format("{}#{}", node::node_name(node), incarnation);
}

class ShiViz final : public Export {
 public:
  void add_earlier(const LogEvent& event, const LogLine& /*line*/) override {
    if (const auto* node = std::get_if<const evidence::NodeEvent*>(&event)) note(**node);
  }

  // ShiViz reads the first two lines of a file as the patterns of an event and of a delimiter. If
  // an event could be empty, a text such as `sends {"term":1}` would match as a host and its clock.
  void begin(raft::Duration /*from*/, std::string& out) override {
    out += "(?<event>.+)\\n(?<host>\\S*) (?<clock>{.*})\n\n";
  }

  void add(const LogEvent& event, const LogLine& line, std::string& out) override {
    if (const auto* node = std::get_if<const evidence::NodeEvent*>(&event)) {
      note(**node);
      const std::string process = process_name((*node)->node, (*node)->incarnation);
      // The first event that a message causes is its receipt.
      if (const auto* cause = std::get_if<evidence::MessageCause>(&(*node)->cause))
        receive(process, {cause->src, cause->incarnation, cause->number});
      return write(process, line.text, out);
    }
    if (const auto* network = std::get_if<const evidence::NetworkEvent*>(&event)) {
      const auto* message = std::get_if<MessageEvent>(&(*network)->detail);
      if (message) add_message(*message, line, out);
      return;
    }
    // Clients exchange no logged messages with the nodes, so their clocks would say nothing.
    if (std::holds_alternative<const evidence::FaultEvent*>(event)) write("squall", line.text, out);
  }

 private:
  void note(const evidence::NodeEvent& event) {
    incarnations_[event.node] = event.incarnation;
    if (std::holds_alternative<evidence::MessageCause>(event.cause))
      name_causes_.insert(event.node);
  }

  void add_message(const MessageEvent& message, const LogLine& line, std::string& out) {
    const Sending id{message.src, message.incarnation, message.number};
    // The later of the two lines of a delayed message is its arrival.
    if (message.dst != line.node) {
      const std::string sender = process_name(message.src, message.incarnation);
      write(sender, line.text, out);
      if (message.fate != MessageEvent::Fate::dropped) sent_.try_emplace(id, clocks_[sender]);
    }
    // If a node does not say which message it handles, the delivery stands for the receipt.
    const auto incarnation = incarnations_.find(message.dst);
    if (message.fate != MessageEvent::Fate::forwarded || incarnation == incarnations_.end() ||
        name_causes_.contains(message.dst)) {
      return;
    }
    const std::string receiver = process_name(message.dst, incarnation->second);
    receive(receiver, id);
    write(receiver, message.dst == line.node ? line.text : "gets " + line.text, out);
  }

  void receive(const std::string& receiver, const Sending& message) {
    const auto sent = sent_.find(message);
    if (sent == sent_.end()) return;
    Clock& clock = clocks_[receiver];
    for (const auto& [process, time] : sent->second) {
      std::uint64_t& known = clock[process];
      known = std::max(known, time);
    }
    sent_.erase(sent);
  }

  void write(const std::string& process, const std::string& text, std::string& out) {
    Clock& clock = clocks_[process];
    ++clock[process];
    out += (text.empty() ? "-" : text) + '\n' + process + ' ';
    proxy::JsonLine json(out);
    for (const auto& [name, time] : clock)
      json.field(name, time);
    json.end_line();
  }

  std::map<std::string, Clock> clocks_;
  std::map<raft::NodeId, std::uint32_t> incarnations_;  // the latest of each node
  std::set<raft::NodeId> name_causes_;  // nodes that logged a message as the cause of an event
  std::map<Sending, Clock> sent_;       // the sender's clock, of messages that caused no event yet
};

}  // namespace

std::unique_ptr<Export> shiviz_export() {
  return std::make_unique<ShiViz>();
}

}  // namespace report
