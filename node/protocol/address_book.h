// SPDX-License-Identifier: Apache-2.0
// Which address each node has, and what a lookup of its name gives. The run decides that, and the
// hosts read it from a file of this struct's bytes: a message would not reach one that is starting.
#pragma once

#include <array>
#include <cstdint>
#include <string>

#include "node/protocol/name_faults.h"
#include "raft/types.h"

namespace node {

inline constexpr std::uint32_t kSubnet = 10U << 24 | 77U << 16;
inline constexpr std::uint64_t kMaxAddresses = 254;
inline constexpr std::uint32_t kNameServerIp = kSubnet | 255U << 8 | 53U;
// What a node sends to this address comes back from it, through the proxy. A remote driver reaches
// its server so.
inline constexpr raft::NodeId kMirror{253};

// The address with which a node begins. Within squall, its packets always have this one.
constexpr std::uint32_t ip_of(raft::NodeId node) {
  return kSubnet | static_cast<std::uint32_t>(node.value);
}

// "10.77.0.2"
std::string ip_text(std::uint32_t ip);

struct AddressBook {
  struct Entry {
    std::uint32_t ip = 0;           // 0: another node has taken it
    std::uint32_t previous_ip = 0;  // before its last move
    std::uint32_t record = 0;       // 0: its name does not exist
    Lookups lookups = Lookups::work;
    bool has_wrong_record = false;
    bool hands_over = false;  // its last address goes to another node
    std::uint8_t padding = 0;
    friend bool operator==(const Entry&, const Entry&) = default;
  };

  AddressBook();
  Entry& of(raft::NodeId node) { return entries.at(node.value); }
  const Entry& of(raft::NodeId node) const { return entries.at(node.value); }
  // None if the address is silent.
  raft::NodeId owner_of(std::uint32_t ip) const;
  std::string address_of(raft::NodeId node) const;
  friend bool operator==(const AddressBook&, const AddressBook&) = default;

  bool is_dynamic = false;  // addresses may change, and names come from a name server
  bool has_remote_drivers = false;
  std::uint16_t padding = 0;
  std::array<Entry, kMaxAddresses + 1> entries{};
};

}  // namespace node
