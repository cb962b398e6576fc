// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/packets/network_namespace.h"

#include <cerrno>
#include <csignal>
#include <stdexcept>

#include <arpa/inet.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <linux/capability.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <poll.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "node/hosts/server/packets/netlink.h"
#include "node/process/spawn.h"

// The probe runs the setup in the child of a process with threads. So the functions up to
// make_namespace() do not allocate or throw: they return false, with errno.
namespace node {
namespace {

constexpr int kPacketBuffer = 8 << 20;

// Each belongs to the namespace. A kernel may lack one, and a container may refuse all.
constexpr std::array<std::array<const char*, 2>, 7> kNamespaceSettings{{
    {"/proc/sys/net/ipv6/conf/default/disable_ipv6", "1"},
    {"/proc/sys/net/ipv4/ip_unprivileged_port_start", "0"},
    {"/proc/sys/net/ipv4/tcp_rto_max_ms", "1000"},
    // With that limit, the default of 15 would end a connection after as many seconds.
    {"/proc/sys/net/ipv4/tcp_retries2", "255"},
    {"/proc/sys/net/ipv4/tcp_no_metrics_save", "1"},
    // The ACK of a segment that Flows retransmits must not count as an RTT of many seconds, by
    // which other congestion control algorithms would pace the connection.
    {"/proc/sys/net/ipv4/tcp_timestamps", "0"},
    {"/proc/sys/net/ipv4/tcp_congestion_control", "reno"},
}};

// These settings and the metrics of the routes turn the timers of TCP off, or make them very long.
constexpr std::array<std::array<const char*, 2>, 16> kSettingsOfStoppedTimers{{
    {"/proc/sys/net/ipv4/tcp_rto_max_ms", "120000"},
    {"/proc/sys/net/ipv4/tcp_syn_retries", "127"},
    {"/proc/sys/net/ipv4/tcp_syn_linear_timeouts", "0"},
    {"/proc/sys/net/ipv4/tcp_fin_timeout", "86400"},
    {"/proc/sys/net/ipv4/tcp_early_retrans", "0"},
    {"/proc/sys/net/ipv4/tcp_sack", "0"},
    {"/proc/sys/net/ipv4/tcp_frto", "0"},
    {"/proc/sys/net/ipv4/tcp_slow_start_after_idle", "0"},
    {"/proc/sys/net/ipv4/tcp_autocorking", "0"},
    {"/proc/sys/net/ipv4/tcp_moderate_rcvbuf", "0"},
    {"/proc/sys/net/ipv4/tcp_invalid_ratelimit", "0"},
    {"/proc/sys/net/ipv4/tcp_fastopen", "0"},
    {"/proc/sys/net/ipv4/icmp_ratemask", "0"},
    {"/proc/sys/net/ipv4/tcp_ecn", "0"},
    // Between nodes, Flows limits them to the handshake. Within one, the supervisor omits them.
    {"/proc/sys/net/ipv4/tcp_timestamps", "1"},
    // So that Flows can read a window without knowing its scale.
    {"/proc/sys/net/ipv4/tcp_window_scaling", "0"},
}};

using SetupResult = NamespaceSetup::Result;
using SetupStep = SetupResult::Step;
constexpr std::array kSetupSteps{
    "make a network namespace",      "map the user in a user namespace",
    "configure a network namespace", "make a veth pair",
    "configure a veth pair",         "route the peers' loopback ports",
    "open a packet socket"};

bool write_setting(const char* path, std::string_view text) {
  const int file = ::open(path, O_WRONLY | O_CLOEXEC);
  if (file < 0) return false;
  const bool written = ::write(file, text.data(), text.size()) >= 0;
  const int error = errno;
  ::close(file);
  errno = error;
  return written;
}

bool has_network_capabilities() {
  __user_cap_header_struct header{_LINUX_CAPABILITY_VERSION_3, 0};
  std::array<__user_cap_data_struct, 2> data{};
  constexpr std::uint32_t kNeeded = 1U << CAP_SYS_ADMIN | 1U << CAP_NET_ADMIN | 1U << CAP_NET_RAW;
  return ::syscall(SYS_capget, &header, data.data()) == 0 &&
         (data[0].effective & kNeeded) == kNeeded;
}

int open_packet_socket() {
  const int socket = ::socket(AF_PACKET, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  if (socket < 0) return -1;
  // Only the machine's root may exceed net.core.rmem_max.
  if (::setsockopt(socket, SOL_SOCKET, SO_RCVBUFFORCE, &kPacketBuffer, sizeof kPacketBuffer) != 0)
    ::setsockopt(socket, SOL_SOCKET, SO_RCVBUF, &kPacketBuffer, sizeof kPacketBuffer);
  ::setsockopt(socket, SOL_SOCKET, SO_SNDBUF, &kPacketBuffer, sizeof kPacketBuffer);
  sockaddr_ll far_end{};
  far_end.sll_family = AF_PACKET;
  far_end.sll_protocol = htons(ETH_P_IP);
  far_end.sll_ifindex = static_cast<int>(::if_nametoindex(kFarDevice));
  return ::bind(socket, reinterpret_cast<sockaddr*>(&far_end), sizeof far_end) == 0 ? socket : -1;
}

// The kernel drops a device's packets until a thread of its own has noticed the link.
bool await_link(const Netlink& netlink) {
  constexpr int kMaxPolls = 10'000;
  for (int polls = 0; polls < kMaxPolls; ++polls) {
    if (netlink.is_running(kFarDevice) && netlink.is_running(kNodeDevice)) return true;
    ::poll(nullptr, 0, 1);
  }
  errno = ENETDOWN;
  return false;
}

bool stop_timers_of_loopback(Netlink& netlink) {
  for (const auto& [path, value] : kSettingsOfStoppedTimers)
    write_setting(path, value);
  return netlink.send_single_segments("lo") &&
         netlink.set_route(
             {"lo", kLoopbackIp, 32, RTN_LOCAL, RT_TABLE_LOCAL, KernelTimers::stopped});
}

bool stop_timers_of_node(Netlink& netlink, std::uint32_t ip, std::uint8_t bits) {
  return await_link(netlink) && netlink.send_single_segments(kNodeDevice) &&
         netlink.set_route(
             {kNodeDevice, kSubnet, bits, RTN_UNICAST, RT_TABLE_MAIN, KernelTimers::stopped}) &&
         netlink.set_route({kNodeDevice, ip, 32, RTN_LOCAL, RT_TABLE_LOCAL, KernelTimers::stopped});
}

// The table of local addresses has the first rule, and would keep all these packets in the node.
bool route_ports_of_peers(Netlink& netlink, const std::vector<std::uint16_t>& ports,
                          std::uint32_t own_ip, KernelTimers timers) {
  constexpr std::uint8_t kTable = 100;
  constexpr std::uint32_t kPriority = 10;
  write_setting("/proc/sys/net/ipv4/conf/all/rp_filter", "0");
  const Route out_of_node{kNodeDevice, kLoopbackIp & ~0xffffffU, 8, RTN_UNICAST, kTable, timers,
                          own_ip};
  if (!netlink.carry_loopback_packets() || !netlink.set_route(out_of_node)) return false;
  for (const std::uint16_t port : ports) {
    if (!netlink.add_rule(kPriority, kTable, port)) return false;
  }
  return netlink.add_rule(kPriority + 1, RT_TABLE_LOCAL) && netlink.remove_rule(0, RT_TABLE_LOCAL);
}

std::string reserved_ports_of(const LoopbackPorts& ports) {
  std::vector<std::uint16_t> all = ports.own;
  all.append_range(ports.of_peers);
  return fmt::format("{}", fmt::join(all, ","));
}

SetupResult make_namespace(raft::NodeId self, const NamespaceSetup& setup) {
  if (::unshare(CLONE_NEWNET | (setup.needs_user() ? CLONE_NEWUSER : 0)) != 0)
    return {SetupStep::unshare, errno};
  return setup.finish(self, KernelTimers::running);
}

Facility facility_of(const SetupResult& result) {
  if (result.failed == SetupStep::veth && result.error == EOPNOTSUPP) return Facility::veth;
  if (result.failed == SetupStep::socket && result.error == EAFNOSUPPORT)
    return Facility::packet_sockets;
  return result.error == ENOSPC ? Facility::spare_namespaces : Facility::namespaces;
}

MissingRequirements probe_namespaces() {
  Pipe report;
  const NamespaceSetup setup;
  const pid_t child = ::fork();
  if (child == 0) {
    const SetupResult result = make_namespace(raft::NodeId{1}, setup);
    ::_exit(::write(report.writer.get(), &result, sizeof result) < 0 ? 1 : 0);
  }
  // A seccomp filter may kill the child instead of refusing its call.
  SetupResult result{SetupStep::unshare, child < 0 ? errno : EPERM};
  report.writer = {};
  if (child > 0) {
    read_message(report.reader.get(), &result, sizeof result);
    await_exit(child);
  }
  return result.lacks();
}

}  // namespace

NamespaceSetup::NamespaceSetup(NetworkPlan plan)
    : plan_(std::move(plan)),
      reserved_ports_(reserved_ports_of(plan_.loopback)),
      needs_user_(!has_network_capabilities()),
      user_map_(fmt::format("{0} {0} 1", ::geteuid())),
      group_map_(fmt::format("{0} {0} 1", ::getegid())) {}

MissingRequirements NamespaceSetup::Result::lacks() const {
  if (failed == Step::done) return {};
  return {lack_of(facility_of(*this), kSetupSteps.at(static_cast<std::size_t>(failed)), error)};
}

SetupResult NamespaceSetup::finish(raft::NodeId self, KernelTimers timers) const noexcept {
  if (needs_user_ && !(write_setting("/proc/self/setgroups", "deny") &&
                       write_setting("/proc/self/uid_map", user_map_) &&
                       write_setting("/proc/self/gid_map", group_map_))) {
    return {SetupStep::map_user, errno};
  }
  for (const auto& [path, value] : kNamespaceSettings)
    write_setting(path, value);
  const bool stops_timers = timers == KernelTimers::stopped;
  Netlink netlink;
  if (!netlink.set_up("lo") || (stops_timers && !stop_timers_of_loopback(netlink)))
    return {SetupStep::loopback, errno};
  if (self == raft::NodeId{}) return {SetupStep::done};
  if (!netlink.add_veth()) return {SetupStep::veth, errno};
  const std::uint32_t ip = plan_.book.entries[self.value].ip;
  const std::uint8_t bits = plan_.book.is_dynamic ? 16 : 24;
  if (!netlink.compute_checksums() || !netlink.add_address(ip, bits) ||
      !netlink.set_up(kFarDevice) || !netlink.set_up(kNodeDevice) ||
      (stops_timers && !stop_timers_of_node(netlink, ip, bits))) {
    return {SetupStep::address, errno};
  }
  // The replies to a connection from a peer's port would leave the node.
  if (!reserved_ports_.empty())
    write_setting("/proc/sys/net/ipv4/ip_local_reserved_ports", reserved_ports_);
  const std::vector<std::uint16_t>& routed = plan_.loopback.of_peers;
  if (!routed.empty() && !route_ports_of_peers(netlink, routed, ip, timers))
    return {SetupStep::routes, errno};
  if (plan_.owns_all_addresses &&
      !netlink.set_route({"lo", 0, 0, RTN_LOCAL, RT_TABLE_MAIN, timers, kLoopbackIp}))
    return {SetupStep::address, errno};
  const int socket = open_packet_socket();
  return {socket < 0 ? SetupStep::socket : SetupStep::done, errno, socket};
}

proxy::Descriptor enter_network_namespace(raft::NodeId self, const NetworkPlan& plan) {
  if (self.value > kMaxAddresses)
    throw std::runtime_error(fmt::format("the subnet has only {} addresses", kMaxAddresses));
  // A change of credentials can clear the signal.
  int death_signal = 0;
  ::prctl(PR_GET_PDEATHSIG, &death_signal);
  const pid_t parent = ::getppid();
  const SetupResult result = make_namespace(self, NamespaceSetup(plan));
  if (result.failed != SetupStep::done) throw std::runtime_error(explain_lacks(result.lacks()));
  ::prctl(PR_SET_PDEATHSIG, death_signal);
  if (death_signal != 0 && ::getppid() != parent) ::raise(death_signal);
  return {result.socket, "packet socket"};
}

const MissingRequirements& namespace_lacks() {
  static const MissingRequirements kLacks = probe_namespaces();
  return kLacks;
}

}  // namespace node
