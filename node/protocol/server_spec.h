// SPDX-License-Identifier: Apache-2.0
// How to run an unmodified server and its client driver: the keys of a kind file with
// `speaks: ip`. docs/reference/kinds.md explains them. The texts still have their placeholders.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "proxy/wire/result.h"

namespace node {

struct ServerSpec {
  using Command = std::vector<std::string>;

  Command command{};
  std::map<std::string, std::string> environment{};  // of all commands, and of the driver
  std::map<std::string, std::string> files{};        // by name; written to {config} at each start
  std::vector<Command> setup{};                      // before the first start on an empty disk
  std::vector<Command> setup_of_first{};             // if not empty, in its place on n1

  // The node is ready when all of these hold that are set. None may depend on a quorum.
  std::uint16_t ready_port = 0;  // takes TCP connections at the node's address
  std::string ready_text{};      // is in the server's output
  std::chrono::microseconds ready_timeout{20'000'000};

  Command driver{};
  bool tells_leader = false;  // the driver answers `status`

  Command join{};           // replaces `command` on a node that was added to a running cluster
  std::string left_text{};  // with this in its output, the server has ended because it was removed

  // These are not in the file.
  std::string here{};  // the folder of the kind file
  std::string path{};  // folders that are searched for programs after PATH, with colons
  std::string pcap{};  // the file for the node's packets; empty: none

  friend bool operator==(const ServerSpec&, const ServerSpec&) = default;
};

// One word on the command line of squall-node.
std::string encode_server_spec(const ServerSpec& spec);
squall::Result<ServerSpec> decode_server_spec(std::string_view json);

}  // namespace node
