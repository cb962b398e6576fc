// SPDX-License-Identifier: Apache-2.0
// The name server's end of DNS over TCP (RFC 7766). The link to it loses and reorders nothing, so
// it needs no timers.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "node/hosts/server/packets/packet.h"

namespace node {

class NameStreams {
 public:
  // Returns the response to a query; empty if it gets none.
  using Answer = std::function<std::string(std::string_view query)>;

  // Takes a TCP packet to the name server, and returns those for the kernel.
  std::vector<std::string> on_packet(const Packet& packet, std::string_view bytes,
                                     const Answer& answer);

 private:
  struct Stream {
    std::uint32_t sent = 0;  // the next sequence numbers
    std::uint32_t received = 0;
    std::string unread{};
  };

  std::map<std::uint16_t, Stream> streams_;  // by the resolver's port
};

}  // namespace node
