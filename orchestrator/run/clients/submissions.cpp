// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/clients/submissions.h"

#include <utility>

#include <fmt/format.h>

namespace run {
namespace {

using Phase = evidence::Operation::Phase;

constexpr std::uint64_t kRequest = 1;  // each client has one operation

evidence::Operation event(const std::string& client, const std::string& key, Phase phase,
                          raft::Time now) {
  evidence::Operation event;
  event.at = now;
  event.phase = phase;
  event.client = client;
  event.request = kRequest;
  event.op = node::OpKind::put;
  event.key = key;
  return event;
}

}  // namespace

std::string Submissions::put(const std::string& prefix, raft::NodeId to, raft::Time now,
                             ClientOutput& out, std::size_t bytes) {
  std::string client = fmt::format("{}.{}", prefix, ++last_);
  evidence::Operation invoked = event(client, prefix, Phase::invoke, now);
  const std::string value = fmt::format("{:_<{}}", client, bytes);
  invoked.value = value;
  invoked.node = to;
  if (known_ != raft::Index{}) invoked.since = known_;
  out.history.push_back(std::move(invoked));
  const node::Operation put{
      .kind = node::OpKind::put, .key = prefix, .value = value, .expected = {}};
  out.requests.push_back({to, {client, kRequest, put, known_}});
  Submission command;
  command.to = to;
  command.key = prefix;
  written_keys_.insert(prefix);
  submissions_.emplace(client, std::move(command));
  recent_.emplace_back(now, client);
  return client;
}

void Submissions::on_accepted(const node::Accepted& accepted) {
  const auto command = submissions_.find(accepted.client);
  if (command != submissions_.end()) command->second.accepted = accepted;
}

void Submissions::on_reply(raft::NodeId from, const node::ClientReply& reply, raft::Time now,
                           ClientOutput& out, std::optional<raft::Index> presumed_index) {
  const auto found = submissions_.find(reply.client);
  if (found == submissions_.end()) return;
  known_ = std::max(known_, reply.log_index);
  if (!found->second.is_open()) return;
  Submission& command = found->second;
  evidence::Operation end = event(reply.client, command.key, Phase::ok, now);
  end.node = from;
  if (const auto* error = std::get_if<node::ClientError>(&reply.outcome)) {
    command.error = *error;
    end.phase = node::is_certain(*error) ? Phase::fail : Phase::info;
    end.error = *error;
  } else {
    command.applied_at = presumed_index.value_or(reply.log_index);
    if (!presumed_index) end.log_index = reply.log_index;
    end.term = reply.term;
  }
  if (!command.is_given_up) out.history.push_back(std::move(end));
}

void Submissions::give_up(const std::string& client, raft::Time now, ClientOutput& out) {
  Submission& command = submissions_.at(client);
  if (command.is_open() && !std::exchange(command.is_given_up, true))
    out.history.emplace_back(event(client, command.key, Phase::info, now)).node = command.to;
}

void Submissions::give_up_old(raft::Time now, ClientOutput& out) {
  constexpr raft::Duration kMaxOpen = std::chrono::minutes(1);
  for (; !recent_.empty() && recent_.front().first + kMaxOpen <= now; recent_.pop_front())
    give_up(recent_.front().second, now, out);
}

void Submissions::give_up(raft::Time now, ClientOutput& out) {
  for (const auto& [client, command] : submissions_)
    give_up(client, now, out);
  recent_.clear();
  submissions_.clear();
}

}  // namespace run
