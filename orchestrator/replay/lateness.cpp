// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/replay/lateness.h"

#include <algorithm>

#include <fmt/format.h>

namespace replay {

void Lateness::on_node(const evidence::NodeEvent& event) {
  if (const auto* stalled = std::get_if<evidence::Stalled>(&event.detail)) {
    add(event.at, *stalled, node::node_name(event.node));
  }
}

void Lateness::on_fault(const evidence::FaultEvent& event) {
  if (const auto* stalled = std::get_if<evidence::Stalled>(&event.detail)) {
    add(event.at, *stalled, "the orchestrator");
  } else if (const auto* started = std::get_if<evidence::FaultStarted>(&event.detail)) {
    begin(*started, event.at);
  } else if (const auto* ended = std::get_if<evidence::FaultEnded>(&event.detail)) {
    end(ended->id, event.at);
  } else if (const auto* killed = std::get_if<evidence::NodeKilled>(&event.detail)) {
    for (Injected& injected : injected_[node::node_name(killed->node)]) {
      if (injected.pause && !injected.end) injected.end = event.at;
    }
  }
}

void Lateness::begin(const evidence::FaultStarted& fault, raft::Time at) {
  if (!fault.traits().makes_late()) return;
  open_[fault.id] = fault.targets;
  for (const raft::NodeId node : fault.targets)
    injected_[node::node_name(node)].push_back(
        {at, fault.traits().span == squall::Lasts::until_exit});
}

void Lateness::end(const std::string& fault, raft::Time at) {
  const auto found = open_.find(fault);
  if (found == open_.end()) return;
  for (const raft::NodeId node : found->second) {
    // If two faults overlap on a node, it does not matter which of them ends here: only their union
    // explains lateness.
    for (Injected& injected : injected_[node::node_name(node)]) {
      if (injected.end) continue;
      injected.end = at;
      break;
    }
  }
  open_.erase(found);
}

void Lateness::on_network(const evidence::NetworkEvent& event) {
  if (const auto* stalled = std::get_if<evidence::Stalled>(&event.detail)) {
    add(event.at, *stalled, "the network");
  }
}

void Lateness::add(raft::Time at, const evidence::Stalled& stalled, std::string process) {
  if (raft::Time{stalled.late_us} >= kLimit / 2)
    stalls_.push_back({at, raft::Time{stalled.late_us}, std::move(process)});
}

std::string Lateness::worst_stall_at(raft::Time time, raft::Duration span) const {
  const Stall* worst = nullptr;
  for (const Stall& stall : stalls_) {
    const bool matters = stall.at - stall.late <= time && time - span <= stall.at + kAftermath;
    if (!matters || unexplained(stall) < kLimit) continue;
    if (!worst || unexplained(stall) > unexplained(*worst)) worst = &stall;
  }
  if (!worst) return short_stalls(time - span, time);
  return fmt::format("{} ran {} ms too late", worst->process, unexplained(*worst).count() / 1000);
}

raft::Duration Lateness::time_lost(raft::Time time, raft::Duration span) const {
  std::map<std::string_view, raft::Duration> by_process;
  raft::Duration most{};
  for (const Stall& stall : stalls_) {
    if (stall.at - stall.late > time || stall.at < time - span) continue;
    most = std::max(most, by_process[stall.process] += unexplained(stall));
  }
  return most;
}

// A machine that is a little late again and again misses a limit on a thousand operations.
std::string Lateness::short_stalls(raft::Time from, raft::Time to) const {
  raft::Duration total{};
  unsigned times = 0;
  for (const Stall& stall : stalls_) {
    if (stall.at <= from || stall.at > to || unexplained(stall) < kLimit / 2) continue;
    total += unexplained(stall);
    ++times;
  }
  if (total < kLimit) return {};
  return fmt::format("processes ran late {} times, by {} ms in all", times, total.count() / 1000);
}

raft::Time Lateness::unexplained(const Stall& stall) const {
  const auto found = injected_.find(stall.process);
  if (found == injected_.end()) return stall.late;
  raft::Time left = stall.late;
  raft::Time explained_to = stall.at - stall.late;
  for (const Injected& injected : found->second) {
    const raft::Time begin = std::max(injected.begin, explained_to);
    const raft::Time end = std::min(injected.end.value_or(stall.at), stall.at);
    if (end <= begin) continue;
    left -= end - begin;
    explained_to = end;
  }
  return left;
}

}  // namespace replay
