// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/replay/requests.h"

#include <algorithm>

namespace replay {

void Requests::on_operation(const evidence::Operation& operation) {
  Request& request = add(clients_[operation.client], operation.client, operation.request);
  latest_ = &request;
  if (operation.phase != evidence::Operation::Phase::invoke) {
    if (!request.ended) ++ended_;
    request.ended = true;
    request.later_since = operation.since;
    request.acknowledged = operation.phase == evidence::Operation::Phase::ok;
    request.answered_at = operation.log_index.value_or(raft::Index{});
    newest_acknowledged_ = std::max(newest_acknowledged_, request.answered_at);
    return;
  }
  // A second invocation is damage. The first stays, so that views of its texts remain valid.
  if (request.is_known()) return;
  ClientCommand& command = request.command;
  command.op = operation.op;
  command.key = operation.key;
  command.value = operation.value;
  command.expected = operation.expected;
  command.since = operation.since.value_or(raft::Index{});
  request.invoked = operation.where;
  in_order_.push_back(&request);
}

const Request* Requests::on_entry(const std::string& client, std::uint64_t number,
                                  raft::Index index) {
  Client& known = clients_[client];
  if (number <= known.forgotten && !known.requests.contains(number)) return nullptr;
  Request& request = add(known, client, number);
  request.last_entry = std::max(request.last_entry, index);
  return &request;
}

Request& Requests::add(Client& client, const std::string& name, std::uint64_t number) {
  // Clients count upwards, so that a new request nearly always comes last.
  const std::size_t before = client.requests.size();
  Request& request = client.requests.try_emplace(client.requests.end(), number)->second;
  if (client.requests.size() == before) return request;
  request.command.client = name;
  request.command.request = number;
  request.serial = ++last_serial_;
  if (free_slots_.empty()) {
    request.slot = slots_.size();
    slots_.push_back(&request);
  } else {
    request.slot = free_slots_.back();
    free_slots_.pop_back();
    slots_[request.slot] = &request;
  }
  return request;
}

std::uint64_t Requests::ended_in_order() const {
  const auto open = std::find_if(in_order_.begin(), in_order_.end(),
                                 [](const Request* request) { return !request->ended; });
  return settled_ + static_cast<std::uint64_t>(open - in_order_.begin());
}

void Requests::on_entry_forgotten(const Request& request, raft::Index index, bool took_effect) {
  if (took_effect) {
    std::uint64_t& last = clients_.at(request.command.client).took_effect;
    last = std::max(last, request.command.request);
  }
  if (!request.is_known() && request.last_entry <= index) remove(request);
}

void Requests::forget(const Horizon& horizon, bool has_entries) {
  for (; settled_ < horizon.invocations && !in_order_.empty(); ++settled_) {
    unsettled_.push_back(in_order_.front());
    in_order_.pop_front();
  }
  const auto kept =
      std::partition(unsettled_.begin(), unsettled_.end(), [&](const Request* request) {
        return has_entries ? !is_settled(*request, horizon.index) : !request->ended;
      });
  std::for_each(kept, unsettled_.end(), [this](const Request* request) { remove(*request); });
  unsettled_.erase(kept, unsettled_.end());
}

// A read that bypassed the log is in no entry.
bool Requests::is_settled(const Request& request, raft::Index horizon) const {
  if (!request.ended || request.last_entry >= horizon) return false;
  return (request.acknowledged && request.answered_at <= horizon) ||
         request.command.request <= clients_.at(request.command.client).took_effect;
}

void Requests::remove(const Request& request) {
  Client& client = clients_.at(request.command.client);
  const std::uint64_t number = request.command.request;
  client.forgotten = std::max(client.forgotten, number);
  slots_[request.slot] = nullptr;
  free_slots_.push_back(request.slot);
  if (latest_ == &request) latest_ = nullptr;
  client.requests.erase(number);
}

}  // namespace replay
