// SPDX-License-Identifier: Apache-2.0
// The requests that configure a node's devices and routes. They are async-signal-safe, and return
// false with errno if they fail.
#pragma once

#include <array>
#include <cstdint>

#include <linux/netlink.h>

#include "node/hosts/server/packets/packet.h"

namespace node {

inline constexpr const char* kNodeDevice = "eth0";
inline constexpr const char* kFarDevice = "squall";

struct Route {
  const char* device = nullptr;
  std::uint32_t ip = 0;
  std::uint8_t bits = 0;
  std::uint8_t type = 0;   // RTN_*
  std::uint8_t table = 0;  // RT_TABLE_*, or any other number
  // Stopped: no delayed ACKs, and the max retransmission timeout.
  KernelTimers timers = KernelTimers::running;
  std::uint32_t source_ip = 0;  // 0: the kernel chooses
};

// Uses a plain socket, because that of libmnl allocates.
class Netlink {
 public:
  Netlink();
  ~Netlink();
  Netlink(const Netlink&) = delete;

  bool set_up(const char* device);
  bool is_running(const char* name) const;
  bool add_veth();
  bool add_address(std::uint32_t ip, std::uint8_t bits);
  bool compute_checksums() const;
  bool send_single_segments(const char* device);
  // Lets packets from and to 127.0.0.0/8 pass the node's device.
  bool carry_loopback_packets();

  // Replaces the route to the same addresses, if there is one.
  bool set_route(const Route& route);
  // Looks up the node's own packets for this port in `table`; for port 0, all packets.
  bool add_rule(std::uint32_t priority, std::uint8_t table, std::uint16_t port = 0);
  bool remove_rule(std::uint32_t priority, std::uint8_t table);

 private:
  nlmsghdr* begin(std::uint16_t type, std::uint16_t flags);
  nlmsghdr* begin_rule(std::uint16_t type, std::uint32_t priority, std::uint8_t table);
  bool request();

  int socket_;
  alignas(nlmsghdr) std::array<char, 2048> bytes_{};
};

}  // namespace node
