// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/route_dumps.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstring>
#include <optional>

#include <linux/netlink.h>
#include <linux/rtnetlink.h>

namespace supervisor {
namespace {

template <class Header>
std::optional<Header> netlink_header(std::string_view bytes) {
  if (bytes.size() < sizeof(Header)) return std::nullopt;
  Header header{};
  std::memcpy(&header, bytes.data(), sizeof header);
  return header;
}

// Takes `size` bytes and their padding from the front.
std::string_view take_aligned(std::string_view& bytes, std::size_t size) {
  const std::string_view taken = bytes.substr(0, NLMSG_ALIGN(size));
  bytes.remove_prefix(taken.size());
  return taken;
}

bool is_portable_attribute(std::uint16_t message_type, unsigned type) {
  constexpr std::array<unsigned, 8> kOfLinks{IFLA_ADDRESS, IFLA_BROADCAST, IFLA_IFNAME,
                                             IFLA_MTU,     IFLA_LINK,      IFLA_MASTER,
                                             IFLA_TXQLEN,  IFLA_OPERSTATE};
  if (message_type == RTM_NEWLINK) return std::ranges::contains(kOfLinks, type);
  return type <= IFA_FLAGS && type != IFA_CACHEINFO;
}

std::string portable_route_message(nlmsghdr header, std::string_view message) {
  if (header.nlmsg_type != RTM_NEWLINK && header.nlmsg_type != RTM_NEWADDR)
    return std::string(message);
  const std::size_t body = header.nlmsg_type == RTM_NEWLINK ? sizeof(ifinfomsg) : sizeof(ifaddrmsg);
  std::string kept(take_aligned(message, sizeof header + body));
  while (const std::optional<rtattr> attribute = netlink_header<rtattr>(message)) {
    const std::string_view bytes =
        take_aligned(message, std::max<std::size_t>(attribute->rta_len, sizeof(rtattr)));
    if (is_portable_attribute(header.nlmsg_type, attribute->rta_type)) kept += bytes;
  }
  header.nlmsg_len = static_cast<std::uint32_t>(kept.size());
  std::memcpy(kept.data(), &header, sizeof header);
  return kept;
}

// The number of the request whose dump the datagram is a part of; nothing for the end of one.
std::optional<std::uint32_t> dump_of(std::string_view datagram) {
  const std::optional<nlmsghdr> first = netlink_header<nlmsghdr>(datagram);
  if (!first || (first->nlmsg_flags & NLM_F_MULTI) == 0 || first->nlmsg_type < NLMSG_MIN_TYPE)
    return std::nullopt;
  return first->nlmsg_seq;
}

}  // namespace

bool is_route_socket(const OpenFile& socket) {
  return socket.domain == AF_NETLINK && socket.socket_option(SO_PROTOCOL) == NETLINK_ROUTE;
}

std::string portable_route_messages(std::string_view datagram) {
  std::string messages;
  while (const std::optional<nlmsghdr> header = netlink_header<nlmsghdr>(datagram)) {
    if (header->nlmsg_len < sizeof(nlmsghdr) || header->nlmsg_len > datagram.size()) break;
    messages += portable_route_message(*header, take_aligned(datagram, header->nlmsg_len));
  }
  return messages + std::string(datagram);
}

std::size_t gather_route_dump(const OpenFile& socket, std::span<char> buffer, std::size_t size) {
  std::string all = portable_route_messages({buffer.data(), size});
  // The kernel sizes its next parts by the largest buffer that it has seen, so this uses no other.
  for (const std::optional<std::uint32_t> dump = dump_of(all); dump;) {
    const ssize_t got =
        ::recv(socket.get(), buffer.data(), buffer.size(), MSG_DONTWAIT | MSG_PEEK | MSG_TRUNC);
    if (got <= 0 || static_cast<std::size_t>(got) > buffer.size()) break;
    const std::string part =
        portable_route_messages({buffer.data(), static_cast<std::size_t>(got)});
    if (dump_of(part) != dump || all.size() + part.size() > buffer.size()) break;
    ::recv(socket.get(), buffer.data(), buffer.size(), MSG_DONTWAIT);
    all += part;
  }
  std::ranges::copy(all, buffer.begin());
  return all.size();
}

}  // namespace supervisor
