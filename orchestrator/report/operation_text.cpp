// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/operation_text.h"

#include <algorithm>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "node/protocol/requests.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/text/printable.h"

namespace report {
namespace {

constexpr std::size_t kShownItems = 3;
constexpr std::size_t kItemColumns = 20;

std::string quoted_item(std::string_view item) {
  return '"' + brief(item, kItemColumns) + '"';
}

// [... "c1.2" "c3.5" "c2.9"]. `show` quotes an item.
template <class Item, class Show>
std::string last_items(const std::vector<Item>& items, const Show& show) {
  std::vector<std::string> shown;
  if (items.size() > kShownItems) shown.emplace_back("...");
  for (std::size_t i = items.size() - std::min(items.size(), kShownItems); i < items.size(); ++i)
    shown.push_back(show(items[i]));
  return fmt::format("[{}]", fmt::join(shown, " "));
}

std::string steps_text(const std::vector<node::TxnStep>& steps, bool is_reply) {
  std::vector<std::string> parts;
  for (const node::TxnStep& step : steps) {
    const std::string key = quoted_item(step.key);
    if (step.appends) {
      parts.push_back(fmt::format("append {} to {}", quoted_item(step.element), key));
    } else {
      parts.push_back("read " + key + (is_reply ? ' ' + last_items(step.list, quoted_item) : ""));
    }
  }
  return fmt::format("{}", fmt::join(parts, ", "));
}

std::string change_words(const node::RequestFields& request) {
  std::string words(words_of(request.change).at(static_cast<std::size_t>(request.change)));
  if (request.position != 0) words += fmt::format(" below position {}", request.position);
  if (request.count != 0) words += fmt::format(" to {} replicas", request.count);
  return request.peer.empty() ? words : words + ' ' + quoted_item(request.peer);
}

std::string queue_reply_words(node::Returns returns, const node::ReplyFields& reply) {
  if (reply.position != 0) return fmt::format("position {}", reply.position);
  if (returns == node::Returns::confirmation) return reply.confirmed ? "confirmed" : "unconfirmed";
  if (returns == node::Returns::replica)
    return reply.members.empty() ? "no replica" : evidence::in_quotes(reply.digest);
  if (returns != node::Returns::deliveries) return {};
  const auto show = [](const node::QueueDelivery& one) { return quoted_item(one.value); };
  return evidence::count(reply.messages.size(), "message") + ' ' + last_items(reply.messages, show);
}

std::string request_words(node::OpKind op, const node::RequestFields& request) {
  const node::OpShape& shape = shape_of(op);
  if (shape.has(node::sends::kElement)) return evidence::in_quotes(request.element);
  if (shape.has(node::sends::kSteps)) return steps_text(request.txn, false);
  if (shape.has(node::sends::kGrant)) return fmt::format("token {}", request.token);
  if (shape.has(node::sends::kMessage)) return evidence::in_quotes(request.id);
  if (shape.has(node::sends::kCount)) return fmt::format("up to {}", request.count);
  if (shape.has(node::sends::kReceipts)) return evidence::count(request.receipts.size(), "message");
  if (shape.has(node::sends::kChange)) return change_words(request);
  if (shape.has(node::sends::kTtl)) return fmt::format("for {} ms", request.ttl_ms);
  if (!shape.has(node::sends::kStream)) return {};
  return fmt::format("stream {} after revision {}{}", request.stream, request.after,
                     request.progress ? ", asks for progress" : "");
}

std::string reply_words(node::OpKind op, const node::ReplyFields& reply) {
  if (is_of_queue(op)) return queue_reply_words(shape_of(op).reply, reply);
  if (shape_of(op).reply == node::Returns::elements)
    return evidence::count(reply.elements.size(), "element");
  if (shape_of(op).reply == node::Returns::steps) return steps_text(reply.txn, true);
  if (shape_of(op).reply == node::Returns::grant) return fmt::format("token {}", reply.token);
  if (shape_of(op).reply == node::Returns::revision)
    return reply.revision == 0 ? "no such key" : fmt::format("revision {}", reply.revision);
  if (shape_of(op).reply != node::Returns::events) return {};
  const std::string end =
      reply.compacted == 0 ? "" : fmt::format(", compacted up to revision {}", reply.compacted);
  if (reply.events.empty()) return "no event" + end;
  const auto show = [](const node::WatchEvent& event) {
    using Type = node::WatchEvent::Type;
    if (event.type == Type::write)
      return fmt::format("{}:{}", event.revision, quoted_item(event.value));
    return fmt::format("{}:{}", event.revision,
                       event.type == Type::deletion ? "delete" : "progress");
  };
  return evidence::count(reply.events.size(), "event") + ' ' + last_items(reply.events, show) + end;
}

}  // namespace

std::string fields_text(const evidence::Operation& event) {
  using Phase = evidence::Operation::Phase;
  if (event.phase == Phase::invoke) {
    const auto request = node::request_fields(event.op, event.value);
    return request ? request_words(event.op, *request) : evidence::in_quotes(event.value);
  }
  if (event.phase != Phase::ok) return {};
  const auto reply = node::reply_fields(event.op, event.value);
  return reply ? reply_words(event.op, *reply) : evidence::in_quotes(event.value);
}

}  // namespace report
