// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/packets/netlink.h"

#include <cstring>

#include <arpa/inet.h>
#include <libmnl/libmnl.h>
#include <linux/ethtool.h>
#include <linux/fib_rules.h>
#include <linux/if_link.h>
#include <linux/ip.h>
#include <linux/rtnetlink.h>
#include <linux/sockios.h>
#include <linux/veth.h>
#include <net/if.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "node/hosts/server/packets/network_namespace.h"

namespace node {
namespace {

constexpr std::array<std::uint8_t, 6> kFarMac{2, 0, 0, 0, 0, 2};  // the kernel would draw one
constexpr std::uint32_t kMaxRtoMs = 119'000;                      // the kernel allows 120 s

void put_link(nlmsghdr* message, const char* device, unsigned flags) {
  auto* link = static_cast<ifinfomsg*>(mnl_nlmsg_put_extra_header(message, sizeof(ifinfomsg)));
  link->ifi_flags = link->ifi_change = flags;
  mnl_attr_put_strz(message, IFLA_IFNAME, device);
}

}  // namespace

Netlink::Netlink() : socket_(::socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE)) {}

Netlink::~Netlink() {
  ::close(socket_);
}

bool Netlink::set_up(const char* device) {
  put_link(begin(RTM_NEWLINK, 0), device, IFF_UP);
  return request();
}

bool Netlink::is_running(const char* name) const {
  ifreq device{};
  std::strncpy(device.ifr_name, name, IFNAMSIZ - 1);
  return ::ioctl(socket_, SIOCGIFFLAGS, &device) == 0 && (device.ifr_flags & IFF_RUNNING) != 0;
}

// Without ARP, the node's device sends to its own MAC address. The far end has another one, so
// the kernel leaves those packets to the packet socket.
bool Netlink::add_veth() {
  nlmsghdr* message = begin(RTM_NEWLINK, NLM_F_CREATE | NLM_F_EXCL);
  put_link(message, kNodeDevice, IFF_NOARP);
  mnl_attr_put_u32(message, IFLA_MTU, kMtu);
  mnl_attr_put(message, IFLA_ADDRESS, kNodeMac.size(), kNodeMac.data());
  nlattr* info = mnl_attr_nest_start(message, IFLA_LINKINFO);
  mnl_attr_put_strz(message, IFLA_INFO_KIND, "veth");
  nlattr* data = mnl_attr_nest_start(message, IFLA_INFO_DATA);
  nlattr* peer = mnl_attr_nest_start(message, VETH_INFO_PEER);
  put_link(message, kFarDevice, IFF_NOARP);
  mnl_attr_put(message, IFLA_ADDRESS, kFarMac.size(), kFarMac.data());
  mnl_attr_put_u32(message, IFLA_MTU, kMtu);
  for (nlattr* nest : {peer, data, info})
    mnl_attr_nest_end(message, nest);
  return request();
}

bool Netlink::add_address(std::uint32_t ip, std::uint8_t bits) {
  nlmsghdr* message = begin(RTM_NEWADDR, NLM_F_CREATE | NLM_F_EXCL);
  *static_cast<ifaddrmsg*>(mnl_nlmsg_put_extra_header(message, sizeof(ifaddrmsg))) = {
      AF_INET, bits, 0, RT_SCOPE_UNIVERSE, ::if_nametoindex(kNodeDevice)};
  mnl_attr_put_u32(message, IFA_LOCAL, htonl(ip));
  return request();
}

// With the offload, packets would leave without their checksums.
bool Netlink::compute_checksums() const {
  ethtool_value off{ETHTOOL_STXCSUM, 0};
  ifreq device{};
  std::strncpy(device.ifr_name, kNodeDevice, IFNAMSIZ - 1);
  device.ifr_data = reinterpret_cast<char*>(&off);
  return ::ioctl(socket_, SIOCETHTOOL, &device) == 0;
}

// Otherwise the kernel sizes and defers its segments by the measured RTT.
bool Netlink::send_single_segments(const char* device) {
  nlmsghdr* message = begin(RTM_NEWLINK, 0);
  put_link(message, device, IFF_UP);
  mnl_attr_put_u32(message, IFLA_GSO_MAX_SEGS, 1);
  mnl_attr_put_u32(message, IFLA_MTU, kMtu);
  return request();
}

