// SPDX-License-Identifier: Apache-2.0
// The TCP ports on which a server listens, from the kernel's tables /proc/net/tcp and tcp6. Unlike
// a probe connection, they leave no line in the server's log, and they show a wrong address.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "raft/types.h"

struct sockaddr_in6;

namespace node {

struct Listener {
  std::string address;  // "127.0.0.1", "[::1]"
  std::uint16_t port = 0;
  friend bool operator==(const Listener&, const Listener&) = default;
};

// Nothing for the header line, and for a socket that does not listen.
std::optional<Listener> parse_listener(const std::string& line);
// `address` may also hold a sockaddr_in.
Listener listener_at(const sockaddr_in6& address);

enum class PortState : std::uint8_t { closed, on_other_address, open };
PortState state_of_port(const std::vector<Listener>& listeners, std::uint16_t port,
                        bool is_on_loopback = false);

// "it listens on 127.0.0.1:2379, 10.77.0.1:2380"
std::string listeners_text(const std::vector<Listener>& listeners);

}  // namespace node
