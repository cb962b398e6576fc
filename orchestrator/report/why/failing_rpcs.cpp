// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/why/failing_rpcs.h"

#include <algorithm>
#include <functional>

#include <fmt/format.h>

#include "node/protocol/rpc_texts.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/report/wrap.h"
#include "proxy/wire/seconds.h"

namespace report {
namespace {

constexpr std::uint64_t kMinRefusals = 3;
// Refusals must have continued to within this time of the end, and a request must be this old.
constexpr raft::Duration kRecently{1'000'000};
constexpr std::size_t kMaxRpcs = 3;

std::string quoted_message(std::string_view title, const std::string& body) {
  return indented(fmt::format("{}: {}", title, body), 4);
}

}  // namespace

void FailingRpcs::Series::add(raft::Time at, const std::string& text) {
  if (count++ == 0) first = at;
  last = at;
  body = text;
}

void FailingRpcs::on_fault(const evidence::FaultEvent& event) {
  if (const auto* exited = std::get_if<evidence::NodeExited>(&event.detail); exited && !end_)
    exits_[node::node_name(exited->node)] = event.at;
  const auto* expectation = std::get_if<evidence::Expectation>(&event.detail);
  if (expectation != nullptr && !expectation->met &&
      expectation->about == evidence::Expectation::About::time)
    end_ = std::min(end_.value_or(event.at), event.at);
}

void FailingRpcs::on_node(const evidence::NodeEvent& event) {
  const std::string node = node::node_name(event.node);
  if (const auto* printed = std::get_if<evidence::Printed>(&event.detail)) {
    if (printed->facts.type == node::LineType::livelock)
      end_ = std::min(end_.value_or(event.at), event.at);
    if (printed->is_last) cut_logs_.insert(node);
  } else if (const auto* sent = std::get_if<evidence::MessageSent>(&event.detail)) {
    if (sent->is_last) cut_logs_.insert(node);
    if (sent->number != 0) unsorted_.push_back({event.at, node, sent->to, *sent});
  }
}

void FailingRpcs::on_network(const evidence::NetworkEvent& event) {
  const auto* message = std::get_if<evidence::MessageEvent>(&event.detail);
  if (message == nullptr || message->fate != proxy::Fate::dropped || message->reply) return;
  unsorted_.push_back(
      {event.at, node::node_name(message->src), node::node_name(message->dst), std::nullopt});
}

void FailingRpcs::on_caught_up() {
  std::ranges::stable_sort(unsorted_, {},
                           [](const Message& one) { return std::pair(one.at, !one.sent); });
  for (const Message& message : std::exchange(unsorted_, {})) {
    if (end_ && message.at > *end_) break;
    message.sent ? on_sent(message) : on_dropped(message);
  }
}

void FailingRpcs::on_sent(const Message& message) {
  const auto& [to, number, type, body, is_last] = *message.sent;
  last_sent_[{message.src, to}] = message.at;
  const std::string asked = type.substr(0, type.rfind('_'));
  const auto request = asked == type ? rpcs_.end() : rpcs_.find({to, message.src, asked});
  if (request == rpcs_.end()) {
    const Key key{message.src, to, type};
    Rpc& rpc = rpcs_[key];
    if (ended_with_a_process(key, rpc.unanswered)) rpc.unanswered.count = rpc.dropped = 0;
    return rpc.unanswered.add(message.at, body);
  }
  answered_types_.insert(asked);
  Rpc& rpc = request->second;
  rpc.unanswered.count = rpc.dropped = 0;
  if (node::shows_refusal(body)) return rpc.refusals.add(message.at, body);
  rpc.refusals = {};
}

void FailingRpcs::on_dropped(const Message& message) {
  for (auto& [key, rpc] : rpcs_) {
    if (std::get<0>(key) == message.src && std::get<1>(key) == message.dst &&
        rpc.unanswered.count > 0)
      ++rpc.dropped;
  }
}

bool FailingRpcs::ended_with_a_process(const Key& key, const Series& requests) const {
  return std::ranges::any_of(exits_, [&](const auto& exit) {
    const auto& [node, at] = exit;
    return (node == std::get<0>(key) || node == std::get<1>(key)) && at >= requests.first;
  });
}

std::string FailingRpcs::refused_text(const Key& key, const Rpc& rpc) const {
  const auto& [caller, callee, type] = key;
  const Series& refusals = rpc.refusals;
  if (refusals.count < kMinRefusals || *end_ - refusals.last > kRecently) return {};
  return indented(fmt::format("{} refused {} from {} {} times in a row, over {:.1f} s.", callee,
                              type, caller, evidence::grouped(refusals.count),
                              squall::in_seconds(refusals.last - refusals.first)),
                  2) +
         quoted_message("last request", rpc.unanswered.body) +
         quoted_message("last reply", refusals.body);
}

// The network may explain a silence. And a program may have replies that squall does not know.
std::string FailingRpcs::unanswered_text(const Key& key, const Rpc& rpc) const {
  const auto& [caller, callee, type] = key;
  const Series& requests = rpc.unanswered;
  if (requests.count <= rpc.dropped || *end_ - requests.first < kRecently) return {};
  if (ended_with_a_process(key, requests)) return {};
  const auto heard = last_sent_.find({callee, caller});
  const bool is_silent = heard == last_sent_.end() || heard->second < requests.first;
  if (!answered_types_.contains(type) && !is_silent) return {};
  const std::string drops = rpc.dropped == 0 ? ""
                                             : fmt::format(" The network dropped {} on that link.",
                                                           evidence::count(rpc.dropped, "request"));
  return indented(fmt::format("{} has not answered {} from {} for {:.1f} s ({}).{}", callee, type,
                              caller, squall::in_seconds(*end_ - requests.first),
                              evidence::count(requests.count, "request"), drops),
                  2) +
         quoted_message("last request", requests.body);
}

std::string FailingRpcs::text() const {
  if (!end_) return {};
  std::multimap<std::uint64_t, std::string, std::greater<>> by_count;
  for (const auto& [key, rpc] : rpcs_) {
    if (cut_logs_.contains(std::get<0>(key)) || cut_logs_.contains(std::get<1>(key))) continue;
    if (const std::string refused = refused_text(key, rpc); !refused.empty()) {
      by_count.emplace(rpc.refusals.count, refused);
    } else if (const std::string unanswered = unanswered_text(key, rpc); !unanswered.empty()) {
      by_count.emplace(rpc.unanswered.count, unanswered);
    }
  }
  std::string text;
  std::size_t shown = 0;
  for (const auto& [count, lines] : by_count) {
    if (shown++ < kMaxRpcs) text += lines;
  }
  if (shown > kMaxRpcs) text += fmt::format("  And {} more like these.\n", shown - kMaxRpcs);
  return text;
}

}  // namespace report
