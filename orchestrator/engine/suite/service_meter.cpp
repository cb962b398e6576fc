// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/suite/service_meter.h"

#include <algorithm>
#include <utility>

#include "proxy/wire/seconds.h"

namespace engine {

// A server's first append shows its win long before the next poll of its status does.
void ServiceMeter::on_node(const evidence::NodeEvent& event) {
  const auto* wire = std::get_if<evidence::OnWire>(&event.detail);
  const bool replicates =
      wire != nullptr && wire->is_sent && wire->message.replicates() && wire->message.group.empty();
  const bool has_won = std::holds_alternative<evidence::RoleChanged>(event.detail) &&
                       event.role == raft::Role::leader;
  if (!replicates && !has_won) return;
  const std::uint64_t term = replicates ? wire->message.term : event.term.value;
  if (term > 0) leaders_.try_emplace(term, Moment{event.at, event.node});
}

void ServiceMeter::on_fault(const evidence::FaultEvent& event) {
  if (const auto* killed = std::get_if<evidence::NodeKilled>(&event.detail))
    strikes_.push_back({event.at, killed->node});
  const auto* fault = std::get_if<evidence::FaultStarted>(&event.detail);
  // The end of a process is confirmed only after it has happened.
  if (fault == nullptr || node::process_fault(fault->fault) != nullptr) return;
  for (const raft::NodeId node : fault->targets)
    strikes_.push_back({event.at, node});
  if (!fault->targets.empty()) return;
  for (const proxy::Link& link : fault->cut())
    strikes_.push_back({event.at, node::host_at(link.src)});
}

std::optional<double> ServiceMeter::longest_failover_seconds() const {
  std::optional<double> longest;
  const Moment* earlier = nullptr;
  for (const auto& [term, next] : leaders_) {
    const Moment* old = std::exchange(earlier, &next);
    if (old == nullptr) continue;
    std::optional<raft::Time> struck;
    for (const Moment& strike : strikes_)
      if (strike.node == old->node && old->at <= strike.at && strike.at <= next.at)
        struck = strike.at;
    if (struck) longest = std::max(longest.value_or(0), squall::in_seconds(next.at - *struck));
  }
  return longest;
}

}  // namespace engine
