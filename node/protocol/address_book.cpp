// SPDX-License-Identifier: Apache-2.0
#include "node/protocol/address_book.h"

#include <algorithm>

#include <fmt/format.h>

namespace node {

std::string ip_text(std::uint32_t ip) {
  return fmt::format("{}.{}.{}.{}", ip >> 24, ip >> 16 & 0xff, ip >> 8 & 0xff, ip & 0xff);
}

AddressBook::AddressBook() {
  for (raft::NodeId node{1}; node.value <= kMaxAddresses; ++node)
    of(node) = {.ip = ip_of(node), .previous_ip = ip_of(node), .record = ip_of(node)};
}

raft::NodeId AddressBook::owner_of(std::uint32_t ip) const {
  const auto* found = std::ranges::find(entries, ip, &Entry::ip);
  return {found == entries.end() ? 0 : static_cast<std::uint64_t>(found - entries.begin())};
}

std::string AddressBook::address_of(raft::NodeId node) const {
  return ip_text(of(node).ip != 0 ? of(node).ip : of(node).previous_ip);
}

}  // namespace node
