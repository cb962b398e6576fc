// SPDX-License-Identifier: Apache-2.0
// Flows against the real kernel, whose SYN timer cannot be stopped.
#include <arpa/inet.h>
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sched.h>
#include <unistd.h>

#include "node/hosts/server/packets/flows.h"
#include "node/hosts/server/packets/network_namespace.h"
#include "node/hosts/server/packets/packet_socket.h"

namespace node {
namespace {

void await_socket(int socket, short events) {
  pollfd watched{socket, events, 0};
  ::poll(&watched, 1, -1);
}

// It moves the process into a new namespace, and prints the state of the connection.
[[noreturn]] void answer_syn_number(int number) {
  const NamespaceSetup setup;
  if (::unshare(CLONE_NEWNET | (setup.needs_user() ? CLONE_NEWUSER : 0)) != 0) ::_exit(1);
  PacketSocket link({setup.finish({1}, KernelTimers::stopped).socket, "packet socket"});
  const int client = ::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  const sockaddr_in peer{AF_INET, htons(80), {htonl(ip_of({2}))}, {}};
  if (::connect(client, reinterpret_cast<const sockaddr*>(&peer), sizeof peer) == 0) ::_exit(1);

  Flows flows({1}, KernelTimers::stopped);
  Flows::Added added;
  Packet syn;
  while (number > 0) {
    await_socket(link.descriptor(), POLLIN);
    for (const std::string_view bytes : link.receive()) {
      syn = parse_packet(bytes).value();
      flows.on_sent(syn, bytes, {}, added);
      --number;
    }
  }
  // The probe for a closed socket must leave this one, and its flow, alone.
  flows.retransmit(std::chrono::seconds(3), added);
  link.send(added.at(1));
  for (const std::string_view bytes : link.receive())
    flows.on_sent(parse_packet(bytes).value(), bytes, {}, added);

  const Segment syn_ack{1, 2, syn.tcp.value().end, Segment::kSyn | Segment::kAck, UINT16_MAX};
  const Packet answer{syn.dst, syn.src, syn.dst_port, syn.src_port, syn_ack};
  link.send(flows.edited_handshake(answer, tcp_packet(answer)).value());
  await_socket(client, POLLOUT);

  tcp_info info{};
  socklen_t size = sizeof info;
  ::getsockopt(client, IPPROTO_TCP, TCP_INFO, &info, &size);
  fmt::print(stderr, "cwnd {}, rto {} s", info.tcpi_snd_cwnd, info.tcpi_rto / 1'000'000);
  ::_exit(0);
}

// Tier: all. Load: waits.
TEST(LateHandshake, StartsTheConnectionAsAPromptOneDoes) {
  if (!namespace_lacks().empty()) GTEST_SKIP() << explain_lacks(namespace_lacks());
  if (::access("/proc/sys/net/ipv4/tcp_timestamps", W_OK) != 0 && errno == EROFS)
    GTEST_SKIP() << "/proc/sys is read-only";
  for (const int number : {1, 3})
    EXPECT_EXIT(answer_syn_number(number), testing::ExitedWithCode(0), "cwnd 10, rto 1.. s");
}

}  // namespace
}  // namespace node
