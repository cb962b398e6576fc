// SPDX-License-Identifier: Apache-2.0
// The kernel retransmits a SYN in real time, and no sysctl stops that. Flows drops such a copy, but
// knows connections by node: once an address has a new owner, it would take the copy for a new
// connection. So in virtual time, this class tracks the SYNs by address.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace node {

class ConnectAttempts {
 public:
  // Takes each packet of the kernel, before any translation. Returns whether to forward it.
  bool on_sent(std::string_view bytes);
  // The resets with which a new owner of the address refuses the attempts. They would otherwise
  // wait for ever. The kernel ignores the reset of an attempt that has ended.
  std::vector<std::string> refusals(std::uint32_t peer_ip, std::uint32_t own_ip) const;

 private:
  struct Key {
    std::uint32_t peer_ip = 0;
    std::uint16_t own_port = 0;
    std::uint16_t peer_port = 0;
    friend auto operator<=>(const Key&, const Key&) = default;
  };

  std::map<Key, std::uint32_t> syn_ends_;
};

}  // namespace node
