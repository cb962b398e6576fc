// SPDX-License-Identifier: Apache-2.0
// Keeps TCP timestamps off the connections within a node. The kernel merges waiting segments only
// if their timestamps are equal, so the real time would decide how much a read returns. The
// handshakes with peers need them (Flows::edited_handshake), and only the whole namespace has a
// setting.
#pragma once

#include <cstdint>

#include <netinet/in.h>

#include "node/protocol/node_layout.h"
#include "proxy/edge/descriptor.h"

namespace supervisor {

struct LocalTimestamps {
  // Calls connect(2), in which a local handshake completes. Returns 0 or the errno.
  int connect(int socket, const sockaddr_in6& peer, socklen_t size) const;
  // Whether the address looks local, but leads to a peer on the loopback address.
  bool is_of_peer(const sockaddr_in6& address) const;
  // No ephemeral port may be one of these.
  bool is_reserved(std::uint16_t port) const;

  proxy::Descriptor setting;  // the node's tcp_timestamps; none if that is read-only
  std::uint32_t own_ip = 0;
  node::LoopbackPorts loopback{};
};

}  // namespace supervisor
