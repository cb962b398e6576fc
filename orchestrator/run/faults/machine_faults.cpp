// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/faults/machine_faults.h"

#include <algorithm>

namespace run {
namespace {

template <std::size_t... Types>
auto without_faults(std::index_sequence<Types...> /*types*/) {
  return std::array{node::MachineFault(std::in_place_index<Types>)...};
}
auto without_faults() {
  return without_faults(std::make_index_sequence<std::variant_size_v<node::MachineFault>>());
}

bool is_pause(const node::MachineFault& fault) {
  return std::holds_alternative<node::Pause>(fault);
}

}  // namespace

void MachineFaults::begin(const std::string& id, const node::MachineFault& fault, Nodes nodes) {
  active_.push_back({id, fault, std::move(nodes)});
}

MachineFaults::Nodes MachineFaults::end(const std::string& id) {
  const auto found = std::find_if(active_.begin(), active_.end(),
                                  [&](const Active& fault) { return fault.id == id; });
  if (found == active_.end()) return {};
  Nodes nodes = std::move(found->nodes);
  active_.erase(found);
  return nodes;
}

MachineFaults::Nodes MachineFaults::throttle(const std::string& id, bool stopped) {
  const auto found = std::ranges::find(active_, id, &Active::id);
  if (found == active_.end()) return {};
  found->throttles = stopped;
  return found->nodes;
}

bool MachineFaults::is_paused(raft::NodeId node) const {
  return std::ranges::any_of(active_, [node](const Active& active) {
    return is_pause(active.fault) && std::ranges::count(active.nodes, node) > 0;
  });
}

std::vector<std::pair<std::string, MachineFaults::Nodes>> MachineFaults::on_exited(
    raft::NodeId node) {
  std::vector<std::pair<std::string, Nodes>> pauses;
  current_.erase(node);
  for (Active& active : active_) {
    if (squall::traits_of(active.fault).span != squall::Lasts::until_exit) continue;
    if (std::erase(active.nodes, node) != 0) pauses.emplace_back(active.id, active.nodes);
  }
  return pauses;
}

std::vector<node::MachineFault> MachineFaults::update(raft::NodeId node, bool ready) {
  State& current = current_.try_emplace(node, without_faults()).first->second;
  const State next = wanted(node);
  std::vector<node::MachineFault> changes;
  for (std::size_t type = 0; type < next.size(); ++type) {
    if (next[type] == current[type] || (!ready && !is_pause(next[type]))) continue;
    if (squall::traits_of(next[type]).acts_on != squall::ActsOn::process) continue;
    current[type] = next[type];
    changes.push_back(next[type]);
  }
  return changes;
}

std::vector<node::DiskOrder> MachineFaults::update_disk(raft::NodeId node) {
  const State next = wanted(node);
  const State before =
      std::exchange(disks_.try_emplace(node, without_faults()).first->second, next);
  std::vector<node::DiskOrder> orders;
  for (std::size_t type = 0; type < next.size(); ++type) {
    const auto order = node::disk_order_of(next[type]);
    if (order && next[type] != before[type]) orders.push_back(*order);
  }
  return orders;
}

node::SlowDisk MachineFaults::slow_disk_of(raft::NodeId node) const {
  return in_force<node::SlowDisk>(node);
}

MachineFaults::State MachineFaults::wanted(raft::NodeId node) const {
  State state = without_faults();
  bool throttled = false;
  for (const Active& active : active_) {
    const bool affected =
        std::find(active.nodes.begin(), active.nodes.end(), node) != active.nodes.end();
    if (!affected) continue;
    state[active.fault.index()] = active.fault;
    if (std::holds_alternative<node::SlowDown>(active.fault)) throttled = active.throttles;
  }
  const node::MachineFault stopped = node::Pause::begun();
  if (throttled) state[stopped.index()] = stopped;
  return state;
}

}  // namespace run
