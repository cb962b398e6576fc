// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/logs/fault_victims.h"

#include <algorithm>

namespace report {
namespace {

// NodeId{} unless the event is about the process or the disk of one node.
struct OnlyNode {
  raft::NodeId operator()(const evidence::NodeStarted& e) const { return e.node; }
  raft::NodeId operator()(const evidence::NodeReady& e) const { return e.node; }
  raft::NodeId operator()(const evidence::DiskEvent& e) const { return e.node; }
  raft::NodeId operator()(const evidence::NodeKilled& e) const { return e.node; }
  raft::NodeId operator()(const evidence::NodeExited& e) const { return e.node; }
  template <class Other>
  raft::NodeId operator()(const Other& /*event*/) const {
    return {};
  }
};

bool ends_a_process(const evidence::FaultEvent& event) {
  return std::holds_alternative<evidence::NodeKilled>(event.detail) ||
         std::holds_alternative<evidence::NodeExited>(event.detail);
}

}  // namespace

void FaultVictims::on_node(const evidence::NodeEvent& event) {
  const bool tells_role =
      event.has_role || std::holds_alternative<evidence::RoleChanged>(event.detail);
  if (!tells_role) return;
  if (event.role == raft::Role::leader) {
    leaders_.insert(event.node);
  } else {
    leaders_.erase(event.node);
  }
}

void FaultVictims::on_fault(const evidence::FaultEvent& event) {
  if (const auto* run = std::get_if<evidence::RunStarted>(&event.detail)) {
    for (raft::NodeId node{1}; node.value <= run->nodes; ++node.value)
      all_.insert(node);
  } else if (const auto* started = std::get_if<evidence::FaultStarted>(&event.detail)) {
    by_id_[started->id] = of(*started);
  } else if (const auto* ended = std::get_if<evidence::FaultEnded>(&event.detail)) {
    by_id_.erase(ended->id);
  } else if (ends_a_process(event)) {
    leaders_.erase(std::visit(OnlyNode{}, event.detail));
  }
}

FaultVictims::Nodes FaultVictims::of(const evidence::FaultEvent& event) const {
  if (const auto* started = std::get_if<evidence::FaultStarted>(&event.detail)) return of(*started);
  if (const auto* ended = std::get_if<evidence::FaultEnded>(&event.detail)) {
    const auto known = by_id_.find(ended->id);
    return known == by_id_.end() ? all_ : known->second;
  }
  const raft::NodeId node = std::visit(OnlyNode{}, event.detail);
  return node == raft::NodeId{} ? Nodes{} : Nodes{node};
}

FaultVictims::Nodes FaultVictims::of(const evidence::FaultStarted& fault) const {
  Nodes nodes(fault.targets.begin(), fault.targets.end());
  if (!fault.rule) return nodes;
  const proxy::Match& match = fault.rule->match;
  const std::vector<proxy::Link>& links = fault.cut().empty() ? match.links : fault.cut();
  for (const proxy::Link& link : links)
    nodes.insert({node::host_at(link.src), node::host_at(link.dst)});
  if (!links.empty()) return nodes;
  // An empty list is no condition.
  if (match.src.empty() || match.dst.empty()) return all_;
  for (const auto* ends : {&match.src, &match.dst}) {
    for (const proxy::Address& end : *ends)
      nodes.insert(node::host_at(end));
  }
  return nodes;
}

bool FaultVictims::strikes_leader(const evidence::FaultEvent& event) const {
  const auto leads = [this](raft::NodeId node) { return leaders_.contains(node); };
  if (ends_a_process(event)) return leads(std::visit(OnlyNode{}, event.detail));
  const auto* started = std::get_if<evidence::FaultStarted>(&event.detail);
  if (started == nullptr) return false;
  return started->targets.empty() ? std::ranges::any_of(of(*started), leads)
                                  : std::ranges::any_of(started->targets, leads);
}

}  // namespace report
