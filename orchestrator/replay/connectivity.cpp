// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/replay/connectivity.h"

#include <algorithm>
#include <cmath>
#include <type_traits>

namespace replay {
namespace {

// How much longer than usual a message may take under a fault of unknown effect.
constexpr raft::Duration kUnknownDelay{10'000'000};

raft::NodeId node_at(proxy::Address address) {
  return {static_cast<std::uint64_t>(address)};
}

bool fits(const std::vector<proxy::Address>& ends, raft::NodeId node) {
  return ends.empty() || std::any_of(ends.begin(), ends.end(),
                                     [&](proxy::Address end) { return node_at(end) == node; });
}

raft::Duration longest(const proxy::Delay& delay) {
  switch (delay.distribution) {
    case proxy::Distribution::constant:
    case proxy::Distribution::uniform:
      return delay.latency + delay.jitter;
    case proxy::Distribution::normal:
      return delay.latency + 6 * delay.jitter;
    case proxy::Distribution::exponential:
      return 20 * delay.latency;  // two messages in a billion take longer
    case proxy::Distribution::pareto:
      break;
  }
  return kUnknownDelay;
}

raft::Duration longest(const proxy::Duplicate& fault) {
  return fault.latency;
}
raft::Duration longest(const proxy::Reorder& fault) {
  return fault.latency;
}
raft::Duration longest(const proxy::Clog& fault) {
  return fault.stall;
}
raft::Duration longest(const proxy::Corrupt&) {
  return {};
}
raft::Duration longest(const proxy::LimitData&) {
  return {};
}
template <class Other>
raft::Duration longest(const Other&) {
  return kUnknownDelay;
}

bool has_good_clock(const evidence::FaultStarted& fault) {
  const auto* clock = fault.machine ? std::get_if<node::SetClock>(&*fault.machine) : nullptr;
  return clock && clock->skew.count() == 0 &&
         std::abs(static_cast<double>(clock->rate.ppm) / 1e6 - 1) <= Connectivity::kHarmlessDrift;
}

}  // namespace

bool Connectivity::on_fault(const evidence::FaultEvent& event) {
  now_ = event.at;
  if (const auto* started = std::get_if<evidence::NodeStarted>(&event.detail)) {
    node(started->node).incarnation = started->incarnation;
    starting_.insert(started->node);
  } else if (const auto* ready = std::get_if<evidence::NodeReady>(&event.detail)) {
    Node& up = node(ready->node);
    up.incarnation = ready->incarnation;
    up.ready = true;
    starting_.erase(ready->node);
    booted_ = booted_ || starting_.empty();
  } else if (const auto* killed = std::get_if<evidence::NodeKilled>(&event.detail)) {
    on_process_end(killed->node, killed->incarnation);
  } else if (const auto* exited = std::get_if<evidence::NodeExited>(&event.detail)) {
    on_process_end(exited->node, exited->incarnation);
  } else if (const auto* fault = std::get_if<evidence::FaultStarted>(&event.detail)) {
    end(fault->id);
    begin(*fault);
  } else if (const auto* ended = std::get_if<evidence::FaultEnded>(&event.detail)) {
    end(ended->id);
  } else {
    return false;
  }
  update_nodes();
  return true;
}

// A pause ends with the process. A slow processor and a wrong clock are there for the next one.
void Connectivity::on_process_end(raft::NodeId id, std::uint32_t incarnation) {
  Node& ended = node(id);
  if (ended.incarnation != incarnation) return;
  ended.ready = false;
  std::erase_if(ended.faults,
                [](const auto& fault) { return fault.second.span == squall::Lasts::until_exit; });
}

void Connectivity::begin(const evidence::FaultStarted& fault) {
  if (!fault.traits().lasts()) return;  // each killed node has its own line
  active_.emplace(fault.id, fault);
  if (fault.rule) return apply(*fault.rule, 1);
  if (has_good_clock(fault)) return;
  for (const raft::NodeId target : fault.targets)
    node(target).faults.emplace(fault.id, fault.traits());
}

void Connectivity::end(const std::string& id) {
  const auto found = active_.find(id);
  if (found == active_.end()) return;
  const evidence::FaultStarted fault = std::move(found->second);
  active_.erase(found);
  if (fault.rule) return apply(*fault.rule, -1);
  for (const raft::NodeId target : fault.targets)
    node(target).faults.erase(id);
}

void Connectivity::apply(const proxy::Rule& rule, int sign) {
  const auto apply_to = [&](raft::NodeId from, raft::NodeId to) {
    if (from == to || !fits(rule.match.src, from) || !fits(rule.match.dst, to)) return;
    apply(rule.fault, link(from, to), sign);
  };
  if (!rule.match.links.empty()) {
    for (const proxy::Link& named : rule.match.links) {
      node(std::max(node_at(named.src), node_at(named.dst)));
      apply_to(node_at(named.src), node_at(named.dst));
    }
    return;
  }
  for (const raft::NodeId from : names_) {
    for (const raft::NodeId to : names_)
      apply_to(from, to);
  }
}

void Connectivity::apply(const proxy::Fault& fault, Link& link, int sign) const {
  // A hold that ends lets its messages go at once.
  const bool releases = sign < 0 && std::holds_alternative<proxy::Hold>(fault);
  const raft::Duration under_way = releases ? link.delay - kUnknownDelay : link.delay;
  link.settled = std::max(link.settled, now_ + under_way);
  std::visit(
      [&](const auto& one) {
        using Fault = std::decay_t<decltype(one)>;
        if constexpr (std::is_same_v<Fault, proxy::Partition>) {
          link.cuts += sign;
        } else if constexpr (std::is_same_v<Fault, proxy::Loss>) {
          // A burst of losses can last longer than an election.
          link.loss_ppm += sign * std::llround((one.burst > 0 ? 100 : one.percent) * 1e4);
        } else if constexpr (std::is_same_v<Fault, proxy::Delay>) {
          link.delay += sign * longest(one);
        } else {
          link.unknown += sign;
          link.delay += sign * longest(one);
        }
      },
      fault);
  const bool steady = link.cuts == 0 && link.unknown == 0 && link.delay <= harmless_delay_ &&
                      static_cast<double>(link.loss_ppm) <= kHarmlessLoss * 1e4;
  if (!steady) {
    link.steady_since = kNever;
  } else if (link.steady_since == kNever) {
    link.steady_since = std::max(now_, link.settled);
  }
  if (link.cuts == 0) {
    link.passed_until = kNever;
  } else if (link.passed_until == kNever) {
    link.passed_until = now_;
  }
}

void Connectivity::update_nodes() {
  for (Node& each : nodes_) {
    if (runs(each)) {
      each.ran_until = kNever;
    } else if (each.ran_until == kNever) {
      each.ran_until = now_;
    }
    const auto note = [this](raft::Time& since, bool holds) {
      if (!holds) {
        since = kNever;
      } else if (since == kNever) {
        since = now_;
      }
    };
    note(each.steady_since, runs(each) && each.faults.empty());
    note(each.right_clock_since, std::ranges::none_of(each.faults, [](const auto& fault) {
           return fault.second.upsets_timers();
         }));
  }
}

// The nodes of a run are n1 to nN.
Connectivity::Node& Connectivity::node(raft::NodeId id) {
  while (names_.size() < id.value) {
    names_.push_back({names_.size() + 1});
    nodes_.emplace_back();
    for (std::vector<Link>& row : links_)
      row.resize(names_.size());
    links_.emplace_back(names_.size());
  }
  return nodes_[id.value - 1];
}

bool Connectivity::runs(const Node& node) const {
  return booted_ && node.ready && std::ranges::none_of(node.faults, [](const auto& fault) {
           return fault.second.impact == squall::NodeImpact::stopped;
         });
}

bool Connectivity::runs(raft::NodeId id) const {
  return id.value <= nodes_.size() && runs(node(id));
}

bool Connectivity::passes(raft::NodeId from, raft::NodeId to) const {
  return runs(from) && runs(to) && link(from, to).cuts == 0;
}

raft::Time Connectivity::steady_since(raft::NodeId id) const {
  return id.value <= nodes_.size() ? node(id).steady_since : kNever;
}

raft::Time Connectivity::right_clock_since(raft::NodeId id) const {
  return id.value <= nodes_.size() ? node(id).right_clock_since : kNever;
}

raft::Time Connectivity::steady_since(raft::NodeId a, raft::NodeId b) const {
  return std::max(link(a, b).steady_since, link(b, a).steady_since);
}

raft::Time Connectivity::passed_until(raft::NodeId from, raft::NodeId to) const {
  return std::min({node(from).ran_until, node(to).ran_until, link(from, to).passed_until});
}

raft::Time Connectivity::arrives_by(raft::NodeId from, raft::NodeId to, raft::Time now) const {
  return std::max(now + link(from, to).delay, link(from, to).settled);
}

}  // namespace replay
