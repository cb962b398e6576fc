// SPDX-License-Identifier: Apache-2.0
// Changes of an active fault for some of its nodes.
#include <algorithm>

#include "orchestrator/run/faults/faults.h"
#include "orchestrator/run/faults/partitions.h"
#include "orchestrator/run/run_context.h"

namespace run {
namespace {

Nodes except_for(Nodes nodes, const Nodes& healed) {
  std::erase_if(nodes, [&](raft::NodeId node) { return contains(healed, node); });
  return nodes;
}

// The links that isolate `rest` in the direction in which `cut` isolates `all`.
std::vector<proxy::Link> same_isolation(const std::vector<proxy::Link>& cut, const Nodes& all,
                                        const Nodes& rest, unsigned size) {
  using Direction = scenario::PartitionFault::Direction;
  for (const Direction direction : {Direction::both, Direction::to}) {
    if (cut_around(all, size, direction) == cut) return cut_around(rest, size, direction);
  }
  return cut_around(rest, size, Direction::from);
}

}  // namespace

void Faults::heal_nodes(const Nodes& nodes) {
  const std::map<std::string, Active> before = active_;
  for (const auto& [id, active] : before) {
    if (!active.fault.cut().empty()) reconnect(active, nodes);
    if (!active.fault.process.empty() && !ends_process(active.fault)) release_processes(id, nodes);
    const Nodes rest = except_for(active.fault.targets, nodes);
    if (!active.fault.machine || rest == active.fault.targets) continue;
    if (rest.empty()) {
      heal(id);
    } else {
      move_to(id, rest);
    }
  }
}

// A healed node gets back all its links, except those to nodes that stay isolated.
void Faults::reconnect(const Active& partition, const Nodes& nodes) {
  FaultStarted fault = partition.fault;
  std::vector<proxy::Link>& links = fault.rule->match.links;
  const Nodes isolated = except_for(partition.isolated, nodes);
  if (partition.isolated.empty()) {
    const auto is_healed = [&](proxy::Address end) {
      return contains(nodes, raft::NodeId{static_cast<std::uint64_t>(end)});
    };
    const auto is_mended = [&](proxy::Link link) {
      return is_healed(link.src) || is_healed(link.dst);
    };
    if (std::erase_if(links, is_mended) == 0) return;
  } else {
    if (isolated == partition.isolated) return;
    links = same_isolation(links, partition.isolated, isolated, run_.view().size());
  }
  if (links.empty()) {
    heal(fault.id);
    return;
  }
  fault.targets = except_for(fault.targets, nodes);
  go_on(std::move(fault), isolated);
}

bool Faults::move_to(const std::string& id, Nodes nodes) {
  if (!is_active(id)) return false;
  FaultStarted& fault = active_.at(id).fault;
  fault.targets = std::move(nodes);
  machines_.end(id);
  machines_.begin(id, *fault.machine, fault.targets);
  if (std::holds_alternative<node::Pause>(*fault.machine)) run_.view().isolate(id, fault.targets);
  Change change{id, FaultEnded{id}, {}};
  for (const raft::NodeId node : run_.view().all())
    update_machine(node, change.awaited);
  add(std::move(change));
  add({id, fault, {}});
  return true;
}

}  // namespace run
