// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/cluster/unread_connections.h"

#include <algorithm>
#include <cstdint>
#include <fstream>
#include <iterator>
#include <tuple>

#include <arpa/inet.h>
#include <fmt/format.h>

#include "node/protocol/protocol.h"
#include "proxy/wire/numbers.h"
#include "proxy/wire/strings.h"

namespace cluster {
namespace {

std::uint32_t from_hexadecimal(std::string_view digits) {
  return squall::parse_number<std::uint32_t>(digits, squall::kHexadecimal).value_or(0);
}

}  // namespace

// "0: 01004D0A:1B58 02004D0A:9C40 01 00000000:00000005 00:00000000 00000000 0 0 4711 ..."
//     own end       other end     state unsent:unread                            inode
std::vector<proxy::Connection> unread_connections_in(const std::string& table,
                                                     const node::AddressBook& addresses) {
  enum : std::uint8_t { kOwnPort = 2, kPeerIp, kPeerPort, kState, kUnread = 7, kInode = 13 };
  constexpr std::size_t kDigitsOfIp = 8;  // IPv6 has those of a mapped address last
  std::vector<proxy::Connection> found;
  for (const std::string_view line : squall::split_at_any(table, "\n")) {
    const std::vector<std::string_view> fields = squall::split_at_any(line, " :");
    if (fields.size() <= kInode || fields[kPeerIp].size() < kDigitsOfIp) continue;
    const bool is_established = fields[kState] == "01";
    const bool is_accepted = fields[kInode] != "0";
    if (!is_established || (is_accepted && from_hexadecimal(fields[kUnread]) == 0)) continue;
    const std::string_view ip = fields[kPeerIp].substr(fields[kPeerIp].size() - kDigitsOfIp);
    const raft::NodeId peer = addresses.owner_of(ntohl(from_hexadecimal(ip)));
    if (peer == raft::NodeId{}) continue;
    found.push_back({node::network_address(peer),
                     {static_cast<std::uint16_t>(from_hexadecimal(fields[kOwnPort])),
                      static_cast<std::uint16_t>(from_hexadecimal(fields[kPeerPort]))}});
  }
  // The kernel's order comes from a secret hash.
  std::ranges::sort(found, {}, [](const proxy::Connection& one) {
    return std::tuple(one.peer, one.ports.src, one.ports.dst);
  });
  return found;
}

std::vector<proxy::Connection> unread_connections_of(pid_t process,
                                                     const node::AddressBook& addresses) {
  std::string tables;
  const auto text_of = [process](const char* name) {
    std::ifstream file(fmt::format("/proc/{}/net/{}", process, name));
    return std::string(std::istreambuf_iterator<char>(file), {});
  };
  // Even an empty table takes milliseconds, since the kernel visits all of its buckets.
  if (!text_of("sockstat").contains("TCP: inuse 0 ")) tables += text_of("tcp");
  if (!text_of("sockstat6").contains("TCP6: inuse 0\n")) tables += text_of("tcp6");
  return unread_connections_in(tables, addresses);
}

}  // namespace cluster
