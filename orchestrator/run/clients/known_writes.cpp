// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/clients/known_writes.h"

#include <algorithm>
#include <set>

#include "orchestrator/workloads/workload.h"

namespace run {

void KnownWrites::on_history(const evidence::Operation& event) {
  using node::OpKind;
  ++now_;
  if (event.phase == evidence::Operation::Phase::invoke) open_[event.client] = {now_};
  if (shape_of(event.op).is_of_collection()) {
    on_collection(event);
  } else if (node::is_of_register(event.op) && event.op != OpKind::get) {
    on_register(event);
  }
}

void KnownWrites::on_register(const evidence::Operation& event) {
  using Phase = evidence::Operation::Phase;
  Register& key = registers_[event.key];
  if (event.phase == Phase::invoke)
    return key.candidates.push_back({event.value, event.op == node::OpKind::append, now_});
  const auto write =
      std::ranges::find(key.candidates, open_[event.client].invoked, &Value::invoked);
  if (event.phase == Phase::info || write == key.candidates.end()) return;
  write->answered = now_;
  if (event.phase == Phase::ok && (event.op != node::OpKind::cas || event.swapped))
    key.newest = std::max(key.newest, write->invoked);
  std::erase_if(key.candidates, [&key](const Value& one) { return one.answered < key.newest; });
}

void KnownWrites::on_collection(const evidence::Operation& event) {
  Open& open = open_[event.client];
  if (event.phase == evidence::Operation::Phase::invoke) {
    const auto request = node::request_fields(event.op, event.value);
    if (!request) return;
    const auto add = [&](const std::string& key, const std::string& element) {
      open.elements.push_back(&(collections_[key][element] = {now_}));
    };
    if (shape_of(event.op).has(node::sends::kElement)) add(event.key, request->element);
    for (const node::TxnStep& step : request->txn)
      if (step.appends) add(step.key, step.element);
  } else if (event.phase == evidence::Operation::Phase::ok) {
    for (Element* element : open.elements)
      element->is_known = true;
    const auto see = [this](const std::string& key, const std::vector<std::string>& found) {
      Collection& collection = collections_[key];
      for (const std::string& text : found)
        if (const auto one = collection.find(text); one != collection.end())
          one->second.is_known = true;
    };
    const node::ReplyFields reply = workloads::reply_of(event);
    see(event.key, reply.elements);
    for (const node::TxnStep& step : reply.txn)
      see(step.key, step.list);
  }
}

KnownWrites::Lag KnownWrites::lag_of(const evidence::Operation& answer) const {
  if (shape_of(answer.op).reply == node::Returns::elements)
    return lag_of(answer.key, workloads::reply_of(answer).elements);
  if (shape_of(answer.op).reply == node::Returns::steps) {
    Lag worst = Lag::none;
    for (const node::TxnStep& step : workloads::reply_of(answer).txn)
      worst = std::max(worst, lag_of(step.key, step.list));
    return worst;
  }
  const auto key = registers_.find(answer.key);
  if (key == registers_.end() || key->second.newest == 0) return Lag::none;
  const auto ends_value = [&answer](const Value& write) {
    return write.appends ? answer.value.ends_with(write.text) : answer.value == write.text;
  };
  return std::ranges::any_of(key->second.candidates, ends_value) ? Lag::none : Lag::behind;
}

KnownWrites::Lag KnownWrites::lag_of(const std::string& key,
                                     const std::vector<std::string>& found) const {
  const auto collection = collections_.find(key);
  if (collection == collections_.end()) return Lag::none;
  const std::set<std::string_view> shown(found.begin(), found.end());
  std::uint64_t last_shown = 0;
  std::uint64_t last_missing = 0;
  for (const auto& [text, element] : collection->second) {
    if (shown.contains(text)) {
      last_shown = std::max(last_shown, element.invoked);
    } else if (element.is_known) {
      last_missing = std::max(last_missing, element.invoked);
    }
  }
  if (last_missing == 0) return Lag::none;
  return last_missing < last_shown ? Lag::skipped : Lag::behind;
}

}  // namespace run
