// SPDX-License-Identifier: Apache-2.0
// What a server calls its nodes, and where it looks for them. By default they are n1, n2 and so on,
// each at an address of its own, with the same ports. docs/reference/addresses.md has the keys.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "raft/types.h"

namespace node {

inline constexpr std::string_view kNumberPlaceholder = "{number}";
inline constexpr std::uint32_t kLoopbackIp = 127U << 24 | 1U;

// One port for all nodes, or one for each.
struct Port {
  Port() = default;
  // NOLINTNEXTLINE(google-explicit-constructor): most kinds have a plain number
  Port(std::uint16_t of_all) : numbers(of_all == 0 ? 0 : 1, of_all) {}
  // "800{number}", for as many nodes as that gives a port.
  static Port of_pattern(const std::string& pattern, unsigned first_number);
  static Port of_list(std::vector<std::uint16_t> by_node);

  bool is_set() const { return !numbers.empty(); }
  bool is_per_node() const { return numbers.size() > 1 || !pattern.empty(); }
  // 0 if the node has none.
  std::uint16_t of(raft::NodeId node) const;
  // As a kind file has it.
  std::string text() const;
  friend auto operator<=>(const Port&, const Port&) = default;

  std::vector<std::uint16_t> numbers{};
  std::string pattern{};
};

// The ports of the loopback address that have a meaning in one node's network.
struct LoopbackPorts {
  std::vector<std::uint16_t> own{};
  std::vector<std::uint16_t> of_peers{};  // these lead out of the node
};

struct NodeLayout {
  // For the placeholders of these names.
  std::uint64_t number_of(raft::NodeId node) const { return node.value - 1 + first_number; }
  std::string name_of(raft::NodeId node) const;
  std::string host_of(raft::NodeId node) const;

  bool has_per_node_ports() const;
  // The only node that has this port.
  std::optional<raft::NodeId> owner_of(std::uint16_t port) const;
  // In any case of letters.
  std::optional<raft::NodeId> node_of_host(std::string_view host) const;
  // The node in a text such as "tcp:10.77.0.2:6644", "node2:8300" or "localhost:8002".
  std::optional<raft::NodeId> node_at(std::string_view address) const;
  // None unless the nodes are on the loopback address.
  LoopbackPorts loopback_ports(raft::NodeId self, std::uint64_t nodes) const;
  friend bool operator==(const NodeLayout&, const NodeLayout&) = default;

  unsigned first_number = 1;
  std::vector<std::string> hosts{};  // by node, or one pattern with {number}; empty: their names
  bool is_on_loopback = false;
  std::vector<Port> ports{};  // all that the kind names
  Port peer_port{};           // {port}
  Port client_port{};         // {client_port}
};

}  // namespace node
