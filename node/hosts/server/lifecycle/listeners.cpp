// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/lifecycle/listeners.h"

#include <array>
#include <sstream>

#include <arpa/inet.h>
#include <fmt/format.h>

#include "node/hosts/server/packets/packet.h"
#include "proxy/wire/numbers.h"

namespace node {
namespace {

constexpr std::size_t kMaxListenersShown = 8;

std::uint32_t from_hex(std::string_view digits) {
  return squall::leading_number<std::uint32_t>(digits, squall::kHexadecimal).value_or(0);
}

std::string address_text(int family, const void* bytes) {
  std::array<char, INET6_ADDRSTRLEN> text{};
  ::inet_ntop(family, bytes, text.data(), text.size());
  std::string address = text.data();
  if (address.starts_with("::ffff:")) address.erase(0, 7);  // Java listens on IPv4 in this way
  return !address.contains(':') ? address : '[' + address + ']';
}

}  // namespace

// "0: 0100007F:094B 00000000:0000 0A ...": an address is words in host byte order.
std::optional<Listener> parse_listener(const std::string& line) {
  std::string ignored;
  std::string local;
  std::string state;
  std::istringstream(line) >> ignored >> local >> ignored >> state;
  const std::size_t colon = local.find(':');
  if (state != "0A" || (colon != 8 && colon != 32)) return std::nullopt;
  std::array<std::uint32_t, 4> words{};
  for (std::size_t i = 0; i < colon / 8; ++i)
    words[i] = from_hex(local.substr(i * 8, 8));
  return Listener{address_text(colon == 8 ? AF_INET : AF_INET6, words.data()),
                  static_cast<std::uint16_t>(from_hex(local.substr(colon + 1)))};
}

Listener listener_at(const sockaddr_in6& address) {
  const void* const bytes = address.sin6_family == AF_INET
                                ? &reinterpret_cast<const sockaddr_in&>(address).sin_addr
                                : static_cast<const void*>(&address.sin6_addr);
  return {address_text(address.sin6_family, bytes), ntohs(address.sin6_port)};
}

PortState state_of_port(const std::vector<Listener>& listeners, std::uint16_t port,
                        bool is_on_loopback) {
  // A node can listen on no address of the cluster but its own.
  constexpr std::string_view kOfCluster = "10.77.";
  PortState state = PortState::closed;
  for (const auto& [address, its_port] : listeners) {
    if (its_port != port) continue;
    const bool is_own = is_on_loopback ? address == "127.0.0.1" : address.starts_with(kOfCluster);
    if (is_own || address == "0.0.0.0" || address == "[::]") return PortState::open;
    state = PortState::on_other_address;
  }
  return state;
}

std::string listeners_text(const std::vector<Listener>& listeners) {
  if (listeners.empty()) return "it listens on no TCP port";
  std::string text = "it listens on ";
  for (std::size_t i = 0; i < std::min(listeners.size(), kMaxListenersShown); ++i)
    text += fmt::format("{}{}:{}", i == 0 ? "" : ", ", listeners[i].address, listeners[i].port);
  return listeners.size() > kMaxListenersShown ? text + ", ..." : text;
}

}  // namespace node
