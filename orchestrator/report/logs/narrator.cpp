// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/logs/narrator.h"

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"
#include "orchestrator/report/sentence.h"
#include "orchestrator/text/printable.h"

namespace report {
namespace {

using evidence::MessageEvent;

constexpr std::size_t kMostTypes = 100'000;
constexpr std::size_t kDriverTextColumns = 200;

// An end of a link.
std::string end_name(raft::NodeId node) {
  return node == raft::NodeId{} ? "clients" : node::node_name(node);
}

std::string incarnation_name(raft::NodeId node, std::uint32_t incarnation) {
  return incarnation > 1 ? fmt::format("{}.{}", end_name(node), incarnation) : end_name(node);
}

}  // namespace

std::string Narrator::type_of(const MessageEvent& message) const {
  const auto own = types_.find({message.src, message.incarnation, message.number, 0});
  if (own != types_.end()) return own->second;
  const bool labelled = message.type != proxy::MessageType::absent;
  return fmt::format("{}{}", labelled ? proxy::message_type_name(message.type) : "message",
                     message.reply ? "_reply" : "");
}

std::string Narrator::name_of(const MessageEvent& message) const {
  if (message.type == proxy::MessageType::client) {  // no other log knows its id
    return std::string(message.copy > 0 ? "copy of " : "") +
           (message.reply ? "an answer" : "a request");
  }
  return fmt::format("{}{} {}.{}.{}", message.copy > 0 ? "copy of " : "", type_of(message),
                     end_name(message.src), message.incarnation, message.number);
}

LogLine Narrator::describe(const LogEvent& event) const {
  LogLine line;
  line.at = since_start(event);
  std::visit([&](const auto* e) { fill(*e, line); }, event);
  line.text = printable(line.text);
  return line;
}

void Narrator::on_event(const LogEvent& event) {
  if (!start_) start_ = time_of(event);
  std::visit([&](const auto* e) { note(*e); }, event);
}

raft::Term Narrator::term_of(raft::NodeId node) const {
  const auto found = nodes_.find(node);
  return found == nodes_.end() ? raft::Term{} : found->second.term;
}

void Narrator::fill(const evidence::NodeEvent& event, LogLine& line) const {
  line.who = incarnation_name(event.node, event.incarnation);
  line.node = event.node;
  line.topic = topic_of(event);
  const auto found = nodes_.find(event.node);
  static const Node kNew;
  const Node& node = found == nodes_.end() ? kNew : found->second;
  line.text = sentence(event, node.context);
  if (const auto* timed_out = std::get_if<evidence::TimedOut>(&event.detail)) {
    const std::string why =
        timed_out->leader == raft::NodeId{} ? "" : silence_.between(timed_out->leader, event.node);
    if (!why.empty()) line.text += "; " + why;
  }
  const auto* role = std::get_if<evidence::RoleChanged>(&event.detail);
  if (role && role->reason == "unreported" && (offers_ & evidence::offer::kRoles) == 0)
    line.text += " (polled: it may have happened earlier)";
  const auto* changed = std::get_if<evidence::ConfigChanged>(&event.detail);
  if (changed && changed->log_index < node.configuration) line.text = "again " + line.text;
}

void Narrator::fill(const evidence::FaultEvent& event, LogLine& line) const {
  line.who = "squall";
  line.topic = topic_of(event);
  line.text = sentence(event);
}

void Narrator::fill(const evidence::Operation& event, LogLine& line) const {
  line.who = printable(evidence::request_name(event.client, event.request));
  // The node has no part in the operation yet, and its column has the outcome.
  if (event.phase != evidence::Operation::Phase::invoke) line.node = event.node;
  line.topic = Topic::client;
  line.text = sentence(event, offers_) + driver_text(event);
}

std::string Narrator::driver_text(const evidence::Operation& event) const {
  const auto errors = driver_errors_.find(event.client);
  if (!event.error || errors == driver_errors_.end()) return {};
  const auto error = errors->second.find(event.node);
  return error == errors->second.end() ? "" : fmt::format(": \"{}\"", error->second);
}

void Narrator::fill(const evidence::NetworkEvent& event, LogLine& line) const {
  line.who = "proxy";
  line.topic = Topic::net;
  if (const auto* message = std::get_if<MessageEvent>(&event.detail)) {
    const auto held =
        held_.find({message->src, message->incarnation, message->number, message->copy});
    const bool arrives = message->fate == MessageEvent::Fate::forwarded && held != held_.end();
    line.node = arrives ? message->dst : message->src;
    line.who =
        arrives ? end_name(message->dst) : incarnation_name(message->src, message->incarnation);
    line.text = arrives ? fmt::format("{} arrives {} late", name_of(*message),
                                      milliseconds(event.at - held->second))
                        : fmt::format("{} to {}{}", name_of(*message), end_name(message->dst),
                                      fate_of(*message));
  } else if (const auto* stalled = std::get_if<evidence::Stalled>(&event.detail)) {
    line.topic = Topic::error;
    line.text = fmt::format("the proxy ran {} ms late", stalled->late_us / 1000);
  } else if (const auto* capped = std::get_if<evidence::Capped>(&event.detail)) {
    line.text =
        capped->lines == "forwarded" && !has_seen_delivery_
            ? "the proxy logs only the messages that a fault touches"
            : fmt::format("the proxy's log is full: it has no further {} messages", capped->lines);
  } else {
    line.text = evidence::words(event.name);
  }
}

std::string Narrator::fate_of(const MessageEvent& message) const {
  const std::string fault = silence_.fault_name(message.rule);
  switch (message.fate) {
    case MessageEvent::Fate::forwarded:
      break;
    case MessageEvent::Fate::delayed:
      return fmt::format(": +{}, {}", milliseconds(message.latency), fault);
    case MessageEvent::Fate::held:
      return ": held, " + fault;
    case MessageEvent::Fate::duplicated:
      return fmt::format(": again after {}, {}", milliseconds(message.latency), fault);
    case MessageEvent::Fate::corrupted:
      return ": damaged, " + fault;
    case MessageEvent::Fate::dropped:
      return ": LOST, " + (fault.empty() ? evidence::words(message.reason) : fault);
  }
  return {};
}

void Narrator::note(const evidence::NodeEvent& event) {
  Node& node = nodes_[event.node];
  node.context.on_event(event);
  silence_.on_node(event);
  victims_.on_node(event);
  // `persisted` has the durable term, which may be an older one.
  if (!std::holds_alternative<evidence::Persisted>(event.detail)) node.term = event.term;
  const auto* changed = std::get_if<evidence::ConfigChanged>(&event.detail);
  if (changed) node.configuration = changed->log_index;
  const auto* printed = std::get_if<evidence::Printed>(&event.detail);
  if (printed != nullptr && printed->facts.type == node::LineType::driver_error) {
    const auto open = driver_errors_.find(printed->facts.subject);
    if (open != driver_errors_.end())
      open->second[event.node] = brief(printed->facts.detail, kDriverTextColumns);
  }
  const auto* sent = std::get_if<evidence::MessageSent>(&event.detail);
  if (!sent || sent->number == 0 || sent->type.empty()) return;
  types_[typed_.emplace_back(event.node, event.incarnation, sent->number, 0)] = sent->type;
  if (typed_.size() <= kMostTypes) return;
  types_.erase(typed_.front());
  typed_.pop_front();
}

void Narrator::note(const evidence::Operation& event) {
  if (event.phase == evidence::Operation::Phase::invoke) driver_errors_[event.client].clear();
}

void Narrator::note(const evidence::FaultEvent& event) {
  if (const auto* started = std::get_if<evidence::RunStarted>(&event.detail))
    offers_ = started->offers();
  silence_.on_fault(event);
  victims_.on_fault(event);
}

void Narrator::note(const evidence::NetworkEvent& event) {
  const auto* message = std::get_if<MessageEvent>(&event.detail);
  const auto* capped = std::get_if<evidence::Capped>(&event.detail);
  capped_ = capped_ || (capped && capped->lines == "forwarded");
  if (!message) return;
  silence_.on_message(*message);
  const Message id{message->src, message->incarnation, message->number, message->copy};
  using Fate = MessageEvent::Fate;
  has_seen_delivery_ = has_seen_delivery_ || message->fate == Fate::forwarded;
  if (message->fate == Fate::forwarded || message->fate == Fate::dropped) {
    held_.erase(id);
  } else if (message->fate != Fate::corrupted && !capped_) {
    held_.try_emplace(id, event.at);
  }
}

}  // namespace report
