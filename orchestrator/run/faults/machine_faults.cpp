// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/faults/machine_faults.h"

#include <algorithm>

#include "orchestrator/run/faults/combined.h"
#include "raft/assert.h"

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

// Jumps may cancel out, but only until one of them ends.
node::MachineFault at_its_worst(node::MachineFault fault) {
  if (auto* clock = std::get_if<node::SetClock>(&fault))
    clock->jump = std::chrono::abs(clock->jump);
  return fault;
}

}  // namespace

void MachineFaults::begin(const std::string& id, const node::MachineFault& fault, Nodes nodes,
                          Origin origin) {
  active_.push_back({id, fault, std::move(nodes), origin});
}

std::string MachineFaults::conflict_with(const node::MachineFault& fault, raft::NodeId node,
                                         const std::string& replaced) const {
  std::optional<node::MachineFault> all = at_its_worst(fault);
  for (const Active& active : active_) {
    if (active.fault.index() != fault.index() || active.origin == Origin::means ||
        active.id == replaced || !active.affects(node))
      continue;
    all = combined(at_its_worst(active.fault), *all);
    if (!all) return active.id;
  }
  return {};
}

MachineFaults::Nodes MachineFaults::end(const std::string& id) {
  const auto found = std::ranges::find(active_, id, &Active::id);
  if (found == active_.end()) return {};
  Nodes nodes = std::move(found->nodes);
  active_.erase(found);
  return nodes;
}

void MachineFaults::move(const std::string& id, Nodes nodes) {
  const auto found = std::ranges::find(active_, id, &Active::id);
  RAFT_ASSERT(found != active_.end());
  found->nodes = std::move(nodes);
  std::rotate(found, found + 1, active_.end());
}

void MachineFaults::on_failed_call(raft::NodeId node) {
  for (Active& active : active_) {
    const auto* failing = std::get_if<node::FailingDisk>(&active.fault);
    if (failing != nullptr && failing->nth > 0 && active.affects(node))
      active.spent.push_back(node);
  }
}

bool MachineFaults::Active::affects(raft::NodeId node) const {
  return std::ranges::count(nodes, node) > 0 && std::ranges::count(spent, node) == 0;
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

node::SetClock MachineFaults::clock_for_start(raft::NodeId node) {
  const auto clock = in_force<node::SetClock>(node);
  State& current = current_.try_emplace(node, without_faults()).first->second;
  current[node::MachineFault(clock).index()] = clock;
  return clock;
}

std::vector<node::MachineFault> MachineFaults::update(raft::NodeId node, bool ready,
                                                      bool is_supervised) {
  State& current = current_.try_emplace(node, without_faults()).first->second;
  const State next = wanted(node);
  std::vector<node::MachineFault> changes;
  for (std::size_t type = 0; type < next.size(); ++type) {
    const bool needs_no_process =
        is_pause(next[type]) ||
        (is_supervised && std::holds_alternative<node::SetClock>(next[type]));
    if (next[type] == current[type] || (!ready && !needs_no_process)) continue;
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

MachineFaults::State MachineFaults::wanted(raft::NodeId node) const {
  State state = without_faults();
  const State healthy = state;
  bool throttled = false;  // by the fault with the lowest cpu_percent
  bool has_rate_of_step = false;
  std::optional<squall::Rate> rate_of_means;
  for (const Active& active : active_) {
    if (!active.affects(node)) continue;
    node::MachineFault& so_far = state[active.fault.index()];
    if (const auto* clock = std::get_if<node::SetClock>(&active.fault)) {
      if (active.origin == Origin::means) {
        rate_of_means = clock->rate;
        continue;
      }
      if (active.origin == Origin::freeze) rate_of_means.reset();
      has_rate_of_step |= active.origin == Origin::step && clock->rate != squall::Rate{};
    }
    const auto* slow = std::get_if<node::SlowDown>(&active.fault);
    if (slow && slow->cpu_percent < std::get<node::SlowDown>(so_far).cpu_percent)
      throttled = active.throttles;
    const std::optional<node::MachineFault> both =
        so_far == healthy[active.fault.index()] ? active.fault : combined(so_far, active.fault);
    RAFT_ASSERT(both.has_value());
    so_far = *both;
  }
  if (rate_of_means && !has_rate_of_step)
    std::get<node::SetClock>(state[node::MachineFault(node::SetClock{}).index()]).rate =
        *rate_of_means;
  const node::MachineFault stopped = node::Pause::begun();
  if (throttled) state[stopped.index()] = stopped;
  return state;
}

}  // namespace run
