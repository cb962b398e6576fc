// SPDX-License-Identifier: Apache-2.0
// Fills in the placeholders of a ServerSpec, such as {address} and {members:{name}={address}}.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "node/protocol/node_layout.h"
#include "node/server/server.h"

namespace node {

struct Placeholders {
  // Braces that are no placeholder stay, so that a text can be JSON or a shell script.
  std::string fill(std::string_view text) const;

  ServerSettings settings{};
  std::uint64_t nodes = 0;
  std::vector<raft::NodeId> members{};
  std::string state{};
  std::string config{};
  std::string here{};
  std::string why_no_host_names{};        // unless it is empty, fill() throws for {host}
  std::function<std::string()> shared{};  // creates that folder; null: {shared} stays
  std::function<std::string(raft::NodeId)> address{};  // null: each node has its first one
  NodeLayout layout{};
};

}  // namespace node
