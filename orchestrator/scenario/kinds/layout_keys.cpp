// SPDX-License-Identifier: Apache-2.0
// The keys of a server's kind that say where its nodes look for each other, how many they are, and
// in which order they start. docs/reference/addresses.md explains them.
#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "orchestrator/scenario/kinds/keys.h"
#include "orchestrator/scenario/kinds/program_kinds.h"
#include "orchestrator/scenario/kinds/typed_paths.h"
#include "orchestrator/scenario/values.h"

namespace scenario {
namespace {

constexpr std::size_t kMaxHostLength = 60;  // with a number, it fits the kernel's limit of 64

bool has_number_placeholder(const std::string& text) {
  return text.contains(node::kNumberPlaceholder);
}

template <class Item>
bool are_distinct(const std::vector<Item>& items) {
  return std::set(items.begin(), items.end()).size() == items.size();
}

bool is_host_name(std::string name) {
  if (const std::size_t at = name.find(node::kNumberPlaceholder); at != std::string::npos)
    name.replace(at, node::kNumberPlaceholder.size(), "1");
  return !name.empty() && name.size() <= kMaxHostLength && name != "localhost" &&
         name.find_first_not_of(kHostLetters) == std::string::npos &&
         name.find_first_not_of("0123456789.") != std::string::npos;
}

Value hosts_value(std::vector<std::string>& hosts) {
  Value value{.expected = "a host name with {number}, or a list with one for each node"};
  value.read = [&hosts, expected = value.expected](const YamlNode& node, Reading& reading) {
    const bool is_list = node.kind == YamlNode::Kind::sequence;
    if (is_list ? node.children.size() < 2 : !has_number_placeholder(node.text))
      return reading.refuse(node, expected);
    for (const YamlNode& one : is_list ? node.children : std::vector{node}) {
      if (!is_host_name(one.text)) return reading.refuse(one, "a host name, such as node1");
      hosts.push_back(one.text);
    }
    if (!are_distinct(hosts)) reading.fail(node.at, "two nodes have the same host name");
  };
  return without_default(value);
}

// A list of numbers is one port of each node. Any other list has several ports.
Value loopback_value(node::NodeLayout& layout) {
  Value value{.expected = "true, or further ports that depend on the node"};
  value.read = [&layout, expected = value.expected](const YamlNode& node, Reading& reading) {
    if (node.kind == YamlNode::Kind::scalar && !has_number_placeholder(node.text))
      return flag(layout.is_on_loopback).read(node, reading);
    layout.is_on_loopback = true;
    const bool has_several = std::ranges::any_of(node.children, [](const YamlNode& one) {
      return !one.children.empty() || has_number_placeholder(one.text);
    });
    for (const YamlNode& one : has_several ? node.children : std::vector{node}) {
      node::Port port;
      port_value(port, layout).read(one, reading);
      if (port.is_set() && !port.is_per_node()) reading.refuse(one, expected);
    }
  };
  return without_default(value);
}

// Whether a command or a file tells the server who the other nodes are.
bool is_told_of_peers(const NodeKind& kind) {
  const auto tells = [](const std::string& text) {
    return std::ranges::any_of(std::array{"{peers:", "{members:", "_lines:", "_args:", "{nodes}"},
                               [&](const char* one) { return text.contains(one); });
  };
  const auto value_tells = [&](const auto& entry) { return tells(entry.second); };
  const node::ServerSpec& spec = kind.server().spec;
  return spec.starts != node::Starts::together || std::ranges::any_of(spec.files, value_tells) ||
         std::ranges::any_of(spec.environment, value_tells) ||
         std::ranges::any_of(all_commands(kind), [&](const NodeKind::Words* command) {
           return std::ranges::any_of(*command, tells);
         });
}

// A pattern ends where it gives no port, or one that another node has.
unsigned max_nodes_of(const node::NodeLayout& layout) {
  for (raft::NodeId node{1}; node.value <= kMaxNodes; ++node) {
    const auto is_own = [&](const node::Port& port) {
      return !port.is_per_node() ||
             (port.of(node) != 0 &&
              (!layout.is_on_loopback || layout.owner_of(port.of(node)) == node));
    };
    if (!std::ranges::all_of(layout.ports, is_own)) return static_cast<unsigned>(node.value - 1);
  }
  return kMaxNodes;
}

void settle_size(Form& f, NodeKind& kind) {
  ServerKind& server = kind.as_server();
  const node::NodeLayout& layout = server.spec.layout;
  std::set<std::size_t> sizes;
  if (server.fixed.nodes > 0) sizes.insert(server.fixed.nodes);
  if (layout.hosts.size() > 1) sizes.insert(layout.hosts.size());
  for (const node::Port& port : layout.ports) {
    if (port.is_per_node() && port.pattern.empty()) sizes.insert(port.numbers.size());
  }
  f.check(
      sizes.size() <= 1, {"fixed", "hosts", "loopback", "wire", "ready"},
      "the lists of ports and hosts, and `fixed: {nodes: ...}`, differ in their number of nodes");
  if (!sizes.empty()) server.fixed.nodes = static_cast<unsigned>(*sizes.begin());
  server.max_nodes = max_nodes_of(layout);
  f.check(server.max_nodes >= std::max(server.fixed.nodes, 2U), {"loopback", "wire", "ready"},
          fmt::format("n{} would have no port, or that of another node", server.max_nodes + 1));
  // With another size than the one in its source, a correct server would fail.
  const bool has_own_layout = layout.has_per_node_ports() || !layout.hosts.empty();
  f.check(!has_own_layout || server.fixed.nodes > 0 || is_told_of_peers(kind),
          {"loopback", "hosts", "ready"},
          "no command or file has {peers:...} or {members:...}, so the server has one size only. "
          "State it, as in `fixed: {nodes: 3}`");
}

// squall-client reads ports and leaders by it.
void pass_layout_to_client(ServerKind& server) {
  const node::NodeLayout& layout = server.spec.layout;
  const bool is_usual =
      layout.first_number == 1 && layout.hosts.empty() && !layout.has_per_node_ports();
  if (is_usual) return;
  node::client::Config client = server.client;
  client.layout = node::encode_layout(layout);
  client.self = node::kNumberPlaceholder;
  server.set_client(std::move(client));
}

}  // namespace

Value port_value(node::Port& field, node::NodeLayout& layout) {
  Value value{.expected = "a number from 1 to 65535, or one for each node"};
  value.read = [&field, &layout](const YamlNode& node, Reading& reading) {
    const auto read_number = [&reading](const YamlNode& one) {
      std::uint16_t port = 0;
      number(port, 1, UINT16_MAX).read(one, reading);
      return port;
    };
    if (node.kind == YamlNode::Kind::sequence) {
      std::vector<std::uint16_t> ports;
      std::ranges::transform(node.children, std::back_inserter(ports), read_number);
      if (ports.empty()) return reading.fail(node.at, "expected one port for each node");
      field = node::Port::of_list(std::move(ports));
    } else if (has_number_placeholder(node.text)) {
      field = node::Port::of_pattern(node.text, layout.first_number);
      if (!field.is_set()) return reading.refuse(node, R"(a port such as "800{number}")");
    } else {
      field = read_number(node);
    }
    if (field.is_set() && !std::ranges::contains(layout.ports, field))
      layout.ports.push_back(field);
  };
  return without_default(value);
}

void layout_fields(Form& f, ServerKind& kind) {
  using enum node::Starts;
  node::ServerSpec& spec = kind.spec;
  f.optional("loopback", loopback_value(spec.layout));
  f.optional("hosts", hosts_value(spec.layout.hosts));
  f.optional("starts", word<node::Starts>(
                           spec.starts,
                           {{"together", together}, {"in_order", in_order}, {"joining", joining}}));
  f.check(spec.starts != joining || spec.initiate.empty(), {"starts", "initiate"},
          "nodes that join the first one need no 'initiate'");
}

void settle_layout(Form& f, NodeKind& kind) {
  if (f.reading() == nullptr || !f.reading()->errors.empty()) return;
  node::ServerSpec& spec = kind.as_server().spec;
  node::NodeLayout& layout = spec.layout;
  const node::Port& ready = spec.processes.front().ready_port;
  layout.peer_port = spec.wire.port.is_set() ? spec.wire.port : ready;
  if (!layout.client_port.is_set()) layout.client_port = ready;
  const bool shares_peer_port = spec.wire.port.is_set() && !spec.wire.port.is_per_node();
  f.check(!layout.is_on_loopback || (layout.has_per_node_ports() && !shares_peer_port),
          {"loopback"},
          "on the loopback address, each node needs a port of its own for its peers: write it as "
          R"(`port: "800{number}"`, or as `port: [8001, 8002, 8003]`)");
  settle_size(f, kind);
  if (kind.server().spec.has_client) pass_layout_to_client(kind.as_server());
}

unsigned size_for(const NodeKind& kind, unsigned wanted) {
  const ServerKind& server = kind.server();
  return server.fixed.nodes > 0 ? server.fixed.nodes : std::min(wanted, server.max_nodes);
}

}  // namespace scenario
