// SPDX-License-Identifier: Apache-2.0
#include "node/protocol/json_nodes.h"

#include <fmt/format.h>

#include "node/protocol/protocol.h"

namespace node {

void add_nodes(proxy::JsonLine& line, std::string_view name,
               const std::vector<raft::NodeId>& nodes) {
  line.array(name, nodes, node_name);
}

std::vector<raft::NodeId> read_nodes(JsonFields& in, std::string_view name) {
  std::vector<raft::NodeId> nodes;
  for (const std::string& text : in.texts(name)) {
    const auto node = node_from_name(text);
    if (!node || *node == raft::NodeId{})
      in.fail(fmt::format("{}: '{}' is not a node", name, text));
    nodes.push_back(node.value_or(raft::NodeId{}));
  }
  return nodes;
}

}  // namespace node
