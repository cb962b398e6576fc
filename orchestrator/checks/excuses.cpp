// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/excuses.h"

#include <algorithm>
#include <utility>

namespace checks {

void Excuses::on_fault(const evidence::FaultEvent& event) {
  if (const auto* started = std::get_if<evidence::RunStarted>(&event.detail)) {
    promises_ = started->promises;
    start_ = event.at;
    knows_leader_ = started->offered && std::ranges::count(*started->offered, "leader") > 0;
  }
  if (!first_step_ && std::holds_alternative<evidence::StepFired>(event.detail))
    first_step_ = event.at;
  const auto* killed = std::get_if<evidence::NodeKilled>(&event.detail);
  if (killed != nullptr && killed->how == node::ProcessEnd::power_lost && allows_losses()) {
    add({event.at, "the power loss of " + node::node_name(killed->node), event.where});
  } else if (killed != nullptr && !promises_.survives_failover) {
    add({event.at, "the end of " + node::node_name(killed->node), event.where});
  }
  const auto* fault = std::get_if<evidence::FaultStarted>(&event.detail);
  if (fault == nullptr || !fault->traits().lasts() || promises_.survives_failover) return;
  Excuse excuse{event.at, "the fault `" + fault->fault + "`", event.where};
  if (knows_leader_ && fault->process.empty()) {
    faults_.push_back(std::move(excuse));
  } else {
    add(std::move(excuse));
  }
}

void Excuses::on_node(const evidence::NodeEvent& event) {
  if (!std::holds_alternative<evidence::RoleChanged>(event.detail)) return;
  if (event.role != raft::Role::leader) return;
  const raft::NodeId before = std::exchange(leader_, event.node);
  const bool fails_over =
      before != raft::NodeId{} && before != event.node && first_step_ && event.at >= *first_step_;
  if (!fails_over || promises_.survives_failover) return;
  add({event.at, "the failover to " + node::node_name(event.node), event.where});
  // squall learns of a failover only when it next asks who leads, which a fault may delay.
  for (Excuse& fault : std::exchange(faults_, {}))
    add(std::move(fault));
}

raft::Time Excuses::strict_until(raft::Duration election_timeout) const {
  if (all_.empty()) return raft::Time::max();
  return all_.front().at - (promises_.survives_failover ? raft::Duration{} : election_timeout);
}

bool Excuses::is_wait_for_probe(const evidence::Operation& operation) const {
  return promises_.may_lag() && operation.op == node::OpKind::get && operation.key == "probe" &&
         operation.client == "final";
}

// The lines of different files arrive in no fixed order.
void Excuses::add(Excuse excuse) {
  const auto is_later = [&](const Excuse& other) { return other.at > excuse.at; };
  const auto place = std::find_if(all_.begin(), all_.end(), is_later);
  all_.insert(place, std::move(excuse));
}

}  // namespace checks
