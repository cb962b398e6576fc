// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/liveness/waits.h"

#include <algorithm>

namespace checks {
namespace {

// A node that copies a long log appends entries more often than this.
constexpr raft::Duration kPause{100'000};

}  // namespace

bool is_scripted(std::string_view client) {
  const bool numbered = client.size() > 1 && client[0] == 'c' &&
                        client.find_first_not_of("0123456789", 1) == client.npos;
  return !numbered && client.find('.') == client.npos && client != "probe" && client != "final";
}

void Waits::on_operation(const evidence::Operation& operation) {
  if (is_scripted(operation.client)) return;
  if (operation.phase == evidence::Operation::Phase::invoke) {
    asked_[operation.client] = {operation.at, operation.request, operation.where};
    return;
  }
  const auto found = asked_.find(operation.client);
  if (found == asked_.end()) return;
  const Asked& asked = found->second;
  if (operation.at - asked.at >= kShortest) {
    over_.push_back({{}, {}, operation.client, asked.request, asked.at, operation.at, asked.where});
  }
  asked_.erase(found);
}

void Waits::on_node(const evidence::NodeEvent& event) {
  Server& server = servers_[event.node];
  const bool leads = event.role == raft::Role::leader;
  if (std::holds_alternative<evidence::Started>(event.detail) ||
      std::holds_alternative<evidence::RoleChanged>(event.detail)) {
    leader_ends(server, event.node, event.at);
  } else if (const auto* appended = std::get_if<evidence::EntriesAppended>(&event.detail)) {
    if (leads) {
      server.appended.push_back({appended->entries.back().index, event.at, event.where});
      return;
    }
    const auto* request = evidence::message_of<evidence::AppendEntries>(event.cause);
    if (request == nullptr || request->last_new() >= request->leader_commit) return;
    auto& copied = server.copied;
    if (copied.empty() || copied.back().to + kPause < event.at) copied.push_back({event.at, {}});
    copied.back().to = event.at;
  } else if (const auto* advanced = std::get_if<evidence::CommitAdvanced>(&event.detail)) {
    for (auto& waiting = server.appended;
         !waiting.empty() && waiting.front().index <= advanced->commit_index; waiting.pop_front()) {
      const Appended& entry = waiting.front();
      if (event.at - entry.at < kShortest) continue;
      const raft::Time from = std::max(entry.at, server.committed);
      if (event.at - from >= kShortest) {
        over_.push_back({event.node, entry.index, {}, 0, from, event.at, entry.where});
        continue;
      }
      if (server.backlog.empty() || server.backlog.back().to < entry.at)
        server.backlog.push_back({entry.at, {}});
      server.backlog.back().to = event.at;
    }
    server.committed = event.at;
  } else if (const auto* progress = std::get_if<evidence::ProgressChanged>(&event.detail)) {
    if (progress->replication == "snapshot") {
      server.sending.try_emplace(progress->peer, event.at);
    } else if (const auto sending = server.sending.find(progress->peer);
               sending != server.sending.end()) {
      server.sent[progress->peer].push_back({sending->second, event.at});
      server.sending.erase(sending);
    }
  }
}

void Waits::leader_ends(Server& server, raft::NodeId node, raft::Time at) {
  for (const Appended& entry : server.appended) {
    if (at - entry.at < kShortest) break;
    over_.push_back(
        {node, entry.index, {}, 0, std::max(entry.at, server.committed), at, entry.where});
  }
  server.appended.clear();
  for (const auto& [peer, since] : server.sending)
    server.sent[peer].push_back({since, at});
  server.sending.clear();
}

std::vector<Wait> Waits::until(raft::Time end) const {
  std::vector<Wait> waits = over_;
  for (const auto& [client, asked] : asked_)
    waits.push_back({{}, {}, client, asked.request, asked.at, end, asked.where});
  for (const auto& [node, server] : servers_) {
    for (const Appended& entry : server.appended)
      waits.push_back(
          {node, entry.index, {}, 0, std::max(entry.at, server.committed), end, entry.where});
  }
  return waits;
}

bool Waits::had_backlog(raft::Time from, raft::Time to) const {
  for (const auto& [node, server] : servers_) {
    for (const Span& span : server.backlog)
      if (span.to > from && span.from < to) return true;
  }
  return false;
}

std::vector<raft::NodeId> Waits::behind(raft::Time from, raft::Time to) const {
  const auto overlaps = [&](const Span& span) { return span.to > from && span.from < to; };
  std::vector<raft::NodeId> nodes;
  for (const auto& [node, server] : servers_) {
    if (std::any_of(server.copied.begin(), server.copied.end(), overlaps)) nodes.push_back(node);
    for (const auto& [peer, since] : server.sending)
      if (since < to) nodes.push_back(peer);
    for (const auto& [peer, spans] : server.sent)
      if (std::any_of(spans.begin(), spans.end(), overlaps)) nodes.push_back(peer);
  }
  return nodes;
}

}  // namespace checks
