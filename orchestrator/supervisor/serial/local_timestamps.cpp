// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/serial/local_timestamps.h"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <system_error>

#include <unistd.h>

namespace supervisor {
namespace {

bool is_within_node(const sockaddr_in6& peer, std::uint32_t own_ip) {
  const bool is_ipv6 = peer.sin6_family == AF_INET6;
  if (is_ipv6 && !IN6_IS_ADDR_V4MAPPED(&peer.sin6_addr)) return true;  // peers have only IPv4
  sockaddr_in ipv4{};
  std::memcpy(&ipv4, &peer, sizeof ipv4);
  const std::uint32_t ip = ntohl(is_ipv6 ? peer.sin6_addr.s6_addr32[3] : ipv4.sin_addr.s_addr);
  return ip == own_ip || ip == INADDR_ANY || ip >> IN_CLASSA_NSHIFT == IN_LOOPBACKNET;
}

}  // namespace

bool LocalTimestamps::is_of_peer(const sockaddr_in6& address) const {
  const bool is_ipv4 = address.sin6_family == AF_INET || IN6_IS_ADDR_V4MAPPED(&address.sin6_addr);
  return is_ipv4 && std::ranges::contains(loopback.of_peers, ntohs(address.sin6_port));
}

bool LocalTimestamps::is_reserved(std::uint16_t port) const {
  return std::ranges::contains(loopback.own, port) ||
         std::ranges::contains(loopback.of_peers, port);
}

int LocalTimestamps::connect(int socket, const sockaddr_in6& peer, socklen_t size) const {
  const bool disables = setting.get() >= 0 && is_within_node(peer, own_ip) && !is_of_peer(peer);
  const auto set = [this](char value) {
    if (::pwrite(setting.get(), &value, 1, 0) != 1)
      throw std::system_error(errno, std::generic_category(), "tcp_timestamps");
  };
  if (disables) set('0');
  const auto* const address = reinterpret_cast<const sockaddr*>(&peer);
  const int error = ::connect(socket, address, size) == 0 ? 0 : errno;
  if (disables) set('1');
  return error;
}

}  // namespace supervisor
