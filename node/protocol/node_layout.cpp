// SPDX-License-Identifier: Apache-2.0
#include "node/protocol/node_layout.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "node/protocol/protocol.h"
#include "proxy/wire/numbers.h"
#include "proxy/wire/strings.h"

namespace node {
namespace {

constexpr std::uint64_t kMaxLaidOutNodes = 101;  // as many as a scenario may have

std::string with_number(std::string pattern, std::uint64_t number) {
  return squall::replaced(std::move(pattern), kNumberPlaceholder, std::to_string(number));
}

// 0 if the text is anything else.
std::uint16_t port_in(std::string_view text) {
  return squall::parse_number<std::uint16_t>(text).value_or(0);
}

}  // namespace

Port Port::of_pattern(const std::string& pattern, unsigned first_number) {
  Port port;
  port.pattern = pattern;
  while (port.numbers.size() < kMaxLaidOutNodes) {
    const std::uint16_t next = port_in(with_number(pattern, first_number + port.numbers.size()));
    if (next == 0) break;
    port.numbers.push_back(next);
  }
  return port;
}

Port Port::of_list(std::vector<std::uint16_t> by_node) {
  Port port;
  port.numbers = std::move(by_node);
  return port;
}

std::uint16_t Port::of(raft::NodeId node) const {
  if (!is_per_node()) return is_set() ? numbers.front() : 0;
  return node.value > 0 && node.value <= numbers.size() ? numbers[node.value - 1] : 0;
}

std::string Port::text() const {
  if (!pattern.empty()) return '"' + pattern + '"';
  return is_per_node() ? fmt::format("[{}]", fmt::join(numbers, ", ")) : std::to_string(of({}));
}

std::string NodeLayout::name_of(raft::NodeId node) const {
  return node == kClientHost ? node_name(node) : fmt::format("n{}", number_of(node));
}

std::string NodeLayout::host_of(raft::NodeId node) const {
  if (hosts.empty() || node == kClientHost) return name_of(node);
  return with_number(hosts.size() == 1 ? hosts.front() : hosts.at(node.value - 1), number_of(node));
}

bool NodeLayout::has_per_node_ports() const {
  return std::ranges::any_of(ports, &Port::is_per_node);
}

std::optional<raft::NodeId> NodeLayout::owner_of(std::uint16_t port) const {
  // A long pattern may reach the ports of another one, so the first nodes count first.
  std::optional<raft::NodeId> owner;
  for (const Port& one : ports) {
    const auto found = std::ranges::find(one.numbers, port);
    if (!one.is_per_node() || std::ranges::count(one.numbers, port) != 1) continue;
    const raft::NodeId node{static_cast<std::uint64_t>(found - one.numbers.begin()) + 1};
    owner = std::min(node, owner.value_or(node));
  }
  return owner;
}

std::optional<raft::NodeId> NodeLayout::node_of_host(std::string_view host) const {
  const std::uint64_t last = hosts.size() > 1 ? hosts.size() : kMaxLaidOutNodes;
  for (raft::NodeId node{1}; node.value <= last; ++node) {
    if (squall::lower_case(host) == squall::lower_case(host_of(node))) return node;
  }
  return std::nullopt;
}

std::optional<raft::NodeId> NodeLayout::node_at(std::string_view address) const {
  // A node that moves keeps the last byte of its address.
  constexpr std::string_view kSubnetPrefix = "10.77.";
  while (!address.empty()) {
    const std::string part(address.substr(0, address.find_first_of(":/")));
    address.remove_prefix(std::min(address.size(), part.size() + 1));
    if (part.starts_with(kSubnetPrefix)) {
      const auto found = node_from_name('n' + part.substr(part.rfind('.') + 1));
      if (found > raft::NodeId{}) return found;
    }
    if (const auto found = hosts.empty() ? std::nullopt : node_of_host(part)) return found;
    if (const auto named = node_from_name(part); named && named->value >= first_number)
      return raft::NodeId{named->value + 1 - first_number};
    if (first_number == 0 && part == "n0") return raft::NodeId{1};
    if (const auto found = owner_of(port_in(part))) return found;
  }
  return std::nullopt;
}

LoopbackPorts NodeLayout::loopback_ports(raft::NodeId self, std::uint64_t nodes) const {
  LoopbackPorts found;
  if (!is_on_loopback) return found;
  for (const Port& port : ports) {
    if (port.of(self) != 0) found.own.push_back(port.of(self));
    for (raft::NodeId peer{1}; peer.value <= nodes && port.is_per_node(); ++peer) {
      if (peer != self && !std::ranges::contains(found.of_peers, port.of(peer)))
        found.of_peers.push_back(port.of(peer));
    }
  }
  return found;
}

}  // namespace node
