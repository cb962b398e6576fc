// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/packets/packet_socket.h"

#include <algorithm>
#include <array>

#include <arpa/inet.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <sys/socket.h>

#include "node/hosts/server/packets/network_namespace.h"
#include "node/hosts/server/packets/packet.h"

namespace node {
namespace {

constexpr std::size_t kPacketsPerCall = 32;

}  // namespace

PacketSocket::PacketSocket(proxy::Descriptor socket)
    : socket_(std::move(socket)), bytes_(kPacketsPerCall * kMtu) {
  sockaddr_ll bound{};
  socklen_t size = sizeof bound;
  ::getsockname(socket_.get(), reinterpret_cast<sockaddr*>(&bound), &size);
  device_ = bound.sll_ifindex;
}

std::span<const std::string_view> PacketSocket::receive() {
  std::array<iovec, kPacketsPerCall> parts{};
  std::array<mmsghdr, kPacketsPerCall> messages{};
  for (std::size_t i = 0; i < kPacketsPerCall; ++i) {
    parts[i] = {&bytes_[i * kMtu], kMtu};
    messages[i].msg_hdr.msg_iov = &parts[i];
    messages[i].msg_hdr.msg_iovlen = 1;
  }
  const int count = ::recvmmsg(socket_.get(), messages.data(), kPacketsPerCall, 0, nullptr);
  packets_.clear();
  for (std::size_t i = 0; i < static_cast<std::size_t>(std::max(count, 0)); ++i)
    packets_.emplace_back(&bytes_[i * kMtu], messages[i].msg_len);
  return packets_;
}

void PacketSocket::send(std::string_view packet) const {
  sockaddr_ll to{};
  to.sll_family = AF_PACKET;
  to.sll_protocol = htons(ETH_P_IP);
  to.sll_ifindex = device_;
  to.sll_halen = kNodeMac.size();
  std::copy(kNodeMac.begin(), kNodeMac.end(), to.sll_addr);
  ::sendto(socket_.get(), packet.data(), packet.size(), 0, reinterpret_cast<sockaddr*>(&to),
           sizeof to);
}

}  // namespace node
