// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/packets/dial_watch.h"

#include <fstream>
#include <sstream>

#include <arpa/inet.h>
#include <linux/if_ether.h>
#include <sys/socket.h>

#include "node/hosts/server/packets/name_server.h"
#include "node/hosts/server/packets/packet.h"

namespace node {
namespace {

constexpr std::size_t kMaxDialFacts = 200;
constexpr int kMaxReadsOfDials = 64;

// A resolver tries a short name with each of these first.
std::vector<std::string> read_search_domains() {
  std::vector<std::string> domains;
  std::ifstream file("/etc/resolv.conf");
  for (std::string line; std::getline(file, line);) {
    std::istringstream words(line);
    std::string word;
    words >> word;
    if (word != "search" && word != "domain") continue;
    while (words >> word)
      domains.push_back('.' + word);
  }
  return domains;
}

std::string without_domain(const std::string& name, const std::vector<std::string>& domains) {
  std::size_t length = name.size();
  for (const std::string& domain : domains) {
    if (name.ends_with(domain)) length = std::min(length, name.size() - domain.size());
  }
  return name.substr(0, length);
}

}  // namespace

DialWatch::DialWatch(raft::NodeId self)
    : self_(self),
      socket_({::socket(AF_PACKET, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, htons(ETH_P_IP)),
               "packet socket"}),
      search_domains_(read_search_domains()) {}

std::vector<LineFacts> DialWatch::take_facts(const std::vector<Listener>& listeners) {
  std::vector<LineFacts> facts;
  const auto add = [&](LineType type, const std::string& where, std::uint16_t port) {
    if (told_.size() < kMaxDialFacts && told_.emplace(type, where, port).second)
      facts.push_back({.type = type, .detail = where, .number = port});
  };
  for (const Listener& listener : listeners)
    add(LineType::listens, listener.address, listener.port);
  for (int reads = 0; reads < kMaxReadsOfDials; ++reads) {
    const std::span<const std::string_view> packets = socket_.receive();
    if (packets.empty()) break;
    for (const std::string_view bytes : packets) {
      const std::optional<Packet> packet = parse_packet(bytes);
      if (!packet || (packet->src != raft::NodeId{} && packet->src != self_)) continue;
      if (packet->dst_port == kNamePort) {
        const std::string name = name_in_query(udp_data(bytes));
        if (!name.empty()) add(LineType::looked_up, without_domain(name, search_domains_), 0);
      } else if (packet->tcp && packet->tcp->has(Segment::kSyn) &&
                 !packet->tcp->has(Segment::kAck)) {
        add(LineType::dialed, ip_text(destination_ip(bytes)), packet->dst_port);
      }
    }
  }
  return facts;
}

}  // namespace node