// These are sysctls too, but a container may have them read-only.
bool Netlink::carry_loopback_packets() {
  nlmsghdr* message = begin(RTM_NEWLINK, 0);
  put_link(message, kNodeDevice, 0);
  nlattr* families = mnl_attr_nest_start(message, IFLA_AF_SPEC);
  nlattr* ipv4 = mnl_attr_nest_start(message, AF_INET);
  nlattr* settings = mnl_attr_nest_start(message, IFLA_INET_CONF);
  mnl_attr_put_u32(message, IPV4_DEVCONF_ROUTE_LOCALNET, 1);
  mnl_attr_put_u32(message, IPV4_DEVCONF_ACCEPT_LOCAL, 1);
  mnl_attr_put_u32(message, IPV4_DEVCONF_RP_FILTER, 0);
  for (nlattr* nest : {settings, ipv4, families})
    mnl_attr_nest_end(message, nest);
  return request();
}

bool Netlink::set_route(const Route& route) {
  nlmsghdr* message = begin(RTM_NEWROUTE, NLM_F_CREATE | NLM_F_REPLACE);
  auto* header = static_cast<rtmsg*>(mnl_nlmsg_put_extra_header(message, sizeof(rtmsg)));
  header->rtm_family = AF_INET;
  header->rtm_dst_len = route.bits;
  header->rtm_table = route.table;
  header->rtm_protocol = RTPROT_KERNEL;
  header->rtm_scope = route.type == RTN_LOCAL ? RT_SCOPE_HOST : RT_SCOPE_LINK;
  header->rtm_type = route.type;
  mnl_attr_put_u32(message, RTA_DST, htonl(route.ip));
  mnl_attr_put_u32(message, RTA_OIF, ::if_nametoindex(route.device));
  if (route.source_ip != 0) mnl_attr_put_u32(message, RTA_PREFSRC, htonl(route.source_ip));
  if (route.timers == KernelTimers::stopped) {
    nlattr* metrics = mnl_attr_nest_start(message, RTA_METRICS);
    mnl_attr_put_u32(message, RTAX_QUICKACK, 1);
    mnl_attr_put_u32(message, RTAX_RTO_MIN, kMaxRtoMs);
    mnl_attr_put_u32(message, RTAX_LOCK, 1U << RTAX_RTO_MIN);
    mnl_attr_nest_end(message, metrics);
  }
  return request();
}

bool Netlink::add_rule(std::uint32_t priority, std::uint8_t table, std::uint16_t port) {
  nlmsghdr* message = begin_rule(RTM_NEWRULE, priority, table);
  if (port != 0) {
    const fib_rule_port_range ports{port, port};
    mnl_attr_put_strz(message, FRA_IIFNAME, "lo");
    mnl_attr_put(message, FRA_DPORT_RANGE, sizeof ports, &ports);
  }
  return request();
}

bool Netlink::remove_rule(std::uint32_t priority, std::uint8_t table) {
  begin_rule(RTM_DELRULE, priority, table);
  return request();
}

nlmsghdr* Netlink::begin_rule(std::uint16_t type, std::uint32_t priority, std::uint8_t table) {
  nlmsghdr* message = begin(type, type == RTM_NEWRULE ? NLM_F_CREATE : 0);
  auto* rule =
      static_cast<fib_rule_hdr*>(mnl_nlmsg_put_extra_header(message, sizeof(fib_rule_hdr)));
  rule->family = AF_INET;
  rule->table = table;
  rule->action = FR_ACT_TO_TBL;
  mnl_attr_put_u32(message, FRA_PRIORITY, priority);
  return message;
}

nlmsghdr* Netlink::begin(std::uint16_t type, std::uint16_t flags) {
  bytes_.fill(0);
  nlmsghdr* message = mnl_nlmsg_put_header(bytes_.data());
  message->nlmsg_type = type;
  message->nlmsg_flags = flags | NLM_F_REQUEST | NLM_F_ACK;
  return message;
}

bool Netlink::request() {
  const auto* message = reinterpret_cast<const nlmsghdr*>(bytes_.data());
  if (::send(socket_, message, message->nlmsg_len, 0) < 0) return false;
  const ssize_t size = ::recv(socket_, bytes_.data(), bytes_.size(), 0);
  return size > 0 && mnl_cb_run(bytes_.data(), static_cast<std::size_t>(size), 0, 0, nullptr,
                                nullptr) != MNL_CB_ERROR;
}

}  // namespace node
