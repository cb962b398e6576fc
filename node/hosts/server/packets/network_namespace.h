// SPDX-License-Identifier: Apache-2.0
// The network of a node whose server is unmodified: a namespace with the node's address, and with
// no route but to the cluster. Nothing outside it changes, and it ends with its last process.
#pragma once

#include <array>
#include <cstdint>
#include <string>

#include "node/hosts/server/packets/packet.h"
#include "node/process/machine_lacks.h"
#include "node/protocol/node_layout.h"
#include "proxy/edge/descriptor.h"
#include "raft/types.h"

namespace node {

// Of the device that has the node's address.
inline constexpr std::array<std::uint8_t, 6> kNodeMac{2, 0, 0, 0, 0, 1};

struct NetworkPlan {
  AddressBook book{};
  LoopbackPorts loopback{};
  // Packets for unknown addresses come back to the node, where a DialWatch sees them.
  bool owns_all_addresses = false;
};

// Moves this process into a new namespace with the address of `self`. Returns a packet socket at
// the far end of the node's device. Call it before the process starts threads. Throws
// std::runtime_error.
proxy::Descriptor enter_network_namespace(raft::NodeId self, const NetworkPlan& plan = {});

// The steps of enter_network_namespace(), for a child that has got its namespaces from clone().
class NamespaceSetup {
 public:
  explicit NamespaceSetup(NetworkPlan plan = {});

  // Whether the other namespaces need a new user namespace.
  bool needs_user() const { return needs_user_; }

  struct Result {
    // Empty after a success.
    MissingRequirements lacks() const;

    enum class Step : std::uint8_t {
      unshare,
      map_user,
      loopback,
      veth,
      address,
      routes,
      socket,
      done
    };
    Step failed = Step::unshare;
    int error = 0;
    int socket = -1;
  };
  // Async-signal-safe. Without `self`, the network has only its loopback device.
  Result finish(raft::NodeId self, KernelTimers timers) const noexcept;

 private:
  NetworkPlan plan_;
  std::string reserved_ports_;
  bool needs_user_;
  std::string user_map_;
  std::string group_map_;
};

// Empty if this process can make such a namespace. The first call tries it in a child process. Safe
// in a process with threads.
const MissingRequirements& namespace_lacks();

}  // namespace node
