// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/history/models/dependencies.h"

#include <algorithm>
#include <limits>

namespace linearizability {
namespace {

constexpr unsigned kLeavesHub = 16;      // always allowed
constexpr std::size_t kMostStarts = 64;  // transactions of a component from which a cycle is sought
constexpr std::uint32_t kNoNode = std::numeric_limits<std::uint32_t>::max();

}  // namespace

void Dependencies::add(std::uint32_t from, std::uint32_t to, Dependency dependency) {
  if (from != to) edges_.push_back({from, to, dependency});
}

void Dependencies::leave_hub(std::uint32_t hub, std::uint32_t to) {
  edges_.push_back({hub, to, kLeavesHub});
}

// One hub for each return. It leads to the hub of the next return, and to the transactions that are
// called before that one.
void Dependencies::add_real_time(std::vector<Interval> intervals) {
  std::vector<Interval> returns = intervals;
  std::erase_if(returns, [](const Interval& it) { return it.ret == kNever; });
  std::sort(returns.begin(), returns.end(),
            [](const Interval& a, const Interval& b) { return a.ret < b.ret; });
  std::sort(intervals.begin(), intervals.end(),
            [](const Interval& a, const Interval& b) { return a.call < b.call; });
  std::size_t returned = 0;
  std::uint32_t hub = kNoNode;
  for (const Interval& called : intervals) {
    for (; returned < returns.size() && returns[returned].ret < called.call; ++returned) {
      const std::uint32_t next = add_hub();
      if (hub != kNoNode) edges_.push_back({hub, next, kRealTime});
      hub = next;
      edges_.push_back({returns[returned].transaction, hub, kRealTime});
    }
    if (hub != kNoNode) edges_.push_back({hub, called.transaction, kRealTime});
  }
}

void Dependencies::sort_edges() {
  if (begin_.size() == nodes_ + std::size_t{1}) return;
  std::stable_sort(edges_.begin(), edges_.end(),
                   [](const Edge& a, const Edge& b) { return a.from < b.from; });
  begin_.assign(nodes_ + std::size_t{1}, 0);
  for (const Edge& edge : edges_)
    ++begin_[edge.from + std::size_t{1}];
  for (std::size_t node = 1; node < begin_.size(); ++node)
    begin_[node] += begin_[node - 1];
  reached_.resize(2 * std::size_t{nodes_});
}

std::span<const Dependencies::Edge> Dependencies::edges_of(std::uint32_t node) const {
  return std::span(edges_).subspan(begin_[node], begin_[node + std::size_t{1}] - begin_[node]);
}

// Tarjan's strongly connected components, with a stack of its own. Returns the component of each
// node.
std::vector<std::uint32_t> Dependencies::find_components(unsigned kinds) const {
  struct Visit {
    std::uint32_t node = 0;
    std::size_t next = 0;  // into its edges
  };
  std::vector<std::uint32_t> component(nodes_, kNoNode);
  std::vector<std::uint32_t> low(nodes_, kNoNode);  // the lowest number reachable so far
  std::vector<std::uint32_t> number(nodes_, kNoNode);
  std::vector<std::uint32_t> open;
  std::vector<Visit> visits;
  std::uint32_t numbers = 0;
  std::uint32_t components = 0;
  const auto enter = [&](std::uint32_t node) {
    number[node] = low[node] = numbers++;
    open.push_back(node);
    visits.push_back({node, 0});
  };
  for (std::uint32_t root = 0; root < nodes_; ++root) {
    if (number[root] != kNoNode) continue;
    enter(root);
    while (!visits.empty()) {
      Visit& visit = visits.back();
      const std::uint32_t node = visit.node;
      const std::span<const Edge> edges = edges_of(node);
      if (visit.next < edges.size()) {
        const Edge& edge = edges[visit.next++];
        if ((edge.kind & (kinds | kLeavesHub)) == 0) continue;
        if (number[edge.to] == kNoNode) {
          enter(edge.to);
        } else if (component[edge.to] == kNoNode) {
          low[node] = std::min(low[node], number[edge.to]);
        }
        continue;
      }
      visits.pop_back();
      if (!visits.empty()) low[visits.back().node] = std::min(low[visits.back().node], low[node]);
      if (low[node] != number[node]) continue;
      for (std::uint32_t member = kNoNode; member != node;) {
        member = open.back();
        open.pop_back();
        component[member] = components;
      }
      ++components;
    }
  }
  return component;
}

std::vector<Dependencies::Step> Dependencies::find_cycle(unsigned first, unsigned others) {
  sort_edges();
  const std::vector<std::uint32_t> component = find_components(first | others);
  std::vector<std::uint32_t> members(nodes_);  // of each component, its transactions
  for (std::uint32_t transaction = 0; transaction < transactions_; ++transaction)
    ++members[component[transaction]];
  std::vector<std::uint32_t> tried(nodes_);
  std::vector<Step> shortest;
  for (std::uint32_t start = 0; start < transactions_; ++start) {
    const std::uint32_t in = component[start];
    if (members[in] < 2 || ++tried[in] > kMostStarts) continue;
    std::vector<Step> cycle = find_cycle_from(start, first, others, component);
    if (!cycle.empty() && (shortest.empty() || cycle.size() < shortest.size()))
      shortest = std::move(cycle);
    if (shortest.size() == 2) break;
  }
  return shortest;
}

// Each node gets a twin, at which the read-write dependencies arrive and from which none leaves.
std::vector<Dependencies::Step> Dependencies::find_nonadjacent_cycle() const {
  Dependencies twins(2 * transactions_);
  twins.nodes_ = 2 * nodes_;
  for (const Edge& edge : edges_) {
    const std::uint32_t from = 2 * edge.from;
    const std::uint32_t to = 2 * edge.to;
    if (edge.kind == kRealTime) continue;
    twins.edges_.push_back({from, edge.kind == kReadWrite ? to + 1 : to, edge.kind});
    if (edge.kind != kReadWrite)
      twins.edges_.push_back({from + 1, edge.kind == kLeavesHub ? to + 1 : to, edge.kind});
  }
  constexpr unsigned kAll = kWriteWrite | kWriteRead | kReadWrite;
  const std::vector<Step> steps = twins.find_cycle(kAll, kAll);
  std::vector<Step> cycle;
  for (std::size_t i = 0; i < steps.size(); ++i) {
    // A hub may lead from a transaction to its own twin.
    const std::uint32_t transaction = steps[i].transaction / 2;
    if (transaction != steps[(i + 1) % steps.size()].transaction / 2)
      cycle.push_back({transaction, steps[i].to_next});
  }
  return cycle;
}

std::vector<std::uint32_t> Dependencies::in_cycles() {
  sort_edges();
  const std::vector<std::uint32_t> component = find_components(~0U);
  std::vector<std::uint32_t> members(nodes_);
  for (std::uint32_t transaction = 0; transaction < transactions_; ++transaction)
    ++members[component[transaction]];
  std::vector<std::uint32_t> found;
  for (std::uint32_t transaction = 0; transaction < transactions_; ++transaction) {
    if (members[component[transaction]] > 1) found.push_back(transaction);
  }
  return found;
}

// Breadth-first. A transaction that enters a hub does not precede itself, so a hub that was entered
// from the start has a state of its own, from which the start is not reached.
std::vector<Dependencies::Step> Dependencies::find_cycle_from(
    std::uint32_t start, unsigned first, unsigned others,
    const std::vector<std::uint32_t>& component) {
  ++searches_;
  std::vector<std::uint32_t> states = {2 * start};
  reached_[std::size_t{2} * start] = {searches_, 0, kNoNode};
  for (std::size_t at = 0; at < states.size(); ++at) {
    const std::uint32_t state = states[at];
    const std::uint32_t node = state / 2;
    const bool from_start = at == 0 || state % 2 == 1;
    const unsigned kinds = (at == 0 ? first : others) | kLeavesHub;
    for (std::uint32_t edge = begin_[node]; edge < begin_[node + std::size_t{1}]; ++edge) {
      const Edge& it = edges_[edge];
      if ((it.kind & kinds) == 0 || component[it.to] != component[start]) continue;
      if (it.to == start) {
        if (from_start) continue;
        std::vector<Step> cycle = path_to(state, start);
        if (node < transactions_) cycle.back().to_next = static_cast<Dependency>(it.kind);
        return cycle;
      }
      const std::uint32_t next = 2 * it.to + (it.to >= transactions_ && from_start ? 1 : 0);
      if (reached_[next].search == searches_) continue;
      reached_[next] = {searches_, edge, state};
      states.push_back(next);
    }
  }
  return {};
}

// The transactions on the path to a state. An edge out of a hub has the kind of the edge into it.
std::vector<Dependencies::Step> Dependencies::path_to(std::uint32_t state,
                                                      std::uint32_t start) const {
  std::vector<Step> steps;
  Dependency next{};
  for (;; state = reached_[state].previous) {
    if (state / 2 < transactions_) steps.push_back({state / 2, next});
    if (state / 2 == start) break;
    next = static_cast<Dependency>(edges_[reached_[state].edge].kind);
  }
  std::reverse(steps.begin(), steps.end());
  return steps;
}

}  // namespace linearizability
