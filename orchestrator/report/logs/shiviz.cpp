// SPDX-License-Identifier: Apache-2.0
#include <map>
#include <optional>
#include <tuple>

#include <fmt/format.h>

#include "orchestrator/report/logs/export.h"
#include "proxy/wire/json.h"

namespace report {
namespace {

using evidence::MessageEvent;
using Clock = std::map<std::string, std::uint64_t>;  // by process
using Message = std::tuple<raft::NodeId, std::uint32_t, std::uint64_t>;

std::string process_name(raft::NodeId node, std::uint32_t incarnation) {
  return fmt::format("{}#{}", node::node_name(node), incarnation);
}

class ShiViz final : public Export {
 public:
  // ShiViz reads the first two lines of a file as the patterns of an event and of a delimiter.
  void begin(std::string& out) override {
    out += "(?<event>.*)\\n(?<host>\\S*) (?<clock>{.*})\n\n";
  }

  void add(const LogEvent& event, const LogLine& line, std::string& out) override {
    if (const auto* node = std::get_if<const evidence::NodeEvent*>(&event)) {
      const auto* cause = std::get_if<evidence::MessageCause>(&(*node)->cause);
      if (cause) receive((*node)->node, (*node)->incarnation, *cause);
      return write(process_name((*node)->node, (*node)->incarnation), line.text, out);
    }
    if (const auto* network = std::get_if<const evidence::NetworkEvent*>(&event)) {
      const auto* message = std::get_if<MessageEvent>(&(*network)->detail);
      // The later of the two lines of a delayed message is its arrival.
      const bool arrives = message && message->dst == line.node;
      if (!message || arrives) return;
      const std::string process = process_name(message->src, message->incarnation);
      write(process, line.text, out);
      if (message->fate != MessageEvent::Fate::dropped) {
        sent_.try_emplace({message->src, message->incarnation, message->number}, clocks_[process]);
      }
      return;
    }
    // Clients exchange no logged messages with the nodes, so their clocks would say nothing.
    if (std::holds_alternative<const evidence::FaultEvent*>(event)) write("squall", line.text, out);
  }

 private:
  // The first event that a message causes is its receipt.
  void receive(raft::NodeId node, std::uint32_t incarnation, const evidence::MessageCause& cause) {
    const auto sent = sent_.find({cause.src, cause.incarnation, cause.number});
    if (sent == sent_.end()) return;
    Clock& clock = clocks_[process_name(node, incarnation)];
    for (const auto& [process, time] : sent->second) {
      std::uint64_t& known = clock[process];
      known = std::max(known, time);
    }
    sent_.erase(sent);
  }

  void write(const std::string& process, const std::string& text, std::string& out) {
    Clock& clock = clocks_[process];
    ++clock[process];
    out += text + '\n' + process + ' ';
    proxy::JsonLine json(out);
    for (const auto& [name, time] : clock)
      json.field(name, time);
    json.end_line();
  }

  std::map<std::string, Clock> clocks_;
  std::map<Message, Clock> sent_;  // the sender's clock, of messages that caused no event yet
};

}  // namespace

std::unique_ptr<Export> shiviz_export() {
  return std::make_unique<ShiViz>();
}

}  // namespace report
